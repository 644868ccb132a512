import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { createKeysCommand, nameKey } from '../../actions/keys/selection.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { bytesField, type Json } from '../../base/text/json-output.js';
import {
  byteSize,
  duration,
  formatCount,
  formatNumber,
  percent,
  unknownText,
} from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findBytesInUse } from '../../etcd/client/capabilities.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { findOldestReadableRevision } from '../../etcd/client/history-edge.js';
import {
  bytesText,
  describeReadingCost,
  samplingWords,
  sumOfRows,
  type UsageSum,
} from '../../keyspace/search/describe-usage.js';
import {
  listRows,
  readUsage,
  sampleUsage,
  surveyUsage,
  type UsagePorts,
  type UsageProgress,
  type UsageRow,
} from '../../keyspace/search/usage.js';
import type { UsageBy, UsageSurvey } from '../../keyspace/search/usage-groups.js';
import type { UsageQuery } from '../../keyspace/search/usage-survey.js';
import { defaultSeparator } from '../../keyspace/tree/separator.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { type CommandFlags, commandText, etcdscopeCommand } from '../../triage/typed-command.js';
import { type Command, type FlagValues, type Invocation, UsageError } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { momentFlags, withMoment } from '../shared/moment-flags.js';
import { explainNoKeys } from '../shared/no-keys.js';
import { parseCountFlag } from '../shared/numbers.js';
import { formatFlag } from '../shared/output/format.js';
import { createPrinter, type Result } from '../shared/output/printer.js';
import { rightAligned } from '../shared/output/table.js';
import { linesText, write } from '../shared/output/write.js';
import { createPacedReads } from '../shared/paced-reads.js';
import { type CommandPast, incompletePast, pastBackupsFlag } from '../shared/past.js';
import { ProgressLine } from '../shared/progress.js';
import { confirmCost } from '../shared/read-cost.js';
import { createSeparatorFlag, parseSeparatorFlag } from '../shared/separator-flag.js';
import { parseTextFlag } from '../shared/text-flag.js';
import { countChanges } from '../watch/count-changes.js';
import { nameBytes } from '../watch/top-options.js';
import { DamageTally } from './damage-tally.js';

export const duCommand: Command = {
  name: 'du',
  summary: 'show what takes the space, by prefix, kind or namespace',
  operands: '[PREFIX]',
  isListing: () => true,
  flags: [
    {
      name: 'by',
      type: 'string',
      choices: ['prefix', 'kind', 'namespace'],
      description: 'group by prefix (default), kind or namespace; kind and namespace need Kubernetes data',
    },
    {
      name: 'depth',
      type: 'string',
      placeholder: 'N',
      description: 'number of levels of prefixes (default 1)',
    },
    {
      name: 'kind',
      type: 'string',
      placeholder: 'KIND',
      description: 'group the objects of this kind by namespace, such as pods or widgets.acme.io',
    },
    {
      name: 'namespace',
      type: 'string',
      placeholder: 'NAME',
      description: 'group the objects of this namespace by kind',
    },
    { name: 'count-only', type: 'boolean', description: 'count only keys, and read no values' },
    {
      name: 'exact',
      type: 'boolean',
      description: 'read every value, and list the damaged values; shows the cost and asks for confirmation',
    },
    { name: 'yes', type: 'boolean', description: 'accept the cost of --exact without asking' },
    {
      name: 'sort',
      type: 'string',
      choices: ['bytes', 'keys', 'name'],
      description: 'sort by most bytes (default), most keys, or name',
    },
    createSeparatorFlag(defaultSeparator),
    ...momentFlags,
    pastBackupsFlag,
    { name: 'hex', type: 'boolean', description: 'PREFIX and TEXT are hexadecimal' },
    formatFlag,
    fileFlag,
    identityFlag,
  ],
  exitCodes: [incompletePast],
  examples: {
    'etcdscope du --by kind': 'find the kind that fills the database',
    'etcdscope du --by namespace --kind events': 'find the namespaces that have the most events',
    'etcdscope du --by kind --namespace shop --count-only': 'count the objects of each kind in a namespace',
    'etcdscope du /app/ --depth 2 --exact --yes': 'read every value, for exact sizes',
  },
  run: (invocation) => {
    const query = parseUsageFlags(invocation);
    return withMoment(invocation, ({ revision, past, target }) => {
      const moment = revision === 0 ? {} : { revision, isPast: true };
      return showUsage(past, { ...query, ...moment }, target, invocation).catch(suggestPrefix);
    });
  },
};

