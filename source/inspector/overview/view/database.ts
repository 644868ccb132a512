import { toBytes } from '../../../base/bytes/byte-string.js';
import { fit, fitRight } from '../../../base/text/cells.js';
import { progressBar } from '../../../base/text/progress-bar.js';
import { byteSize, clockTime, formatCount, percent } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import { keyText } from '../../../base/text/safe-text.js';
import type { ClusterEvidence } from '../../../triage/etcd/evidence.js';
import { findRespondingMembers, type RespondingMember } from '../../../triage/etcd/responding-members.js';
import { hasAlarm } from '../../../triage/etcd/rules/alarms.js';
import { fullRatio, measureQuotaUse, quotaWarning } from '../../../triage/etcd/rules/storage.js';
import { columnWidth } from '../../components/table.js';
import { type Filler, isCutOff, type OverviewState } from '../state.js';
import {
  createSummary,
  hintWidth,
  type Item,
  isWrong,
  type Link,
  markStale,
  rankFine,
  ranks,
  rankWrong,
  type Section,
  type Statement,
} from './item.js';

const barWidth = 20;
const fillersMax = 12;

export function databaseSection(state: OverviewState, width: number): Section {
  const link: Link = {
    hint: 'what fills it',
    intents: [
      { type: 'focus', pane: 'keys' },
      { type: 'usage-wanted', argument: state.kubernetes.kind === 'judged' ? 'kind' : '' },
    ],
  };
  const size = describeSize(state);
  const summary = createSummary('database', size, width, link);
  return {
    label: 'Database',
    items: [addBar(summary, size.ratio, width), ...usageItems(state, isWrong(size.severity), link, width)],
  };
}

function addBar(item: Item, ratio: number | undefined, width: number): Item {
  const [row = [], second] = item.rows;
  const cells = Math.min(barWidth, width - hintWidth(width) - rowWidth(row) - 2);
  return ratio === undefined || second !== undefined || cells < barWidth / 4
    ? item
    : { ...item, rows: [[...row, span('  '), ...progressBar(ratio, cells)]] };
}

/** `ratio` is the used share of the quota. */
type Size = Statement & { readonly ratio?: number };

function describeSize({ evidence, file, downSinceMs }: OverviewState): Size {
  const fullest = evidence && findFullest(evidence);
  if (evidence === undefined || fullest === undefined) {
    const text = evidence === undefined ? 'checking' : 'unknown: no member returned its status';
    return { severity: 'unknown', text };
  }
  if (file !== undefined) {
    return { severity: 'ok', text: byteSize(fullest.status.dbSize) };
  }
  const size = compareWithQuota(fullest, hasAlarm(evidence, 'NOSPACE'));
  return downSinceMs !== undefined && evidence.probedAtMs <= downSinceMs
    ? markStale(size, evidence.probedAtMs)
    : size;
}

/** The member that reaches its quota first stops the writes of all. */
function findFullest(evidence: ClusterEvidence): RespondingMember | undefined {
  const ratioOf = (member: RespondingMember): number => measureQuotaUse(member)?.ratio ?? 0;
  return findRespondingMembers(evidence).toSorted(
    (a, b) => ratioOf(b) - ratioOf(a) || b.status.dbSize - a.status.dbSize,
  )[0];
}

function compareWithQuota(member: RespondingMember, hasNoSpace: boolean): Size {
  const { dbSize, quota } = member.status;
  const use = measureQuotaUse(member);
  const alarm = hasNoSpace ? 'NOSPACE: ' : '';
  if (use === undefined) {
    const isOff = quota.kind === 'none';
    const text = `${alarm}${byteSize(dbSize)}, ${isOff ? 'no quota' : 'quota unknown'}`;
    return { severity: hasNoSpace ? 'critical' : isOff ? 'ok' : 'unknown', text };
  }
  const { bytes, ratio, assumed } = use;
  const severity = hasNoSpace || ratio >= fullRatio ? 'critical' : ratio >= quotaWarning ? 'warning' : 'ok';
  const limit = `${byteSize(bytes)} ${assumed ? 'assumed quota' : 'quota'}`;
  return { severity, text: `${alarm}${byteSize(dbSize)} of ${limit}, ${percent(ratio)}`, ratio };
}

function usageItems(state: OverviewState, isFull: boolean, link: Link, width: number): readonly Item[] {
  const { usage } = state;
  const rank = (index: number): number => (isFull && index < 3 ? rankWrong(index) : rankFine(index, 2));
  const createNote = (text: string, noteRank: number): readonly Item[] => [
    { key: 'usage', rows: [[span(`  ${text}`, 'dim')]], rank: noteRank, link },
  ];
  switch (usage.kind) {
    case 'waiting':
    case 'measuring':
      return isCutOff(state) ? [] : createNote('measuring what fills it', rank(0));
    case 'failed':
      return createNote(`contents unknown: ${usage.reason}`, rank(0));
    case 'measured': {
      const { fillers, atMs } = usage;
      const keys = formatCount(
        fillers.reduce((sum, filler) => sum + filler.keys, 0),
        'key',
      );
      if (isCutOff(state)) {
        return createNote(`stale, at ${clockTime(atMs)}: ${keys}`, ranks.fine);
      }
      const items = fillerRows(fillers, width).map(({ filler, row }, index): Item => {
        const key = `filler ${filler.path ?? index}`;
        return { key, rows: [row], rank: rank(index), link: linkToFiller(filler) ?? link };
      });
      return [...items, ...createNote(`${keys} at ${clockTime(atMs)}${describeFreePages(state)}`, rank(2))];
    }
  }
}

/** The fillers are current values only, so they seldom add up to the size of the file. */
function describeFreePages({ evidence, file }: OverviewState): string {
  const { dbSize = 0, dbSizeInUse } = (evidence && findFullest(evidence))?.status ?? {};
  return dbSizeInUse === undefined || file !== undefined
    ? ''
    : `; ${byteSize(Math.min(dbSize, dbSizeInUse))} in use with old versions`;
}

function linkToFiller({ path }: Filler): Link | undefined {
  return path === undefined
    ? undefined
    : {
        hint: 'its keys',
        intents: [
          { type: 'row-wanted', row: { path, isDirectory: true } },
          { type: 'focus', pane: 'keys' },
        ],
      };
}

function nameFiller({ name }: Filler): string {
  return name === '' ? '(other keys)' : keyText(toBytes(name.slice(0, 256)));
}

function fillerRows(all: readonly Filler[], width: number): readonly { filler: Filler; row: Row }[] {
  const fillers = all.slice(0, fillersMax);
  const total = all.reduce((sum, { bytes, keys }) => sum + (bytes ?? keys), 0);
  const figuresWidth = 26;
  const room = width - hintWidth(width) - figuresWidth - 2;
  const nameWidth = columnWidth(fillers.map(nameFiller), 8, Math.max(8, Math.min(44, room)));
  const cells = Math.min(barWidth, room - nameWidth - 2);
  return fillers.map((filler) => {
    const { bytes, keys, isEstimate } = filler;
    const size = bytes === undefined ? '' : fitRight(`${isEstimate ? '~' : ''}${byteSize(bytes)}`, 10);
    const row = [
      span(`  ${fit(nameFiller(filler), nameWidth)}`, 'key'),
      span(size),
      span(fitRight(formatCount(keys, 'key'), 16), bytes === undefined ? 'plain' : 'dim'),
      ...(cells < barWidth / 4 ? [] : [span('  '), ...progressBar((bytes ?? keys) / total, cells)]),
    ];
    return { filler, row };
  });
}
