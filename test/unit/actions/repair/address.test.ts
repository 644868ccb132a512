import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { deriveHostChecks } from '../../../../source/actions/plans/effects/derive-checks.js';
import { failedChecks, listDoubts } from '../../../../source/actions/plans/plan.js';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { findAddressRemedy } from '../../../../source/actions/repair/remedies/address.js';
import type { Choices, Remedy, RemedyContext } from '../../../../source/actions/repair/remedy.js';
import { findMember } from '../../../../source/etcd/connect/discovery/discover.js';
import { type HostFiles, machineHostFiles } from '../../../../source/host/host-files.js';
import { formatForRoot } from '../../../../source/messages/command-text.js';
import { probeKubernetesHost } from '../../../../source/triage/collect/kubernetes/collect.js';
import { omitObjects } from '../../../../source/triage/collect/kubernetes/observe.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { reportUnknown, toFinding } from '../../../../source/triage/rules/rule.js';
import { createAuthority } from '../../../support/etcd/certificates.js';
import { fakeNetwork, fakeOtherHosts } from '../../../support/hosts/fake-network.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import {
  allDown,
  apiServerOf,
  masterOf,
  problemOf,
  withData,
  withEtcd,
  withHost,
} from '../../../support/repair/diagnoses.js';
import {
  classify,
  listAfterwards,
  listOptions,
  outline,
  toRefusal,
  toRemedy,
} from '../../../support/repair/outline.js';
import { hostIn, type MemberHost, withLocal } from '../../../support/triage/local.js';
import {
  aloneAndDown,
  downWithQuorum,
  staleDatabase,
  withStartCause,
} from '../../../support/triage/start-causes.js';
import { stepsText } from '../../../support/triage/steps-text.js';
import { test } from '../../../support/untimed-test.js';

const manifests = '/etc/kubernetes/manifests';
const [old, moved] = ['192.0.2.1', '192.0.2.51'];

const formatPod = (program: string, flags: readonly string[]) => `# Installed on 192.0.2.1.
apiVersion: v1
kind: Pod
metadata:
  name: ${program}
  namespace: kube-system
  labels: {component: ${program}, tier: control-plane}
spec:
  hostNetwork: true
  containers:
  - name: ${program}
    command:
    - ${program}
    # - --was=192.0.2.1
${flags.map((flag) => `    - ${flag}\n`).join('')}`;

const formatKubeconfig = (address: string) => `clusters:\n- cluster:\n    server: https://${address}:6443\n`;

/** The files of a master at this address. Its neighbour 192.0.2.11, the comments and /etc/hosts never change. */
const listFiles = (address: string) => ({
  [`${manifests}/etcd.yaml`]: formatPod('etcd', [
    '--name=m1',
    '--data-dir=/var/lib/etcd',
    `--advertise-client-urls=https://${address}:2379`,
    `--initial-advertise-peer-urls=https://${address}:2380`,
    `--initial-cluster=m1=https://${address}:2380`,
    `--listen-client-urls=https://127.0.0.1:2379,https://${address}:2379`,
    `--listen-peer-urls=https://${address}:2380`,
  ]),
  [`${manifests}/kube-apiserver.yaml`]: formatPod('kube-apiserver', [
    `--advertise-address=${address}`,
    `--etcd-servers=https://${address}:2379,https://192.0.2.11:2379`,
  ]),
  '/etc/kubernetes/admin.conf': formatKubeconfig(address),
  '/etc/kubernetes/kubelet.conf': formatKubeconfig(address),
  '/var/lib/kubelet/kubeadm-flags.env': `KUBELET_KUBEADM_ARGS="--node-ip=${address}"\n`,
  '/etc/hosts': '192.0.2.1 m1\n',
});

