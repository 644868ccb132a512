import assert from 'node:assert/strict';
import { once } from 'node:events';
import { symlink, utimes } from 'node:fs/promises';
import { createServer } from 'node:http2';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { examineLogs } from '../../../../../source/triage/collect/start/examine-logs.js';
import { examineServices } from '../../../../../source/triage/collect/start/supervisor/kubelet.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import { adviseOnCause } from '../../../../../source/triage/rules/start/correction.js';
import { createAuthority } from '../../../../support/etcd/certificates.js';
import type { HostTree } from '../../../../support/hosts/host-tree.js';
import { tree } from '../../../../support/hosts/searching.js';
import {
  criFile,
  etcdOf,
  type Invocation,
  installJournal,
  manifest,
  podLogs,
  realLines,
} from '../../../../support/triage/logs/host-logs.js';
import { stepsText } from '../../../../support/triage/steps-text.js';
import { test } from '../../../../support/untimed-test.js';

const nowMs = Date.now();
const ago = (seconds: number): number => nowMs - seconds * 1000;
const causesOn = async ({ root }: HostTree) =>
  (await examineLogs(machineHostFiles(root), etcdOf(), { nowMs })).causes;
const idsOn = async (host: HostTree) => (await causesOn(host)).map(({ id }) => id);

const klog = (text: string): string => `E1226 12:37:37.264950   15291 run.go:72] ${text}`;
const failed = (error: string): string => klog(`"command failed" err=${JSON.stringify(error)}`);
const started = 'I1226 12:37:37.264950   15291 server.go:1262] "Started kubelet"';
const serving = realLines('3.6', 'serving');
const stopped = [...serving, ...realLines('3.6', 'stop')];
const flags = {
  '/var/lib/kubelet/kubeadm-flags.env':
    'KUBELET_KUBEADM_ARGS="--container-runtime-endpoint=unix:///var/run/containerd/containerd.sock"',
};

/** A host whose etcd was stopped two minutes ago. */
async function hostWith(
  t: TestContext,
  units: Record<string, readonly Invocation[]>,
  files = {},
): Promise<HostTree> {
  const host = await tree(t, { [`${podLogs}/1.log`]: criFile(stopped, ago(120)), ...flags, ...files });
  await installJournal(t, host, units);
  return host;
}

const noSocket = failed(
  'failed to run Kubelet: validate service connection: validate CRI v1 runtime API for endpoint "unix:///run/containerd/containerd.sock": rpc error: code = Unavailable desc = connection error',
);
const noBootstrap = failed(
  'failed to run Kubelet: unable to load bootstrap kubeconfig: stat /etc/kubernetes/bootstrap-kubelet.conf: no such file or directory',
);

const kubeletFailures: Readonly<Record<string, readonly string[]>> = {
  'kubelet-flag': [failed('failed to parse kubelet flag: unknown flag: --nope')],
  'kubelet-config': [
    failed(
      'failed to load kubelet config file, path: /var/lib/kubelet/config.yaml, error: failed to load Kubelet config file',
    ),
  ],
  'kubelet-cgroup-v1': [
    failed(
      'failed to validate kubelet configuration, error: kubelet is configured to not run on a host using cgroup v1. cgroup v1 support is unsupported and will be removed in a future release, path: &TypeMeta{Kind:,APIVersion:,}',
    ),
  ],
  'kubelet-checkpoint': [
    klog(
      '"Failed to start ContainerManager" err="start cpu manager error: could not restore state from checkpoint: unexpected end of JSON input, please drain this node and delete the CPU manager checkpoint file /var/lib/kubelet/cpu_manager_state before restarting Kubelet"',
    ),
  ],
  'kubelet-kubeconfig': [noBootstrap],
  'kubelet-certificate': [
    klog(
      'part of the existing bootstrap client certificate in /etc/kubernetes/kubelet.conf is expired: 2026-01-01 00:00:00 +0000 UTC',
    ),
    noBootstrap,
  ],
  'kubelet-swap': [
    klog('"command failed" err=<'),
    '\tfailed to run Kubelet: running with swap on is not supported',
    ' >',
  ],
  'runtime-down': [noSocket],
  'runtime-without-cri': [
    failed(
      'failed to run Kubelet: validate service connection: rpc error: code = Unimplemented desc = unknown service runtime.v1.RuntimeService',
    ),
  ],
  'kubelet-down': [failed('something new')],
};

