/** The rewritten commands run in a real shell. Stand-ins for sudo and the programs log who ran what. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { after, test } from 'node:test';
import { recoveryLines } from '../../../source/actions/recovery/render-guide.js';
import { addSudo } from '../../../source/base/sudo/add-sudo.js';
import { commandFlagsOf } from '../../../source/commands/shared/command-flags.js';
import type { Installation } from '../../../source/etcd/distributions/installation.js';
import { describeNewHost } from '../../../source/etcd/distributions/new-member.js';
import { findRecoveryProcedure, supervisorOf } from '../../../source/etcd/distributions/registry.js';
import { findSudo } from '../../../source/local/find-sudo.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { commandText } from '../../../source/messages/command-text.js';
import { message } from '../../../source/messages/message.js';
import { renderText } from '../../../source/messages/render.js';
import { comment, fileLine, type Script } from '../../../source/messages/script.js';
import { hostCommand, onExamined, shellCommand } from '../../../source/messages/typed-command.js';
import { nextText } from '../../../source/triage/result/finding.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { exampleFaults } from '../../support/kubernetes/example-faults.js';
import { judgeFake } from '../../support/kubernetes/fake-kubernetes.js';
import { nowMs } from '../../support/kubernetes/objects.js';
import { printGuide, printScript } from '../../support/printed-plans.js';
import { exampleClusters } from '../../support/triage/example-clusters.js';

const sudo = { etcdscope: 'etcdscope', uid: 1000, gid: 1000 };
const flags = { ...noCommandFlags, sudo };

const directory = mkdtempSync(`${tmpdir()}/sudo-`);
after(() => rmSync(directory, { recursive: true }));
const standIns = {
  // As the real sudo, it runs no builtins and drops the caller's variables.
  sudo: 'exec /usr/bin/env -i PATH="$PATH" WHO=root "$@"',
  sh: 'exec /bin/sh "$@"',
  kubectl: 'echo "$WHO kubectl $*" >&2',
  tool: 'printf "$WHO" >&2; printf " [%s]" "$@" >&2; echo >&2; echo "from-$WHO"',
};
mkdirSync(`${directory}/bin`);
for (const [name, script] of Object.entries(standIns)) {
  writeFileSync(`${directory}/bin/${name}`, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

/** Nothing but the stand-ins is on the PATH, and the user's shell expands no patterns. */
const type = (lines: readonly string[]): readonly string[] =>
  spawnSync('/bin/sh', ['-fc', lines.join('\n')], {
    cwd: directory,
    env: { PATH: `${directory}/bin`, WHO: 'user' },
    encoding: 'utf8',
  })
    .stderr.split('\n')
    .filter(Boolean);

test('each part of a command runs as root, and kubectl stays the user’s', () => {
  const cases: readonly (readonly [Script, string[]])[] = [
    [['tool a && tool b || tool c; tool d'], ['root [a]', 'root [b]', 'root [d]']],
    [['tool bin/ku*'], ['root [bin/kubectl]']],
    [[`tool "$(tool 'a")' && tool b)"`], ['root [a")]', 'root [b]', 'root [from-root', 'from-root]']],
    [['V=$(tool a) && \\\ntool "$V"'], ['root [a]', 'root [from-root]']],
    [['{ ! tool a || \\\n  tool b; } && \\\ntool \\\n  c'], ['root [a]', 'root [b]', 'root [c]']],
    [['type tool >/dev/null && V=1 tool a'], ['root [a]']],
    [
      [comment('a comment'), fileLine('ETCD_NAME=m1'), '', 'kubectl get && tool a'],
      ['user kubectl get', 'root [a]'],
    ],
    [['kubectl --kubeconfig=/etc/a get'], ['root kubectl --kubeconfig=/etc/a get']],
  ];
  for (const [lines, expected] of cases) {
    const rewritten = printScript(lines, flags);
    assert.deepEqual(type(rewritten), expected, rewritten.join('\n'));
    assert.deepEqual(
      printScript(
        lines.map((line) => printScript([line], flags).join('\n')),
        flags,
      ),
      rewritten,
    );
  }
});

