import { progressBar } from '../../../base/text/progress-bar.js';
import { byteSize, percent } from '../../../base/text/quantities.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import type { RespondingMember } from '../../../triage/etcd/responding-members.js';
import { hasAlarm } from '../../../triage/etcd/rules/alarms.js';
import { fullRatio, measureQuotaUse, quotaWarning } from '../../../triage/etcd/rules/storage.js';
import { describeSqlSize } from '../../../triage/etcd/sql-store/judge.js';
import { isProblem } from '../../../triage/severity.js';
import { findFullest } from '../fullness.js';
import type { OverviewState } from '../state.js';
import {
  barWidth,
  createSummary,
  hintWidth,
  type Item,
  type Link,
  markStale,
  type Section,
  type Statement,
} from './item.js';
import { usageItems } from './usage.js';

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
    items: [addBar(summary, size.ratio, width), ...usageItems(state, isProblem(size.severity), link, width)],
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

function describeSize({ evidence, file, downSinceMs, findings }: OverviewState): Size {
  const fullest = evidence && findFullest(evidence);
  if (evidence === undefined || fullest === undefined) {
    const text =
      evidence === undefined
        ? 'checking'
        : evidence.sqlStore === undefined
          ? 'unknown: no member returned its status'
          : `unknown: ${evidence.sqlStore.name} does not respond`;
    return { severity: 'unknown', text };
  }
  if (file !== undefined) {
    return { severity: 'ok', text: byteSize(fullest.status.dbSize) };
  }
  const size =
    evidence.sqlStore === undefined
      ? compareWithQuota(fullest, hasAlarm(evidence, 'NOSPACE'))
      : {
          severity: findings.find(({ rule }) => rule === 'sql-size')?.severity ?? 'ok',
          text: describeSqlSize(evidence) ?? '',
        };
  return downSinceMs !== undefined && evidence.probedAtMs <= downSinceMs
    ? markStale(size, evidence.probedAtMs)
    : size;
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
