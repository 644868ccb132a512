import type { OperationResult, RangeResult } from '../../../../node-core/server/apply/results.js';
import type { Member } from '../../../../node-core/server/member.js';
import type { Credentials } from '../../../../node-core/storage/auth/types.js';
import {
  Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RangeResponse,
  RequestOp,
  TxnRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import type { Need } from '../history/auth-states.js';
import { type KeyState, type Keys, type Revisions, textOf } from '../history/revisions.js';
import type { Random } from '../host/random.js';

/** A response, which is judged once all revisions are known. */
export interface Answer {
  /** The store's revision after the request. */
  readonly revision: number;
  readonly isWrite: boolean;
  /** Returns what is wrong with the response. */
  judge(revisions: Revisions): string | undefined;
}

export interface Request {
  readonly text: string;
  /** The value that it may write. */
  readonly value: string | undefined;
  /** A serializable read may be old. */
  readonly isSerializable: boolean;
  /** The member responds from its own state, without a log entry. */
  readonly isRead: boolean;
  /** The permissions that the user must have. */
  readonly needs: readonly Need[];
  send(member: Member, credentials: Credentials): Promise<Answer>;
}

const keyCount = 6;
const { EQUAL, GREATER, LESS, NOT_EQUAL } = Compare_CompareResult;
const comparisons = [EQUAL, GREATER, LESS, NOT_EQUAL] as const;
const signs = { [EQUAL]: '=', [GREATER]: '>', [LESS]: '<', [NOT_EQUAL]: '!=' } as const;
const allKeys: Keys = { start: 'k', end: 'l' };
const bytes = (text: string) => Buffer.from(text, 'latin1');

/** Draws a request of any kind. @param value is written by no other request */
export function drawRequest(random: Random, value: string, revision: number): Request {
  const draws = [
    drawPut,
    drawPut,
    drawRead,
    drawRead,
    drawTransaction,
    drawTransaction,
    drawDeletion,
  ] as const;
  return random.pick(draws)(random, value, revision);
}

const single = (key: string): Keys => ({ start: key, end: `${key}\0` });

const drawKey = (random: Random): string => `k${random.drawBelow(keyCount)}`;

function drawKeys(random: Random): Keys {
  const key = drawKey(random);
  return random.chance(0.3) ? allKeys : single(key);
}

function drawPut(random: Random, value: string): Request {
  const key = drawKey(random);
  return {
    text: `put ${key} = ${value}`,
    value,
    isSerializable: false,
    isRead: false,
    needs: [
      { access: 'write', keys: single(key) },
      { access: 'read', keys: single(key) },
    ],
    send: async (member, credentials) => {
      const { revision, previous } = await member.put(
        PutRequest.encode({ key: bytes(key), value: bytes(value), prevKv: true }),
        credentials,
      );
      const judge = (revisions: Revisions) =>
        revisions.revisionOf(value) !== revision
          ? `it was applied at ${revisions.revisionOf(value)}`
          : compareStates(previous === undefined ? [] : [previous.modRevision], [
              revisions.find(key, revision - 1)?.modRevision,
            ]);
      return { revision, isWrite: true, judge };
    },
  };
}

function drawDeletion(random: Random): Request {
  const keys = drawKeys(random);
  return {
    text: `delete ${describeKeys(keys)}`,
    value: undefined,
    isSerializable: false,
    isRead: false,
    needs: [
      { access: 'write', keys },
      { access: 'read', keys },
    ],
    send: async (member, credentials) => {
      const { start, end } = keys;
      const { revision, deleted, previous } = await member.deleteRange(
        DeleteRangeRequest.encode({ key: bytes(start), rangeEnd: bytes(end), prevKv: true }),
        credentials,
      );
      const judge = (revisions: Revisions) => {
        const before = revisions.range(keys, deleted > 0 ? revision - 1 : revision);
        return compareStates(
          previous.map(({ modRevision }) => modRevision),
          before.map(({ modRevision }) => modRevision),
        );
      };
      return { revision, isWrite: deleted > 0, judge };
    },
  };
}

function drawRead(random: Random, _: string, present: number): Request {
  const keys = drawKeys(random);
  const serializable = random.chance(0.3);
  const past = random.chance(0.2) ? random.between(Math.max(1, present - 50), present) : 0;
  const request = RangeRequest.create({
    key: bytes(keys.start),
    rangeEnd: bytes(keys.end),
    revision: past,
    serializable,
  });
  return {
    text: `read ${describeKeys(keys)} at ${past}${serializable ? ', serializable' : ''}`,
    value: undefined,
    isSerializable: serializable,
    isRead: true,
    needs: [{ access: 'read', keys }],
    send: async (member, credentials) => {
      const answer = await member.range(request, credentials);
      return {
        revision: answer.revision,
        isWrite: false,
        judge: (revisions) => judgeRange(revisions, answer, keys, past === 0 ? answer.revision : past),
      };
    },
  };
}

/** Draws a transaction that compares a key's revision, and then writes or reads. */
function drawTransaction(random: Random, value: string, present: number): Request {
  const [compared, written, read] = [drawKey(random), drawKey(random), drawKeys(random)];
  const modRevision = random.chance(0.5) ? 0 : random.between(Math.max(1, present - 20), present);
  const result = random.pick(comparisons);
  const rangeOp = RequestOp.create({
    requestRange: RangeRequest.create({ key: bytes(read.start), rangeEnd: bytes(read.end) }),
  });
  const putOp = RequestOp.create({
    requestPut: PutRequest.create({ key: bytes(written), value: bytes(value) }),
  });
  const request = TxnRequest.create({
    compare: [
      Compare.create({ key: bytes(compared), target: Compare_CompareTarget.MOD, result, modRevision }),
    ],
    success: [rangeOp, putOp],
    failure: [rangeOp],
  });
  return {
    text: `transaction if ${compared} ${signs[result]} ${modRevision}: read ${describeKeys(read)}, put ${written} = ${value}`,
    value,
    isSerializable: false,
    isRead: false,
    needs: [
      { access: 'read', keys: single(compared) },
      { access: 'read', keys: read },
      { access: 'write', keys: single(written) },
    ],
    send: async (member, credentials) => {
      const {
        revision = 0,
        succeeded,
        responses,
      } = await member.txn(request, TxnRequest.encode(request), credentials);
      const seen = succeeded ? revision - 1 : revision;
      const judge = (revisions: Revisions) => {
        const found = revisions.find(compared, seen)?.modRevision ?? 0;
        const isTrue = [
          found === modRevision,
          found > modRevision,
          found < modRevision,
          found !== modRevision,
        ][result];
        if (isTrue !== succeeded) {
          return `the key had revision ${found} at ${seen}`;
        }
        if (revisions.revisionOf(value) !== (succeeded ? revision : undefined)) {
          return `it was applied at ${revisions.revisionOf(value)}`;
        }
        const range = rangeOf(responses[0]);
        return range === undefined
          ? 'it lacks the response to the read'
          : judgeRange(revisions, range, read, seen);
      };
      return { revision, isWrite: succeeded, judge };
    },
  };
}

function rangeOf(answer: OperationResult | undefined): RangeResult | undefined {
  return answer?.kind === 'range' ? answer.range : undefined;
}

function judgeRange(
  revisions: Revisions,
  { kvs, count }: RangeResult,
  keys: Keys,
  revision: number,
): string | undefined {
  const found = RangeResponse.decode(Buffer.concat(kvs.parts)).kvs.map(
    (kv): KeyState => ({ ...kv, key: textOf(kv.key), value: textOf(kv.value) }),
  );
  const expected = revisions.range(keys, revision);
  return count === found.length
    ? compareStates(found.map(describeState), expected.map(describeState))
    : 'count';
}

function describeState({ key, value, createRevision, modRevision, version, lease }: KeyState): string {
  return `${key}=${value} (${createRevision}, ${modRevision}, ${version}, ${lease})`;
}

function compareStates(found: readonly unknown[], expected: readonly unknown[]): string | undefined {
  return found.join() === expected.join() ? undefined : `it has ${found}, and should have ${expected}`;
}

function describeKeys({ start, end }: Keys): string {
  return end === `${start}\0` ? start : `[${start}, ${end})`;
}
