/** Deletes generated keys while another client writes right before the transactions, and compares etcd with a model. */

import assert from 'node:assert/strict';
import { PutRequest, RequestOp, type TxnRequest } from '../../../proto/generated/etcdserverpb.js';
import {
  isSelected,
  type KeySet,
  listParts,
  selectMarked,
  selectPrefix,
} from '../../../source/actions/edit/selection.js';
import { countDeletion, planDeletion } from '../../../source/actions/keys/delete-plan.js';
import type { KeysPorts } from '../../../source/actions/keys/read-keys.js';
import type { PlanResult } from '../../../source/actions/plans/plan.js';
import { openUndo } from '../../../source/actions/plans/settle-undo.js';
import { fromBytes, toBytes } from '../../../source/base/bytes/byte-string.js';
import { prefixRange } from '../../../source/commands/shared/key-range.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { UnknownOutcomeError } from '../../../source/etcd/client/errors.js';
import { txnPolicy } from '../../../source/etcd/client/kv.js';
import { createPacedReads } from '../../../source/keyspace/paced-reads.js';
import { type SeededRandom, seededRandom } from '../seeded-random.js';
import type { UndoStage } from './stage.js';

type Txn = EtcdClient['kv']['txn'];
type Intercept = (request: Partial<TxnRequest>, send: () => ReturnType<Txn>) => ReturnType<Txn>;

export async function putAll({ kv }: EtcdClient, keys: readonly string[], value = 'old'): Promise<void> {
  const puts = keys.map((key) =>
    RequestOp.create({ requestPut: PutRequest.create({ key: toBytes(key), value: toBytes(value) }) }),
  );
  const keysInOne = value.length > 10_000 ? 10 : 30;
  while (puts.length > 0) {
    await kv.txn({ success: puts.splice(0, keysInOne) });
  }
}

