/** The files of the kubelet and the runtime, and the files that a manifest names. */

import assert from 'node:assert/strict';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import {
  controllerDown,
  day,
  type Edit,
  editObject,
  examine,
  findNamed,
  kubeletConfigKey,
  lineOf,
  type Master,
  manifestPath,
  minute,
  newPod,
  nodeKey,
  type Run,
  remove,
  replace,
  replaceIn,
  run,
  stored,
  textOf,
  touch,
  without,
  working,
  write,
} from '../../../support/hosts/changed-master.js';
import { test } from '../../../support/untimed-test.js';

const unit = '/usr/lib/systemd/system/kubelet.service';
const flags = '/var/lib/kubelet/kubeadm-flags.env';
const config = '/var/lib/kubelet/config.yaml';
const kubeconfig = '/etc/kubernetes/kubelet.conf';
const toml = '/etc/containerd/config.toml';
const cni = '/etc/cni/net.d/10-lab.conflist';

/** The kubelet is down, and the control plane runs on. */
const kubeletDown = (edits: readonly Edit[], ...kubelet: readonly Run[]): Master => ({
  outage: 'kubelet-program',
  edits,
  journal: { kubelet },
  stoppedUnits: ['kubelet'],
});

/** The kubelet runs, and its Node is not ready. */
const nodeFails = (edits: readonly Edit[], journal: Master['journal'] = {}): Master => ({
  outage: 'runtime-config',
  edits,
  journal,
});

const removedFlag = (age?: number) => replace(flags, 'ARGS="', '$&--network-plugin=cni ', age);
const rejectsFlag = (age?: number) => run('kubelet rejects a flag', age);

test('a file with the word that a fatal error names is the cause', async () => {
  const { named, finding, steps, before } = await examine(kubeletDown([removedFlag()], rejectsFlag()));
  assert.equal(named, `cause ${flags} 1+`);
  assert.match(finding.title, /^the kubelet fails since kubeadm-flags\.env was changed/u);
  assert.match(finding.change?.lines[0]?.text ?? '', /--network-plugin=cni/u);
  assert.equal(
    formatFacts(finding.evidence),
    `${flags}, line 1; ${formatFacts(before.evidence)}; ${before.shortTitle?.title ?? before.title}`,
  );
  assert.equal(steps, `correct ${flags}, line 1. Restart the kubelet: systemctl restart kubelet`);
});

test('a rule that knows the error keeps its own advice', async () => {
  const master = { ...kubeletDown([removedFlag()], rejectsFlag()), outage: 'kubelet-removed-flag' };
  const { named, finding, before } = await examine(master);
  assert.deepEqual(
    [named, finding.next, finding.commands],
    [`cause ${flags} 1+`, before.next, before.commands],
  );
});

test('a file takes effect at the next start, so an error counts for an edit of up to 30 days ago', async () => {
  assert.equal(await findNamed(kubeletDown([removedFlag(29 * day)], rejectsFlag())), `cause ${flags} 1+`);
  assert.equal(await findNamed(kubeletDown([removedFlag(31 * day)], rejectsFlag())), 'nothing');
});

test('an error from before the edit, or of a run before a good run, proves nothing', async () => {
  assert.equal(await findNamed(kubeletDown([removedFlag()], rejectsFlag(65))), `correlation ${flags}`);
  const recovered = { kubelet: [rejectsFlag(), run('kubelet starts', 30)] };
  assert.equal(await findNamed(nodeFails([removedFlag()], recovered)), `correlation ${flags}`);
});

test('without an error, a file is a correlation from 15 minutes before the failure until shortly after it', async () => {
  const editedAt = (age: number) => examine({ ...kubeletDown([touch(flags, age)]), failedAge: 100 });
  for (const age of [100 + 14 * minute, 85]) {
    const { named, finding, before } = await editedAt(age);
    assert.equal(named, `correlation ${flags}`);
    assert.deepEqual(
      [finding.title, finding.next, finding.commands],
      [before.title, before.next, before.commands],
    );
    assert.ok(
      formatFacts(finding.evidence).endsWith(`first failure; ${formatFacts(before.evidence)}`),
      formatFacts(finding.evidence),
    );
  }
  for (const age of [100 + 16 * minute, 75]) {
    assert.equal((await editedAt(age)).named, 'nothing');
  }
  assert.equal(await findNamed(kubeletDown([{ ...touch(flags), kind: 'mode' }])), 'nothing');
});

