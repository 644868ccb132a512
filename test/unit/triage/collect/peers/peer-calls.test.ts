import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { TestContext } from 'node:test';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import type { Member } from '../../../../../source/triage/collect/configuration/member.js';
import { probeOutboundPath } from '../../../../../source/triage/collect/peers/outbound-path.js';
import { findRejectedCalls, readLastRun } from '../../../../../source/triage/collect/peers/peer-log.js';
import { findPeerProxy } from '../../../../../source/triage/collect/peers/proxy-variables.js';
import type { PeerResponse } from '../../../../../source/triage/evidence/peers/evidence.js';
import { createAuthority } from '../../../../support/etcd/certificates.js';
import { createHostTree, kubeadmManifest } from '../../../../support/hosts/host-tree.js';
import { staticPod } from '../../../../support/repair/diagnoses.js';
import { hostOf, probedAtMs } from '../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../support/untimed-test.js';

async function listen(t: TestContext): Promise<string> {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('closed connections prove a rejection only if the certificate lacks the address of the calls', async (t) => {
  const [url, authority] = [await listen(t), await createAuthority()];
  t.after(() => authority.remove());
  const closed = { url, response: { kind: 'hangs-up' } as PeerResponse };
  const probe = async (hosts: readonly string[], calls = [closed], settings = new Map<string, string>()) => {
    const cert = Buffer.from((await authority.issue({ commonName: 'm1', hosts })).certificate);
    const options = { tls: { ca: undefined, cert, key: undefined }, timeoutMs: 1_000 };
    // Any host can bind the wildcard, and calls from another address.
    return probeOutboundPath('https://0.0.0.0:2380', settings, calls, options);
  };
  const calls = { advertised: '0.0.0.0', source: '127.0.0.1', isReached: true };
  assert.deepEqual(await probe(['m1']), { ...calls, isRejected: true });
  const unproven = [
    await probe(['127.0.0.1']),
    await probe(['m1'], [closed, { url, response: { kind: 'stalls', losesLargePackets: false } }]),
    await probe(['m1'], [closed], new Map([['peer-client-cert-file', '/client.crt']])),
    await probe(['m1'], [closed], new Map([['feature-gates', 'SetMemberLocalAddr=true']])),
  ];
  for (const each of unproven) {
    assert.deepEqual(each, { ...calls, isRejected: false });
  }
  assert.equal(await probe(['m1'], [{ url, response: { kind: 'refused' } }]), undefined);
});

test('the log shows from where a member calls whose certificate is for another address', async (t) => {
  const tree = await createHostTree();
  t.after(() => tree.remove());
  const line = JSON.stringify({
    level: 'warn',
    msg: 'rejected connection on peer endpoint',
    'remote-addr': '10.0.0.9:41234',
    'ip-addresses': ['10.0.2.15', '127.0.0.1'],
    error: 'tls: "10.0.0.9" does not match any of DNSNames ["localhost" "m2"]',
  });
  await tree.write({
    [staticPod.installation.manifest]: kubeadmManifest([]),
    [`/var/log/pods/kube-system_etcd-m1_${'0'.repeat(32)}/etcd/0.log`]: `${new Date(probedAtMs).toISOString()} stderr F ${line}\n`,
  });
  const { etcd = assert.fail() } = hostOf(staticPod);
  const entries = await readLastRun(machineHostFiles(tree.root), etcd);
  const find = (address: string, ageMs: number, isJoining = true) =>
    findRejectedCalls(entries, { hosts: [address], isJoining }, [], probedAtMs + ageMs)?.source;
  assert.deepEqual([find('10.0.2.15', 60_000), find('10.0.2.1', 0)], ['10.0.0.9', undefined]);
  // A member that runs calls ten times a second.
  assert.deepEqual([find('10.0.2.15', 3_600_000), find('10.0.2.15', 60_000, false)], [undefined, undefined]);
});

test('the proxy of a peer URL follows its scheme, and is shown without its password', async () => {
  const findIn = (name: string, value: string, url = 'https://m2:2380') => {
    const member = {
      etcd: hostOf().etcd,
      settings: new Map(),
      launch: { variables: new Map([[name, value]]) },
      sources: { paths: [], lines: [{ path: '/etc/etcd.env', number: 3, text: `${name}=${value}` }] },
    };
    return findPeerProxy(member as unknown as Member, url);
  };
  assert.deepEqual(await findIn('https_proxy', 'http://op:s3 cr@t@proxy:3128'), {
    name: 'https_proxy',
    address: 'http://proxy:3128',
    exemptions: 'NO_PROXY',
    place: '/etc/etcd.env:3',
  });
  assert.equal((await findIn('HTTP_PROXY', 'op:secret@proxy:3128', 'http://m2:2380'))?.address, 'proxy:3128');
  assert.equal(await findIn('HTTP_PROXY', 'proxy:3128'), undefined);
});
