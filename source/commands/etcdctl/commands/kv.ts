import { setTimeout as sleep } from 'node:timers/promises';
import type { RequestOp } from '../../../../proto/generated/etcdserverpb.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { keyText } from '../../../base/text/safe-text.js';
import { buildRequest } from '../../../etcd/txn-text/request.js';
import { argumentByteString } from '../../shared/argument-bytes.js';
import type { KeyRange } from '../../shared/key-range.js';
import { confirmWrites } from '../cluster/confirm-writes.js';
import { type Context, requireOperands } from '../context.js';
import { badArguments } from '../exit-error.js';
import { quote } from '../go/format.js';

const rangeWarningMs = 2_000;

/** The commands take the same arguments as the requests of a transaction. */
function parseRequest(
  name: 'get' | 'put' | 'del',
  { operands, flags }: Context,
  input: readonly ByteString[] = [],
): RequestOp {
  const given = flags.specs
    .filter((flag) => (flag.type === 'bool' ? flags.bool(flag.name) : flags.isGiven(flag.name)))
    .map(
      (flag) =>
        [flag.name, flag.type === 'int' ? String(flags.int(flag.name)) : flags.string(flag.name)] as const,
    );
  return buildRequest(name, [...operands.map(argumentByteString), ...input], new Map(given));
}

function listWrites(requests: readonly RequestOp[]): readonly KeyRange[] {
  return requests.flatMap(({ requestPut, requestDeleteRange }) =>
    requestPut ? { key: requestPut.key, rangeEnd: new Uint8Array() } : (requestDeleteRange ?? []),
  );
}

/** Confirms the writes if they need it. @returns the cluster, and the names of their keys for the audit log */
async function prepareWrites(context: Context, requests: readonly RequestOp[]) {
  const cluster = await context.connect();
  const writes = listWrites(requests);
  await confirmWrites(cluster, writes, context.io);
  const names = writes.map(({ key, rangeEnd }) =>
    rangeEnd.length === 0 ? keyText(key) : `[${keyText(key)}, ${keyText(rangeEnd)})`,
  );
  return { cluster, details: { key: names.join(' ') }, hasWrites: writes.length > 0 };
}

export async function get(context: Context): Promise<void> {
  const { flags } = context;
  const { requestRange = {} } = parseRequest('get', context);
  const cluster = await context.connect();
  const response = await cluster.request((client, options) => client.kv.range(requestRange, options));
  if (flags.bool('count-only') && flags.string('write-out') !== 'fields') {
    throw badArguments('--count-only is only for `--write-out=fields`');
  }
  if (flags.bool('print-value-only') && !context.isSimple) {
    throw badArguments('print-value-only is only for `--write-out=simple`');
  }
  await context.print(context.printer.get(response));
}

export async function put(context: Context): Promise<void> {
  const readsInput = context.operands.length === 1 && !context.flags.bool('ignore-value');
  const input = readsInput ? fromBytes(await (await import('../input.js')).readInput(context.io, 'end')) : '';
  const request = parseRequest('put', context, input === '' ? [] : [input]);
  const { cluster, details } = await prepareWrites(context, [request]);
  const response = await cluster.change(details, (client, options) =>
    client.kv.put(request.requestPut ?? {}, options),
  );
  await context.print(context.printer.put(response));
}

export async function del(context: Context): Promise<void> {
  const request = parseRequest('del', context);
  const [key = '', end] = context.operands;
  if (end !== undefined && !context.flags.bool('range')) {
    await context.warn(
      `Warning: Keys between ${quote(key)} and ${quote(end)} will be deleted. Please interrupt the command within next 2 seconds to cancel. You can provide \`--range\` flag to avoid the delay.`,
    );
    await sleep(rangeWarningMs, undefined, { signal: context.io.signal });
  }
  const { cluster, details } = await prepareWrites(context, [request]);
  const response = await cluster.change(details, (client, options) =>
    client.kv.deleteRange(request.requestDeleteRange ?? {}, options),
  );
  await context.print(context.printer.del(response));
}

export async function txn(context: Context): Promise<void> {
  requireOperands(context, 0, 'txn command does not accept argument');
  // A password comes before the transaction on stdin.
  const connected = await context.connect();
  const [{ readTxn }, { probeOperations }, { readChunks }] = await Promise.all([
    import('../../../etcd/txn-text/read-txn.js'),
    import('../../../etcd/client/probe-operations.js'),
    import('../input.js'),
  ]);
  const request = await readTxn(readChunks(context.io), {
    prompt: context.flags.bool('interactive') ? context.say : undefined,
    requireOperations: async (count) => {
      const refusal = await connected.request(
        (client, options) => probeOperations(client, count, options),
        'half-minute',
      );
      if (refusal !== undefined) {
        throw refusal;
      }
    },
  });
  const { cluster, details, hasWrites } = await prepareWrites(context, [
    ...request.success,
    ...request.failure,
  ]);
  const response = await (hasWrites
    ? cluster.change(details, (client, options) => client.kv.txn(request, options), 'half-minute')
    : cluster.request((client, options) => client.kv.txn(request, options), 'half-minute'));
  await context.print(context.printer.txn(response));
}
