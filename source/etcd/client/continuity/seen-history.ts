import type {
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  TxnRequest,
  TxnResponse,
} from '../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type SampledPut, samplePut } from '../../identity/history-sample.js';

/** A deletion has the `createRevision` 0. A key that was read without its value has the `checksum` 0. */
export type SeenWrite = SampledPut;

export type KvRequest = Partial<RangeRequest & TxnRequest>;
export type KvResponse = Partial<RangeResponse & TxnResponse>;

const newestPutsMax = 4;

/** A few facts that a client has seen of a cluster's history. Keeping them costs no request. */
export class SeenHistory {
  revision = 0;
  raftTerm = 0;
  /** The newest comes first. */
  #puts: readonly SeenWrite[] = [];
  #deletion: SeenWrite | undefined;
  /** Two stores that one script has filled differ only in their values. */
  #lastValue: SeenWrite | undefined;
  #pinned: SeenWrite | undefined;

  /** Keeps the newest put for a later check, although writes of another history may arrive before it. */
  pinNewest(): void {
    this.#pinned = this.#puts[0];
  }

  /** The newest put comes first. */
  listWrites(): readonly SeenWrite[] {
    return [...new Set([...this.#puts, this.#deletion, this.#lastValue, this.#pinned])].filter(
      (each) => each !== undefined,
    );
  }

  noteHeader({ revision = 0, raftTerm = 0 }: Partial<ResponseHeader> = {}): void {
    this.revision = Math.max(this.revision, revision);
    this.raftTerm = Math.max(this.raftTerm, raftTerm);
  }

  /** Keeps the newest of the keys of a response, and a key that the request has deleted. */
  noteResponse(response: KvResponse, request?: KvRequest): void {
    const revision = response.header?.revision ?? 0;
    const kvs = response.kvs ?? response.responses?.flatMap(({ responseRange }) => responseRange?.kvs ?? []);
    this.noteWrite(
      kvs?.reduce((newest, kv) => (kv.modRevision > (newest?.modRevision ?? 0) ? kv : newest), kvs[0]),
      request && response.kvs && (request.revision || revision),
    );
    const key = request && listDeletedKeys(request, response).at(-1);
    this.noteWrite(key && KeyValue.create({ key, modRevision: revision }));
  }

  /** @param readRevision a revision at which the key was still unchanged */
  noteWrite(kv: KeyValue | undefined, readRevision = 0): void {
    // A restore with `--bump-revision` writes a change without a key.
    if (kv === undefined || kv.key.length === 0) {
      return;
    }
    const write = samplePut(kv, Math.max(kv.modRevision, readRevision));
    const known = this.#puts.find(({ key }) => key === write.key);
    this.revision = Math.max(this.revision, write.modRevision);
    this.#lastValue = write.checksum === 0 ? this.#lastValue : write;
    if (known !== undefined && (write.modRevision - known.modRevision || write.checksum) <= 0) {
      return;
    }
    const others = this.#puts.filter((put) => put !== known);
    if (write.createRevision !== 0) {
      this.#puts = [write, ...others].sort((a, b) => b.modRevision - a.modRevision).slice(0, newestPutsMax);
    } else {
      this.#puts = others;
      this.#deletion = write.modRevision < (this.#deletion?.modRevision ?? 0) ? this.#deletion : write;
    }
  }
}

/** Lists the single keys that a transaction has deleted. */
function listDeletedKeys(request: KvRequest, { succeeded, responses }: KvResponse): readonly Uint8Array[] {
  const operations = (succeeded ? request.success : request.failure) ?? [];
  return operations.flatMap(({ requestTxn, requestDeleteRange: range }, index) => {
    const { responseTxn, responseDeleteRange } = responses?.[index] ?? {};
    if (requestTxn !== undefined && responseTxn !== undefined) {
      return listDeletedKeys(requestTxn, responseTxn);
    }
    return range?.rangeEnd.length === 0 && responseDeleteRange?.deleted === 1 ? [range.key] : [];
  });
}