async function createMaster(t: TestContext, links = [`eth0 ${moved}/24`]) {
  const tree = await createHostTree();
  t.after(() => tree.remove());
  await tree.write(listFiles(old));
  await fakeNetwork(t, tree, links);
  // The remedy only plans for the machine that it runs on.
  const open = (): HostFiles => {
    const files = machineHostFiles(tree.root);
    return { ...files, actualPath: async (path) => (path === '/' ? path : files.actualPath(path)) };
  };
  const { signal } = new AbortController();
  const plan = async (
    given: ClusterEvidence = aloneAndDown,
    choices: Choices = noChoices,
    change = (diagnosis: RemedyContext) => diagnosis,
  ) => {
    const host = open();
    const cause = { id: 'address-missing', concerns: 'host', title: '', evidence: '' } as const;
    const [own, ...others] = given.members;
    const etcd = withLocal({
      ...withStartCause(given, cause),
      members: [{ ...(own ?? assert.fail()), peerUrls: [`https://${old}:2380`] }, ...others],
      host: { ...hostIn(given), etcd: await findMember(host) } as MemberHost,
    });
    const finding = { ...toFinding({ id: 'metrics' }, reportUnknown('', '')), cause: cause.id };
    const hostObservations = await probeKubernetesHost(undefined, {
      host,
      isHostOfCluster: true,
      nowMs: Date.now,
      signal,
    });
    const evidence = omitObjects({ ...hostObservations, etcd }, 'etcd is down', Date.now());
    const environment = { HOME: '/root', XDG_STATE_HOME: tree.root };
    const common = { choices, host, environment, directory: '/kept' };
    const diagnosis = change({ ...common, etcd, kubernetes: evidence, findings: [finding] });
    return findAddressRemedy(diagnosis.findings[0], diagnosis);
  };
  /** Runs the commands that only change files, with their paths in the tree. */
  const edit = ({ steps }: Remedy): void => {
    for (const [program = '', ...words] of steps.map(({ command }) => command.words)) {
      if (['sed', 'cp', 'mv'].includes(program)) {
        execFileSync(
          program,
          words.map((word) => word.replace(/^\/(?=etc\/|var\/)/u, `${tree.root}/`)),
        );
      }
    }
  };
  const assertFiles = async (expected: Readonly<Record<string, string>>) => {
    for (const [path, text] of Object.entries(expected)) {
      assert.equal(await readFile(join(tree.root, path), 'utf8'), text, path);
    }
    assert.deepEqual(await readdir(join(tree.root, manifests)), ['etcd.yaml', 'kube-apiserver.yaml']);
    assert.deepEqual(await readdir(join(tree.root, '/etc/kubernetes')), [
      'admin.conf',
      'kubelet.conf',
      'manifests',
    ]);
  };
  const check = async (from = old, port?: number) => {
    const files = open();
    const effects = [{ kind: 'changes-address', from, to: moved, port }] as const;
    const checks = await deriveHostChecks({
      files,
      environment: {},
      etcd: await findMember(files),
      effects,
      signal,
      nowMs: 0,
    });
    return failedChecks(checks).length > 0
      ? 'refused'
      : listDoubts({ checks }).length > 0
        ? 'doubted'
        : 'passed';
  };
  return { tree, plan, edit, assertFiles, check };
}

const findStep = ({ steps }: Remedy, pattern: RegExp): number => {
  const index = steps.findIndex(({ command }) => pattern.test(command.words.join(' ')));
  return index < 0 ? assert.fail(`no step matches ${pattern}`) : index;
};
const update = /^member update \w+ https:\/\/192\.0\.2\.51:2380$/u;

test('a single master is edited while etcd is stopped, and its member is updated after the start', async (t) => {
  const { plan, edit, assertFiles } = await createMaster(t);
  const remedy = toRemedy(await plan());
  edit(remedy);
  await assertFiles(listFiles(moved));
  const [stop, start] = ['stops', 'starts'].map((state) =>
    remedy.steps.findIndex(({ etcd }) => etcd === state),
  );
  const order = [stop ?? -1, findStep(remedy, /^sed /u), start ?? -1, findStep(remedy, update)];
  assert.deepEqual(
    order,
    order.toSorted((one, other) => one - other),
  );
  findStep(remedy, /configmap cluster-info/u);
  for (const { effects = [] } of remedy.steps.filter(({ command }) => command.words[0] === 'sed')) {
    assert.deepEqual(
      effects.filter(({ kind }) => kind === 'changes-address'),
      [{ kind: 'changes-address', from: old, to: moved, port: 2380 }],
    );
  }
});