test('text from a cluster stays one argument', () => {
  for (const word of ["a' && tool 'b", '$(tool) `tool`', '"; {', "(\\'", 'a\\', ' talosctl | *']) {
    const command = commandText(hostCommand('tool', word), noCommandFlags);
    assert.deepEqual(type([addSudo(`${command} && ${command} >/dev/null`, sudo)]), [
      `root [${word}]`,
      `root [${word}]`,
    ]);
  }
});

test('a root shell that sudo started needs no sudo', () => {
  const find = (SUDO_COMMAND: string, SUDO_USER = 'ada') => findSudo({ SUDO_USER, SUDO_COMMAND });
  for (const command of ['/bin/bash', '/usr/bin/su', '/usr/bin/su - root', '/usr/bin/zsh -l']) {
    assert.equal(find(command), undefined, command);
  }
  for (const command of [
    '/usr/bin/etcdscope triage',
    '/bin/bash -c etcdscope triage',
    '/bin/sh check.sh',
    '',
  ]) {
    assert.ok(find(command), command);
  }
  assert.equal(find('/usr/bin/etcdscope triage', 'root'), undefined);
  assert.equal(findSudo({}), undefined);
});

test('programs are found although the PATH of sudo lacks them', () => {
  const found = findSudo({ SUDO_USER: 'ada', PATH: '/sbin:/bin' });
  assert.ok(addSudo('etcdscope triage', found).startsWith(`sudo ${process.execPath} `));
  assert.equal(
    addSudo('k0s start', found),
    'sudo env PATH=/sbin:/bin:/usr/local/bin:/opt/bin:/usr/local/sbin:/usr/sbin k0s start',
  );
  assert.equal(addSudo('systemctl stop k0scontroller', found), 'sudo systemctl stop k0scontroller');
});

test('this program is named by its path unless the next sudo finds it', (t) => {
  const { argv } = process;
  t.after(() => Object.assign(process, { argv }));
  const name = (file: string, PATH: string, SUDO_COMMAND = `${file} triage`) => {
    process.argv = ['node', file];
    return findSudo({ SUDO_USER: 'ada', PATH, SUDO_COMMAND })?.etcdscope.split(' ').at(-1);
  };
  const ofRhel = '/sbin:/bin:/usr/sbin:/usr/bin';
  for (const directory of ['/usr/local/bin', '/opt/bin']) {
    const [file, path] = [`${directory}/etcdscope`, `${directory}:${ofRhel}`];
    assert.equal(name(file, ofRhel), file);
    assert.equal(name(file, path), 'etcdscope');
    assert.equal(name(file, path, `/usr/bin/env PATH=${path} etcdscope triage`), file);
    assert.equal(name(file, path, '/bin/bash -c etcdscope triage'), file);
  }
  assert.equal(name('/usr/bin/etcdscope', ofRhel, '/bin/bash -c etcdscope triage'), 'etcdscope');
});

test('commands repeat the connection that sudo passed on in variables, without its password', () => {
  const env = { SUDO_USER: 'ada', ETCDCTL_ENDPOINTS: 'db:2379', ETCDCTL_USER: 'ada:secret' };
  const given = commandFlagsOf({ flags: new Map(), shell: env, env, defaults: undefined });
  assert.match(commandText(onExamined('defrag'), given), / defrag --endpoints=db:2379 --user=ada$/u);
  assert.equal(
    commandText({ program: 'etcdctl', words: ['defrag'] }, given),
    'sudo ETCDCTL_ENDPOINTS=db:2379 ETCDCTL_USER=ada etcdctl defrag',
  );
});

const manifest = '/etc/kubernetes/manifests/etcd.yaml';
const installations: readonly Installation[] = [
  { kind: 'kubeadm', manifest },
  { kind: 'kubeadm', manifest, isExternal: true },
  { kind: 'static-pod', manifest },
  { kind: 'service', unit: 'etcd' },
  { kind: 'rke2', dataDirectory: '/var/lib/rancher/rke2' },
  ...(['k3s', 'k0s', 'rke1', 'kops', 'openshift'] as const).map((kind) => ({ kind })),
];

const member = (n: number) => ({ name: `m${n}`, peerUrls: [`https://10.0.0.${n}:2380`], clientUrls: [] });
const lost = { survivor: member(1), isSurvivorHere: true, others: [member(2)] };

const hostWith = (installation: Installation) => ({
  ...member(1),
  installation,
  metricsUrls: [],
  quotaBytes: undefined,
});