/** etcd refuses a range as a whole if it reaches beyond the user's permissions. */
function suggestPrefix(error: unknown): never {
  const grants = error instanceof EtcdError ? error.grants : undefined;
  const prefix = grants?.find((grant) => grant.mayRead && grant.prefix !== undefined)?.prefix;
  if (!(error instanceof EtcdError) || prefix === undefined) {
    throw error;
  }
  throw new ExpectedError(
    `${error.message} Give du a PREFIX that the user may read, such as ${keyText(prefix)}`,
    { cause: error },
  );
}

function parseUsageFlags({ operands, flags }: Invocation): UsageQuery {
  const hex = flags.has('hex');
  const kind = parseTextFlag(flags, 'kind');
  const namespace = parseTextFlag(flags, 'namespace');
  const by = parseUsageBy(flags, kind, namespace);
  if (flags.has('exact') && flags.has('count-only')) {
    throw new UsageError('use only one of --exact and --count-only');
  }
  return {
    by,
    prefix: fromBytes(parseKeyOperand(operands[0] ?? '', hex)),
    separator: parseSeparatorFlag(flags) ?? defaultSeparator,
    depth: parseCountFlag(flags, 'depth', 1, 1),
    kind: kind === undefined ? undefined : fromBytes(Buffer.from(kind)),
    namespace: namespace === undefined ? undefined : fromBytes(Buffer.from(namespace)),
  };
}

function parseUsageBy(flags: FlagValues, kind: string | undefined, namespace: string | undefined): UsageBy {
  const by = parseTextFlag(flags, 'by');
  if (kind !== undefined && namespace !== undefined) {
    throw new UsageError('use only one of --kind and --namespace');
  }
  const implied = kind !== undefined ? 'namespace' : namespace !== undefined ? 'kind' : undefined;
  if (implied !== undefined && by !== undefined && by !== implied) {
    throw new UsageError(`--${kind === undefined ? 'namespace' : 'kind'} goes with --by ${implied}`);
  }
  const chosen = implied ?? (by === 'kind' || by === 'namespace' ? by : 'prefix');
  if (chosen !== 'prefix' && (flags.has('depth') || flags.has('separator'))) {
    throw new UsageError(`--depth and --separator go with --by prefix, not with --by ${chosen}`);
  }
  return chosen;
}

async function showUsage(
  past: CommandPast,
  query: UsageQuery,
  target: ConnectionTarget,
  invocation: Invocation,
): Promise<number> {
  const { flags, io } = invocation;
  const registryRoots = likelyRoots(target.registryRoot);
  const { client } = past;
  const startMs = io.now();
  const line = new ProgressLine(io);
  const reads = createPacedReads(client, io);
  const ports: UsagePorts = {
    ...reads,
    registryRoots,
    signal: io.signal,
    progress: (progress) => line.show(progressText(progress)),
  };
  try {
    const survey = await surveyUsage(query, ports);
    const damage = flags.has('exact')
      ? new DamageTally(registryRoots, (request) => reads.range(request, { signal: io.signal }))
      : undefined;
    const rows = await measureUsage(survey, query, ports, line, damage, { flags, io });
    await damage?.finish();
    line.end();
    await createPrinter({ flags, io }, 'table').print(
      describeUsage(query.by, survey, sortRows(rows, flags), damage, await past.readJsonFields()),
    );
    if (survey.keys === 0) {
      const empty = { key: toBytes(query.prefix), revision: query.revision, forKind: ['du', '--by', 'kind'] };
      await explainNoKeys(past.probes, target, empty, invocation);
    }
    const { hasRaft } = await client.readCapabilities({ signal: io.signal });
    const used = query.isPast === true ? undefined : await readBytesInUse(client, hasRaft);
    await write(io.stderr, notesText(survey, rows, used, io.now() - startMs) + (damage?.formatNote() ?? ''));
    if (query.isPast !== true && target.file === undefined) {
      await write(io.stderr, describeFlood(rows, registryRoots, target.commandFlags, hasRaft));
    }
    if (!hasRaft && used !== undefined && !flags.has('count-only')) {
      await write(io.stderr, await describeStoredHistory(client, survey.revision, io.signal));
    }
    return 0;
  } finally {
    line.end();
  }
}