for (const [id, lines] of Object.entries(kubeletFailures)) {
  test(`the journal of the kubelet shows ${id}`, async (t) => {
    assert.deepEqual(await idsOn(await hostWith(t, { kubelet: [{ atMs: ago(5), lines }] })), [id]);
  });
}

test('a kubelet that has started since is no cause, nor is the swap that was turned on after it', async (t) => {
  const kubelet = [
    { atMs: ago(50), lines: [noSocket] },
    { atMs: ago(40), lines: [started] },
  ];
  const files = {
    '/proc/swaps': 'Filename Type\n/swap.img file 1 0 -2\n',
    '/var/lib/kubelet/config.yaml': 'kind: x',
  };
  assert.deepEqual(await idsOn(await hostWith(t, { kubelet }, files)), []);
});

test('the journal of the runtime says why it is down', async (t) => {
  const containerd = [
    {
      atMs: ago(6),
      lines: ['containerd: failed to load TOML: /etc/containerd/config.toml: (3, 1): no value'],
    },
  ];
  const causes = await causesOn(
    await hostWith(t, { kubelet: [{ atMs: ago(5), lines: [noSocket] }], containerd }),
  );
  assert.deepEqual(
    causes.map(({ id }) => id),
    ['runtime-down'],
  );
  assert.match(formatFacts(causes[0]?.evidence), /failed to load TOML/u);
});

test('a runtime that responds is not down, although the kubelet has missed it during the boot', async (t) => {
  const host = await hostWith(
    t,
    { kubelet: [{ atMs: ago(5), lines: [noSocket] }] },
    {
      '/lib/systemd/system/containerd.service': '',
      '/run/systemd/units/invocation:containerd.service': '',
      '/var/lib/kubelet/kubeadm-flags.env':
        'KUBELET_KUBEADM_ARGS=--container-runtime-endpoint=/containerd/containerd.sock',
      '/containerd/config': '',
    },
  );
  assert.deepEqual(await idsOn(host), ['runtime-down']);
  const runtime = createServer((socket) => socket.destroy()).listen(
    join(host.root, 'containerd/containerd.sock'),
  );
  t.after(() => runtime.close());
  await once(runtime, 'listening');
  assert.deepEqual(await idsOn(host), ['kubelet-down']);
});

test('without a journal, files say that the kubelet is down, and why', async (t) => {
  const authority = await createAuthority();
  t.after(authority.remove);
  const expired = await authority.issue({
    commonName: 'system:node:m1',
    validFrom: new Date(ago(9e5)),
    validTo: new Date(ago(9e4)),
  });
  const config = '/var/lib/kubelet/config.yaml';
  const down = { ...flags, '/lib/systemd/system/kubelet.service': '', '/run/systemd/units/other': '' };
  const idsWith = async (files: Record<string, string>) =>
    idsOn(await tree(t, { ...down, [config]: 'kind: x', ...files }));
  const swap = { '/proc/swaps': 'Filename Type\n/swap.img file 1 0 -2\n' };
  assert.deepEqual(await idsWith({ '/proc/swaps': 'Filename Type\n' }), ['kubelet-down']);
  assert.deepEqual(await idsWith(swap), ['kubelet-swap']);
  assert.deepEqual(await idsWith({ ...swap, [config]: 'failSwapOn: false' }), ['kubelet-down']);
  assert.deepEqual(await idsWith({ ...swap, [config]: 'a: [' }), ['kubelet-down']);
  assert.deepEqual(await idsWith({ [config]: '' }), ['kubelet-config']);
  assert.deepEqual(await idsWith({ '/etc/containerd/config.toml': 'disabled_plugins = ["cri"]' }), [
    'runtime-without-cri',
  ]);
  const kubeconfig = 'users:\n- user:\n    client-certificate: /var/lib/kubelet/pki/current.pem\n';
  assert.deepEqual(
    await idsWith({
      '/etc/kubernetes/kubelet.conf': kubeconfig,
      '/var/lib/kubelet/pki/current.pem': expired.certificate,
    }),
    ['kubelet-certificate'],
  );
  const running = await tree(t, { ...down, ...swap, [config]: 'kind: x' });
  await symlink('0f0e', join(running.root, 'run/systemd/units/invocation:kubelet.service'));
  assert.deepEqual(await idsOn(running), []);
});

