import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import {
  type RangeRequest,
  RangeResponse,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
} from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { suggestHex } from '../../base/text/escape-hint.js';
import { formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { spanOf } from '../../etcd/client/granted-keys.js';
import { KeyScan } from '../../etcd/ranges/key-scan.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import { unaskedKeysMax } from '../../keyspace/tree/budget.js';
import { type Command, type CommandIo, type Invocation, UsageError } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { withConsistency } from '../shared/consistency.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { parseKeyRange } from '../shared/key-range.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { momentFlags, withMoment } from '../shared/moment-flags.js';
import { parseCountFlag } from '../shared/numbers.js';
import { formatFlag } from '../shared/output/format.js';
import { writeHint } from '../shared/output/hint.js';
import { managedFieldsFlag } from '../shared/output/stored-value.js';
import { type CommandPast, incompletePast, pastBackupsFlag } from '../shared/past.js';
import { decodesValues, KeyPrinter } from './get-printer.js';

const revisionFilters = [
  { name: 'min-create-rev', field: 'minCreateRevision', words: 'created at or after' },
  { name: 'max-create-rev', field: 'maxCreateRevision', words: 'created at or before' },
  { name: 'min-mod-rev', field: 'minModRevision', words: 'last changed at or after' },
  { name: 'max-mod-rev', field: 'maxModRevision', words: 'last changed at or before' },
] as const;

export const getCommand: Command = withConsistency({
  name: 'get',
  summary: 'read a key, or the keys of a prefix or range',
  operands: 'KEY [RANGE_END]',
  isListing: () => true,
  flags: [
    { name: 'prefix', type: 'boolean', description: 'read every key that begins with KEY; "" for all keys' },
    { name: 'from-key', type: 'boolean', description: 'read KEY and all later keys' },
    {
      name: 'limit',
      type: 'string',
      placeholder: 'N',
      description: `read at most N keys, or 0 for all keys (required above ${formatNumber(unaskedKeysMax)} keys)`,
    },
    ...momentFlags,
    pastBackupsFlag,
    { name: 'keys-only', type: 'boolean', description: 'print keys without values' },
    { name: 'count-only', type: 'boolean', description: 'print only the number of keys' },
    {
      name: 'print-value-only',
      type: 'boolean',
      description: 'print values without keys; a pipe or a file gets the exact bytes',
    },
    { name: 'order', type: 'string', choices: ['ASCEND', 'DESCEND'], description: 'sort order' },
    {
      name: 'sort-by',
      type: 'string',
      choices: ['KEY', 'VERSION', 'CREATE', 'MODIFY', 'VALUE'],
      description: 'sort by this field; the server then reads the whole range',
    },
    ...revisionFilters.map(({ name, words }) => ({
      name,
      type: 'string' as const,
      placeholder: 'REVISION',
      description: `only keys ${words} this revision; as in etcd, counts still include the other keys`,
    })),
    {
      name: 'hex',
      type: 'boolean',
      description: 'KEY, RANGE_END and the output are hexadecimal',
    },
    {
      name: 'show-secrets',
      type: 'boolean',
      description:
        'print the contents of Secrets on a terminal and with -w yaml; other formats always print them into a pipe',
    },
    managedFieldsFlag,
    {
      ...formatFlag,
      choices: ['table', 'json', 'simple', 'yaml'],
      description: `${formatFlag.description}. yaml prints Kubernetes objects as kubectl does, and so does simple on a terminal`,
    },
    fileFlag,
    identityFlag,
    ...keyringFlags,
  ],
  exitCodes: [incompletePast],
  examples: {
    'etcdscope get /registry/pods/default/web-1': 'read one key',
    'etcdscope get --prefix /registry/pods/ --keys-only --limit 50': 'list the keys of the first 50 pods',
    'etcdscope get /registry/pods/default/web-1 --at 10m': 'show the pod as it was ten minutes ago',
    'etcdscope get -w yaml /registry/deployments/default/web > web.yaml':
      'save the object as kubectl prints it',
    'etcdscope get --hex 00': 'read the key that consists of one zero byte',
  },
  run: (invocation) => {
    const request = parseRangeRequest(invocation);
    const limit = parseCountFlag(invocation.flags, 'limit', Number.NaN);
    return withMoment(
      invocation,
      ({ revision, past, target }) => printKeys(past, target, { ...request, revision }, limit, invocation),
      {
        withUnplaced: true,
        ranges: {
          prefixes: [],
          keys: [],
          spans: [spanOf(parseKeyRange('get', invocation.operands, invocation.flags))],
        },
      },
    );
  },
});

/** `limit` is NaN when it was not given. */
async function printKeys(
  past: CommandPast,
  target: ConnectionTarget,
  request: Partial<RangeRequest>,
  limit: number,
  invocation: Invocation,
): Promise<number> {
  const { operands, flags, io } = invocation;
  const client = decodesValues({ flags, io }) ? past.decrypt() : past.client;
  const printer = new KeyPrinter({ flags, io }, past);
  if (flags.has('count-only')) {
    await printer.printCount(await client.kv.range({ ...request, countOnly: true }, { signal: io.signal }));
    return 0;
  }
  const print = isSorted(request) || isFiltered(request) ? printSorted : printPages;
  if ((await print(client, request, limit, printer, io)) === 0 && printer.isComplete) {
    // stdout stays empty, as with etcdctl, because programs may rely on that.
    const { key = new Uint8Array(), rangeEnd = [], revision } = request;
    const isSingle = rangeEnd.length === 0;
    await writeHint(
      io,
      `${isSingle ? `${keyText(key)} does not exist` : 'no keys found'}${suggestHex(key)}\n`,
    );
    if (!flags.has('from-key')) {
      const forKind = [
        'kube',
        'get',
        ...operands,
        ...(operands.join().includes('/') || operands.length > 1 ? [] : ['-A']),
      ];
      const { explainNoKeys } = await import('../shared/no-keys.js');
      await explainNoKeys(past.probes, target, { key, revision, isSingle, forKind }, invocation);
    }
  }
  for (const remark of printer.remarks) {
    await writeHint(io, `etcdscope: ${remark}\n`);
  }
  return 0;
}

function parseRangeRequest({ operands, flags }: Invocation): Partial<RangeRequest> {
  const order = flags.get('order');
  return {
    ...parseKeyRange('get', operands, flags),
    serializable: true,
    keysOnly: flags.has('keys-only'),
    ...Object.fromEntries(revisionFilters.map(({ name, field }) => [field, parseCountFlag(flags, name, 0)])),
    sortTarget: sortTargets.get(flags.get('sort-by')) ?? SortTarget.KEY,
    sortOrder:
      order === 'DESCEND' ? SortOrder.DESCEND : order === 'ASCEND' ? SortOrder.ASCEND : SortOrder.NONE,
  };
}

const sortTargets = new Map<unknown, SortTarget>([
  ['VERSION', SortTarget.VERSION],
  ['CREATE', SortTarget.CREATE],
  ['MODIFY', SortTarget.MOD],
  ['VALUE', SortTarget.VALUE],
]);

function isSorted(request: Partial<RangeRequest>): boolean {
  return request.sortTarget !== SortTarget.KEY || request.sortOrder === SortOrder.DESCEND;
}

const isFiltered = (request: Partial<RangeRequest>): boolean =>
  revisionFilters.some(({ field }) => (request[field] ?? 0) > 0);

function passesFilters({ createRevision, modRevision }: KeyValue, request: Partial<RangeRequest>): boolean {
  const isWithin = (revision: number, min = 0, max = 0): boolean =>
    revision >= min && (max === 0 || revision <= max);
  return (
    isWithin(createRevision, request.minCreateRevision, request.maxCreateRevision) &&
    isWithin(modRevision, request.minModRevision, request.maxModRevision)
  );
}

/** Reads a sorted or filtered range in one request, because it cannot be paged. @returns the number of keys in the range */
async function printSorted(
  client: EtcdClient,
  request: Partial<RangeRequest>,
  limit: number,
  printer: KeyPrinter,
  io: CommandIo,
): Promise<number> {
  const { count } = await client.kv.range({ ...request, countOnly: true }, { signal: io.signal });
  refuseLargeRange(count, limit);
  const read = (keys: number) => client.kv.range({ ...request, limit: keys }, { signal: io.signal });
  const passes = (kv: KeyValue): boolean => passesFilters(kv, request);
  const limited = await read(limit || 0);
  // The past from a write-ahead log is not filtered.
  const response = limited.more && !limited.kvs.every(passes) ? await read(0) : limited;
  await printer.printPage(response.kvs.filter(passes).slice(0, limit || undefined));
  await printer.end(response);
  return count;
}

/** The first request fixes the revision. @returns the number of keys in the range */
async function printPages(
  client: EtcdClient,
  request: Partial<RangeRequest>,
  limit: number,
  printer: KeyPrinter,
  io: CommandIo,
): Promise<number> {
  const { key = new Uint8Array(), rangeEnd = new Uint8Array(), revision } = request;
  const scan = new KeyScan(
    {
      prefix: '',
      ...spanOf({ key, rangeEnd }),
      isOneKey: rangeEnd.length === 0,
      revision,
      isPast: true,
      withValues: request.keysOnly !== true,
      limit: limit || undefined,
    },
    createPacedReads(client, io),
  );
  const page = await scan.nextPage(io.signal);
  const first = scan.first ?? RangeResponse.create();
  refuseLargeRange(first.count, limit);
  await printer.printPage(page);
  while (!scan.done) {
    await printer.printPage(await scan.nextPage(io.signal).catch(explainCompaction));
  }
  await printer.end(first);
  return Math.max(page.length, first.count);
}

function explainCompaction(error: unknown): never {
  if (error instanceof EtcdError && error.kind === 'compacted') {
    throw new ExpectedError(
      'the revision that was being read has been compacted, so the output is incomplete: run the command again',
      { cause: error },
    );
  }
  throw error;
}

function refuseLargeRange(count: number, limit: number): void {
  if (Number.isNaN(limit) && count > unaskedKeysMax) {
    throw new UsageError(
      `${formatNumber(count)} keys match, and reading them all loads the member; ` +
        'set a limit with --limit N, or read all with --limit 0',
    );
  }
}
