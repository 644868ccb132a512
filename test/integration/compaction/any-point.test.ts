/** The oracle is the same command before the compaction. `ETCDSCOPE_SEEDS=N` tries more histories, from `TEST_SEED` on. */

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import type { Finished } from '../../support/program/run-program.js';
import { type SeededRandom, seededRandom } from '../../support/seeded-random.js';
import { put, renewLease } from '../backups/writes.js';
import { startMember } from './member.js';
import { plainKeys, prefix, putMany, writeRandomHistory } from './random-history.js';

interface Query {
  /** `FILE` stands for a new file, whose text then counts as the output. */
  readonly words: readonly string[];
  /** Matches the parts of the output that are the answer. */
  readonly facts: RegExp;
}

const savedKeys = /"key":"[^"]*"|"value":"[^"]*"|"lease":\d+/gu;
const previewLines = /^ +[+-] .*$/gmu;
const lines = /^.+$/gmu;

function chooseQueries(random: SeededRandom, newest: number): readonly Query[] {
  const [key, revision] = [() => random.pick(plainKeys), () => 2 + random.below(newest - 2)];
  const undelete = (...words: readonly string[]) => ({
    words: ['undelete', ...words, '--save', 'FILE'],
    facts: savedKeys,
  });
  const from = revision();
  return [
    undelete('--prefix', prefix, '--incident=all'),
    undelete('--prefix', prefix, `--rev=${revision()}`),
    undelete('--prefix', prefix, `--deleted-at=${revision()}`),
    undelete(key()),
    {
      words: ['undelete', '--prefix', prefix, '--incident=all', '--drop-leases', '--dry-run'],
      facts: previewLines,
    },
    { words: ['undelete', '--namespace=shop', '--incident=all'], facts: /^ +(?:name|text): .*$/gmu },
    { words: ['put', key(), `--from-revision=${revision()}`, '--dry-run'], facts: previewLines },
    {
      words: ['undo', String(revision()), 'del', prefix, '--prefix', '--allow-unproven', '--dry-run'],
      facts: previewLines,
    },
    { words: ['export', prefix, 'FILE', `--rev=${revision()}`], facts: savedKeys },
    { words: ['get', '--prefix', prefix, `--rev=${revision()}`], facts: lines },
    { words: ['diff', '--prefix', prefix, `--from=${revision()}`], facts: /\/app\/\w\/\d/gu },
    {
      words: ['watch', '--prefix', '', `--rev=${from}`, `--max-events=${newest - from}`],
      facts: /\/app\/\w\/\d/gu,
    },
    { words: ['history', key(), '-w', 'json'], facts: /"revision":\d+,(?:"deleted")?/gu },
  ];
}

type Run = (...words: readonly string[]) => Promise<Finished>;

async function ask(run: Run, { words, facts }: Query, directory: string) {
  const file = join(directory, randomUUID());
  const { code, stdout, stderr } = await run(...words.map((word) => (word === 'FILE' ? file : word)));
  const output = words.includes('FILE') ? await readFile(file, 'utf8').catch(() => '') : stdout;
  const untimed = output.replaceAll(/"written\w+":"[^"]*",/gu, '');
  const found: readonly string[] = untimed.match(facts) ?? [];
  return { answer: { code, facts: found }, said: stdout + stderr };
}

type Asked = Awaited<ReturnType<typeof ask>>;

/**
 * Returns both answers of `history` without the steps that one of them says it could not see: those before the oldest
 * revision of the WAL, and those that the few reads before the compaction have skipped.
 */
function alignHistories(after: Asked, before: Asked): readonly [Asked['answer'], Asked['answer']] {
  const oldest = Number(/"kind":"created","oldestRevision":(\d+)/u.exec(after.said)?.[1] ?? 0);
  const hasSkipped = /"revisionsNotLookedAt":[1-9]|revisions? not checked/u.test(before.said);
  const readable = before.answer.facts.filter((fact) => Number(/\d+/u.exec(fact)) > oldest);
  const checked = after.answer.facts.filter((fact) => !hasSkipped || before.answer.facts.includes(fact));
  return [
    { ...after.answer, facts: checked },
    { ...before.answer, facts: readable },
  ];
}

/** The JSON of `history` says it in `end`: the WAL lacks the key's earlier state, or does not name some deleted keys. */
const namesLack =
  /"end": \{"kind":"unknown"|"revisionsNotLookedAt":[1-9]|compacted|No write-ahead log|were not searched|proves nothing|does not prove|before the WAL begins|the WAL lacks|may be missing|may have deleted|as first written after/u;

const [firstSeed, seeds] = [
  Number(process.env['TEST_SEED'] ?? 1),
  Number(process.env['ETCDSCOPE_SEEDS'] ?? 1),
];

for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
  // One seed in three has a WAL that begins in the middle of the history, and one is read without a WAL.
  const log = (['missing', 'whole', 'cut'] as const)[seed % 3];
  test(`TEST_SEED=${seed}, the WAL is ${log}: a compaction changes no answer, or the command names what is missing`, async (t) => {
    const random = seededRandom(seed);
    const member = await startMember(t);
    await writeRandomHistory(member.client, random, 25);
    if (log === 'cut') {
      await member.cutLog();
      await renewLease(member.client);
    }
    await writeRandomHistory(member.client, random, 25);
    const newest = await put(member.client, 'end', '');
    // A watch ends after a number of events, so these make up for the events that it cannot read.
    await putMany(member.client, 100);
    const queries = chooseQueries(random, newest);
    const run = log === 'missing' ? member.runRemotely : member.run;
    const askAll = () => Promise.all(queries.map((query) => ask(run, query, member.root)));
    const before = await askAll();
    assert.ok(before.filter(({ answer }) => answer.facts.length > 0).length > 3, 'the history gives answers');
    const revision = newest - random.below(Math.floor(newest * 0.75));
    await member.client.kv.compact({ revision, physical: true });
    for (const [index, after] of (await askAll()).entries()) {
      const [words = [], earlier = assert.fail(), { said }] = [queries[index]?.words, before[index], after];
      const [answer, expected] =
        words[0] === 'history' ? alignHistories(after, earlier) : [after.answer, earlier.answer];
      const context = `etcdscope ${words.join(' ')}, compacted at ${revision}:\n${said}\nbefore:\n${earlier.said}`;
      if (log === 'whole') {
        assert.deepEqual(answer, expected, context);
      } else if (!isDeepStrictEqual(answer, expected)) {
        assert.match(said, namesLack, context);
        const isStream = words[0] === 'watch' || words[0] === 'history';
        assert.ok(log === 'cut' || isStream || answer.code !== 0, context);
      }
    }
  });
}
