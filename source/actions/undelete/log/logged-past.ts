import type { ChangesPage } from '../../../../node-core/offline/history/log-history.js';
import type { RangeRequest } from '../../../../proto/generated/etcdserverpb.js';
import {
  type ByteString,
  fromBytes,
  keyAfter,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../../base/bytes/byte-string.js';
import { capitalize } from '../../../base/text/sentence.js';
import type { Fetching } from '../../../etcd/backup-store/backup-fetcher.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { RangeBatch, type RangeCalls } from '../../../etcd/ranges/range-batch.js';
import type { OpenHistory } from '../../../keyspace/history/log/open-history.js';
import { describeProgress, NoLogError, type Past } from '../../../keyspace/history/log/past.js';
import { createPastClient } from '../../../keyspace/history/log/past-client.js';
import type { KeyRanges } from '../../../keyspace/history/replay-revisions.js';
import type { OpenKeyring } from '../../../kubernetes/encryption/keyring.js';
import type { FoundKeys } from '../find-lost.js';
import { createUndeletePorts, type LoggedDeletions, type UndeletePorts } from '../ports.js';
import { ChangeTally } from './change-tally.js';

/** The sources that know what etcd has compacted. */
export interface OlderSources extends Fetching {
  /** Delivers the stored bytes. */
  readonly client: EtcdClient;
  readonly openKeyring: OpenKeyring | undefined;
  readonly openHistory: OpenHistory | undefined;
  /** Lists the known backups of the cluster, newest first. */
  findBackups(): Promise<KnownBackups>;
}

export interface KnownBackups {
  readonly paths: readonly string[];
  /** The backups that must be downloaded or decrypted. */
  readonly costly?: readonly { readonly path: string; readonly revision?: number | undefined }[];
  readonly problems: readonly string[];
}

/** Reads a cluster's past from etcd, and from its WAL where etcd has compacted it. Rejects with a NoLogError. */
export class LoggedPast implements LoggedDeletions {
  readonly oldestStored: number;
  /** Values that the WAL lacks are left out. */
  readonly ports: UndeletePorts;
  readonly past: Past;
  /** The keys of which a read has found that the WAL does not prove their state. */
  readonly undecided = new Set<ByteString>();
  readonly #newest: number;

  constructor(
    { client, openKeyring, openHistory }: OlderSources,
    { reads, signal, onProgress, watch }: UndeletePorts,
    stored: { readonly oldest: number; readonly newest: number },
  ) {
    this.oldestStored = stored.oldest;
    this.#newest = stored.newest;
    const pastClient = createPastClient(client, openHistory, {
      withUnplaced: true,
      onProgress: (read) => read && onProgress?.(capitalize(describeProgress(read))),
      onGaps: ({ undecided }) => {
        for (const key of undecided) {
          this.undecided.add(fromBytes(key));
        }
      },
    });
    this.past = pastClient.past;
    const ports = createUndeletePorts({ client: pastClient, reads, signal, onProgress }, openKeyring);
    const calls = tolerateGaps(ports.client.kv);
    this.ports = {
      ...ports,
      watch,
      reads: { ...reads, range: calls.range, batch: new RangeBatch(calls) },
      log: this,
    };
  }

  async findDeletions(ranges: KeyRanges) {
    const { oldestRevision: since } = await this.past.reachBack(0, this.ports.signal);
    return { deletions: (await this.readChanges(ranges, since)).deletions, since };
  }

  async readChanges({ prefixes, keys }: KeyRanges, after: number): Promise<ChangeTally> {
    const tally = new ChangeTally(this.oldestStored);
    const ranges = [
      ...prefixes.map((prefix) => ({ key: rangeStart(prefix), rangeEnd: rangeEnd(prefixEnd(prefix)) })),
      ...keys.map((key) => ({ key: toBytes(key), rangeEnd: new Uint8Array() })),
    ];
    for await (const page of this.#readPages(ranges, after)) {
      tally.add(page);
    }
    return tally;
  }

  async *#readPages(ranges: readonly Pick<RangeRequest, 'key' | 'rangeEnd'>[], after: number) {
    for (const range of ranges) {
      for (let from: number | undefined = after + 1; from !== undefined;) {
        const request = { ...range, fromRevision: from, toRevision: this.#newest, values: 'none' } as const;
        const page: ChangesPage = await this.past.read(
          (history, options) => history.changes(request, options),
          this.ports.signal,
        );
        yield page;
        from = page.nextRevision;
      }
    }
  }
}

/** The read of one key fails if the WAL lacks its value. A range that holds only that key leaves it out. */
function tolerateGaps(kv: RangeCalls): RangeCalls {
  const widen = <Request extends Partial<RangeRequest>>(request: Request): Request =>
    request.key === undefined || (request.rangeEnd?.length ?? 0) > 0
      ? request
      : { ...request, rangeEnd: toBytes(keyAfter(fromBytes(request.key))) };
  return {
    range: (request, options) => kv.range(widen(request), options),
    txn: ({ success = [] }, options) =>
      kv.txn(
        {
          success: success.map((each) => ({
            ...each,
            requestRange: each.requestRange && widen(each.requestRange),
          })),
        },
        options,
      ),
  };
}

/** The deleted values that etcd's next compaction destroys. */
export interface ExpiringKeys {
  readonly keys: ReadonlySet<ByteString>;
  /** False if no WAL could be read, so that a member's WAL may still have the values. */
  readonly isLogRead: boolean;
}

/** A value outlives the compaction if the WAL has its write, or if a base has the value. Rejects with an EtcdError. */
export async function findExpiring(
  found: Extract<FoundKeys, { kind: 'found' }>,
  { past, oldestStored, ports }: LoggedPast,
): Promise<ExpiringKeys> {
  const stored = [...found.lost, ...found.leaving].filter(({ key }) => found.revisionOf(key) >= oldestStored);
  if (stored.length === 0) {
    return { keys: new Set(), isLogRead: true };
  }
  const firstWrite = stored.reduce((first, { modRevision }) => Math.min(first, modRevision), Infinity);
  try {
    const { oldestRevision, base } = await past.reachBack(firstWrite - 1, ports.signal);
    const expiring = stored.filter(
      ({ key, modRevision }) =>
        modRevision <= oldestRevision && (base === undefined || found.revisionOf(key) < base.revision),
    );
    return { keys: new Set(expiring.map(({ key }) => key)), isLogRead: true };
  } catch (error) {
    if (!(error instanceof NoLogError)) {
      throw error;
    }
    return { keys: new Set(stored.map(({ key }) => key)), isLogRead: false };
  }
}
