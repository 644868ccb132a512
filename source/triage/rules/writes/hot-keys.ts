import {
  byteSize,
  duration,
  formatAge,
  formatCount,
  formatNumber,
  minuteMs,
  perSecond,
  secondMs,
} from '../../../base/text/quantities.js';
import type { ProbeFailureReason } from '../../../host/probe-result.js';
import type { FlippedField, FlipSide } from '../../../keyspace/history/flipped-field.js';
import { createKeysCommand, type TypedCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import {
  type BusyKey,
  findWriteCount,
  hasLargeValues,
  isStillWritten,
  isWrittenNow,
  notableHistoryBytes,
  type RecentWrites,
} from '../../evidence/writes/evidence.js';
import { measureUsedBytes } from '../../evidence/writes/lease-space.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { showLargestKeys } from '../steps/view-commands.js';

const codes = {
  'fighting-writers': {
    severities: ['remark', 'warning'],
    when: "A field keeps alternating between two values, usually because two writers undo each other's changes.",
    threshold:
      'Remark: the field has alternated 6 times.<br>Warning: the key is also written every 2 s, and was written in the last 15 s.',
  },
  'hot-key': {
    severities: ['remark', 'warning'],
    when: 'One key is rewritten very often.',
    threshold:
      'Remark: the key is written once per second.<br>Warning: in addition, its values have 1 kB each, and either they add up to 500 kB per second, or its old revisions take both 10 MB and half of the database.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const hotKeysRule = defineRule({
  id: 'hot-keys',
  subject: 'storage',
  section: 'speed',
  codes,
  judge: judgeHotKeys,
});

/** Writes a second. Leader election renews its record every two seconds. */
const hotRate = 1;
const fightRate = 0.5;
const hotVersion = 100;
const harmfulBytesPerSecond = 500_000;
/** Writes that stopped longer ago are no reason for a warning. */
const recentMs = 5 * minuteMs;

const failures: Partial<Record<ProbeFailureReason, string>> = {
  timeout: 'the recent revisions did not arrive in time',
  'not-permitted': 'this user may not watch all keys',
};

/** A busy key, with the figures that follow from the other evidence. */
interface Activity {
  readonly busy: BusyKey;
  readonly recent: RecentWrites;
  /** Writes a second. Undefined when no rate was measured. */
  readonly rate: number | undefined;
  /** The time since the last write. Undefined when it is not known. */
  readonly idleMs: number | undefined;
  readonly usedBytes: number;
}

function judgeHotKeys(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const { recentWrites } = evidence;
  if (recentWrites === undefined) {
    return [];
  }
  if (!recentWrites.known) {
    const { reason, message } = recentWrites.why;
    return [reportUnknown('hot keys', failures[reason] ?? message)];
  }
  const recent = recentWrites.value;
  if (recent.whySkipped !== undefined) {
    return [{ ...reportOk('hot keys were not checked'), why: recent.whySkipped }];
  }
  const verdicts = recent.busyKeys.flatMap((busy) => {
    const count = findWriteCount(busy);
    const stampedIdleMs = busy.stamped && Math.max(0, evidence.probedAtMs - busy.stamped.lastAtMs);
    return judgeKey({
      busy,
      recent,
      rate: count && (count.writes * secondMs) / count.ms,
      idleMs: isWrittenNow(busy) ? 0 : stampedIdleMs,
      usedBytes: measureUsedBytes(evidence),
    });
  });
  return verdicts.length > 0 || recent.revisions === 0
    ? verdicts
    : [reportOk(`no hot key in the last ${formatCount(recent.revisions, 'revision')}`)];
}

/**
 * A single writer that reports an alternating status is no conflict. An example is the kubelet of a pod that keeps
 * restarting.
 */
const isStatusReport = ({ path, sides: [one, other] }: FlippedField): boolean =>
  path.startsWith('status.') && one.writer !== undefined && one.writer === other.writer;

function judgeKey(activity: Activity): readonly Verdict<Code>[] {
  const flip = activity.busy.flip && !isStatusReport(activity.busy.flip) ? activity.busy.flip : undefined;
  const isHarmful = isHarmfulKey(activity);
  return [
    ...(flip === undefined ? [] : [reportFight(activity, flip)]),
    ...(isHarmful || (flip === undefined && isHot(activity)) ? [reportHotKey(activity, isHarmful)] : []),
  ];
}

const isFasterThan = ({ rate = 0, idleMs = recentMs }: Activity, min: number): boolean =>
  rate >= min && idleMs < recentMs;

const isDominant = ({ busy, recent }: Activity): boolean =>
  busy.writes > recent.writes / 2 || busy.bytes > recent.bytes / 2;

const fillsDatabase = ({ busy: { historyBytes = 0 }, usedBytes }: Activity): boolean =>
  historyBytes >= Math.max(notableHistoryBytes, usedBytes / 2);

/** An application may write many of its keys often, but no Kubernetes object needs a write every second. */
function isHot(activity: Activity): boolean {
  const { busy, rate } = activity;
  if (rate === undefined) {
    // A key with a lease is a heartbeat.
    return (
      isDominant(activity) && (fillsDatabase(activity) || (busy.version >= hotVersion && !busy.hasLease))
    );
  }
  return (
    busy.version >= hotVersion && isFasterThan(activity, hotRate) && (busy.isObject || isDominant(activity))
  );
}

function isHarmfulKey(activity: Activity): boolean {
  const { busy, rate = 0 } = activity;
  const isHeavy = isDominant(activity) && (rate * busy.bytes) / busy.writes >= harmfulBytesPerSecond;
  return hasLargeValues(busy) && isFasterThan(activity, hotRate) && (isHeavy || fillsDatabase(activity));
}

function describeWrites({ busy, recent, rate, idleMs = 0, usedBytes }: Activity): readonly string[] {
  const { writes, bytes, version, historyBytes = 0 } = busy;
  const count = findWriteCount(busy);
  const meanBytes = bytes / writes;
  return [
    count === undefined || rate === undefined
      ? `${byteSize(meanBytes)} a write, too few writes during this check for a rate`
      : `${formatCount(count.writes, 'write')} of ${byteSize(meanBytes)} in ${duration(count.ms)} (${perSecond(rate)}, ${byteSize(rate * meanBytes)}/s)`,
    ...(idleMs < 5 * secondMs ? [] : [`last written ${formatAge(idleMs)} ago`]),
    `${formatNumber(writes)} of the cluster's last ${formatCount(recent.writes, 'write')}, ${formatNumber(version)} since it was created`,
    ...(historyBytes < notableHistoryBytes
      ? []
      : [`its old revisions take about ${byteSize(historyBytes)} of the ${byteSize(usedBytes)} in use`]),
  ];
}

const listHistoryCommand = ({ key }: BusyKey): readonly TypedCommand[] =>
  key === undefined ? [] : [createKeysCommand('history', [key], '--limit', '10')];

function reportHotKey(activity: Activity, isHarmful: boolean): Verdict<Code> {
  const { busy, rate } = activity;
  const { name, writer } = busy;
  const pace = rate === undefined ? 'got most of the recent writes' : `is rewritten ${perSecond(rate)}`;
  return {
    code: 'hot-key',
    severity: isHarmful ? 'warning' : 'ok',
    path: name,
    title: `${name} ${pace}${writer === undefined ? '' : ` by ${writer}`}`,
    why: 'each write stores the whole value again until the next compaction, and sends it to every member and watcher',
    evidence: describeWrites(activity),
    next: `${isHarmful ? '' : 'if this is not intended, '}see what changes, and make ${writer ?? 'its writer'} write less often`,
    commands: [...listHistoryCommand(busy), ...(isHarmful ? [showLargestKeys] : [])],
  };
}

const describeSide = ({ value, writer }: FlipSide, fallback: string): string =>
  `${value ?? fallback}${writer === undefined ? '' : ` (set by ${writer})`}`;

function reportFight(activity: Activity, { path, sides: [one, other] }: FlippedField): Verdict<Code> {
  const { busy } = activity;
  const place = path === '' ? busy.name : `${path} of ${busy.name}`;
  const hasTwoWriters = one.writer !== undefined && other.writer !== undefined && one.writer !== other.writer;
  const isFighting = isFasterThan(activity, fightRate) && isStillWritten(busy, activity.recent);
  const values = `${path || 'the value'} alternates between ${describeSide(one, 'one value')} and ${describeSide(other, 'another value')}`;
  return {
    code: 'fighting-writers',
    severity: isFighting ? 'warning' : 'ok',
    path: busy.name,
    title: hasTwoWriters
      ? `${[one.writer, other.writer].toSorted().join(' and ')} ${isFighting ? 'fight' : 'fought'} over ${place}`
      : `${place} ${isFighting ? 'flips' : 'flipped'} between two values`,
    why: hasTwoWriters
      ? 'each writer undoes the change of the other writer, so the value never settles, and every write adds a revision'
      : 'this usually means that two writers undo each other’s changes. The stored values do not name both writers',
    evidence: [values, ...describeWrites(activity)],
    next: 'configure both writers with the same value, or stop one of them',
    commands: listHistoryCommand(busy),
  };
}
