import { parseGoDuration } from '../../../node-core/shared/duration.js';
import { bytesField, type Json } from '../../base/text/json-output.js';
import { byteSize, clockTime, perSecond, secondMs } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient, WatchMessage } from '../../etcd/client/api.js';
import { describeDiscontinuity } from '../../etcd/client/continuity/discontinuity.js';
import type { EtcdError } from '../../etcd/client/errors.js';
import { observe } from '../../host/observe.js';
import { findValue } from '../../host/probe-result.js';
import { countChange, WriterBudget } from '../../keyspace/watch/count-change.js';
import { wholeBytesMax } from '../../keyspace/watch/log-entry.js';
import { toLoggedChange } from '../../keyspace/watch/logged-change.js';
import {
  approximateText,
  changeDimensions,
  type RateTable,
  ratesKeptSeconds,
  unnamed,
} from '../../keyspace/watch/rates.js';
import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import { averageSteps } from '../../triage/evidence/load/cluster-load.js';
import { LoadSampler } from '../../triage/probe.js';
import {
  isLoadDimension,
  type LoadDimension,
  loadDimensions,
  summarizeLoad,
} from '../../triage/report/load-table.js';
import {
  type Command,
  type CommandIo,
  type FlagValues,
  type Invocation,
  UsageError,
} from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { withConsistency } from '../shared/consistency.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { parseKeyOperand, prefixRange } from '../shared/key-range.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { type PastMoment, parseTimeFlag } from '../shared/moment-flags.js';
import { explainNoKeys } from '../shared/no-keys.js';
import { parseCountFlag } from '../shared/numbers.js';
import { formatFlag } from '../shared/output/format.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter } from '../shared/output/printer.js';
import { rightAligned, tableText } from '../shared/output/table.js';
import { linesText } from '../shared/output/write.js';
import { incompletePast, pastBackupsFlag } from '../shared/past.js';
import { showTopLoad } from './top-load.js';
import {
  createRates,
  describeHiddenRows,
  nameBytes,
  roundRate,
  sleep,
  type TopOptions,
  type TopRates,
} from './top-options.js';
import { showTopSince } from './top-since.js';
import { findFatalError } from './watch-messages.js';

const dimensions = [...changeDimensions, ...loadDimensions];

const command: Command = {
  name: 'top',
  isOpenEnded: ({ flags }) => !flags.has('since') && !flags.has('once'),
  summary: 'show what changes most, and which requests and clients load etcd',
  description:
    'By kind, prefix, writer or key, it counts the writes. By method, it counts all requests, including reads. By client, it shows the traffic of each client of the member on this host.',
  operands: '[PREFIX]',
  isListing: () => true,
  flags: [
    {
      name: 'by',
      type: 'string',
      choices: dimensions,
      description: 'group by kind (default), prefix, writer, key, method or client',
    },
    {
      name: 'kubernetes',
      type: 'boolean',
      description:
        "also show resources and users: ask this host's API server with the administrator's kubeconfig; implies --by method",
    },
    {
      name: 'interval',
      type: 'string',
      placeholder: 'DURATION',
      description: 'sampling interval, from 1s to 60s (default 10s)',
    },
    {
      name: 'since',
      type: 'string',
      placeholder: 'TIME',
      description:
        'count the changes since this time or revision, such as 6h or 03:00, print one table, and exit',
    },
    { name: 'once', type: 'boolean', description: 'exit after the first table' },
    {
      name: 'sort',
      type: 'string',
      choices: ['events', 'bytes'],
      description: 'sort by most events (default) or bytes',
    },
    { name: 'limit', type: 'string', placeholder: 'N', description: 'show at most N rows (default 20)' },
    { name: 'hex', type: 'boolean', description: 'PREFIX is hexadecimal' },
    pastBackupsFlag,
    formatFlag,
    { ...fileFlag, description: `with --since: ${fileFlag.description}` },
    identityFlag,
    ...keyringFlags,
  ],
  exitCodes: [incompletePast],
  examples: {
    'etcdscope top': 'show what changes most, every ten seconds',
    'etcdscope top --by writer --once --interval 30s /registry/': 'show who wrote most in half a minute',
    'etcdscope top --by key --sort bytes': 'show the keys with the most written bytes',
    'etcdscope top --by method': 'show all requests, the traffic and the watchers',
    'etcdscope top --by client --kubernetes':
      'on a control plane node, show the processes and users that load etcd',
    'etcdscope top --since 6h': 'show what has changed most in the last six hours',
    'etcdscope top -w json --interval 5s': 'print one JSON object per line, every five seconds',
  },
  run: (invocation) => {
    const { by, ...rest } = parseTopFlags(invocation.flags);
    if (isLoadDimension(by)) {
      refuseChangeFlags(by, invocation);
      return withClient(invocation, (client, target) =>
        showTopLoad(createSampler(client, target, invocation.io, by), { ...rest, by }, invocation),
      );
    }
    if (invocation.flags.has('kubernetes')) {
      throw new UsageError(`--kubernetes needs --by method or --by client, not --by ${by}`);
    }
    const options = { ...rest, by };
    const key = parseKeyOperand(invocation.operands[0] ?? '', invocation.flags.has('hex'));
    const since = parseSince(invocation);
    return withClient({ ...invocation, canReadFile: since !== undefined }, async (storedClient, target) => {
      // Only the writer is read from the values.
      const decrypts = by === 'writer' && since === undefined;
      const client = decrypts ? createDecryptingClient(storedClient, target.openKeyring) : storedClient;
      const ended = new AbortController();
      const showing =
        since === undefined
          ? showTop({ client, target }, key, options, invocation, ended.signal)
          : showTopSince(since, key, options, { client, target }, invocation);
      const query = { key, forKind: ['top', '--by', 'kind'] };
      const hinting = explainNoKeys(client, target, query, invocation, ended.signal);
      return (await Promise.all([showing.finally(() => ended.abort()), hinting]))[0];
    });
  },
};

