import type {
  ChangesRequest,
  LoggedRevision,
  LogHistory,
  ReadOptions,
} from '../../../../node-core/offline/history/log-history.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  keyAfter,
  prefixEnd,
  rangeEnd,
  rangeStart,
} from '../../../base/bytes/byte-string.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import { isEncrypted } from '../../../kubernetes/codec/envelope.js';
import type { FieldSelection } from '../../../kubernetes/codec/field-selection.js';
import type { KubeMap } from '../../../kubernetes/codec/tree.js';
import type { Keyring } from '../../../kubernetes/encryption/keyring.js';
import type { RevisionRange } from './timeline.js';

export type ChangeSource = Pick<LogHistory, 'reach' | 'changes' | 'marks'>;

/** `to` is not included. */
export type KeySelection =
  | { readonly key: ByteString }
  | { readonly prefix: ByteString }
  | { readonly from: ByteString; readonly to: ByteString };

function toBounds(keys: KeySelection): readonly [from: ByteString, to: ByteString] {
  if ('key' in keys) {
    return [keys.key, keyAfter(keys.key)];
  }
  return 'prefix' in keys ? [keys.prefix, prefixEnd(keys.prefix)] : [keys.from, keys.to];
}

/** Reads a history's changes page by page, and decodes their values. */
export class ChangeReader {
  readonly #source: Pick<LogHistory, 'changes'>;
  readonly #options: ReadOptions;
  readonly #openKeyring: (() => Promise<Keyring>) | undefined;

  constructor(
    source: Pick<LogHistory, 'changes'>,
    options: ReadOptions,
    openKeyring?: () => Promise<Keyring>,
  ) {
    this.#source = source;
    this.#options = options;
    this.#openKeyring = openKeyring;
  }

  async *readPages(
    keys: KeySelection,
    range: RevisionRange,
    values: ChangesRequest['values'],
    options: Pick<ChangesRequest, 'isPreviousOptional'> = {},
  ) {
    const [from, to] = toBounds(keys);
    const request = {
      ...options,
      key: rangeStart(from),
      rangeEnd: rangeEnd(to),
      toRevision: range.toRevision,
      values,
    };
    const ask = (fromRevision: number | undefined) => {
      this.#options.signal?.throwIfAborted();
      const isOver = fromRevision === undefined || fromRevision > range.toRevision;
      const reading = isOver ? undefined : this.#source.changes({ ...request, fromRevision }, this.#options);
      // The caller may stop before it needs this page.
      reading?.catch(() => undefined);
      return reading;
    };
    // The history's thread makes the next page while this one is used.
    for (let reading = ask(range.fromRevision); reading !== undefined;) {
      const page = await reading;
      reading = ask(page.nextRevision);
      yield page;
    }
  }

  async *readRevisions(
    keys: KeySelection,
    range: RevisionRange,
    values: ChangesRequest['values'],
  ): AsyncGenerator<LoggedRevision, void> {
    for await (const page of this.readPages(keys, range, values)) {
      yield* page.revisions;
    }
  }

  /** Returns the key with its plaintext, if its value is encrypted and can be decrypted. */
  async decrypt(kv: KeyValue): Promise<KeyValue> {
    const keyring = isEncrypted(kv.value) ? await this.#openKeyring?.() : undefined;
    const decryption = await keyring?.decrypt(kv.key, kv.value);
    return decryption?.kind === 'decrypted' ? { ...kv, value: decryption.plaintext } : kv;
  }

  /** Undefined unless the value is an object of Kubernetes. */
  async decode(
    kv: KeyValue | 'absent' | 'unknown',
    selection?: FieldSelection,
  ): Promise<KubeMap | undefined> {
    const value =
      typeof kv === 'string' ? undefined : describeValue((await this.decrypt(kv)).value, selection);
    return value?.kind === 'object' ? value.tree : undefined;
  }
}
