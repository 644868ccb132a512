/** The facts that a salvage needs about the whole WAL before it follows the entries. */

import type { PutRequest } from '../../../../proto/generated/etcdserverpb.js';
import type { Entry } from '../../../../proto/generated/raftpb.js';
import { checksumOf, fingerprint, type Names } from '../names.js';
import type { MemberLog } from './member-log.js';
import { decodeRequest, listWrites, type Request } from './requests.js';

export class LogOutline {
  /** For each position, the number of entries before it that may raise the revision. */
  readonly writersBefore: Uint32Array;
  /** The positions of the first and of the second entry with a put, by its fingerprint. */
  readonly firstPuts = new Map<number, number>();
  readonly secondPuts = new Map<number, number>();
  /** 1 at the position of a write that a client may well repeat in vain, such as the creation of a key that exists. */
  readonly mayBeRepeat: Uint8Array;
  /** The keys of all puts. */
  readonly putKeys = new Set<number>();
  /** Keys with a put that keeps the value or the lease, so that no fingerprint is known. */
  readonly inheritingKeys = new Set<number>();
  readonly grantedLeases = new Set<bigint>();
  /** By id, the position of a lease's last grant or revocation. */
  readonly lastLeaseChanges = new Map<bigint, number>();
  /** The revisions of all compactions that were asked for. */
  readonly compactions = new Set<number>();
  /** By position, ascending. */
  readonly authEntries = new Map<number, Entry>();
  readonly alarmEntries = new Map<number, Entry>();
  readonly clusterEntries: Entry[] = [];
  /** The positions of the entries that do not follow their predecessor, ascending. They include the first entry. */
  readonly runStarts: number[] = [];
  readonly #names: Names;

  private constructor(length: number, names: Names) {
    this.writersBefore = new Uint32Array(length + 1);
    this.mayBeRepeat = new Uint8Array(length);
    this.#names = names;
  }

  static read(log: MemberLog | undefined, names: Names, onProgress: (share: number) => void): LogOutline {
    const length = log?.entries.length ?? 0;
    const outline = new LogOutline(length, names);
    let lastIndex = -1;
    for (const { position, entry } of log?.read(0) ?? []) {
      onProgress(position / length);
      if (entry.index !== lastIndex + 1) {
        outline.runStarts.push(position);
      }
      lastIndex = entry.index;
      const canWrite = outline.#add(position, entry, decodeRequest(entry));
      outline.writersBefore[position + 1] = (outline.writersBefore[position] ?? 0) + Number(canWrite);
    }
    return outline;
  }

  /** Counts the entries at the positions `[from, to)` that may raise the revision. */
  countWriters(from: number, to: number): number {
    return (this.writersBefore[to] ?? 0) - (this.writersBefore[from] ?? 0);
  }

  /** @returns true if the entry may raise the revision */
  #add(position: number, entry: Entry, request: Request): boolean {
    // The entry is a view of a large buffer.
    const copy = () => ({ ...entry, data: Buffer.from(entry.data) });
    switch (request.kind) {
      case 'write': {
        const writes = listWrites([...request.txn.success, ...request.txn.failure]);
        for (const { requestPut } of writes) {
          this.#addPut(position, requestPut);
        }
        const { compare } = request.txn;
        const isConditional =
          compare.length > 0 || writes.some(({ requestPut }) => (requestPut?.lease ?? 0n) !== 0n);
        this.mayBeRepeat[position] = Number(
          isConditional && !compare.some(({ modRevision = 0 }) => modRevision > 0),
        );
        return writes.length > 0;
      }
      case 'grant':
        this.grantedLeases.add(request.lease);
        this.lastLeaseChanges.set(request.lease, position);
        return false;
      case 'revoke':
        this.lastLeaseChanges.set(request.lease, position);
        return true;
      case 'compaction':
        this.compactions.add(request.revision);
        return false;
      case 'auth':
        this.authEntries.set(position, copy());
        return false;
      case 'alarm':
        this.alarmEntries.set(position, copy());
        return false;
      case 'cluster':
        this.clusterEntries.push(copy());
        return false;
      default:
        return false;
    }
  }

  #addPut(position: number, put: PutRequest | undefined): void {
    if (put === undefined) {
      return;
    }
    const key = this.#names.keys.idOf(put.key);
    this.putKeys.add(key);
    if (put.ignoreValue || put.ignoreLease) {
      this.inheritingKeys.add(key);
      return;
    }
    const print = fingerprint(key, checksumOf(put.value), this.#names.leases.idOf(put.lease));
    const first = this.firstPuts.get(print);
    if (first === undefined) {
      this.firstPuts.set(print, position);
    } else if (first !== position && !this.secondPuts.has(print)) {
      this.secondPuts.set(print, position);
    }
  }
}