export const topCommand = withConsistency(command, { isExempt: ({ flags }) => !flags.has('since') });

const createSampler = (
  client: EtcdClient,
  { readHost }: ConnectionTarget,
  io: CommandIo,
  by: LoadDimension,
) => new LoadSampler({ client, readHost, environment: io.env, signal: io.signal, nowMs: io.now }, by);

function refuseChangeFlags(by: LoadDimension, { flags, operands }: Invocation): void {
  if (flags.has('since') || flags.has(fileFlag.name)) {
    throw new UsageError(
      `etcd keeps no history of its ${by === 'method' ? 'requests' : 'clients'}, so --by ${by} works only live: for the past, use --by key or --by writer`,
    );
  }
  if (operands.length > 0) {
    throw new UsageError(
      `--by ${by} cannot be limited to a prefix, because etcd does not count reads by key`,
    );
  }
  if (flags.get('sort') === (by === 'method' ? 'bytes' : 'events')) {
    throw new UsageError('--by method counts only requests, and --by client only bytes: leave out --sort');
  }
}

function parseSince({ flags, io }: Invocation): PastMoment | undefined {
  const since = parseTimeFlag(flags, 'since', io.now());
  if (since === undefined && flags.has(fileFlag.name)) {
    throw new UsageError('nothing changes in a file: add --since TIME to count its past changes');
  }
  if (since !== undefined && flags.has('interval')) {
    throw new UsageError('use only one of --since and --interval');
  }
  return since;
}

function parseTopFlags(flags: FlagValues): TopOptions<(typeof dimensions)[number]> {
  const by =
    dimensions.find((each) => each === flags.get('by')) ?? (flags.has('kubernetes') ? 'method' : 'kind');
  return {
    by,
    seconds: parseInterval(flags),
    isOnce: flags.has('once'),
    sortBy: flags.get('sort') === 'bytes' ? 'bytes' : 'events',
    limit: parseCountFlag(flags, 'limit', 20, 1),
  };
}

function parseInterval(flags: FlagValues): number {
  const text = flags.get('interval');
  if (typeof text !== 'string') {
    return 10;
  }
  const seconds = (parseGoDuration(text) ?? Number.NaN) / 1_000;
  if (!Number.isInteger(seconds) || seconds < 1 || seconds > ratesKeptSeconds) {
    throw new UsageError(`--interval must be whole seconds from 1s to ${ratesKeptSeconds}s, not ${text}`);
  }
  return seconds;
}

async function showTop(
  { client, target }: { readonly client: EtcdClient; readonly target: ConnectionTarget },
  key: Uint8Array,
  options: TopOptions,
  invocation: Invocation,
  ended: AbortSignal,
): Promise<number> {
  const { flags } = invocation;
  const io = { ...invocation.io, signal: AbortSignal.any([invocation.io.signal, ended]) };
  const printer = createPrinter(invocation);
  // Only whole seconds are counted, so changes before the first one begins are left out.
  const sinceMs = Math.ceil(io.now() / secondMs) * secondMs;
  const counter = new Counter(createRates(options, sinceMs), sinceMs);
  const notes =
    flags.get(formatFlag.name) === 'json'
      ? undefined
      : startLoadNotes(createSampler(client, target, io, 'method'));
  const request = { ...prefixRange(key), prevKv: options.by === 'writer', signal: io.signal };
  const subscription = client.watch(request, (message) => {
    counter.takeMessage(message);
    if (message.kind === 'reset') {
      void writeHint(io, `warning: ${describeDiscontinuity(message.discontinuity)}\n`).catch(() => undefined);
    }
  });
  await printer.hint(`counting for ${options.seconds} s …\n`);
  try {
    for (let tables = 1; !io.signal.aborted; tables += 1) {
      const atMs = sinceMs + tables * options.seconds * secondMs;
      await Promise.race([sleep(atMs - io.now(), io.signal), counter.failed]);
      if (io.signal.aborted) {
        break;
      }
      if (options.isOnce && counter.neverBegan !== undefined) {
        throw counter.neverBegan;
      }
      const table = counter.rates.buildTable(options.seconds, atMs);
      const isGap = counter.takeGap();
      await printer.printRecords([
        {
          json: () => ratesJson(table, options, atMs, isGap),
          text: () => tableLines(table, options, atMs, isGap),
          ...(notes && { notes }),
        },
      ]);
      if (options.isOnce) {
        break;
      }
    }
  } finally {
    subscription.cancel();
  }
  return 0;
}