test('a cause comes before a later correlation, and of two correlations the later is named', async () => {
  assert.equal(
    await findNamed(kubeletDown([removedFlag(day), touch(unit)], rejectsFlag())),
    `cause ${flags} 1+`,
  );
  assert.equal(await findNamed(kubeletDown([touch(flags, 70), touch(unit, 80)])), `correlation ${flags}`);
  assert.equal(await findNamed(kubeletDown([touch(flags, 80), touch(unit, 70)])), `correlation ${unit}`);
});

const installedAt = (age: number) => [...without(nodeKey), stored(nodeKey, age)];

test('a file that the installer wrote is no change', async () => {
  const master = kubeletDown([touch(flags, 5 * minute)]);
  assert.equal(await findNamed({ ...master, objects: installedAt(290) }), 'nothing');
  assert.equal(await findNamed({ ...master, objects: installedAt(310) }), `correlation ${flags}`);
  const withCa = (age: number) => ({
    ...kubeletDown([touch(flags, 5 * minute), touch('/etc/kubernetes/pki/ca.crt', age)]),
    objects: without(nodeKey),
  });
  assert.equal(await findNamed(withCa(290)), 'nothing', 'without a Node, the CA dates the installation');
  assert.equal(await findNamed(withCa(310)), `correlation ${flags}`);
});

test('kubeadm init writes the kubeconfig of the kubelet once more, minutes after the Node', async () => {
  const master = kubeletDown([touch(kubeconfig)]);
  assert.equal(await findNamed({ ...master, objects: installedAt(4 * minute) }), 'nothing');
  assert.equal(await findNamed({ ...master, objects: installedAt(6 * minute) }), `correlation ${kubeconfig}`);
});

test('the kubeconfig is the file that the unit names', async () => {
  const edits = [
    replace(unit, kubeconfig, '/etc/node.conf', 40 * day),
    write('/etc/node.conf', ''),
    touch(kubeconfig, 50),
  ];
  assert.equal(await findNamed(kubeletDown(edits)), 'correlation /etc/node.conf');
  assert.equal(await findNamed(kubeletDown([remove(unit), touch(kubeconfig)])), `correlation ${kubeconfig}`);
});

const execStart = lineOf(unit, 'ExecStart');

test('a unit that systemd cannot start gets the line, the words of systemd, and a reload', async () => {
  const edit = replace(unit, '=/usr/bin/kubelet', '=/usr/local/bin/kubelet');
  const { named, finding, steps } = await examine(kubeletDown([edit], run('kubelet is not found')));
  assert.equal(named, `cause ${unit} ${execStart}+`);
  assert.match(
    formatFacts(finding.evidence),
    /line 6; kubelet\.service: Failed .*\/usr\/local\/bin\/kubelet: No such file/u,
  );
  assert.match(steps, /: systemctl daemon-reload; systemctl restart kubelet$/u);
});

test('a complaint of systemd is the cause only if the unit is down', async () => {
  const [edits, complaint] = [
    [replace(unit, 'ExecStart', 'ExecStat')],
    run('kubelet has an unknown key in its unit'),
  ];
  assert.equal(await findNamed(kubeletDown(edits, complaint)), `cause ${unit} ${execStart}+`);
  const { named, finding } = await examine(nodeFails(edits, { kubelet: [complaint] }));
  assert.equal(named, `correlation ${unit} ${execStart}+`);
  assert.match(formatFacts(finding.evidence), /kubelet\.service, line 6, was changed 60s ago/u);
});

test('/etc/hosts is named only with an error about a name', async () => {
  const edits = [touch('/etc/hosts')];
  assert.equal(await findNamed(nodeFails(edits, { kubelet: [run('kubelet starts')] })), 'nothing');
  const kubelet = [run('kubelet cannot resolve the API server')];
  assert.equal(await findNamed(nodeFails(edits, { kubelet })), 'correlation /etc/hosts');
});

test('the configuration of the CNI is named only with an error about the CNI', async () => {
  const edits = [replace(cni, '"plugins": [', '"plugins": ')];
  assert.equal(await findNamed(nodeFails(edits, { kubelet: [run('kubelet starts')] })), 'nothing');
  const { change } = (await examine(nodeFails(edits, { containerd: [run('containerd has no CNI')] })))
    .finding;
  assert.deepEqual([change?.path, change?.program], [cni, 'runtime']);
});