async function measureUsage(
  survey: UsageSurvey,
  { isPast = false }: UsageQuery,
  ports: UsagePorts,
  line: ProgressLine,
  damage: DamageTally | undefined,
  { flags, io }: Pick<Invocation, 'flags' | 'io'>,
): Promise<readonly UsageRow[]> {
  if (flags.has('count-only')) {
    return listRows(survey);
  }
  const sampled = await sampleUsage(survey, isPast, ports);
  if (!flags.has('exact')) {
    return sampled;
  }
  line.end();
  const { keys, bytes = 0 } = sumOfRows(sampled);
  await confirmCost(
    `Reading every value: ${describeReadingCost(keys, bytes, ports.budget)}.`,
    flags.has('yes'),
    io,
  );
  return readUsage(survey, isPast, damage === undefined ? ports : { ...ports, onValue: damage.look });
}

function progressText(progress: UsageProgress): string {
  switch (progress.kind) {
    case 'counting':
      return `counted ${formatCount(progress.keys, 'key')}`;
    case 'sampling':
      return `read some values of ${formatNumber(progress.done)} of ${formatNumber(progress.of)}`;
    case 'reading':
      return `read ${formatNumber(progress.keys)} of ${formatCount(progress.of, 'key')}, ${byteSize(progress.bytes)}`;
  }
}

const nameOf = ({ group }: UsageRow): string => group.path ?? group.name;

function sortRows(rows: readonly UsageRow[], flags: FlagValues): readonly UsageRow[] {
  const by = flags.get('sort') ?? (flags.has('count-only') ? 'keys' : 'bytes');
  const weight = ({ group, estimate }: UsageRow): number =>
    by === 'name' ? 0 : by === 'keys' ? group.keys : (estimate?.bytes ?? 0);
  return rows.toSorted((one, other) => weight(other) - weight(one) || (nameOf(one) < nameOf(other) ? -1 : 1));
}

const restNames: Readonly<Record<UsageBy, string>> = {
  prefix: '(keys in no directory)',
  kind: '(keys of no kind)',
  namespace: '(objects without namespace)',
};

function formatName(by: UsageBy, { group }: UsageRow): string {
  if (group.name === '') {
    return restNames[by];
  }
  return keyText(toBytes(by === 'prefix' ? (group.path ?? group.name) : group.name));
}

function describeUsage(
  by: UsageBy,
  survey: UsageSurvey,
  rows: readonly UsageRow[],
  damage: DamageTally | undefined,
  history: { readonly history?: Json },
): Result {
  const sum = sumOfRows(rows);
  const total = {
    group: { ...survey.rest, keys: sum.keys },
    estimate: sum.bytes === undefined ? undefined : { ...sum, bytes: sum.bytes },
  };
  return {
    json: () => ({ ...usageJson(by, survey, rows, sum), damaged: damage?.toJson(), ...history }),
    text: () =>
      linesText(rows.map((row) => `${row.group.keys}\t${row.estimate?.bytes ?? ''}\t${formatName(by, row)}`)),
    table: () => ({
      columns: [...['KEYS', 'BYTES', '±', 'SAMPLED'].map(rightAligned), by.toUpperCase()],
      rows: [...rows.map((row) => formatCells(row, formatName(by, row))), formatCells(total, 'total')],
    }),
  };
}

function formatCells({ group, estimate }: UsageRow, name: string): readonly string[] {
  if (estimate === undefined) {
    return [formatNumber(group.keys), unknownText, unknownText, unknownText, name];
  }
  const { bytes, errorBytes, sampled, keys } = estimate;
  const isExact = sampled >= keys;
  return [
    formatNumber(group.keys),
    `${isExact ? '' : 'about '}${byteSize(bytes)}`,
    isExact ? '' : byteSize(errorBytes),
    isExact ? 'all' : formatNumber(sampled),
    name,
  ];
}