/** Counts the events of a watch, and remembers whether it was interrupted. */
class Counter {
  readonly rates: TopRates;
  readonly #sinceMs: number;
  readonly #budget = new WriterBudget();
  readonly #failure = Promise.withResolvers<never>();
  #isGap = false;
  #wasSetUp = false;
  #interruption: EtcdError | undefined;

  constructor(rates: TopRates, sinceMs: number) {
    this.#sinceMs = sinceMs;
    this.rates = rates;
    this.#failure.promise.catch(() => undefined);
  }

  /** Rejects when the server refuses this watch, or is no etcd. */
  get failed(): Promise<never> {
    return this.#failure.promise;
  }

  takeMessage(message: WatchMessage): void {
    const end = message.kind === 'refused' ? message.error : findFatalError(message, this.#wasSetUp);
    if (end !== undefined) {
      this.#failure.reject(end);
    } else if (message.kind === 'created') {
      this.#wasSetUp = true;
      this.#interruption = undefined;
    } else if (message.kind === 'interrupted') {
      this.#isGap = true;
      this.#interruption = message.error;
    } else if (message.kind === 'hole' || message.kind === 'reset') {
      this.#isGap = true;
    } else if (message.kind === 'events' && message.receivedMs >= this.#sinceMs) {
      for (const event of message.events) {
        const change = toLoggedChange(event, message.receivedMs, wholeBytesMax);
        if (change !== undefined) {
          countChange(this.rates, change, this.#budget);
        }
      }
    }
  }

  /** The error that kept the watch from starting. undefined once it has started. */
  get neverBegan(): EtcdError | undefined {
    return this.#wasSetUp ? undefined : this.#interruption;
  }

  /** Returns true when the watch was interrupted at any time since the last call. */
  takeGap(): boolean {
    const isGap = this.#isGap;
    // The client reports an interruption once, however long it lasts.
    this.#isGap = this.#interruption !== undefined;
    return isGap;
  }
}

/** Returns a function that says what the table of changes leaves out: the load since the previous table. */
function startLoadNotes(sampler: LoadSampler): () => Promise<string> {
  let isSampling = false;
  const takeSample = async () => {
    isSampling = true;
    const step = await sampler.takeSample().catch(() => undefined);
    isSampling = false;
    return step;
  };
  void takeSample();
  return async () => {
    // A member that does not respond must not delay the tables.
    const step = isSampling
      ? undefined
      : findValue(await observe('sampling the load', takeSample(), secondMs / 2));
    const summary = step === undefined ? '' : summarizeLoad(averageSteps([step]));
    const isPartial = step?.members.some(({ load }) => load === undefined);
    return linesText([
      'Only writes are counted above. --by method and --by client also show reads.',
      ...(summary === '' ? [] : [`${isPartial ? 'some members' : 'cluster'}: ${summary}`]),
      '',
    ]);
  };
}

const listRemarks = (table: RateTable, isGap: boolean): readonly string[] => [
  ...(isGap ? ['the watch was interrupted: changes from that time may be missing, or counted late'] : []),
  ...(table.isApproximate ? [approximateText] : []),
  ...(table.rows.some(({ name }) => name === unnamed.unread)
    ? [`${unnamed.unread}: there were too many changes to find the writer of each`]
    : []),
];

function tableLines(
  table: RateTable,
  { by, limit, sortBy }: TopOptions,
  atMs: number,
  isGap: boolean,
): string {
  const shown = table.rows.slice(0, limit);
  const rows = shown.map((row) => [
    safeText(nameBytes(row, by)),
    perSecond(row.eventsPerSecond),
    `${byteSize(row.bytesPerSecond)}/s`,
  ]);
  const head = `${clockTime(atMs)}  ${perSecond(table.eventsPerSecond)} · ${byteSize(table.bytesPerSecond)}/s over ${table.seconds} s, most ${sortBy} first`;
  const columns = [by.toUpperCase(), rightAligned('EVENTS'), rightAligned('BYTES')];
  const foot = describeHiddenRows(table.names, limit) + linesText(listRemarks(table, isGap));
  return `${head}\n${tableText({ columns, rows })}${foot}\n`;
}

function ratesJson(table: RateTable, { by, limit }: TopOptions, atMs: number, isGap: boolean): Json {
  const rows = table.rows.slice(0, limit).map(
    (row): Json => ({
      ...bytesField('name', nameBytes(row, by)),
      eventsPerSecond: roundRate(row.eventsPerSecond),
      bytesPerSecond: roundRate(row.bytesPerSecond),
    }),
  );
  return {
    time: new Date(atMs).toISOString(),
    seconds: table.seconds,
    by,
    eventsPerSecond: roundRate(table.eventsPerSecond),
    bytesPerSecond: roundRate(table.bytesPerSecond),
    names: table.names,
    approximate: table.isApproximate || undefined,
    ...(isGap ? { interrupted: true } : {}),
    rows,
  };
}