export const listNumbered = (prefix: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${10_000 + index}`);

/** The clock stands still, so no batch is slow. @param intercept gets each transaction that writes */
export function createPorts(client: EtcdClient, intercept: Intercept): KeysPorts {
  const txn: Txn = (request, options) => {
    const send = () => client.kv.txn(request, options);
    return txnPolicy(request).isIdempotent ? send() : intercept(request, send);
  };
  return {
    client: new Proxy(client, {
      get: (target, name) => (name === 'kv' ? { ...target.kv, txn } : Reflect.get(target, name)),
    }),
    reads: createPacedReads(client, { now: Date.now }),
    registryRoots: [],
    nowMs: () => 0,
    pause: async () => undefined,
    readAuditLog: async () => '',
  };
}

export async function planKeys(ports: KeysPorts, keys: KeySet, keepsDeleted = false) {
  const counted = await countDeletion(ports, keys, false);
  assert.ok(counted.kind === 'counted');
  return planDeletion(ports, counted, { snapshotPath: undefined, contextName: 'test', keepsDeleted });
}

export function performKeys(planned: PlanResult) {
  const step = planned.kind === 'plan' ? planned.plan.steps.at(-1) : undefined;
  assert.ok(step?.kind === 'change-keys');
  const ignore = async () => undefined;
  const stop = new AbortController().signal;
  return step.perform({ stop, onProgress: () => undefined, checkBatch: ignore, recordBatch: ignore });
}

const shapes: readonly ((index: number) => string)[] = [
  (index) => `${index}`,
  (index) => `${index % 7}/${index % 31}/${index}`,
  // Each key is followed by the smallest greater key.
  (index) => `\xff${index >> 1}${'\0'.repeat(index % 2)}`,
];

/** Selects from the directories a/ to d/, of which a/ and c/ are large. */
function chooseSelection(root: string, random: SeededRandom): KeySet {
  return random.pick<KeySet>([
    selectPrefix(`${root}a/`),
    { kind: 'range', from: `${root}a/`, to: `${root}d/` },
    selectMarked([selectPrefix(`${root}a/`), selectPrefix(`${root}c/`)]),
  ]);
}

/** Names the first key, the last key, or any key that a transaction may delete. */
function chooseVictim({ success = [] }: Partial<TxnRequest>, random: SeededRandom): string {
  const keys = success
    .flatMap(({ requestTxn }) => requestTxn?.success ?? [])
    .map(({ requestDeleteRange }) => fromBytes(requestDeleteRange?.key ?? new Uint8Array()))
    .sort();
  return random.pick([keys[0], keys.at(-1), random.pick(keys)]) ?? assert.fail();
}

/** @returns the number of range guards that have held, and that have failed */
async function playDeletion({ client, run }: UndoStage, seed: number, { undoes = true } = {}) {
  const [random, root] = [seededRandom(seed), `/deletion-${seed}/`];
  const shape = random.pick(shapes);
  const sizes = { a: 450 + 100 * random.below(20), b: random.pick([0, 100]), c: 300, d: 5 };
  const keys = Object.entries(sizes).flatMap(([name, count]) =>
    Array.from({ length: count }, (_, index) => `${root}${name}/${shape(index)}`),
  );
  await putAll(client, keys);
  const selection = chooseSelection(root, random);
  const planned = keys.filter((key) => listParts(selection).some((part) => isSelected(part, key)));

  /** The last write of the other client to each key. Undefined for a deletion. */
  const theirs = new Map<string, string | undefined>();
  /** The keys that the other client has changed before the run could delete them. */
  const overtaken = new Set<string>();
  const write = async (key: string, value: string | undefined) => {
    const [before] = (await client.kv.range({ key: toBytes(key) })).kvs;
    if (before !== undefined && !theirs.has(key)) {
      overtaken.add(key);
    }
    if (value !== undefined) {
      await client.kv.put({ key: toBytes(key), value: toBytes(value) });
      theirs.set(key, value);
    } else if (before !== undefined) {
      await client.kv.deleteRange({ key: toBytes(key) });
      theirs.set(key, undefined);
    }
  };
  const disturbances: readonly ((victim: string) => Promise<unknown>)[] = [
    (victim) => write(victim, 'old'),
    (victim) => write(`${victim}!`, 'new'),
    (victim) => write(victim, undefined),
    (victim) => write(victim, undefined).then(() => write(victim, 'again')),
    () => write(random.pick(keys), 'anywhere'),
  ];
  const guards = { held: 0, failed: 0 };
  const [disturbedPercent, lostPercent] = [random.pick([20, 60]), random.pick([0, 0, 20])];
  let isAnyLost = false;
  const ports = createPorts(client, async (request, send) => {
    if (random.chance(disturbedPercent)) {
      await random.pick(disturbances)(chooseVictim(request, random));
    }
    const response = await send();
    guards[response.succeeded ? 'held' : 'failed'] += request.compare?.length ?? 0;
    if (random.chance(lostPercent)) {
      isAnyLost = true;
      throw new UnknownOutcomeError('timeout', 'no response', '');
    }
    return response;
  });

  const plan = await planKeys(ports, selection, true);
  const { keys: result } = await performKeys(plan);
  const ours = planned.filter((key) => !overtaken.has(key));
  const assertState = async (deleted: ReadonlySet<string>, message: string) => {
    const { kvs } = await client.kv.range(prefixRange(toBytes(root)));
    const model = new Map([
      ...keys.map((key) => [key, deleted.has(key) ? undefined : 'old'] as const),
      ...theirs,
    ]);
    assert.deepEqual(
      new Map(kvs.map(({ key, value }) => [fromBytes(key), fromBytes(value)])),
      new Map([...model].filter(([, value]) => value !== undefined)),
      `seed ${seed}: ${message}`,
    );
  };
  await assertState(new Set(planned), 'the deletion');
  assert.equal(result.changed + result.skipped, planned.length, `seed ${seed}`);
  assert.equal(result.end?.applied, isAnyLost ? undefined : ours.length, `seed ${seed}`);
  if (!isAnyLost) {
    assert.deepEqual(result.deleted.map(({ key }) => fromBytes(key)).sort(), ours.sort(), `seed ${seed}`);
  }

  // After a kill, the seal is the only proof.
  const [undo] = plan.kind === 'plan' ? (openUndo(plan.plan).undoCommands ?? []) : [];
  assert.ok(undo?.program === 'etcdscope');
  if (undoes) {
    await assertState(new Set(), await run(`${undo.words.join(' ')} --yes`));
  }
  return guards;
}

/** Plays several seeds, among which a guard of a range must both hold and fail. */
export async function playDeletions(stage: UndoStage, seed: number, rounds: number, options = {}) {
  const sum = { held: 0, failed: 0 };
  for (let round = 0; round < rounds || (sum.held * sum.failed === 0 && round < 30); round += 1) {
    const { held, failed } = await playDeletion(stage, seed + round, options);
    sum.held += held;
    sum.failed += failed;
  }
  assert.ok(sum.held > 0 && sum.failed > 0, JSON.stringify(sum));
}