test('after a move, a printed command names the workloads that still have the old address', async (t) => {
  const { afterwards = [] } = toRemedy(await (await createMaster(t)).plan());
  const lines = afterwards.flatMap(({ commands }) => commands.map((command) => formatForRoot(command)));
  const search = lines.find((line) => line.startsWith('kubectl ')) ?? assert.fail();
  const objects = [
    `DaemonSet kube-system/cilium {"env":[{"name":"KUBERNETES_SERVICE_HOST","value":"${old}"}]}`,
    'ConfigMap shop/neighbour {"url":"https://192.0.2.11:6443"}',
    `ConfigMap kube-system/cilium-config {"k8s-api-server":"https://${old}:6443"}`,
  ];
  const script = `objects=$1; kubectl() { echo "$objects"; }; ${search}`;
  assert.equal(
    execFileSync('sh', ['-c', script, 'sh', objects.join('\n')], { encoding: 'utf8' }),
    'DaemonSet kube-system/cilium\nConfigMap kube-system/cilium-config\n',
  );
});

test('with a quorum, the member list changes first. Without a quorum, the operator must choose', async (t) => {
  const { plan } = await createMaster(t);
  assert.equal(findStep(toRemedy(await plan(downWithQuorum)), update), 0);
  const lost = {
    ...aloneAndDown,
    members: downWithQuorum.members.map((each) => ({
      ...each,
      status: aloneAndDown.members[0]?.status ?? each.status,
    })),
  };
  assert.ok('reason' in ((await plan(lost)) ?? {}));
});

test('--new-cluster edits the files before the rescue, and is refused while a quorum works', async (t) => {
  const { plan, edit, assertFiles } = await createMaster(t);
  const choices = { ...noChoices, isNewCluster: true };
  assert.ok('reason' in ((await plan(downWithQuorum, choices)) ?? {}));
  const remedy = toRemedy(await plan(aloneAndDown, choices));
  const rescue = /^rescue .*--initial-advertise-peer-urls=https:\/\/192\.0\.2\.51:2380$/u;
  assert.ok(findStep(remedy, /^sed /u) < findStep(remedy, rescue));
  edit(remedy);
  await assertFiles(listFiles(moved));
});

test('no move goes to a floating address, or keeps a foreign certificate with the old address', async (t) => {
  const { tree, plan } = await createMaster(t, ['eth0 192.0.2.100/32']);
  assert.ok('reason' in ((await plan()) ?? {}));
  await fakeNetwork(t, tree, [`eth0 ${moved}/24`, 'eth0 192.0.2.100/32']);
  toRemedy(await plan());
  const authority = await createAuthority('other');
  t.after(() => authority.remove());
  await tree.writePair(
    '/etc/kubernetes/ssl/apiserver',
    await authority.issue({ commonName: 'api', hosts: [old] }),
  );
  assert.ok('reason' in ((await plan()) ?? {}));
});

test('the check passes after each edit of a move, and fails once the host has its old address again', async (t) => {
  const { tree, plan, edit, check } = await createMaster(t);
  const remedy = toRemedy(await plan());
  assert.equal(await check(), 'passed');
  for (const step of remedy.steps.filter(({ changes }) => changes !== undefined)) {
    edit({ ...remedy, steps: [step] });
    assert.equal(await check(), 'passed', step.text);
  }
  await fakeNetwork(t, tree, [`eth0 ${old}/24`]);
  assert.equal(await check(), 'refused');
});

test('the check refuses a clone, and doubts a move to another network while a link is down', async (t) => {
  const { check } = await createMaster(t, [`eth0 ${moved}/30`, 'eth1 down']);
  assert.equal(await check(), 'doubted');
  const original = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  t.after(() => original.close());
  await once(original, 'listening');
  assert.equal(await check('127.0.0.1', (original.address() as AddressInfo).port), 'refused');
});

