import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { TestContext } from 'node:test';
import type { EtcdVersion } from '../etcd/etcd-binaries.js';
import type { RunningEtcd } from '../etcd/start-etcd.js';
import { eventually } from '../eventually.js';
import { makeDirectory, start, typeAdvice } from './advice.js';
import { fill, quotaFlag, replaceMember } from './repairs.js';
import { problemsIn, type TriageFinding, type TriageResult, triage } from './run-triage.js';

/** etcd compares the members by itself with this flag, and raises the alarm. */
const comparisonFlag = (version: EtcdVersion): string =>
  version === '3.4' ? '--experimental-corrupt-check-time=1s' : '--corrupt-check-time=1s';

/** Changes a value in the file of one member, as a faulty disk does. etcd starts on it without a word. */
async function alterValue(etcd: RunningEtcd, index: number, from: string, to: string): Promise<void> {
  await etcd.terminate(index);
  const file = path.join(etcd.directory, `m${index + 1}`, 'member', 'snap', 'db');
  const database = await readFile(file, 'latin1');
  assert.ok(database.includes(from) && from.length === to.length);
  await writeFile(file, database.replaceAll(from, to), 'latin1');
  await etcd.restart();
}

const find = ({ findings }: TriageResult, code: string): TriageFinding => {
  const found = findings.find((finding) => finding.code === code);
  return found ?? assert.fail(`${code} is not among ${findings.map((each) => each.code).join('; ')}`);
};

/**
 * One member holds another value, and etcd stops all writes. The operator follows triage, and replaces that member.
 * @param isFull the cluster is out of space, too: that has to wait
 */
export async function replaceCorruptMember(
  t: TestContext,
  version: EtcdVersion,
  isFull: boolean,
): Promise<void> {
  const etcd = await start(t, version, 3, comparisonFlag(version));
  const { endpoints } = etcd;
  const directory = await makeDirectory(t);
  const type = (line: string | undefined, more?: string) =>
    typeAdvice(line ?? assert.fail('a command is missing'), version, directory, more);
  await etcd.etcdctl('put', 'account', 'balance 100');
  if (isFull) {
    // The alarm names the member that reaches its quota first, and the files of members differ in size. Only m1
    // gets the small quota, so the full member is not the one that is replaced.
    await etcd.terminate(0);
    await etcd.restart([comparisonFlag(version), quotaFlag]);
    await fill(etcd);
  }
  await alterValue(etcd, 2, 'balance 100', 'balance 900');
  const stopped = await eventually('etcd has found the difference', async () => {
    const result = await triage(endpoints);
    return result.findings.some(({ code }) => code === 'corrupt-alarm') && result;
  });
  assert.equal(stopped.code, 2);
  const [save, compare, disarm, ...others] = find(stopped, 'corrupt-alarm').commands;
  assert.deepEqual(others, []);
  if (isFull) {
    // Disarming NOSPACE first would let writes in while members differ.
    assert.deepEqual(find(stopped, 'nospace-alarm').commands, []);
  }
  await type(save);
  await assert.rejects(type(disarm), /different/u, 'the alarm stays while members differ');

  // Exit code 2 says that the data differ.
  const compared = JSON.parse(await type(compare, '-w json || test $? = 2')) as TriageResult;
  const { why, commands } = find(compared, 'data-differs');
  assert.match(why, /different/u);
  assert.equal(commands.length, 3);
  await type(commands[0]);
  await type(commands[1]);
  assert.match(await type(commands[2], '--yes'), /Keep the data of m1 and m2;.*Keep the data of m3;/su);
  // These members have no host on which to rejoin. choose-side.test.ts follows the printed ways.
  const replace = `etcdscope member replace ${await idOf(etcd, 'm3')} --endpoints=${endpoints[0]}`;
  await etcd.kill(2);
  await etcd.removeData(2);
  await replaceMember(etcd, () => type(replace), comparisonFlag(version));
  await type(disarm);
  if (isFull) {
    const full = find(await triage(endpoints), 'nospace-alarm');
    assert.match(full.why, /smallest quota/u);
    await assert.rejects(type(full.commands.at(-1)), /m1 uses \d+ % of its quota/u, 'it is still full');
    await etcd.terminate(0);
    await etcd.restart([comparisonFlag(version)]);
    const stale = await eventually('the member has space again', async () =>
      (await triage(endpoints)).findings.find(({ code }) => code === 'stale-nospace-alarm'),
    );
    for (const line of stale.commands) {
      await type(line);
    }
  }
  await etcd.etcdctl('put', 'account', 'balance 200');
  const healed = await triage(endpoints, ['--data', '--yes']);
  assert.deepEqual([problemsIn(healed), healed.code], [[], 0]);
  assert.match(find(healed, 'data-ok').title, /3 members/u);
}

async function idOf(etcd: RunningEtcd, name: string): Promise<string> {
  const list = await etcd.etcdctl('member', 'list');
  return new RegExp(`^(\\w+), started, ${name},`, 'mu').exec(list)?.[1] ?? assert.fail(list);
}
