/** Fails the system calls for one path of a recorded master at a time. The real `HostFiles` reads a tree on disk. */

import assert from 'node:assert/strict';
import { promises, readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { after } from 'node:test';
import { noChoices } from '../../../source/actions/repair/choices.js';
import { checkGaps, refuseGaps } from '../../../source/actions/repair/gaps.js';
import { findJournal, readJournal } from '../../../source/actions/repair/journal.js';
import { listFilesToKeep } from '../../../source/actions/repair/kept-files.js';
import { discover } from '../../../source/etcd/connect/discovery/discover.js';
import { readDataDirectories } from '../../../source/etcd/snapshots/older-data.js';
import { dropIfUnread, ignoreFailedReads, tryRead } from '../../../source/host/failed-reads.js';
import { machineHostFiles, oncePerHost, readText } from '../../../source/host/host-files.js';
import { findProcesses } from '../../../source/host/kernel-files.js';
import { listMovedManifests } from '../../../source/host/manifests/moved-copies.js';
import { readRaftSnapshot } from '../../../source/host/member-data/membership.js';
import { listListeningSockets } from '../../../source/host/network/sockets.js';
import { collectGaps } from '../../../source/host/probe-budget.js';
import { hostCommand } from '../../../source/messages/typed-command.js';
import { examineSetup } from '../../../source/triage/collect/configuration/examine-configuration.js';
import { probeKubernetesHost } from '../../../source/triage/collect/kubernetes/collect.js';
import { findPodNetworkFault } from '../../../source/triage/collect/kubernetes/host/pod-network.js';
import { readKubernetesHost } from '../../../source/triage/collect/kubernetes/host/read-host.js';
import { tryKubeconfigs } from '../../../source/triage/collect/kubernetes/host/try-kubeconfigs.js';
import { createLivePorts } from '../../../source/triage/collect/kubernetes/live-ports.js';
import { examineStart } from '../../../source/triage/collect/start/examine-start.js';
import { examineServices } from '../../../source/triage/collect/start/supervisor/kubelet.js';
import { diagnose, focusOnKubernetes } from '../../../source/triage/diagnose.js';
import { findLocal } from '../../../source/triage/evidence/host/own-member.js';
import { findKubernetes } from '../../../source/triage/evidence/observations.js';
import { listGaps } from '../../../source/triage/result/gaps.js';
import { isProblem } from '../../../source/triage/result/severity.js';
import { createAuthority } from '../../support/etcd/certificates.js';
import { createHostTree } from '../../support/hosts/host-tree.js';
import { manifestOf, programs } from '../../support/hosts/mirror-pods.js';
import { machineRules } from '../../support/real-hosts/outages.js';
import { readRecording } from '../../support/real-hosts/recording.js';
import { scaleRounds } from '../../support/rounds.js';
import { seededRandom, testSeed } from '../../support/seeded-random.js';
import { hostIn, withLocal } from '../../support/triage/local.js';
import { test } from '../../support/untimed-test.js';

const { observations: recorded } = readRecording('healthy');
const ofKubernetes = findKubernetes(recorded) ?? assert.fail();
const nowMs = recorded.etcd.probedAtMs;
const [pki, manifests] = ['/etc/kubernetes/pki', '/etc/kubernetes/manifests'];
const kubeletClient = `${pki}/apiserver-kubelet-client`;

const [tree, ca] = await Promise.all([createHostTree(), createAuthority()]);
const yearMs = 365 * 86_400_000;
const issue = (validToMs: number) =>
  ca.issue({
    commonName: 'system:node:m1',
    hosts: ['m1', 'localhost', '127.0.0.1', '10.77.0.11'],
    validFrom: new Date(nowMs - yearMs),
    validTo: new Date(validToMs),
  });
const [valid, expired] = await Promise.all([issue(nowMs + yearMs), issue(nowMs - 86_400_000)]);

const sections = readFileSync(new URL('../../fixtures/master/files.txt', import.meta.url), 'utf8');
// With the unit of the runtime, its socket would have to respond.
for (const section of sections.split(/^== /mu).filter((each) => /^\/(?!.*containerd\.service)/u.test(each))) {
  await tree.write({ [section.split('\n', 1).join()]: section.slice(section.indexOf('\n') + 1) });
}
for (const program of programs) {
  await tree.write({ [`${manifests}/${program}.yaml`]: manifestOf(program) });
  for (const [, path = ''] of manifestOf(program).matchAll(/(\/etc\/\S+)\.(?:crt|key)/gu)) {
    await tree.writePair(path, path.endsWith('ca') ? { ...valid, ...ca } : valid);
  }
}
await tree.writePair(`${pki}/etcd/healthcheck-client`, valid);
await tree.write({
  [`${pki}/sa.pub`]: valid.certificate,
  '/var/lib/kubelet/pki/kubelet-client-current.pem': valid.certificate + valid.key,
  '/run/systemd/units/invocation:kubelet.service': '',
  '/proc/1/ns/.keep': '',
  '/var/lib/etcd/lost+found/.keep': '',
});

// The host has another network namespace, so no check tries the ports of this machine.
await promises.symlink('net:[0]', `${tree.root}/proc/1/ns/net`);
after(() => Promise.all([tree.remove(), ca.remove()]));

/** Returns the result of `run`, and the paths of the host that it has asked the system for. */
async function failPath<T>(failing: string | undefined, run: () => Promise<T>) {
  const { open, readdir, readFile, access, stat, lstat } = promises;
  const real = { open, readdir, readFile, access, stat, lstat };
  const paths = new Set<string>();
  for (const [name, call] of Object.entries(real)) {
    const intercept = async (path: unknown, ...rest: unknown[]) => {
      if (String(path).startsWith(`${tree.root}/`)) {
        paths.add(String(path).slice(tree.root.length));
      }
      if (path === tree.root + failing) {
        throw Object.assign(new Error(`EIO: i/o error, ${name} '${path}'`), { code: 'EIO' });
      }
      return Reflect.apply(call, promises, [path, ...rest]);
    };
    Object.assign(promises, { [name]: intercept });
  }
  syncBuiltinESMExports();
  try {
    return { ...(await collectGaps(run)), paths: [...paths].toSorted() };
  } finally {
    Object.assign(promises, real);
    syncBuiltinESMExports();
  }
}

/** Replaces what the recording has from files. No request is sent: the kubeconfigs of the fixture have no CA. */
async function observeTree() {
  const host = machineHostFiles(tree.root);
  const signal = new AbortController().signal;
  const { files, etcd: member } = await discover({
    host,
    nowMs,
    clientIsGiven: false,
    authorityIsGiven: false,
  });
  const urls = { provenUrls: member?.clientUrls ?? [], outdatedPeerUrls: [] };
  const etcd = withLocal({
    ...recorded.etcd,
    host: { ...(hostIn(recorded.etcd) ?? assert.fail()), etcd: member },
    certificateFiles: { ...files, readAtMs: nowMs },
    hostChecks: member && {
      ...findLocal(recorded.etcd)?.checks,
      services: { known: true, value: await examineServices({ host, nowMs }, member.installation) } as const,
      setup: await examineSetup(host, member, urls, nowMs),
    },
  });
  const readiness = ofKubernetes.hostApiServer?.readiness ?? assert.fail();
  const live = { ...createLivePorts(etcd, {}), probeReadiness: async () => readiness };
  const ports = { host, isHostOfCluster: true, live, nowMs: () => nowMs, signal };
  const own = await readKubernetesHost(host);
  const kubeconfigs = own && (await tryKubeconfigs(own, { ...live, nowMs, signal }));
  const value = {
    ...ofKubernetes,
    ...(await probeKubernetesHost(undefined, ports)),
    components: ofKubernetes.components,
    kubeconfigs: kubeconfigs?.filter(({ user }) => user !== 'admin'),
  };
  // These would be the causes if etcd did not respond.
  const { causes } = await examineStart(host, member, nowMs, { isThorough: false, signal });
  return { etcd, kubernetes: { known: true, value } as const, causes };
}

async function diagnoseTree(failing?: string) {
  const { value, gaps, paths } = await failPath(failing, observeTree);
  const { causes, ...observed } = value;
  const examined = diagnose({ ...observed, gaps }, machineRules);
  const problems = examined.findings.filter(({ severity }) => isProblem(severity)).map(({ code }) => code);
  return { examined, paths, problems, causes: causes.map(({ id }) => id) };
}

function assertGap(
  { examined }: Awaited<ReturnType<typeof diagnoseTree>>,
  path: string,
  context = path,
): void {
  const reason = `could not read ${path} (EIO)`;
  for (const { chain } of [examined, focusOnKubernetes(examined)]) {
    const link = chain.find(({ id }) => id === 'api-server');
    assert.deepEqual([link?.state, link?.detail.replace(tree.root, '')], ['unchecked', reason], context);
  }
  assert.ok(
    refuseGaps({ examined, choices: noChoices })?.reason.replace(tree.root, '').endsWith(reason),
    context,
  );
}

test('each failed read of a healthy master leaves a gap, and no new problem', async () => {
  const healthy = await diagnoseTree();
  assert.deepEqual([healthy.problems, healthy.examined.observations.gaps], [[], []]);
  const seed = testSeed();
  const random = seededRandom(seed);
  const left = [...healthy.paths];
  const sample = Array.from({ length: scaleRounds(left.length) }, () =>
    left.splice(random.below(left.length), 1),
  );
  for (const path of new Set([manifests, `${manifests}/etcd.yaml`, ...sample.flat()])) {
    const failed = await diagnoseTree(path);
    const added = [...failed.problems, ...failed.causes.filter((id) => !healthy.causes.includes(id))];
    const context = `${path}, TEST_SEED=${seed}`;
    assert.deepEqual(added, [], context);
    // The examination of the member's data reports a failed read as unchecked, or as a failing disk.
    if (!path.startsWith('/var/lib/etcd')) {
      assertGap(failed, path, context);
    }
  }
});

test('an expired certificate that cannot be read does not pass for valid', async (t) => {
  await tree.writePair(kubeletClient, expired);
  t.after(() => tree.writePair(kubeletClient, valid));
  assert.match((await diagnoseTree()).problems.join(), /expired/u);
  assertGap(await diagnoseTree(`${kubeletClient}.crt`), `${kubeletClient}.crt`);
});

test('a remembered read fails for each check that uses it, and an optional read leaves no gap', async () => {
  const host = machineHostFiles(tree.root);
  const read = oncePerHost(readText);
  const optional = await failPath('/etc/hosts', () => ignoreFailedReads(() => read(host, '/etc/hosts')));
  assert.deepEqual(optional.gaps, []);
  const later = await collectGaps(() => dropIfUnread(() => read(host, '/etc/hosts')));
  assert.deepEqual([later.value, later.gaps.length], [undefined, 1]);
});

test('the failed reads of a disk that is known to fail are not repeated', async () => {
  const { examined } = await diagnoseTree(manifests);
  const finding = { ...(examined.findings[0] ?? assert.fail()), severity: 'critical', link: 'host' } as const;
  assert.notDeepEqual(listGaps({ ...examined, headline: { ...finding, cause: 'kubelet-down' } }), []);
  assert.deepEqual(listGaps({ ...examined, headline: { ...finding, cause: 'disk-error' } }), []);
});

test('a kernel setting that cannot be read is no missing module', async (t) => {
  const setting = '/proc/sys/net/bridge/bridge-nf-call-iptables';
  const files = {
    '/etc/cni/net.d/10-flannel.conflist': '{"type": "flannel"}',
    '/proc/sys/net/ipv4/ip_forward': '1',
    '/proc/7/stat': '7 (kube-proxy) S 1',
  };
  await tree.write(files);
  t.after(() => Promise.all(Object.keys(files).map((path) => promises.rm(tree.root + path))));
  const find = () => findPodNetworkFault(machineHostFiles(tree.root), false);
  assert.equal((await find())?.lacksModule, true);
  const { value, gaps } = await failPath(setting, find);
  assert.deepEqual([value, gaps.length], [undefined, 1]);
});

test('a table of sockets that cannot be read does not show a listener as missing', async () => {
  await tree.write({ '/proc/net/tcp': '' });
  const list = () => listListeningSockets(`${tree.root}/proc`).catch(() => 'unknown');
  assert.deepEqual(await list(), [], 'a kernel without IPv6');
  const { value, gaps } = await failPath('/proc/net/tcp6', list);
  assert.deepEqual([value, gaps.length], ['unknown', 1]);
});

test('a process, a Raft snapshot or other data that cannot be read does not pass for absent', async () => {
  const host = machineHostFiles(tree.root);
  const snapshot = '0000000000000002-0000000000000009.snap';
  await tree.write({ '/srv/old/member/snap/db': '' });
  const reads: Record<string, () => Promise<unknown>> = {
    '/proc/1/stat': () => findProcesses(`${tree.root}/proc`, ['kubelet']),
    [`/srv/${snapshot}`]: () => readRaftSnapshot(`${tree.root}/srv`, [snapshot]),
    '/srv/old/member/snap/db': () => readDataDirectories(host, ['/srv/old']),
  };
  for (const [path, read] of Object.entries(reads)) {
    assert.equal((await failPath(undefined, read)).gaps.length, 0, path);
    assert.equal((await failPath(path, read)).gaps.length, 1, path);
  }
});

test('every error is a gap, unless it says that the file is absent, forbidden or of no use', async () => {
  const fail = async (path: string, code: string, errno?: number) => {
    const error = Object.assign(new Error(code), { code, errno });
    const { gaps } = await collectGaps(() => tryRead(path, () => Promise.reject(error)));
    return gaps.map(({ probe }) => probe).join();
  };
  for (const code of ['ENOENT', 'ENOTDIR', 'EACCES', 'EPERM', 'EISDIR', 'ELOOP', 'ESRCH', 'ABORT_ERR']) {
    assert.equal(await fail('/a', code), '', code);
  }
  for (const code of ['EIO', 'ENOTCONN', 'EHOSTDOWN', 'ENODEV', 'EINVAL', 'EREMOTEIO']) {
    assert.equal(await fail('/a', code), `/a (${code})`);
  }
  // The numbers are from Linux's asm-generic/errno.h.
  for (const [name, errno] of Object.entries({
    EBADMSG: -74,
    ESTALE: -116,
    EUCLEAN: -117,
    'errno 127': -127,
  })) {
    assert.equal(await fail('/a', `Unknown system error ${errno}`, errno), `/a (${name})`);
    assert.equal(await fail('/a', 'UNKNOWN', errno), `/a (${name})`);
  }
  assert.equal(await fail('/proc/pressure/io', 'ENOTSUP'), '');
  assert.equal(await fail('/proc/pressure/io', 'EIO'), '/proc/pressure/io (EIO)');
});

test('an unreadable home directory is a gap only while it may hide the manifest', async (t) => {
  const search = async (failing: string, program = 'etcd') => {
    const { gaps } = await failPath(failing, () => listMovedManifests(machineHostFiles(tree.root), program));
    return gaps.map(({ hides }) => hides);
  };
  assert.deepEqual(await search('/home'), ['host']);
  assert.deepEqual(await search('/home', 'kube-scheduler'), ['api-server']);
  await tree.write({ '/root/etcd.yaml': manifestOf('etcd') });
  t.after(() => promises.rm(`${tree.root}/root/etcd.yaml`));
  await promises.chmod(`${tree.root}/root/etcd.yaml`, 0o600);
  assert.deepEqual(await search('/home'), []);
  assert.deepEqual(await search('/etc/kubernetes'), ['host']);
});

test('a restore doubts unreadable manifests, but not the settings of the pod network', async () => {
  const { examined } = await diagnoseTree(manifests);
  const choices = { ...noChoices, backup: 'b.db' };
  assert.equal(checkGaps({ examined, choices }, [])[0]?.doubt, 'incomplete-evidence');
  const { gaps } = await failPath('/etc/cni/net.d', () =>
    findPodNetworkFault(machineHostFiles(tree.root), false),
  );
  assert.notDeepEqual(gaps, []);
  assert.deepEqual(
    checkGaps({ examined: { ...examined, observations: { ...examined.observations, gaps } }, choices }, []),
    [],
  );
});

test('a repair takes neither a file that it changes nor its journal for absent', async () => {
  const steps = [{ text: 'Edit', command: hostCommand('true'), changes: ['/etc/unread', '/etc/absent'] }];
  const kept = await failPath('/etc/unread', () => listFilesToKeep(steps, machineHostFiles(tree.root)));
  assert.deepEqual([kept.value, kept.gaps.length], [['/etc/unread'], 1]);
  const env = { XDG_STATE_HOME: `${tree.root}/state` };
  const { gaps } = await failPath(findJournal(env).slice(tree.root.length), () => readJournal(env));
  assert.equal(gaps.length, 1);
});