function listProcedureLines(installation: Installation): Script {
  const etcd = hostWith(installation);
  const join = describeNewHost(etcd, { member: member(2), cluster: [], otherHost: 'm1', version: undefined });
  const steps = [undefined, 'BACKUP', '/old'].flatMap(
    (source) => findRecoveryProcedure(etcd, { ...lost, source })?.steps ?? [],
  );
  return [...steps.flatMap(({ lines }) => lines), ...join];
}

const clusters = Object.values(exampleClusters).flat();
const findings = [
  ...clusters.flatMap((cluster) => judgeCluster(cluster)),
  ...(
    await Promise.all(
      Object.values(exampleFaults)
        .flat()
        .map((fake) => judgeFake(fake, nowMs)),
    )
  ).flat(),
];

test('behind sudo, every example finding, guide and procedure parses, and runs only clients as the user', () => {
  const script = [
    ...findings.flatMap(({ commands = [] }) => commands.map((command) => commandText(command, flags))),
    ...clusters.flatMap((cluster) => recoveryLines(printGuide(cluster, flags))),
    ...installations.flatMap((installation) => printScript(listProcedureLines(installation), flags)),
  ].join('\n');
  assert.equal(spawnSync('sh', ['-n'], { input: script }).status, 0);
  const quoted = /(?:'[^']*'|\\')+/gu;
  const commands = script.replaceAll(/^#.*|\\\n/gmu, '');
  const inner = [...commands.matchAll(new RegExp(`sudo sh -c (${quoted.source})`, 'gu'))];
  assert.ok(inner.length > 20);
  const checks = inner.map(([, word]) => `sh -nc ${word}`);
  assert.equal(spawnSync('sh', ['-e'], { input: checks.join('\n'), encoding: 'utf8' }).stderr, '');

  const parts = commands
    .replaceAll(quoted, 'WORD')
    .replaceAll('"$(date +%s)"', 'TIME')
    .split(/\n|&&|\|\|?|;/u);
  const allowed =
    /^(?:sudo|kubectl(?!.*--kubeconfig)|oc|rke|kops|aws|etcd-manager-ctl|curl|echo|printf|getent|ping|vmstat) [^*$<>]*$|^(?:ETCD_\w+=\S+|true)?$/u;
  // OpenShift's procedure has its own sudo, and creates this directory as the user.
  const refused = parts.filter((part) => !allowed.test(part.trim()) && !part.includes('/home/core/'));
  assert.deepEqual([...new Set(refused)], []);
});

test('behind sudo, no advice names a command that needs root without sudo', () => {
  const texts = [
    ...findings.map((finding) => nextText({ ...finding, commands: [] }, flags)),
    ...clusters.flatMap((cluster) => printGuide(cluster, flags).first),
    ...[undefined, ...installations].map((installation) => {
      const { status, log, restart } = supervisorOf(installation && { installation }).commands;
      return renderText(message`check etcd: ${status}; read its log: ${log}. Restart it: ${restart}`, flags);
    }),
  ];
  const bare =
    /(?<!sudo |sh -c '\(?|&& )(?<![\w/])(?:(?:journalctl|systemctl|\S*crictl|docker|swapoff|iptables|pkill|chmod) |tail -|kubeadm certs|etcdscope (?:triage|recover|rescue|rejoin|repair|snapshot|member ))/u;
  // Everything in a root shell runs as root, also a command substitution.
  const rootShell = /sudo sh -c (?:'[^']*'|\\')+/gu;
  assert.deepEqual([...new Set(texts.filter((text) => bare.test(text.replaceAll(rootShell, ''))))], []);
  assert.doesNotMatch(texts.join('\n'), /sudo sudo/u);
  assert.equal(
    renderText(
      message`read its log: ${shellCommand('tail -n 9 /var/log/pods/*/0.log')}. Then run etcdscope with sudo`,
      flags,
    ),
    "read its log: sudo sh -c 'tail -n 9 /var/log/pods/*/0.log'. Then run etcdscope with sudo",
  );
});

test('the commands of Talos get no sudo, because they are typed on a workstation', () => {
  const lines = listProcedureLines({ kind: 'talos' });
  assert.deepEqual(printScript(lines, flags), printScript(lines));
});
