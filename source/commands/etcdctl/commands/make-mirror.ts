import { mirrorChanges } from '../../../actions/copy/mirror.js';
import { fromBytes, keyAfter, toBytes } from '../../../base/bytes/byte-string.js';
import { keyText } from '../../../base/text/safe-text.js';
import { startAt } from '../../../etcd/client/watch-start.js';
import { argumentBytes } from '../../shared/argument-bytes.js';
import { prefixRange } from '../../shared/key-range.js';
import { Cluster } from '../cluster/cluster.js';
import { confirmWrites } from '../cluster/confirm-writes.js';
import { readDestination } from '../cluster/settings.js';
import { type Context, requireOperands } from '../context.js';
import { badArguments, generalError } from '../exit-error.js';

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
  readonly #from: Uint8Array;
  readonly #to: Uint8Array;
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
    this.#from = from;
    this.#to = to;
    this.#txnRequestsMax = txnRequestsMax > 0 ? txnRequestsMax : Number.POSITIVE_INFINITY;
  }

  /** Copies all keys as they are at one revision. @returns that revision */
  async copyKeys(): Promise<number> {
    let request = { ...prefixRange(this.#from), limit: pageKeys, revision: 0 };
    for (;;) {
      const { kvs, more, header } = await this.#source.request(
        (client, options) => client.kv.range(request, options),
        'half-minute',
      );
      const revision = request.revision || (header?.revision ?? 0);
      for (const { key, value } of kvs) {
        const renamed = Buffer.concat([this.#to, key.subarray(this.#from.length)]);
        await this.#destination.request(
          (client, options) => client.kv.put({ key: renamed, value }, options),
          'half-minute',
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
  async follow(startRevision: number, signal: AbortSignal): Promise<never> {
    await mirrorChanges(
      {
        source: { client: this.#source.client, prefix: fromBytes(this.#from) },
        targetPrefix: fromBytes(this.#to),
        startRevision: startAt(startRevision),
        operationsMax: this.#txnRequestsMax,
        commit: async (success) => {
          await this.#destination.request(
            (client, options) => client.kv.txn({ success }, options),
            'half-minute',
          );
          this.changes += success.length;
        },
      },
      signal,
    );
    signal.throwIfAborted();
    throw generalError('etcdserver: mvcc: required revision has been compacted');
  }
}