test('a runtime without the CRI is found by the error of the kubelet', async () => {
  const edit = replace(toml, '\n', '\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\n');
  const master = { ...kubeletDown([edit], run('kubelet finds no CRI')), outage: 'cri-disabled' };
  const { named, finding } = await examine(master);
  assert.equal(named, `cause ${toml} 2+`);
  assert.match(finding.title, /^the container runtime fails since config\.toml/u);
});

test('an error of the runtime does not make a file of the kubelet the cause, or the other way round', async () => {
  const containerd = [run('containerd rejects its TOML')];
  const master = { outage: 'cri-disabled', journal: { containerd }, edits: [touch(unit)] };
  assert.equal(await findNamed(master), `correlation ${unit}`);
  const ofKubelet = { outage: 'api-unknown-flag', journal: { kubelet: [rejectsFlag()] } };
  const edits = [write('/etc/kubernetes/pki/sa.pub', '--network-plugin\n')];
  assert.equal(await findNamed({ ...ofKubelet, edits }), 'correlation /etc/kubernetes/pki/sa.pub');
});

test('containerd names the line of a syntax error', async () => {
  const { named, steps } = await examine({
    outage: 'healthy',
    findings: [{ rule: 'host-services', link: 'host', cause: 'runtime-down' }],
    edits: [replace(toml, 'version =', 'version = =')],
    journal: { containerd: [run('containerd rejects its TOML')] },
  });
  assert.equal(named, `cause ${toml} 1+`);
  assert.equal(steps, `correct ${toml}, line 1. Restart containerd: systemctl restart containerd`);
});

const editLines = ({ lines, age }: Run, from: string | RegExp, to: string): Run => ({
  lines: replaceIn(lines.join('\n'), from, to).split('\n'),
  age,
});

test('a syntax error is blamed only on the file of containerd that has it', async () => {
  const [broken, sound] = ['/etc/containerd/conf.d/10-a.toml', '/etc/containerd/conf.d/20-config.toml'];
  const main = replace(toml, '\n', `\nimports = ["${broken}", "${sound}"]\n`, 58);
  const edits = [main, write(broken, 'a = = 1\n'), write(sound, 'b = 1\n', 57)];
  const failWith = (lines: string, files = edits): Promise<string> =>
    findNamed({
      outage: 'healthy',
      findings: [{ rule: 'host-services', link: 'host', cause: 'runtime-down' }],
      edits: files,
      journal: { containerd: [editLines(run('containerd rejects its TOML'), /^containerd: .*/mu, lines)] },
    });
  assert.equal(
    await failWith(`containerd: failed to load TOML: ${broken}: (1, 5): unexpected`),
    `cause ${broken} 1+`,
  );
  // As loadConfigFile of containerd 2 words them.
  const logged = `time="2026-12-31T14:00:00Z" level=error msg="Failure unmarshaling TOML" column=5 error="toml: incomplete number" file=${broken} row=1`;
  const unnamed = 'containerd: failed to unmarshal TOML at row 1 column 5: toml: incomplete number';
  assert.equal(await failWith(`${logged}\n${unnamed}`), `cause ${broken} 1+`);
  assert.equal(await failWith(unnamed), `correlation ${sound}`);
  const single = [
    { ...main, age: 40 * day },
    write(broken, 'a = = 1\n'),
    touch('/usr/lib/systemd/system/containerd.service', 57),
  ];
  assert.equal(await failWith(unnamed, single), `cause ${broken} 1+`);
});

test('a corrupt kubeconfig is the cause, although the last line of the kubelet names another file', async () => {
  const corrupt = write(kubeconfig, 'apiVersion: v1\nclusters:\n- cluster:\n   server: a\n  x\n b: [\n');
  const rejects = run('kubelet rejects its kubeconfig');
  assert.equal(await findNamed(kubeletDown([corrupt, touch(unit, 58)], rejects)), `cause ${kubeconfig} 6+`);
  const failWith = (error: string) =>
    editLines(rejects, /error loading.*':'/u, `invalid configuration: ${error}`);
  const empty = kubeletDown([write(kubeconfig, '')], failWith('no configuration has been provided'));
  assert.equal(await findNamed(empty), `cause ${kubeconfig}`);
  const lost = failWith('unable to read client-cert /var/lib/kubelet/pki/lost.pem for default-auth');
  assert.equal(await findNamed(kubeletDown([touch(kubeconfig)], lost)), `correlation ${kubeconfig}`);
});

