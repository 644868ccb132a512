import { toBytes } from '../../../base/bytes/byte-string.js';
import { bytesField, type Json } from '../../../base/text/json-output.js';
import { byteSize, formatNumber, unknownText } from '../../../base/text/quantities.js';
import { keyText } from '../../../base/text/safe-text.js';
import { sumOfRows, type UsageSum } from '../../../keyspace/search/describe-usage.js';
import type { UsageRow } from '../../../keyspace/search/usage.js';
import type { UsageBy, UsageSurvey } from '../../../keyspace/search/usage-groups.js';
import type { FlagValues } from '../../shared/command.js';
import type { JsonFields, Result } from '../../shared/output/printer.js';
import { rightAligned, type Table } from '../../shared/output/table.js';
import { linesText } from '../../shared/output/write.js';
import type { DamageTally } from '../damage-tally.js';

const nameOf = ({ group }: UsageRow): string => group.path ?? group.name;

export function sortRows(rows: readonly UsageRow[], flags: FlagValues): readonly UsageRow[] {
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
  const name = keyText(toBytes(by === 'prefix' ? (group.path ?? group.name) : group.name));
  return group.gaps === undefined ? name : `${name} (without subdirectories)`;
}

export function describeUsage(
  by: UsageBy,
  survey: UsageSurvey,
  rows: readonly UsageRow[],
  damage: DamageTally | undefined,
  history: { readonly history?: Json },
): Result {
  const sum = sumOfRows(rows);
  return {
    json: () => ({ ...usageJson(by, survey, rows, sum), damaged: damage?.toJson(), ...history }),
    text: () =>
      linesText(rows.map((row) => `${row.group.keys}\t${row.estimate?.bytes ?? ''}\t${formatName(by, row)}`)),
    table: () => buildUsageTable(by, survey, rows),
  };
}

export function buildUsageTable(by: UsageBy, survey: UsageSurvey, rows: readonly UsageRow[]): Table {
  const sum = sumOfRows(rows);
  const total = {
    group: { ...survey.rest, keys: sum.keys },
    estimate: sum.bytes === undefined ? undefined : { ...sum, bytes: sum.bytes },
  };
  return {
    columns: [...['KEYS', 'BYTES', '±', 'SAMPLED'].map(rightAligned), by.toUpperCase()],
    rows: [...rows.map((row) => formatCells(row, formatName(by, row))), formatCells(total, 'total')],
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

function usageJson(by: UsageBy, survey: UsageSurvey, rows: readonly UsageRow[], sum: UsageSum): JsonFields {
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