const syncError = (pod: string, error: string) =>
  klog(
    `"Error syncing pod, skipping" err="failed to \\"StartContainer\\" for \\"etcd\\" with ${error}" pod="${pod}" podUID="01"`,
  );

const complaints: readonly (readonly [id: string | undefined, seconds: number, line: string])[] = [
  [
    'invalid-manifest',
    5,
    klog(`"Could not process manifest file" err="couldn't parse as pod" path="${manifest}"`),
  ],
  [
    undefined,
    5,
    klog('"Could not process manifest file" err="x" path="/etc/kubernetes/manifests/other.yaml"'),
  ],
  ['image-missing', 5, syncError('kube-system/etcd-m1', 'ImagePullBackOff')],
  [undefined, 5, syncError('shop/etcd-0', 'ImagePullBackOff')],
  [undefined, 200, syncError('kube-system/etcd-m1', 'ImagePullBackOff')],
  [undefined, 5, syncError('kube-system/etcd-m1', 'CrashLoopBackOff')],
  [
    'probe-failed',
    121,
    klog('"Probe failed" probeType="Liveness" pod="kube-system/etcd-m1" containerName="etcd"'),
  ],
];

for (const [id, seconds, line] of complaints) {
  test(`${line.slice(42)} of ${seconds} s ago shows ${id ?? 'nothing'}, until the manifest is edited`, async (t) => {
    const host = await hostWith(
      t,
      { kubelet: [{ atMs: ago(seconds), lines: [started, line] }] },
      { [manifest]: '' },
    );
    assert.deepEqual(await idsOn(host), []);
    await utimes(join(host.root, manifest), 1, 1);
    assert.deepEqual(await idsOn(host), id === undefined ? [] : [id]);
  });
}

test('a back-off after two clean stops is the doing of the kubelet', async (t) => {
  const kubelet = [{ atMs: ago(5), lines: [started, syncError('kube-system/etcd-m1', 'CrashLoopBackOff')] }];
  const host = await hostWith(t, { kubelet }, { [`${podLogs}/0.log`]: criFile(stopped, ago(300)) });
  assert.deepEqual(await idsOn(host), ['stopped-repeatedly']);
});

for (const [name, lines, seconds, program, ids] of [
  ['after its last line', serving, 100, 'etcd', ['oom-killed']],
  ['before its last line', serving, 500, 'etcd', []],
  ['of another program', serving, 100, 'java', []],
  ['of another etcd, after a clean stop', stopped, 100, 'etcd', []],
] as const) {
  test(`a kill by the kernel ${name} is ${ids.length === 0 ? 'no' : 'the'} cause`, async (t) => {
    const kernel = [
      {
        atMs: ago(seconds),
        lines: [`Memory cgroup out of memory: Killed process 77 (${program}) total-vm:11kB`],
      },
    ];
    assert.deepEqual(
      await idsOn(await hostWith(t, { kernel }, { [`${podLogs}/1.log`]: criFile(lines, ago(120)) })),
      ids,
    );
  });
}

