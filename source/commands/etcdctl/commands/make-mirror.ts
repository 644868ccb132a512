import { DeleteRangeRequest, PutRequest, RequestOp } from '../../../../proto/generated/etcdserverpb.js';
import { type Event, Event_EventType, KeyValue } from '../../../../proto/generated/mvccpb.js';
import { fromBytes, keyAfter, toBytes } from '../../../base/bytes/byte-string.js';
import { keyText } from '../../../base/text/safe-text.js';
import { argumentBytes } from '../../shared/argument-bytes.js';
import { type KeyRange, prefixRange } from '../../shared/key-range.js';
import { Cluster } from '../cluster/cluster.js';
import { confirmWrites } from '../cluster/confirm-writes.js';
import { readDestination } from '../cluster/settings.js';
import { type Context, requireOperands } from '../context.js';
import { badArguments, ExitError, exitCodes } from '../exit-error.js';

const pageKeys = 1_000;
const reportEveryMs = 30_000;

export async function makeMirror(context: Context): Promise<void> {
  const { flags, io } = context;
  const [endpoint] = requireOperands(context, 1, 'make-mirror takes one destination argument');
  if (flags.bool('no-dest-prefix') && flags.string('dest-prefix') !== '') {
    throw badArguments('`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one');
  }
  const from = argumentBytes(flags.string('prefix'));
  const startRevision = flags.int('rev');
  // With --rev, etcdctl removes the prefix unless --dest-prefix is given. Mirrors that it has begun rely on that.
  const keepsPrefix =
    !flags.bool('no-dest-prefix') && flags.string('dest-prefix') === '' && startRevision <= 1;
  const to = keepsPrefix ? from : argumentBytes(flags.string('dest-prefix'));
  const destination = new Cluster(await readDestination(context, endpoint), context);
  const mirror = new Mirror(await context.connect(), destination, from, to, flags.int('max-txn-ops'));
  const report = setInterval(
    () => void context.say(String(mirror.changes)).catch(() => undefined),
    reportEveryMs,
  );
  try {
    await confirmWrites(destination, [prefixRange(to)], io);
    await destination.record('confirmed', { prefix: keyText(from), dest_prefix: keyText(to) }, 0n);
    await mirror.follow(startRevision > 1 ? startRevision : (await mirror.copyKeys()) + 1, io.signal);
  } finally {
    clearInterval(report);
    destination.close();
  }
}

/** Unlike `etcdscope copy`, this leaves no mark at the destination, and cannot resume. */
class Mirror {
  changes = 0;
  readonly #source: Cluster;
  readonly #destination: Cluster;
  readonly #range: KeyRange;
  readonly #rename: (key: Uint8Array) => Uint8Array;
  readonly #txnRequestsMax: number;

  constructor(
    source: Cluster,
    destination: Cluster,
    from: Uint8Array,
    to: Uint8Array,
    txnRequestsMax: number,
  ) {
    this.#source = source;
    this.#destination = destination;
    this.#range = prefixRange(from);
    this.#rename = (key) => Buffer.concat([to, key.subarray(from.length)]);
    this.#txnRequestsMax = txnRequestsMax || Number.POSITIVE_INFINITY;
  }

  /** Copies all keys as they are at one revision. @returns that revision */
  async copyKeys(): Promise<number> {
    let request = { ...this.#range, limit: pageKeys, revision: 0 };
    for (;;) {
      const { kvs, more, header } = await this.#source.request(
        (client, options) => client.kv.range(request, options),
        'patient',
      );
      const revision = request.revision || (header?.revision ?? 0);
      for (const { key, value } of kvs) {
        await this.#destination.request(
          (client, options) => client.kv.put({ key: this.#rename(key), value }, options),
          'patient',
        );
        this.changes += 1;
      }
      const last = kvs.at(-1);
      if (!more || last === undefined) {
        return revision;
      }
      request = { ...request, revision, key: toBytes(keyAfter(fromBytes(last.key))) };
    }
  }

  /** Applies all changes from this revision on, until one fails or the command is stopped. */
  follow(startRevision: number, signal: AbortSignal): Promise<never> {
    return new Promise((_, reject) => {
      signal.throwIfAborted();
      signal.addEventListener('abort', () => reject(signal.reason));
      let applying = Promise.resolve();
      this.#source.client.watch({ ...this.#range, startRevision }, (message) => {
        applying = applying.then(async () => {
          if (message.kind === 'events') {
            await this.#apply(message.events);
          } else if (message.kind === 'hole') {
            throw new ExitError(exitCodes.error, 'etcdserver: mvcc: required revision has been compacted');
          } else if (message.kind === 'refused') {
            throw message.error;
          }
        });
        applying.catch(reject);
      });
    });
  }

  /** Each revision is a transaction, unless it has too many changes for one. */
  async #apply(events: readonly Event[]): Promise<void> {
    for (const changes of Map.groupBy(events, ({ kv }) => kv?.modRevision).values()) {
      while (changes.length > 0) {
        const success = changes.splice(0, this.#txnRequestsMax).map((event) => this.#toRequest(event));
        await this.#destination.request((client, options) => client.kv.txn({ success }, options), 'patient');
        this.changes += success.length;
      }
    }
  }

  #toRequest({ type, kv = KeyValue.create() }: Event): RequestOp {
    const key = this.#rename(kv.key);
    return RequestOp.create(
      type === Event_EventType.PUT
        ? { requestPut: PutRequest.create({ key, value: kv.value }) }
        : { requestDeleteRange: DeleteRangeRequest.create({ key }) },
    );
  }
}
