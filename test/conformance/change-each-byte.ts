/**
 * `change-each-byte.ts verify|survey SNAPSHOT` changes each byte of a snapshot in turn, and fails if a check misses the
 * change. It is a program of its own, because Node's test runner tracks every promise, which triples the time.
 */

import assert from 'node:assert/strict';
import { writeSync } from 'node:fs';
import { open, readFile } from 'node:fs/promises';
import { PassThrough } from 'node:stream';
import { readFromMemory } from '../../node-core/formats/bbolt/read-at.js';
import type { Invocation } from '../../source/commands/shared/command.js';
import { verifySnapshot } from '../../source/commands/snapshot/verify.js';
import { openSnapshotFile } from '../../source/etcd/snapshots/snapshot-file.js';
import { type SnapshotSurvey, surveySnapshot } from '../../source/etcd/snapshots/survey-snapshot.js';

const { signal } = new AbortController();

function invocation(): Invocation {
  const io = {
    stdin: new PassThrough(),
    stdout: new PassThrough().resume(),
    stderr: new PassThrough().resume(),
    env: {},
    signal,
    now: () => 0,
  };
  return { operands: [], flags: new Map(), rest: [], io };
}

/** @returns the number of changes that the SHA-256 has revealed */
async function verifyEach(path: string): Promise<number> {
  const sound = await readFile(path);
  const snapshot = await openSnapshotFile(path);
  const writer = await open(path, 'r+');
  const verified = invocation();
  try {
    await verifySnapshot(snapshot, verified, surveySnapshot);
    for (const [at, byte] of sound.entries()) {
      writeSync(writer.fd, Uint8Array.of(byte ^ (1 << (at % 8))), 0, 1, at);
      await assert.rejects(
        verifySnapshot(snapshot, verified, surveySnapshot),
        /does not match the SHA-256/u,
        `byte ${at}`,
      );
      writeSync(writer.fd, Uint8Array.of(byte), 0, 1, at);
    }
    await verifySnapshot(snapshot, verified, surveySnapshot);
    return sound.length;
  } finally {
    await writer.close();
    await snapshot.close();
  }
}

/** @returns the number of changes that the survey has refused. The others must leave its counts as they were. */
async function surveyEach(path: string): Promise<number> {
  const database = (await readFile(path)).subarray(0, -32);
  const survey = () => surveySnapshot({ database: readFromMemory(database) }, signal);
  const sound = await survey();
  const counted = ({ revision, entries, totalSize }: SnapshotSurvey) => ({ revision, entries, totalSize });
  let found = 0;
  for (const [at, byte] of Buffer.from(database).entries()) {
    database[at] = byte ^ (1 << (at % 8));
    const changed = await survey().catch(() => undefined);
    if (changed === undefined) {
      found += 1;
    } else {
      assert.deepEqual(counted(changed), counted(sound), `byte ${at}`);
    }
    database[at] = byte;
  }
  return found;
}

const [check, path = ''] = process.argv.slice(2);
process.stdout.write(String(await (check === 'verify' ? verifyEach(path) : surveyEach(path))));