test('a CRI plugin that rejects the configuration is the cause, although containerd runs on', async () => {
  const journal = { containerd: [run('containerd rejects the settings of its CRI plugin')] };
  const registry = 'plugins."io.containerd.grpc.v1.cri".registry';
  const text = `${textOf(toml)}[${registry}]\n  config_path = "/etc/certs.d"\n[${registry}.mirrors.a]\n`;
  const { named, finding, steps } = await examine(nodeFails([write(toml, text)], journal));
  assert.equal(named, `cause ${toml} 13+`);
  assert.match(formatFacts(finding.evidence), /line 13; failed to load plugin .*cannot be set when/u);
  assert.match(steps, /systemctl restart containerd$/u);
  assert.equal(await findNamed(nodeFails([touch(toml)], journal)), `cause ${toml}`);
  const dropIn = '/etc/systemd/system/containerd.service.d/lab.conf';
  assert.equal(await findNamed(nodeFails([touch(dropIn)], journal)), `correlation ${dropIn}`);
});

test('the files of the runtime follow the socket that the kubelet uses', async () => {
  for (const [socket, path] of [
    ['crio/crio.sock', '/etc/crio/crio.conf'],
    ['crio/crio.sock', '/etc/crio/crio.conf.d/10-crio.conf'],
    ['cri-dockerd.sock', '/etc/docker/daemon.json'],
  ] as const) {
    const endpoint = replace(
      flags,
      'ARGS="',
      `$&--container-runtime-endpoint=unix:///run/${socket} `,
      40 * day,
    );
    const journal = { containerd: [run('containerd has no sandbox image', 10)] };
    const master = nodeFails([endpoint, write(path, ''), touch(toml, 30)], journal);
    assert.equal(await findNamed(master), `correlation ${path}`);
  }
});

const policy = '/etc/kubernetes/pki/audit.yaml';
const auditFlag = `--audit-policy-file=${policy}`;
const api = 'kube-apiserver';

