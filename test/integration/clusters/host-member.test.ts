import assert from 'node:assert/strict';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { readStoredCluster } from '../../../source/host/member-data/stored-cluster.js';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { spawnEtcd } from '../../support/etcd/etcd-process.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { tree } from '../../support/hosts/searching.js';
import { freePorts } from '../../support/network/free-ports.js';
import { type PeerProxy, startPeerProxy } from '../../support/network/peer-network.js';
import { runProgram } from '../../support/program/run-program.js';

/** Creates the host of the member at `url`. Its unit names no other member, like the first master of kubeadm. */
async function createHost(
  t: TestContext,
  url: string,
  flags = '',
  files: Readonly<Record<string, string>> = {},
) {
  const unit = `[Service]\nExecStart=/usr/bin/etcd --name=m1 --data-dir=/data --listen-client-urls=${url} --advertise-client-urls=${url} ${flags}\n`;
  const { root } = await tree(t, { '/etc/systemd/system/etcd.service': unit, ...files });
  const env = { ETCDSCOPE_ROOT: root, HOME: root, ETCDCTL_DIAL_TIMEOUT: '2s', ETCDCTL_COMMAND_TIMEOUT: '8s' };
  const run = (...words: readonly string[]) => runProgram(words, { env });
  return {
    run,
    dataDirectory: join(root, 'data'),
    copyData: (etcd: RunningEtcd) => cp(join(etcd.directory, 'm1'), join(root, 'data'), { recursive: true }),
    /** Returns the commands of the findings about members and the quorum. */
    async triage() {
      const { code, stdout } = await run('triage', '-w', 'json');
      const findings: readonly { rule: string; commands: readonly string[] }[] = JSON.parse(stdout).findings;
      const wanted = findings.filter(({ rule }) =>
        ['quorum', 'member-answers', 'endpoints', 'start-failure'].includes(rule),
      );
      return { code, commands: wanted.flatMap(({ commands }) => commands) };
    },
  };
}

const start = ['systemctl reset-failed etcd || true', 'systemctl restart --no-block etcd'];

test('with TLS, commands and triage use the other members while this host’s is frozen or down', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const authority = await createAuthority();
  t.after(authority.remove);
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const tls = { server, authorityFile: authority.certificateFile, client: server, requireClient: true };
  const etcd = await startEtcd({ version: '3.6', members: 3, tls, syncs: true });
  t.after(etcd.stop);
  const [own = '', ...others] = etcd.endpoints;
  const files = {
    '/ca.crt': authority.certificate,
    '/server.crt': server.certificate,
    '/server.key': server.key,
  };
  const host = await createHost(
    t,
    own,
    '--trusted-ca-file=/ca.crt --cert-file=/server.crt --key-file=/server.key',
    files,
  );
  // An orderly stop puts the client URLs of all members into the database.
  await etcd.terminate(0);
  await host.copyData(etcd);
  await etcd.restart();

  process.kill(etcd.pids()[0] ?? assert.fail(), 'SIGSTOP');
  await eventually('a write is accepted', async () => (await host.run('put', 'a', '1', '--yes')).code === 0);
  assert.deepEqual((await host.triage()).commands, start);
  await etcd.kill(0);
  assert.equal((await host.run('get', 'a', '--print-value-only')).stdout, '1\n');
  assert.deepEqual(await host.triage(), { code: 1, commands: start });
  const given = await host.run('get', 'a', `--endpoints=${own}`, `--cacert=${authority.certificateFile}`);
  assert.match(given.stderr, /refuses connections/u);

  await etcd.kill(1);
  assert.deepEqual(await host.triage(), { code: 2, commands: [...start, 'etcdscope recover'] });
  await etcd.kill(2);
  assert.deepEqual(await host.triage(), { code: 3, commands: [...start, 'etcdscope recover'] });
  const { stdout } = await host.run('status');
  assert.ok(
    others.every((url) => stdout.includes(url)),
    stdout,
  );
});

