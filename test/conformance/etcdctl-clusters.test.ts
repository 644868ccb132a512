import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ClusterService, MaintenanceService } from '../../proto/generated/etcdserverpb.js';
import { askMember } from '../support/etcd/ask-members.js';
import { chooseVersions, type EtcdVersion, haveEtcd } from '../support/etcd/etcd-binaries.js';
import { startNodeCluster } from '../support/etcd/node-cluster.js';
import { startEtcd } from '../support/etcd/start-etcd.js';
import { eventually } from '../support/eventually.js';
import { temporaryDirectory } from '../support/node-core/temporary-backend.js';
import { WireClient } from '../support/wire/wire-client.js';
import { runEtcdctl } from './run-etcdctl.js';

/**
 * Commands about several members. Names in capitals stand for ids: of the LEADER, a FOLLOWER, and the member that
 * was ADDED last.
 */
const commands = [
  ...['simple', 'table', 'fields', 'json'].flatMap((format) => [
    `member list -w ${format}`,
    `endpoint status --cluster -w ${format}`,
    `endpoint health --cluster -w ${format}`,
    `endpoint hashkv --cluster -w ${format}`,
  ]),
  'alarm list',
  'alarm disarm',
  'defrag --cluster',
  'move-leader FOLLOWER',
  'move-leader LEADER',
  'move-leader 1',
  'move-leader x',
  'member add m4',
  'member add m4 --peer-urls=127.0.0.1:1',
  'member add m4 --peer-urls=http://127.0.0.1:1 --learner',
  'member add m5 --peer-urls=http://127.0.0.1:1,http://127.0.0.1:8 --learner',
  'member add m5 --peer-urls=http://127.0.0.1:2 --learner',
  'member list',
  'member promote ADDED',
  'member promote FOLLOWER',
  'member promote 1',
  'move-leader ADDED',
  'member update ADDED --peer-urls=http://127.0.0.1:3',
  'member update ADDED',
  'member update 1 --peer-urls=http://127.0.0.1:3',
  'member list -w json',
  'member remove ADDED',
  'member remove ADDED',
  'member remove 1',
  'member remove x',
  'member add m6 --peer-urls=http://127.0.0.1:6 -w json',
  'member add m7 --peer-urls=http://127.0.0.1:7',
  'member remove ADDED',
  'member remove FOLLOWER',
  'member list',
] as const;

for (const version of chooseVersions(['3.4', '3.6', '3.7'])) {
  test(`etcdctl ${version} prints the same of three node-core members as of three etcds`, async (t) => {
    if (!haveEtcd(t, version) || !haveEtcd(t, '3.6')) {
      return;
    }
    const cluster = await startNodeCluster(3);
    t.after(() => cluster.stop());
    const etcd = await startEtcd({ version: '3.6', members: 3 });
    t.after(() => etcd.stop());
    const ours = cluster.members.map(({ address }) => address);
    const theirs = etcd.endpoints.map((url) => url.replace('http://', ''));
    const [printed, expected] = await Promise.all([runAll(t, version, ours), runAll(t, version, theirs)]);
    const differences = commands.flatMap((command, position) => {
      const [mine, real] = [printed[position] ?? [], expected[position] ?? []];
      const [onlyOurs, onlyTheirs] = [findMissing(real, mine), findMissing(mine, real)];
      return onlyOurs.length + onlyTheirs.length === 0 ? [] : [{ command, onlyOurs, onlyTheirs }];
    });
    assert.deepEqual(differences, []);
  });
}

async function runAll(
  t: TestContext,
  version: EtcdVersion,
  endpoints: readonly string[],
): Promise<string[][]> {
  const client = new WireClient(endpoints[0] ?? '');
  t.after(() => client.close());
  const directory = temporaryDirectory(t);
  await waitUntilHealthy(client);
  const outputs: string[][] = [];
  for (const [position, line] of commands.entries()) {
    const ids = await findIds(client);
    const args = line.split(' ').map((word) => ids.get(word)?.toString(16) ?? word);
    // A removed member accepts requests until it stops, and etcdctl would then warn of its retry.
    const asked = position < commands.indexOf('member remove FOLLOWER') ? endpoints : endpoints.slice(0, 1);
    await Promise.all(asked.map(waitUntilApplied));
    outputs.push(listParts(await runEtcdctl(version, asked, directory, { args })));
  }
  return outputs;
}

/** etcdctl picks any endpoint, and a member that is behind would answer from its old member list. */
async function waitUntilApplied(address: string): Promise<void> {
  await eventually(`${address} has applied all changes`, () =>
    askMember({ address }, ClusterService.memberList, { linearizable: true }),
  );
}

/** Members only accept changes after all have been connected for five seconds, and know the cluster's version. */
async function waitUntilHealthy(client: WireClient): Promise<void> {
  const id = await eventually('the cluster takes a new member', async () => {
    const answer = await client.call(ClusterService.memberAdd, {
      peerURLs: ['http://127.0.0.1:9'],
      isLearner: true,
    });
    return 'response' in answer && answer.response.member?.id;
  });
  assert.ok('response' in (await client.call(ClusterService.memberRemove, { id })));
}

async function findIds(client: WireClient): Promise<ReadonlyMap<string, bigint>> {
  const { leader, members } = await eventually('there is a leader', async () => {
    const status = await client.call(MaintenanceService.status, {});
    const list = await client.call(ClusterService.memberList, { linearizable: true });
    return (
      'response' in status &&
      'response' in list &&
      status.response.leader !== 0n && { leader: status.response.leader, members: list.response.members }
    );
  });
  const started = members.filter(({ id, name }) => name !== '' && id !== leader);
  const added = members.find(({ name }) => name === '');
  // The first endpoint stays, because this client asks it.
  const follower = started.sort((a, b) => a.name.localeCompare(b.name)).at(-1);
  return new Map([
    ['LEADER', leader],
    ['FOLLOWER', follower?.id ?? 0n],
    ['ADDED', added?.id ?? 2n],
  ]);
}

/**
 * Returns the lines and JSON objects of an output without their order: members are listed by their ids, which differ
 * between clusters. The last follower is removed, and may be m2 or m3.
 */
function listParts(output: string): string[] {
  return Buffer.from(output, 'latin1')
    .toString()
    .replace(/ETCD_INITIAL_CLUSTER="([^"]*)"/, (_, list: string) => list.split(',').sort().join())
    .replace(/[\u2500-\u257f]/g, '|')
    .replace(/ +/g, ' ')
    .replace(/\bm[23]\b/g, 'FOLLOWER')
    .replace(/(?<=[,|] )\d+(?= ?[,|])/g, 'N')
    .replace(/"(RaftTerm|RaftIndex|RaftAppliedIndex)" : \d+/g, '"$1" : N')
    .split(/\n|(?=\{"(?:ID|[Ee]ndpoint)")/)
    .map((part) => part.replace(/[\],}]+$/, ''))
    .filter((part) => /\w/.test(part));
}

/** Returns the parts that `all` has more often than `some`. */
function findMissing(some: readonly string[], all: readonly string[]): string[] {
  const rest = [...some];
  return all.filter((part) => {
    const position = rest.indexOf(part);
    if (position >= 0) {
      rest.splice(position, 1);
    }
    return position < 0;
  });
}