function usageJson(
  by: UsageBy,
  survey: UsageSurvey,
  rows: readonly UsageRow[],
  sum: UsageSum,
): { readonly [name: string]: Json } {
  return {
    by,
    ...bytesField('prefix', toBytes(survey.prefix)),
    revision: survey.revision,
    keys: sum.keys,
    ...(sum.bytes === undefined
      ? {}
      : { bytes: sum.bytes, bytesError: sum.errorBytes, sampled: sum.sampled }),
    groups: rows.map(({ group, estimate }) => ({
      ...(group.name === ''
        ? { other: restNames[by] }
        : bytesField(by, toBytes(by === 'prefix' ? (group.path ?? group.name) : group.name))),
      keys: group.keys,
      ...(estimate === undefined
        ? {}
        : {
            bytes: estimate.bytes,
            bytesError: estimate.errorBytes,
            sampled: estimate.sampled,
            exact: estimate.sampled >= estimate.keys,
          }),
    })),
  };
}

/** Bytes in use in the database of the member that responds. undefined when it does not report them. */
async function readBytesInUse(client: EtcdClient, hasRaft: boolean): Promise<number | undefined> {
  try {
    return findBytesInUse(await client.maintenance.status(), hasRaft);
  } catch {
    return undefined;
  }
}

function notesText(
  survey: UsageSurvey,
  rows: readonly UsageRow[],
  used: number | undefined,
  ms: number,
): string {
  const { keys, bytes, errorBytes, sampled } = sumOfRows(rows);
  const notes = [`${formatCount(keys, 'key')} at rev ${formatNumber(survey.revision)}, ${duration(ms)}`];
  if (survey.isShifted) {
    notes.push('The revision was compacted during the count, so the counts are from more than one revision.');
  }
  if (bytes !== undefined && sampled < keys) {
    notes.push(samplingWords);
  }
  if (bytes !== undefined && used !== undefined) {
    const live = bytesText({ keys, bytes, errorBytes, sampled });
    notes.push(
      `The database has ${byteSize(used)} in use. The current values of these keys take ${live}; the rest is other keys, history that is not compacted yet, and overhead.`,
    );
  }
  return `${notes.join('\n')}\n`;
}

/** kine keeps at least this many revisions. */
const sampledRevisions = 1_000;
const namedKindsMax = 3;

/**
 * Describes the history of a SQL store, which is what usually fills it. Reads the newest revisions, to name the kinds
 * that write most. @throws EtcdError
 */
async function describeStoredHistory(
  client: EtcdClient,
  newest: number,
  signal: AbortSignal,
): Promise<string> {
  const oldest = await findOldestReadableRevision(client, newest, signal);
  const after = Math.max(oldest, newest - sampledRevisions);
  const request = { prefix: new Uint8Array(), after, newest, by: 'kind', sortBy: 'bytes' } as const;
  const { totals, isComplete } = await countChanges(client, request, signal);
  const { rows, bytesPerSecond: bytes } = totals;
  const kinds = rows
    .slice(0, namedKindsMax)
    .map((row) => `${percent(row.bytesPerSecond / bytes)} ${safeText(nameBytes(row, 'kind'))}`);
  return bytes === 0 || !isComplete
    ? ''
    : `The store keeps ${formatCount(newest - oldest, 'revision')} of history, each with its new and its previous value. The last ${formatNumber(newest - after)} wrote ${byteSize(bytes)} of new values: ${kinds.join(', ')}.\n`;
}

const floodShare = 2 / 3;
const floodKeys = 10_000;
const floodBytes = 100_000_000;

/** Suggests how to delete a directory that has most of the data. Empty if there is none. */
function describeFlood(
  rows: readonly UsageRow[],
  registryRoots: readonly ByteString[],
  flags: CommandFlags,
  canDelete: boolean,
): string {
  const { keys, bytes = 0 } = sumOfRows(rows);
  const path = rows.find(
    ({ group, estimate }) =>
      group.keys >= Math.max(floodKeys, floodShare * keys) ||
      (estimate?.bytes ?? 0) >= Math.max(floodBytes, floodShare * bytes),
  )?.group.path;
  if (path === undefined || path === '') {
    return '';
  }
  const isAboveKinds = registryRoots.some((root) => root.startsWith(path));
  if (!(isAboveKinds || canDelete)) {
    return `Most of this is below ${nameKey(path)}. If it is a flood, delete these objects with kubectl.\n`;
  }
  const [advice, command] = isAboveKinds
    ? ['See which kind of Kubernetes it is', etcdscopeCommand('du', '--by', 'kind')]
    : [
        'If it is a flood, see what a deletion would do',
        createKeysCommand('del', [path], '--prefix', '--dry-run'),
      ];
  return `Most of this is below ${nameKey(path)}. ${advice}:\n  ${commandText(command, flags)}\n`;
}
