import assert from 'node:assert/strict';
import { after, type TestContext, test } from 'node:test';
import { planServiceStart } from '../../../source/actions/repair/remedies/services.js';
import { isOnWorker } from '../../../source/etcd/connect/connection-error.js';
import { noContexts } from '../../../source/etcd/connect/contexts/saved-context.js';
import { type LoopbackState, resolveConnection } from '../../../source/etcd/connect/resolve-connection.js';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { observeWorker } from '../../../source/triage/collect/kubernetes/worker/observe.js';
import { diagnoseWorker } from '../../../source/triage/rules/kubernetes/worker/judge.js';
import { createAuthority } from '../../support/etcd/certificates.js';
import { createHostTree } from '../../support/hosts/host-tree.js';
import { stepsText } from '../../support/triage/steps-text.js';

const authority = await createAuthority();
after(authority.remove);

type Files = Readonly<Record<string, string>>;

const pair = '/var/lib/kubelet/pki/kubelet-client-current.pem';
const running = { '/run/systemd/units/invocation:kubelet.service': '' };
const stopped = { '/run/systemd/units/invocation:ssh.service': '' };
const network = { '/etc/cni/net.d/10-lab.conflist': '{}' };

const kubeconfig = (server: string): Files => ({
  '/etc/kubernetes/kubelet.conf': JSON.stringify({
    clusters: [{ name: 'c', cluster: { server } }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
    users: [{ name: 'u', user: { 'client-certificate': pair, 'client-key': pair } }],
  }),
});

const configure = (evictionHard: string): Files => ({
  '/var/lib/kubelet/config.yaml': `containerRuntimeEndpoint: unix:///run/containerd/containerd.sock\nevictionHard: {${evictionHard}}\n`,
});

async function createWorker(t: TestContext, files: Files): Promise<string> {
  const host = await createHostTree();
  t.after(host.remove);
  await host.write({
    ...kubeconfig('https://api.example:6443'),
    ...configure('nodefs.available: "0%"'),
    '/var/lib/kubelet/kubeadm-flags.env': '',
    '/etc/kubernetes/pki/ca.crt': authority.certificate,
    '/etc/systemd/system/kubelet.service': '',
    ...files,
  });
  return host.root;
}

async function connect(t: TestContext, files: Files, loopback: LoopbackState = 'silence'): Promise<unknown> {
  const root = await createWorker(t, files);
  return resolveConnection({
    flags: new Map(),
    env: {},
    contextName: undefined,
    nowMs: Date.now(),
    openHost: () => machineHostFiles(root),
    readContexts: async () => noContexts,
    probeLoopback: async () => loopback,
    acceptsConnections: async () => false,
  }).catch((error: unknown) => error);
}

async function observe(t: TestContext, files: Files) {
  const root = await createWorker(t, files);
  const ports = {
    host: machineHostFiles(root),
    environment: {},
    nowMs: Date.now,
    signal: t.signal,
  };
  return observeWorker(ports, Infinity);
}

async function examine(t: TestContext, files: Files) {
  const value = await observe(t, files);
  return { ...diagnoseWorker(value, []), remedy: planServiceStart(value.kubernetes.downServices ?? []) };
}

test('a worker says in two lines where its control plane is', async (t) => {
  const error = await connect(t, {});
  assert.ok(isOnWorker(error));
  assert.match(String(error), /^.*is a worker.*\n.* at api\.example:6443\..*$/u);
});

test('neither a password nor a control character of kubelet.conf is printed', async (t) => {
  for (const server of ['https://a:secret@api.example', 'x://\u001b[2Jsecret', 'secret\nsecret']) {
    const error = await connect(t, kubeconfig(server));
    assert.ok(isOnWorker(error));
    assert.doesNotMatch(String(error), /secret/u);
  }
});

test('a host with any trace of a control plane is no worker', async (t) => {
  for (const path of [
    '/etc/kubernetes/scheduler.conf',
    '/etc/kubernetes/manifests/kube-apiserver.yaml',
    '/etc/kubernetes/pki/apiserver.crt',
    '/var/lib/etcd/member/snap/db',
    // A directory that cannot be listed may have a trace.
    '/etc/kubernetes/manifests',
  ]) {
    assert.equal(isOnWorker(await connect(t, { [path]: '' })), false, path);
  }
  assert.equal(isOnWorker(await connect(t, {}, 'tls')), false);
});

test('files alone prove no link of a worker', async (t) => {
  const { headline, chain, remedy } = await examine(t, { ...running, ...network });
  assert.deepEqual([headline, remedy], [undefined, undefined]);
  assert.deepEqual(
    chain.map(({ state }) => state),
    ['unchecked', 'unchecked'],
  );
});

test('a stopped kubelet is started, but not while swap is on', async (t) => {
  const { headline, remedy } = await examine(t, { ...stopped, ...network });
  assert.equal(headline?.code, 'host-kubelet-down');
  assert.deepEqual(
    remedy?.steps.map(({ command }) => command.words.join(' ')),
    ['systemctl start kubelet'],
  );
  const swapping = await examine(t, { ...stopped, ...network, '/proc/swaps': 'Filename\n/swap.img file\n' });
  assert.match(swapping.headline?.title ?? '', /swap/u);
  assert.equal(swapping.remedy, undefined);
});

test('an expired certificate is replaced from a master', async (t) => {
  const dates = { validFrom: new Date('2020-01-01'), validTo: new Date('2021-01-01') };
  const { certificate, key } = await authority.issue({ commonName: 'system:node:w1', ...dates });
  const { headline, findings } = await examine(t, {
    ...stopped,
    ...network,
    [pair]: `${certificate}\n${key}`,
  });
  assert.match(headline?.title ?? '', /certificate has expired/u);
  const renewal = findings.find(({ code }) => code === 'kube-certificate-expired');
  assert.match(stepsText(renewal?.next), /on a master.*system:node:w1/u);
  assert.doesNotMatch(JSON.stringify(renewal?.commands), /kubeadm|repair/u);
});

test('a new hostname is named if the Node of the certificate exists', async (t) => {
  const { certificate, key } = await authority.issue({ commonName: 'system:node:w1' });
  const findTitle = async (hostname: string) => {
    const files = { [pair]: `${certificate}\n${key}`, '/proc/sys/kernel/hostname': hostname };
    const observed = await observe(t, { ...running, ...network, ...files });
    const kubernetes = {
      ...observed.kubernetes,
      components: [{ program: 'kubelet', state: 'healthy', observation: '', startedAtMs: undefined }],
      kubeconfigs: [
        { user: 'kubelet', path: '', server: '', identity: 'system:node:w1', outcome: 'works', detail: '' },
      ],
    } as const;
    return diagnoseWorker({ ...observed, kubernetes }, []).headline?.title;
  };
  assert.match((await findTitle('renamed\n')) ?? '', /hostname was changed from w1 to renamed/u);
  assert.equal(await findTitle('W1\n'), undefined);
});

test('the network configuration is looked for where the runtime reads it', async (t) => {
  assert.match((await examine(t, running)).headline?.title ?? '', /^\/etc\/cni\/net\.d has no/u);
  const moved = { '/etc/containerd/config.toml': '  conf_dir = "/opt/net"\n', '/opt/net/a.conf': '{}' };
  assert.equal((await examine(t, { ...running, ...moved })).headline, undefined);
  const unreadable = await examine(t, { ...running, '/etc/cni/net.d': '' });
  assert.equal(unreadable.headline, undefined);
});

test('the disk is compared with the eviction thresholds', async (t) => {
  for (const [amount, code] of [
    ['900000Ti', 'node-pressure'],
    ['1Ki', undefined],
    ['100%', undefined],
  ]) {
    const { headline } = await examine(t, {
      ...running,
      ...network,
      ...configure(`nodefs.available: "${amount}"`),
    });
    assert.equal(headline?.code, code, amount);
  }
});
