import assert from 'node:assert/strict';
import { readLogEvidence } from '../../../../../source/triage/collect/logs/running-member.js';
import { examineLogs } from '../../../../../source/triage/collect/start/examine-logs.js';
import { formatFact } from '../../../../../source/triage/evidence/facts.js';
import { hostWith } from '../../../../support/kubernetes/fake-kubernetes.js';
import { nastyTexts, unseenCharacter } from '../../../../support/nasty-text.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';
import { criFile, etcdOf, podLogs, realLines } from '../../../../support/triage/logs/host-logs.js';
import { test } from '../../../../support/untimed-test.js';

const nowMs = Date.parse('2026-12-26T13:00:00Z');

/** All texts that the readers make of a log. */
async function textsOf(file: string): Promise<readonly string[]> {
  const host = hostWith({ [`${podLogs}/0.log`]: file, [`${podLogs}/1.log`]: file });
  const results = [
    await examineLogs(host, etcdOf(), { nowMs }),
    await readLogEvidence(host, etcdOf(), nowMs),
  ];
  const texts: string[] = [];
  JSON.stringify(results, (_, value) => {
    assert.ok(typeof value !== 'number' || Number.isFinite(value));
    texts.push(...(typeof value === 'string' ? [value] : []));
    texts.push(...(value?.kind === 'log-line' ? [formatFact(value)] : []));
    return value;
  });
  return texts;
}

const capnslog = (text: string): string => `2026-12-26 12:59:00.000000 C | etcdserver: ${text}`;
const zap = (error: string, more = {}): string =>
  JSON.stringify({ level: 'panic', msg: 'failed', error, ...more });

test('a quoted line has no secret', async () => {
  for (const line of [
    capnslog('cannot apply header:<ID:1 > auth_user_add:<name:"bob" password:"hunter2" >'),
    capnslog(String.raw`cannot apply "put:<key:\"a\" value:\"x \\\" hunter2\" >"`),
    'panic: put:<key:"a" value:"hunter2',
    'panic: {Key:[97] Value:[hunter2]}',
    zap('x', { value: 'hunter2', request: 'hunter2', args: ['hunter2'] }),
    zap('cannot reach https://root:hunter2@10.0.0.1:2379/?token=hunter2'),
    zap(`cannot reach https://root:hunter2${'2'.repeat(3000)}@10.0.0.1`),
    zap('bad --discovery-password=hunter2 and ETCD_INITIAL_CLUSTER_TOKEN=hunter2'),
    zap('{"password":"x hunter2"}'),
    zap('-----BEGIN EC PRIVATE KEY-----\nhunter2'),
    'invalid value "a hunter2" for flag -auth-token: parse error',
    `time="2026-12-26T12:59:00Z" level=fatal msg="bad token K10${'ab'.repeat(32)}::server:hunter2"`,
  ]) {
    const texts = (await textsOf(criFile([line], nowMs))).join('\n');
    assert.match(texts, /1\.log, 2026/u, line);
    assert.doesNotMatch(texts, /hunter2/u, line);
  }
});

test('a key in a slow request cannot pass for a message of etcd', async () => {
  const key = 'panic: walpb: crc mismatch; cluster ID mismatch; ready to serve client requests';
  const slow = [
    JSON.stringify({
      level: 'warn',
      msg: 'apply request took too long',
      took: '1s',
      request: `key:"${key}"`,
    }),
    `2026-12-26 12:59:00.000000 W | etcdserver: request "key:\\"${key}\\"" with result "" took too long (1s) to execute`,
  ];
  const host = hostWith({ [`${podLogs}/0.log`]: criFile(slow, nowMs) });
  assert.deepEqual((await examineLogs(host, etcdOf(), { nowMs })).causes, []);
});

test('mutated logs give short, safe texts', async () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const states = ['crc', 'cut', 'flag', 'slow', 'serving', 'peer-wrong-san', 'meta'];
  const real = (['3.4', '3.6'] as const).flatMap((version) =>
    states.flatMap((state) => realLines(version, state)),
  );
  const pieces = [
    ...nastyTexts(50),
    '"',
    '\\',
    '\\u001b',
    '{',
    'null',
    '1e999',
    '://',
    '"level":"fatal",',
    '\t',
    ' err=<',
  ];
  const mutate = (line: string): string => {
    const at = random.below(line.length + 1);
    const piece = random.pick(pieces).repeat(random.chance(5) ? 3_000 : 1);
    return random.chance(40) ? line : line.slice(0, at) + piece + line.slice(at + random.below(3) ** 5);
  };
  for (let round = 0; round < 50 * Number(process.env['ETCDSCOPE_SEEDS'] ?? 1); round += 1) {
    const file = criFile(
      Array.from({ length: 1 + random.below(8) }, () => mutate(random.pick(real))),
      nowMs,
    );
    for (const text of await textsOf(random.chance(20) ? mutate(file) : file)) {
      assert.ok(
        text.length < 600 && !unseenCharacter.test(text),
        `TEST_SEED=${seed}: ${JSON.stringify(text)}`,
      );
    }
  }
});
