import type * as etcd from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { InvariantError } from '../../base/errors/invariant-error.js';
import type { EtcdClient, KvApi, WatchMessage, WatchOptions } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { recordFailure, recordStoredForm } from '../codec/decryption-record.js';
import { isEncrypted } from '../codec/envelope.js';
import { recordRangeSteps } from '../objects/range-steps.js';
import type { Decryption, Keyring, OpenKeyring } from './keyring.js';

type Open = () => Promise<Keyring>;

/**
 * Wraps a client for reading: it delivers plaintext in place of each value that can be decrypted, and the stored bytes
 * otherwise. `codec/decryption-record.ts` knows which. It refuses to write keys, so that no plaintext gets into etcd.
 * The keyring is opened at the first encrypted value. Without `openKeyring` it returns the client itself.
 */
export function createDecryptingClient(client: EtcdClient, openKeyring: OpenKeyring | undefined): EtcdClient {
  if (openKeyring === undefined) {
    return client;
  }
  const open = () => openKeyring(client);
  const own: Pick<EtcdClient, 'kv' | 'watch'> = {
    kv: createKv(client.kv, open),
    watch: (options, listener) => {
      const ended = new AbortController();
      const signal = AbortSignal.any([ended.signal, ...(options.signal ? [options.signal] : [])]);
      const subscription = client.watch(options, decryptInOrder(listener, open, signal, options));
      return {
        cancel() {
          ended.abort();
          subscription.cancel();
        },
      };
    },
  };
  recordRangeSteps(own.kv, { kv: client.kv, decrypt: (kvs, signal) => decryptPage(kvs, open, signal) });
  return new Proxy(client, {
    get(target, name) {
      const value: unknown = Reflect.get(Object.hasOwn(own, name) ? own : target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

function createKv(kv: KvApi, open: Open): KvApi {
  const refuse = () => Promise.reject(new InvariantError('the decrypting client does not write'));
  return {
    async range(request, options) {
      const response = await kv.range(request, options);
      await decryptInPlace(response.kvs, open, options?.signal);
      return response;
    },
    async *rangeStream(request, options) {
      for await (const chunk of kv.rangeStream(request, options)) {
        await decryptInPlace(chunk.kvs, open, options?.signal);
        yield chunk;
      }
    },
    async txn(request, options) {
      if (!isReadOnly(request)) {
        return refuse();
      }
      const response = await kv.txn(request, options);
      await decryptInPlace(listKeyValues(response), open, options?.signal);
      return response;
    },
    put: refuse,
    deleteRange: refuse,
    compact: refuse,
  };
}

function isReadOnly({ success = [], failure = [] }: Partial<etcd.TxnRequest>): boolean {
  return [...success, ...failure].every(
    ({ requestPut, requestDeleteRange, requestTxn }) =>
      requestPut === undefined && requestDeleteRange === undefined && isReadOnly(requestTxn ?? {}),
  );
}

function listKeyValues({ responses }: etcd.TxnResponse): readonly KeyValue[] {
  return responses.flatMap(({ responseRange, responseTxn }) =>
    responseTxn === undefined ? (responseRange?.kvs ?? []) : listKeyValues(responseTxn),
  );
}

/** The signal is checked after this many values that wait for a KMS plugin. */
const waitingMax = 256;

const hasEncryptedValue = (kv: KeyValue | undefined): boolean => kv !== undefined && isEncrypted(kv.value);

export async function decryptInPlace(
  kvs: readonly KeyValue[],
  open: Open,
  signal?: AbortSignal,
): Promise<void> {
  if (!kvs.some(hasEncryptedValue)) {
    return;
  }
  const keyring = await open();
  const waiting: Promise<void>[] = [];
  for (const kv of kvs) {
    const decryption = keyring.decrypt(kv.key, kv.value);
    if (!(decryption instanceof Promise)) {
      deliver(kv, decryption);
    } else if (waiting.push(decryption.then((late) => deliver(kv, late))) === waitingMax) {
      await Promise.all(waiting.splice(0));
      throwIfCancelled(signal);
    }
  }
  await Promise.all(waiting);
  throwIfCancelled(signal);
}

/** Decrypting this many values takes a few milliseconds. */
const valuesAtOnce = 200;

/** Delivers decrypted copies in small parts, so that key presses and the next page are handled between them. */
async function* decryptPage(
  kvs: readonly KeyValue[],
  open: Open,
  signal: AbortSignal,
): AsyncGenerator<readonly KeyValue[], void> {
  if (!kvs.some(hasEncryptedValue)) {
    yield kvs;
    return;
  }
  for (let at = 0; at < kvs.length; at += valuesAtOnce) {
    await new Promise((resolve) => setImmediate(resolve));
    const part = kvs.slice(at, at + valuesAtOnce).map((kv) => ({ ...kv }));
    await decryptInPlace(part, open, signal);
    yield part;
  }
}

function throwIfCancelled(signal: AbortSignal | undefined): void {
  if (signal?.aborted) {
    throw new EtcdError('cancelled', 'The request was cancelled.', '');
  }
}

function deliver(kv: KeyValue, decryption: Decryption): void {
  if (decryption.kind === 'decrypted') {
    const { plaintext, provider, keyName } = decryption;
    recordStoredForm(plaintext, { stored: kv.value, provider, keyName });
    kv.value = plaintext;
  } else if (decryption.kind === 'failed') {
    recordFailure(kv.value, decryption);
  }
}

type Listener = (message: WatchMessage) => void;

/** A message without encrypted values is passed on at once, unless an earlier message still waits. */
function decryptInOrder(
  listener: Listener,
  open: Open,
  signal: AbortSignal,
  { onDelay }: WatchOptions,
): Listener {
  let [last, waiting] = [Promise.resolve(), 0];
  return (message) => {
    if (waiting === 0 && !needsDecryption(message)) {
      listener(message);
      return;
    }
    waiting += 1;
    last = last.then(async () => {
      const decrypted = signal.aborted ? message : await decryptMessage(message, open, signal);
      waiting -= 1;
      if (!signal.aborted) {
        listener(decrypted);
      }
    });
    onDelay?.(last);
  };
}

const needsDecryption = (message: WatchMessage): boolean =>
  message.kind === 'events' &&
  message.events.some(({ kv, prevKv }) => hasEncryptedValue(kv) || hasEncryptedValue(prevKv));

/** Copies the events, because other watches may share them. */
async function decryptMessage(message: WatchMessage, open: Open, signal: AbortSignal): Promise<WatchMessage> {
  if (message.kind !== 'events') {
    return message;
  }
  const events = message.events.map(({ type, kv, prevKv }) => ({
    type,
    kv: kv && { ...kv },
    prevKv: prevKv && { ...prevKv },
  }));
  const kvs = events.flatMap(({ kv, prevKv }) => [kv ?? [], prevKv ?? []].flat());
  try {
    await decryptInPlace(kvs, open, signal);
  } catch (error) {
    // The keys could not be read from etcd. The change is still delivered, with its stored bytes.
    if (!(error instanceof EtcdError)) {
      throw error;
    }
  }
  return { ...message, events };
}
