import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { hexId } from '../../base/text/quantities.js';
import type { SampledPut } from '../../etcd/identity/history-sample.js';
import { Creations } from './creations.js';

/**
 * The mark of a copy: a key below the target's prefix that says how far the copy is. Each transaction of the copy also
 * writes the mark. So the mark is exact after any end, from whichever host the copy continues, and two copies cannot
 * write at the same time. It is removed when both sides are equal.
 */

/** The mark's name below the target's prefix. A key of this name is not copied. */
export const markName = 'etcdscope-copy';

export interface CopyMark {
  /** The id of the source cluster. */
  readonly clusterId: bigint;
  /** The source's first keys, which tell it from a twin. Marks of earlier releases have none. */
  readonly sample?: readonly SampledPut[] | undefined;
  /** The newest put that the copy has read, which a source that went back lacks. Marks of earlier releases have none. */
  readonly newest?: SampledPut | undefined;
  /** A revision of the source with its Raft index, which a restore resets. Marks of earlier releases have none. */
  readonly position?: { readonly revision: number; readonly index: number } | undefined;
  /** Marks of earlier releases have none. */
  readonly creations?: Creations | undefined;
  /** A process of the source that had the copied history. See `readProcessId`. */
  readonly processId?: string | undefined;
  /** The target's newest mod revision of a kept key. Later evidence is about a history that may never have had these keys. */
  readonly keptUpTo?: number | undefined;
  /** False if the copy has met no key with a lease. Marks of earlier releases have none, and their keys no leases. */
  readonly hasLeases?: boolean | undefined;
  /** The prefix on the source. */
  readonly prefix: ByteString;
  /** The source's revision that the target has. */
  readonly revision: number;
  /** The name, without the prefix, of the first key that is not copied yet. Undefined when all are. */
  readonly next: ByteString | undefined;
  /**
   * The target's revision when the copy began. Keys that were last changed before are not the copy's. 0 once all keys
   * were compared, because both sides agreed then.
   */
  readonly begun: number;
}

/** @param write names the transaction, so that a retry can tell whether it was applied */
export function formatMark(mark: CopyMark, write: string): Uint8Array {
  const { clusterId, prefix, revision, next, begun, sample, newest, position, creations } = mark;
  return Buffer.from(
    JSON.stringify({
      what: 'the progress of a copy; etcdscope removes this key at the end',
      cluster: hexId(clusterId),
      prefixHex: toHex(prefix),
      revision,
      begun,
      ...(next === undefined ? {} : { nextHex: toHex(next) }),
      sample: sample?.map(formatPut),
      newest: newest && formatPut(newest),
      raftIndex: position?.index,
      raftIndexRevision: position?.revision,
      creations: creations?.format(),
      processId: mark.processId,
      keptUpTo: mark.keptUpTo,
      hasLeases: mark.hasLeases,
      write,
    }),
  );
}

/** Returns undefined for a value that `formatMark` has not made. */
export function parseMark(value: Uint8Array): CopyMark | undefined {
  let fields: Readonly<Record<string, unknown>>;
  try {
    fields = { ...(JSON.parse(Buffer.from(value).toString()) as Readonly<Record<string, unknown>> | null) };
  } catch {
    return undefined;
  }
  const { cluster, prefixHex, revision, nextHex, begun, sample, newest, raftIndex, raftIndexRevision } =
    fields;
  const { creations, processId, keptUpTo, hasLeases } = fields;
  if (
    typeof cluster !== 'string' ||
    !/^[0-9a-f]{1,16}$/u.test(cluster) ||
    typeof prefixHex !== 'string' ||
    typeof revision !== 'number' ||
    typeof begun !== 'number'
  ) {
    return undefined;
  }
  const next = typeof nextHex === 'string' ? fromHex(nextHex) : undefined;
  return {
    clusterId: BigInt(`0x${cluster}`),
    prefix: fromHex(prefixHex),
    revision,
    next,
    begun,
    ...(Array.isArray(sample) && { sample: sample.flatMap(parsePut) }),
    ...(newest !== undefined && { newest: parsePut(newest)[0] }),
    ...(creations !== undefined && { creations: Creations.parse(creations) }),
    ...(typeof processId === 'string' && { processId }),
    ...(typeof keptUpTo === 'number' && { keptUpTo }),
    ...(typeof hasLeases === 'boolean' && { hasLeases }),
    ...(typeof raftIndex === 'number' &&
      typeof raftIndexRevision === 'number' && {
        position: { revision: raftIndexRevision, index: raftIndex },
      }),
  };
}

const formatPut = ({ key, createRevision, modRevision, version, checksum, validUntil }: SampledPut): string =>
  [toHex(key), createRevision, modRevision, version, checksum, validUntil].join(' ');

function parsePut(text: unknown): readonly SampledPut[] {
  if (typeof text !== 'string' || !/^[0-9a-f]+( \d{1,15}){5}$/u.test(text)) {
    return [];
  }
  const [hex = '', ...numbers] = text.split(' ');
  const [createRevision = 0, modRevision = 0, version = 0, checksum = 0, validUntil = 0] =
    numbers.map(Number);
  return [{ key: fromHex(hex), createRevision, modRevision, version, checksum, validUntil }];
}

const toHex = (key: ByteString): string => Buffer.from(toBytes(key)).toString('hex');
const fromHex = (hex: string): ByteString => fromBytes(Buffer.from(hex, 'hex'));