test('a cluster that only a hint leads to is not used, and a new one of the known members is joined', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const [etcd, unrelated] = await Promise.all([
    startEtcd({ version: '3.4', members: 3 }),
    startEtcd({ version: '3.4' }),
  ]);
  t.after(etcd.stop);
  t.after(unrelated.stop);
  const apiServer = `[Service]\nExecStart=/usr/bin/kube-apiserver --etcd-servers=${unrelated.endpoints}\n`;
  const host = await createHost(t, etcd.endpoints[0] ?? '', '', {
    '/etc/systemd/system/kube-apiserver.service': apiServer,
  });
  await etcd.terminate(0);
  await etcd.kill();
  await host.copyData(etcd);
  assert.notEqual((await host.run('put', 'a', '1', '--yes')).code, 0);
  assert.match((await host.run('get', 'a')).stderr, /None of \d endpoints responds/u);
  assert.equal(await unrelated.etcdctl('get', 'a'), '');
  assert.equal((await host.triage()).code, 3);

  await etcd.secede(1);
  assert.deepEqual((await host.triage()).commands, ['etcdscope rejoin']);
});

test('reads leave a member without a leader for those that have one', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const proxies: PeerProxy[] = [];
  t.after(() => proxies.map((proxy) => proxy.stop()));
  const advertisePeer = async (url: string): Promise<string> => {
    const proxy = await startPeerProxy(url);
    proxies.push(proxy);
    return proxy.url;
  };
  const etcd = await startEtcd({ version: '3.6', members: 3, advertisePeer });
  t.after(etcd.stop);
  const [own = '', other = ''] = etcd.endpoints;
  const [near, far] = [connect(t, { endpoints: [own] }), connect(t, { endpoints: [other] })];
  await near.kv.put({ key: bytes('a'), value: bytes('0') });
  const { header, members } = await near.cluster.memberList();
  for (const [index, proxy] of proxies.slice(-3).entries()) {
    for (const { id } of members.filter((member) => index === 0 || member.id === header?.memberId)) {
      proxy.block(id.toString(16));
    }
  }
  await eventually('the member has no leader', async () => (await near.maintenance.status()).leader === 0n);
  await eventuallySucceeds('the others write', () => far.kv.put({ key: bytes('a'), value: bytes('1') }));
  const host = await createHost(t, own);
  assert.equal((await host.run('get', 'a', '--print-value-only')).stdout, '1\n');
  assert.equal((await host.run('put', 'a', '2', '--yes')).code, 0);
  const { code, commands } = await host.triage();
  assert.deepEqual([code === 0, commands.includes('etcdscope recover')], [false, false]);
});

test('a learner on this host is promoted through a voter', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const [own = '', peer = ''] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const added = await etcd.etcdctl('member', 'add', 'new', '--learner', `--peer-urls=${peer}`);
  const host = await createHost(t, own, '--name=new');
  const learner = await spawnEtcd(findEtcd('3.6')?.etcd ?? '', [
    '--name=new',
    `--data-dir=${host.dataDirectory}`,
    `--listen-client-urls=${own}`,
    `--advertise-client-urls=${own}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=${/ETCD_INITIAL_CLUSTER="(.*)"/u.exec(added)?.[1]}`,
    '--initial-cluster-state=existing',
  ]);
  t.after(() => learner.end('SIGKILL'));
  await eventually('the learner has stored the members', async () => {
    const stored = await readStoredCluster(host.dataDirectory, undefined);
    return stored?.members.filter(({ clientUrls }) => clientUrls.length > 0).length === 2;
  });
  const promoted = await host.run('member', 'promote', 'new', '--wait', '--yes');
  assert.equal(promoted.code, 0, promoted.stderr);
  assert.doesNotMatch(await etcd.etcdctl('member', 'list'), /true$/mu);
});