test('no move is planned away from the address of another member, or of a host that serves it', async (t) => {
  const { tree, plan } = await createMaster(t);
  const original = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  t.after(() => original.close());
  await once(original, 'listening');
  fakeOtherHosts(t, { [old]: (original.address() as AddressInfo).port });
  assert.equal(await plan(), undefined);
  assert.equal(classify(await plan(aloneAndDown, { ...noChoices, isNewCluster: true })), 'refusal');

  original.close();
  assert.equal(classify(await plan()), 'remedy', 'a machine without that port is no reason to stay');

  const etcd = (listFiles(moved)[`${manifests}/etcd.yaml`] ?? '')
    .replace('--initial-cluster=', `--initial-cluster=m0=https://${old}:2380,`)
    .replace(`127.0.0.1:2379,https://${moved}`, `127.0.0.1:2379,https://${old}`);
  await tree.write({
    [`${manifests}/etcd.yaml`]: etcd.replace(
      `--listen-peer-urls=https://${moved}`,
      '--listen-peer-urls=https://127.0.0.1',
    ),
  });
  assert.equal(await plan(), undefined);
  assert.equal(
    classify(await plan(downWithQuorum, { ...noChoices, joinUrl: 'https://127.0.0.1:1' })),
    'refusal',
  );
});

const changingEtcd = (change: (etcd: ClusterEvidence) => ClusterEvidence) => (diagnosis: RemedyContext) => ({
  ...diagnosis,
  etcd: change(diagnosis.etcd),
});
const withPeerUrl = (etcd: ClusterEvidence, index: number, address: string): ClusterEvidence => ({
  ...etcd,
  members: etcd.members.map((each, at) =>
    at === index ? { ...each, peerUrls: [`https://${address}:2380`] } : each,
  ),
});
const newCluster = { ...noChoices, isNewCluster: true };

test('a member is not moved with data on which it cannot start safely, or to the address of another member', async (t) => {
  const { plan } = await createMaster(t);
  for (const change of [
    (etcd: ClusterEvidence) => withData(etcd, undefined),
    (etcd: ClusterEvidence) => withStartCause(etcd, staleDatabase),
    (etcd: ClusterEvidence) => withEtcd(etcd, { forceNewClusterIn: ['etcd.yaml'] }),
    (etcd: ClusterEvidence) => ({
      ...etcd,
      members: etcd.members.map((each) => ({ ...each, id: undefined })),
    }),
  ]) {
    assert.deepEqual(listOptions(await plan(aloneAndDown, noChoices, changingEtcd(change))), ['triage']);
  }
  const taken = await plan(
    downWithQuorum,
    noChoices,
    changingEtcd((etcd) => withPeerUrl(etcd, 1, moved)),
  );
  assert.deepEqual(listOptions(taken), ['ip -brief address', 'repair']);
  const unlisted = toRefusal(await plan(withData({ ...aloneAndDown, knownFrom: [] }, { revision: 77 })));
  assert.deepEqual(listOptions(unlisted), ['repair', 'repair --new-cluster', 'repair --join PEER_URL']);
  assert.match(stepsText(unlisted.options[1]?.text), /this host has 77/u);
});

test('a member list that has the new address already is not updated again', async (t) => {
  const { plan } = await createMaster(t);
  const remedy = await plan(
    downWithQuorum,
    noChoices,
    changingEtcd((etcd) => withPeerUrl(etcd, 0, moved)),
  );
  assert.ok(!outline(remedy).some((line) => line.startsWith('member')));
});

test('a move answers only a lost address of a member that repair manages, on this machine', async (t) => {
  const { plan } = await createMaster(t);
  const other = problemOf('other');
  const behind = (diagnosis: RemedyContext) => ({ ...diagnosis, findings: [other, ...diagnosis.findings] });
  assert.equal(await plan(aloneAndDown, noChoices, behind), undefined);
  assert.equal(classify(await plan(aloneAndDown, newCluster, behind)), 'remedy');
  const installation = { kind: 'static-pod', manifest: `${manifests}/etcd.yaml` } as const;
  assert.equal(
    await plan(
      aloneAndDown,
      noChoices,
      changingEtcd((etcd) => withEtcd(etcd, { installation })),
    ),
    undefined,
  );
  assert.equal(
    await plan(aloneAndDown, noChoices, (diagnosis) => ({
      ...diagnosis,
      host: { ...diagnosis.host, actualPath: async (path) => `/mnt${path}` },
    })),
    undefined,
  );
});