/** The flag has worked, and then its file was edited. */
const brokenPolicy = (flagAge: number): Master => ({
  outage: 'audit-policy',
  edits: [
    replace(manifestPath(api), `    - ${api}\n`, `$&    - ${auditFlag}\n`, flagAge),
    write(policy, 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: MetaData\n'),
  ],
  objects: [...working, newPod(api, `["${api}",`, `$&"${auditFlag}",`, flagAge - 10)],
  pods: { [api]: [run('kube-apiserver rejects its audit policy')] },
});

test('a file that a manifest names is the cause if the error names it, also next to a manifest that became ready', async () => {
  for (const flagAge of [day, 5 * minute]) {
    const { named, finding, before, remedy } = await examine(brokenPolicy(flagAge));
    assert.equal(named, `cause ${policy} 4+`);
    assert.deepEqual([finding.next, remedy], [before.next, undefined]);
  }
  assert.equal(
    await findNamed({ ...brokenPolicy(5 * minute), pods: {} }),
    `correlation ${manifestPath(api)} 15+`,
  );
});

test('a cause counts for a warning too, although nothing dates its failure', async () => {
  const master = { ...brokenPolicy(day), outage: 'healthy', findings: [{ severity: 'warning' }] } as const;
  assert.equal(await findNamed(master), `cause ${policy} 4+`);
});

test('a failing pod is compared with its own files and the kubelet’s files, but not the files of other pods', async () => {
  const master = { outage: 'scheduler-flag', findings: [controllerDown('kube-scheduler')] };
  assert.equal(await findNamed({ ...master, edits: [touch(flags)] }), `correlation ${flags}`);
  assert.equal(await findNamed({ ...master, edits: [touch('/etc/kubernetes/pki/sa.pub')] }), 'nothing');
});

const changedLine = (part: string): string => `${config} ${lineOf(config, part)}- ${lineOf(config, part)}+`;
const wrongCa = replace(config, 'pki/ca.crt', 'pki/CA.crt');
const lacksCa = run('kubelet lacks its client CA');

test('a setting of the kubelet that differs from the ConfigMap gets the command that undoes it', async () => {
  const { named, finding, steps } = await examine(kubeletDown([wrongCa], lacksCa));
  const line = lineOf(config, 'clientCAFile');
  assert.equal(named, `cause ${changedLine('clientCAFile')}`);
  assert.match(formatFacts(finding.evidence), /differs from the ConfigMap kubelet-config/u);
  assert.match(steps, /config\.yaml\. Restart the kubelet: /u);
  assert.deepEqual(
    finding.commands?.map(({ words }) => words),
    [
      [
        'sed',
        '-i.bak',
        '-e',
        `${line - 1}a\\    clientCAFile: /etc/kubernetes/pki/ca.crt`,
        '-e',
        `${line}d`,
        config,
      ],
      ['systemctl', 'restart', 'kubelet'],
    ],
  );
});

test('a setting is the cause if the kubelet ends with it, and a correlation if the kubelet was only stopped', async () => {
  const edits = [replace(config, 'mode: Webhook', 'mode: Webhok')];
  const lines = changedLine('mode: Webhook');
  assert.equal(await findNamed(kubeletDown(edits, run('kubelet rejects a setting'))), `cause ${lines}`);
  const { named, finding, before } = await examine(kubeletDown(edits, run('kubelet starts', day)));
  assert.equal(named, `correlation ${lines}`);
  assert.deepEqual([finding.next, finding.commands], [before.next, before.commands]);
});

test('of the settings of the kubelet, only staticPodPath or one that an error names is the cause for a static pod', async () => {
  const withEdit = (edit: Edit, ...kubelet: Run[]) =>
    findNamed({ outage: 'api-manifest-moved', edits: [edit], journal: { kubelet } });
  const elsewhere = replace(config, '/etc/kubernetes/manifests', '/etc/kubernetes/manifest');
  const etcdDown = {
    outage: 'etcd-manifest-moved',
    edits: [elsewhere],
    objects: without('pods/kube-system/etcd-m1').slice(-2),
  };
  assert.equal(await findNamed(etcdDown), `cause ${changedLine('staticPodPath')}`);
  assert.equal(await withEdit(wrongCa), `correlation ${changedLine('clientCAFile')}`);
  assert.equal(await withEdit(wrongCa, lacksCa), `cause ${changedLine('clientCAFile')}`);
});

test('the socket of the runtime and resolvConf belong to the node, and are no difference', async () => {
  const instance = '/var/lib/kubelet/instance-config.yaml';
  const ownSocket = replace(config, /unix:.*/u, 'unix:///run/k3s/containerd/containerd.sock');
  const resolver = replace(config, 'rotateCertificates', 'resolvConf: /run/systemd/resolve/resolv.conf\n$&');
  for (const edits of [[touch(config)], [resolver], [ownSocket, remove(instance)]]) {
    const { named, finding } = await examine(kubeletDown(edits));
    assert.equal(named, `correlation ${config}`);
    assert.doesNotMatch(formatFacts(finding.evidence), /ConfigMap/u);
  }
  assert.equal(
    await findNamed(kubeletDown([ownSocket])),
    `correlation ${changedLine('containerRuntimeEndpoint')}`,
  );
});

test('a threshold of the kubelet is written back as text, which the kubelet requires', async () => {
  const objects = [
    ...without(kubeletConfigKey),
    editObject(stored(kubeletConfigKey), 'nodefs.available: 0%', 'nodefs.available: \\"0\\"'),
  ];
  const { finding } = await examine({ ...kubeletDown([touch(config)]), objects });
  assert.match(finding.change?.lines[0]?.text ?? '', /nodefs\.available: (["'])0\1$/u);
});

test('many differences from the ConfigMap do not hide the setting that the error names', async () => {
  const own = Array.from({ length: 7 }, (_, index) => `setting${index}: 1\n`).join('');
  const { finding, steps } = await examine(kubeletDown([write(config, wrongCa.text + own)], lacksCa));
  assert.equal(finding.change?.basis, 'cause');
  assert.ok(finding.change.lines.every(({ number }) => number === lineOf(config, 'clientCAFile')));
  assert.doesNotMatch(steps, /\d,\d+d/u);
});

test('without a readable ConfigMap, the line that the error names is shown', async () => {
  const damaged = editObject(stored(kubeletConfigKey), '"kubelet":"', '$&[');
  for (const objects of [without(kubeletConfigKey), [...working, damaged]]) {
    const { named, finding } = await examine({ ...kubeletDown([wrongCa], lacksCa), objects });
    assert.equal(named, `cause ${config} ${lineOf(config, 'clientCAFile')}+`);
    assert.match(formatFacts(finding.evidence), /earlier state is gone/u);
  }
});

test('a configuration that kubeadm does not write is not compared with its ConfigMap', async () => {
  const other = '/etc/kubernetes/kubelet-config.yaml';
  const edits = [replace(unit, config, other, 40 * day), write(other, wrongCa.text)];
  assert.equal(
    await findNamed(kubeletDown(edits, lacksCa)),
    `cause ${other} ${lineOf(config, 'clientCAFile')}+`,
  );
});

const program = write('/usr/bin/kubelet', '');
const packaged = (version: string) =>
  write('/var/lib/dpkg/status', `Package: kubelet\nVersion: ${version}-1.1\n`);
const lastRanAs = (version: string) => [...working, editObject(stored(nodeKey), /v1\.34\.3/gu, version)];

test('a new kubelet program gets its version from the journal or dpkg, and the earlier version from the Node', async () => {
  const describe = async (master: Master) => {
    const { named, finding } = await examine({ objects: lastRanAs('v1.33.4'), ...master });
    assert.equal(named, 'correlation /usr/bin/kubelet');
    return /has version (\S+) now, and last worked as ([^\s;]+)/u
      .exec(formatFacts(finding.evidence))
      ?.slice(1)
      .join(' after ');
  };
  const upgraded = [program, packaged('1.35.0')];
  assert.equal(await describe(kubeletDown(upgraded, run('kubelet starts'))), 'v1.34.3 after v1.33.4');
  assert.equal(await describe(kubeletDown(upgraded, run('kubelet starts', day))), 'v1.35.0 after v1.33.4');
  assert.equal(await describe(kubeletDown([program])), undefined);
  assert.equal(await describe(kubeletDown([program, packaged('1.33.4')])), undefined);
  assert.equal(await describe({ ...kubeletDown(upgraded), objects: without(nodeKey) }), undefined);
  const other = await examine(kubeletDown([touch(flags), packaged('1.35.0')]));
  assert.doesNotMatch(formatFacts(other.finding.evidence), /has version/u);
});

const pause = 'registry.k8s.io/pause:3.10.1';
const lacking = 'localhost:5000/pause:3.6';
const noSandbox = (edits: readonly Edit[], age = 10): Master => ({
  outage: 'pause-image-missing',
  edits,
  journal: { containerd: [run('containerd has no sandbox image', age)] },
});

test('a sandbox image that the host lacks is replaced by the pause image of the Node', async () => {
  const { named, finding, steps } = await examine(noSandbox([replace(toml, pause, lacking)]));
  assert.equal(named, `cause ${toml} 3- 3+`);
  assert.match(finding.title, /^etcd fails since config\.toml was changed/u);
  assert.ok(
    formatFacts(finding.evidence).includes(
      `image ${lacking}, which this host lacks and cannot pull; its Node lists ${pause};`,
    ),
  );
  assert.match(steps, /Restart containerd: sed .*pause:3\.10\.1.*; systemctl restart containerd$/u);
  assert.equal(await findNamed(noSandbox([replace(toml, `"${pause}"`, `'${lacking}'`)])), named);
});

test('a drop-in of containerd counts if the configuration imports it', async () => {
  const dropIn = '/etc/containerd/conf.d/10-pause.toml';
  const edit = write(dropIn, `[plugins."io.containerd.grpc.v1.cri"]\n  sandbox_image = "${lacking}"\n`);
  const importing = (pattern: string) => replace(toml, '\n', `\nimports = [${pattern}]\n`, 40 * day);
  for (const pattern of [
    "'/etc/containerd/conf.d/*.toml'",
    '\n  "config.toml",\n  "conf.d/10-pause.toml"\n',
  ]) {
    assert.equal(await findNamed(nodeFails([importing(pattern), edit])), `correlation ${dropIn}`);
  }
  assert.equal(await findNamed(nodeFails([edit])), 'nothing');
  const { named, finding } = await examine(noSandbox([importing('"conf.d/*"'), edit]));
  assert.equal(named, `cause ${dropIn} 2- 2+`);
  assert.equal(finding.commands?.[0]?.words.at(-1), dropIn);
});

test('a file of containerd that cannot be read does not pass for a file without imports', async () => {
  const tooLarge = write(toml, '#'.repeat(300_000));
  const unknown = /config\.toml cannot be read, so its settings and imports are unknown/u;
  assert.match(formatFacts((await examine(noSandbox([tooLarge]))).finding.evidence), unknown);
  assert.match(formatFacts((await examine(nodeFails([tooLarge]))).finding.evidence), unknown);
  assert.doesNotMatch(formatFacts((await examine(noSandbox([remove(toml)]))).finding.evidence), unknown);
});

test('a missing sandbox image is the cause however old the setting is, but only while it is asked for', async () => {
  const old = [replace(toml, pause, lacking, 40 * day)];
  const { named, finding, before } = await examine(noSandbox(old, 110));
  assert.equal(named, `cause ${toml} 3- 3+`);
  assert.deepEqual([finding.title, finding.change?.changedAtMs], [before.title, undefined]);
  assert.match(formatFacts(finding.evidence), /config\.toml, line 3;/u);
  assert.equal(await findNamed(noSandbox(old, 130)), 'nothing');
  const kubelet = [run('kubelet has no sandbox image', 10)];
  assert.equal(await findNamed({ ...noSandbox(old), journal: { kubelet } }), named);
});

test('a plain failed pull, as in containerd 2.3, counts only if a sandbox has asked for it', async () => {
  for (const unit of ['containerd', 'kubelet']) {
    const findWith = (request: string) => {
      const lines = run(`${unit} has no sandbox image`).lines.map((line) =>
        line.replace(/failed to get sandbox image \S+ /u, '').replace('RunPodSandbox', request),
      );
      return findNamed({
        ...noSandbox([replace(toml, pause, lacking, 40 * day)]),
        journal: { [unit]: [{ lines, age: 10 }] },
      });
    };
    assert.equal(await findWith('RunPodSandbox'), `cause ${toml} 3- 3+`);
    assert.equal(await findWith('PullImage'), 'nothing');
  }
});

test('without another pause image, the advice is to import the image', async () => {
  const objects = [...working, editObject(stored(nodeKey), pause, lacking)];
  const { named, finding, steps } = await examine({ ...noSandbox([replace(toml, pause, lacking)]), objects });
  assert.equal(named, `cause ${toml}`);
  assert.doesNotMatch(formatFacts(finding.evidence), /Node lists/u);
  assert.match(steps, /^import localhost:5000\/pause:3\.6 .*images list -q$/u);
});

test('an earlier error of the kubelet still points at the line in the configuration of the runtime', async () => {
  const kubelet = [run('kubelet has no sandbox image', 4 * minute)];
  const master = { ...noSandbox([replace(toml, pause, lacking, 5 * minute)]), journal: { kubelet } };
  assert.equal(await findNamed(master), `correlation ${toml} 3+`);
});

test('an error that names a file and none of its lines makes the file the cause', async () => {
  const { edits = [], ...master } = brokenPolicy(day);
  const twice = write(policy, 'rules:\n- level: MetaData\n- level: MetaData\n');
  assert.equal(await findNamed({ ...master, edits: [...edits, twice] }), `cause ${policy}`);
});

test('a node without a socket of its own, as before kubeadm 1.34, has the empty socket of the ConfigMap', async () => {
  const edits = [replace(config, /unix:.*/u, '""'), remove('/var/lib/kubelet/instance-config.yaml')];
  assert.equal(await findNamed(kubeletDown(edits)), `correlation ${config}`);
});

test('a line that sed cannot write safely gets only the restart as a command', async () => {
  const objects = [...working, editObject(stored(kubeletConfigKey), 'pki/ca.crt', 'pki/zürich.crt')];
  const { finding } = await examine({ ...kubeletDown([wrongCa], lacksCa), objects });
  assert.deepEqual(
    finding.commands?.map(({ words }) => words[0]),
    ['systemctl'],
  );
});