test('an active service is down if its process is frozen, or if its socket is gone', async (t) => {
  const host = await tree(t, {
    '/var/lib/kubelet/config.yaml': 'containerRuntimeEndpoint: unix:///run/crio.sock',
    '/lib/systemd/system/kubelet.service': '',
    '/lib/systemd/system/crio.service': '',
    '/run/systemd/units/invocation:kubelet.service': '',
    '/run/systemd/units/invocation:crio.service': '',
    '/proc/7/comm': 'kubelet\n',
    '/proc/7/stat': '7 (kubelet) S 1 7',
    '/proc/8/comm': 'vim\n',
    '/proc/8/stat': '8 (vim) T 1 8',
  });
  const listIds = async () =>
    (await examineServices({ host: machineHostFiles(host.root), nowMs })).causes.map(({ id }) => id);
  assert.deepEqual(await listIds(), ['runtime-down']);
  const runtime = createServer().listen(join(host.root, 'run/crio.sock'));
  t.after(() => runtime.close());
  await once(runtime, 'listening');
  assert.deepEqual(await listIds(), []);
  await host.write({ '/proc/7/stat': '7 (kubelet) T 1 7' });
  assert.deepEqual(await listIds(), ['kubelet-down']);
});

test('a stopped kubelet is also enabled if it is disabled, in the advice and in the steps alike', async (t) => {
  const host = await tree(t, {
    '/lib/systemd/system/kubelet.service': '',
    '/run/systemd/units/other': '',
    '/run/systemd/system/other': '',
  });
  const assertCommands = async (expected: readonly string[]) => {
    const [cause] = (await examineServices({ host: machineHostFiles(host.root), nowMs })).causes;
    const advice = adviseOnCause(cause ?? assert.fail(), undefined);
    for (const commands of [advice.commands, advice.steps?.map(({ command }) => command)]) {
      assert.deepEqual(
        commands?.map(({ words }) => words.join(' ')),
        expected,
      );
    }
  };
  await assertCommands(['systemctl enable kubelet', 'systemctl start kubelet']);
  await host.write({ '/etc/systemd/system/multi-user.target.wants/kubelet.service': '' });
  await assertCommands(['systemctl start kubelet']);
});

test('a kubelet is only slow if the manifest came back a moment ago, and an API server runs', async (t) => {
  const apiServer = { '/proc/812/stat': '812 (kube-apiserver) S 1 812' };
  const units = { kubelet: [{ atMs: ago(300), lines: [started] }] };
  const host = await hostWith(t, units, { [manifest]: '', ...apiServer });
  assert.deepEqual(await idsOn(host), ['start-pending']);
  // The manifest has the real time, which may be minutes after this file was loaded.
  const later = await examineLogs(machineHostFiles(host.root), etcdOf(), { nowMs: Date.now() + 600_000 });
  assert.deepEqual(later.causes, []);
  assert.deepEqual(await idsOn(await hostWith(t, units, { [manifest]: '' })), []);
});

test('the advice names the files that the unit of the kubelet names, and not the unused files of kubeadm', async (t) => {
  const [environment, config] = ['/etc/kubernetes/kubelet.env', '/etc/kubernetes/kubelet-config.yaml'];
  const files = {
    ...flags,
    '/etc/systemd/system/kubelet.service': `[Service]\nEnvironmentFile=-${environment}\nExecStart=/usr/local/bin/kubelet $ARGS\n`,
    '/run/systemd/units/other': '',
    '/proc/swaps': 'Filename Type\n/swap.img file 1 0 -2\n',
    '/var/lib/kubelet/config.yaml': 'kind: x',
    [environment]: `ARGS="--v=2 \\\n--config=${config}"`,
  };
  assert.deepEqual(await idsOn(await tree(t, { ...files, [config]: 'failSwapOn: false' })), ['kubelet-down']);
  const [cause] = await causesOn(await tree(t, { ...files, [config]: 'kind: x' }));
  assert.equal(cause?.id, 'kubelet-swap');
  const advice = adviseOnCause(cause, undefined);
  assert.ok(stepsText(advice.next).includes(config));
  assert.doesNotMatch(JSON.stringify([cause, advice]), /\/var\/lib\/kubelet/u);
});
