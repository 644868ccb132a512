import { nameKey } from '../../../actions/edit/selection.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { byteSize, formatCount, formatNumber } from '../../../base/text/quantities.js';
import { createPacedReads } from '../../../keyspace/paced-reads.js';
import { limitEstimate } from '../../../keyspace/search/database-bytes.js';
import { describeReadingCost, sumOfRows } from '../../../keyspace/search/describe-usage.js';
import {
  listRows,
  readUsage,
  sampleUsage,
  surveyUsage,
  type UsagePorts,
  type UsageProgress,
  type UsageRow,
} from '../../../keyspace/search/usage.js';
import type { UsageSurvey } from '../../../keyspace/search/usage-groups.js';
import type { UsageQuery } from '../../../keyspace/search/usage-survey.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { confirmCost } from '../../shared/ask-line.js';
import type { FlagValues, Invocation } from '../../shared/command.js';
import type { ConnectionTarget } from '../../shared/connection.js';
import { explainNoKeys } from '../../shared/no-keys.js';
import { formatFlag } from '../../shared/output/format.js';
import { writeHint } from '../../shared/output/hint.js';
import { createPrinter } from '../../shared/output/printer.js';
import { tableText } from '../../shared/output/table.js';
import type { CommandPast } from '../../shared/past.js';
import { ProgressLine } from '../../shared/progress.js';
import { DamageTally } from '../damage-tally.js';
import { describeFlood, describeRest, describeStoredHistory, notesText, readBytesInUse } from './notes.js';
import { buildUsageTable, describeUsage, sortRows } from './table.js';

export async function showUsage(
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
    await writeHint(io, notesText(survey, rows, used, io.now() - startMs) + (damage?.formatNote() ?? ''));
    const kinds = isOverview(query, flags)
      ? await showRegistry(query, rows, ports, line, invocation)
      : undefined;
    if (query.isPast !== true && target.file === undefined) {
      await writeHint(io, describeFlood(kinds ?? rows, registryRoots, target.commandFlags, hasRaft));
      if (hasRaft && used !== undefined && query.prefix === '' && !survey.isPart) {
        await writeHint(io, await describeRest(client, rows, used, target.commandFlags, io.signal));
      }
    }
    if (!hasRaft && used !== undefined && !flags.has('count-only')) {
      await writeHint(io, await describeStoredHistory(client, survey.revision, io.signal));
    }
    return 0;
  } finally {
    line.end();
  }
}

/** True for a plain `du`, whose table a person reads. */
const isOverview = ({ by, prefix }: UsageQuery, flags: FlagValues): boolean =>
  by === 'prefix' &&
  prefix === '' &&
  (flags.get(formatFlag.name) ?? 'table') === 'table' &&
  !(['depth', 'separator', 'count-only'] as const).some((name) => flags.has(name));

/**
 * Shows the kinds if the Kubernetes registry has most of the data, because its single row says nothing. The table goes
 * to stderr, so that scripts get the same rows as on any other cluster.
 */
async function showRegistry(
  query: UsageQuery,
  rows: readonly UsageRow[],
  ports: UsagePorts,
  line: ProgressLine,
  { flags, io }: Invocation,
): Promise<readonly UsageRow[] | undefined> {
  const { bytes = 0 } = sumOfRows(rows);
  const path = rows.find(({ estimate }) => (estimate?.bytes ?? 0) > bytes / 2)?.group.path;
  for (const root of ports.registryRoots?.filter((each) => path !== undefined && each.startsWith(path)) ??
    []) {
    const survey = await surveyUsage({ ...query, by: 'kind', prefix: root }, ports);
    const kinds = await sampleUsage(survey, query.isPast === true, ports);
    line.end();
    if ((sumOfRows(kinds).bytes ?? 0) > bytes / 2) {
      const table = tableText(buildUsageTable('kind', survey, sortRows(kinds, flags)));
      await writeHint(io, `\nMost of the current data is below ${nameKey(root)}:\n${table}`);
      return kinds;
    }
  }
  return undefined;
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
  const size = await limitEstimate(bytes, ports, io.signal);
  await confirmCost(
    `Reading every value: ${describeReadingCost(keys, size, ports.budget)}.`,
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