test('the objects and the other nodes follow only if the old address was the endpoint', async (t) => {
  const { tree, plan } = await createMaster(t);
  const [wait, forWorkers] = [
    'systemctl start kubelet, until api-server-ready',
    ['sed', 'systemctl restart kubelet'],
  ];
  const ofEndpoint = toRemedy(await plan());
  assert.deepEqual(outline(ofEndpoint).slice(-4), [wait, 'sh', 'sh', 'kubectl']);
  assert.deepEqual(listAfterwards(ofEndpoint), ['kubectl', 'etcdscope repair', ...forWorkers]);
  assert.match(stepsText(ofEndpoint.afterwards?.[0]?.text), /in \/etc\/hosts$/u);
  assert.match(ofEndpoint.title, /^Move m1 /u);
  const restored = toRemedy(await plan(allDown, { ...noChoices, backup: '/b.db' }));
  assert.deepEqual(listAfterwards(restored), [
    'kubectl',
    ...forWorkers,
    `etcdscope repair --join https://${moved}:2380`,
  ]);
  assert.match(restored.cautions?.join() ?? '', /after the backup are lost/u);
  const withoutKubernetes = await plan(aloneAndDown, noChoices, (diagnosis) => ({
    ...diagnosis,
    kubernetes: undefined,
  }));
  assert.match(outline(withoutKubernetes).at(-1) ?? '', update);
  assert.deepEqual(listAfterwards(withoutKubernetes), []);
  await tree.write({ '/etc/kubernetes/admin.conf': formatKubeconfig('lb.example') });
  const balanced = await plan();
  assert.deepEqual([outline(balanced).at(-1), listAfterwards(balanced)], [wait, ['kubectl']]);
});

test('a master with an external etcd moves its files, and restarts its control plane', async (t) => {
  const { plan } = await createMaster(t);
  const external =
    (
      lostAddress: string | undefined,
      code = 'api-server-address-unreachable',
      kind: 'kubeadm' | 'static-pod' = 'kubeadm',
    ) =>
    (diagnosis: RemedyContext) => ({
      ...diagnosis,
      etcd: withHost(downWithQuorum, { etcd: undefined }),
      findings: [problemOf(code)],
      kubernetes: masterOf(
        { hostApiServer: { ...apiServerOf('refused').hostApiServer, lostAddress } },
        { kind },
      ),
    });
  const remedy = toRemedy(await plan(aloneAndDown, noChoices, external(old)));
  assert.deepEqual(outline(remedy).slice(0, 8), [
    'sed',
    'cp -p kube-apiserver.yaml kube-apiserver.yaml.new',
    'sed',
    'mv kube-apiserver.yaml.new kube-apiserver.yaml',
    'pkill kube-apiserver',
    'pkill kube-controller',
    'pkill kube-scheduler',
    'systemctl restart kubelet',
  ]);
  assert.deepEqual(remedy.steps[0]?.effects, [{ kind: 'changes-address', from: old, to: moved, port: 6443 }]);
  assert.equal(await plan(aloneAndDown, newCluster, external(old)), undefined);
  for (const change of [
    external(undefined),
    external(old, 'other'),
    external(old, undefined, 'static-pod'),
  ]) {
    assert.equal(await plan(aloneAndDown, noChoices, change), undefined);
  }
});

test('a move also writes the new addresses of other members, unless an address has changed its owner', async (t) => {
  const { plan } = await createMaster(t);
  const withSecondAt = (address: string) =>
    withData(downWithQuorum, {
      members: [
        { name: 'm2', peerUrls: [`https://${address}:2380`], clientUrls: [`https://${address}:2379`] },
      ],
    });
  const remedy = toRemedy(await plan(withSecondAt('192.0.2.11')));
  const order = [update, /^mv .*stopped$/u, /^sed .*10\.0\.0\.242/u, /^mv -n /u].map((each) =>
    findStep(remedy, each),
  );
  assert.deepEqual(
    order,
    order.toSorted((one, other) => one - other),
  );
  assert.equal(classify(await plan(withSecondAt(moved))), 'refusal');
});
