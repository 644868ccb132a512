import { sumOf } from '../../../base/collections.js';
import { formatList } from '../../../base/text/format-list.js';
import { byteSize, formatAge, formatCount, percent } from '../../../base/text/quantities.js';
import { defaultQuotaBytes } from '../../../etcd/distributions/installation.js';
import { message } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import {
  findRespondingMembers,
  memberLabel,
  type RespondingMember,
} from '../../evidence/cluster/responding-members.js';
import {
  findSmallerQuota,
  fullRatio,
  measureKnownUse,
  measureQuotaUse,
  type QuotaUse,
  quotaWarning,
  reclaimableBytes,
} from '../../evidence/cluster/storage.js';
import { buildTitle } from '../../evidence/title.js';
import { forecastFastFill, forecastFull, type Growth, roughTime } from '../../evidence/writes/forecast.js';
import { listSteps } from '../../result/finding.js';
import { isProblem } from '../../result/severity.js';
import {
  buildSubject,
  type Codes,
  defineRule,
  reportNeutral,
  reportOk,
  reportUnknown,
  type Verdict,
} from '../rule.js';
import { adviseMissingVoters, freeSpaceCommands } from '../steps/advised-commands.js';
import { commandsOf } from '../steps/member-commands.js';
import { adviseEqualQuota, describeSmallerQuota } from '../steps/raise-quota.js';

const codes = {
  'quota-almost-full': {
    severities: ['warning', 'critical'],
    when: "A member's database file is near its quota. If triage has to assume the size of the quota, the finding is never critical.",
    threshold: 'Warning: the file uses 80 % of the quota.<br>Critical: it uses 95 %.',
  },
  'quota-full-soon': {
    severities: ['warning'],
    when: 'The database will soon reach its quota, if it keeps growing at the measured rate.',
    threshold:
      'The quota will be full within 10 minutes. The inspector measures for longer, and warns up to 4 hours ahead.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const quotaRule = defineRule({
  id: 'quota',
  subject: 'storage',
  section: 'space',
  codes,
  judge: judgeQuota,
});

function judgeQuota(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const all = findRespondingMembers(evidence);
  if (all.length === 0) {
    return [reportUnknown('quota', 'no member returned its status')];
  }
  if (hasNoSpaceAlarm(all)) {
    return [];
  }
  const commands = commandsOf(evidence, evidence.members);
  const filling = all.flatMap((responding) => {
    const use = measureQuotaUse(responding);
    return use === undefined || use.ratio < quotaWarning
      ? []
      : [{ name: memberLabel(responding.member), dbSize: responding.status.dbSize, use }];
  });
  const unknown = all
    .filter(
      (responding) => measureQuotaUse(responding) === undefined && responding.status.quota.kind !== 'none',
    )
    .map((responding) =>
      reportUnknownQuota(
        responding,
        memberLabel(responding.member),
        commandsOf(evidence, [responding.member]),
      ),
    );
  const soonest = findSoonestFull(evidence, all);
  const isSoon = soonest !== undefined && soonest.growth.leftMs < soonMs;
  const problems = [
    ...(filling.length === 0 ? [] : [judgeFilling(evidence, filling, commands, soonest)]),
    ...(filling.length === 0 && isSoon ? [reportSoonFull(evidence, soonest)] : []),
  ];
  const notable = [...problems.map((verdict) => blameSmallerQuota(evidence, verdict)), ...unknown];
  return notable.length > 0 ? notable : [summarizeQuota(all, soonest)];
}

/** True if a problem about the quota is reported. Its finding also names a smaller quota. */
export function isQuotaReported(evidence: ClusterEvidence): boolean {
  return (
    hasNoSpaceAlarm(findRespondingMembers(evidence)) ||
    judgeQuota(evidence).some(({ severity }) => isProblem(severity))
  );
}

/** Replaces the advice to free space, if the data fits the quota that other members have already. */
function blameSmallerQuota(evidence: ClusterEvidence, verdict: Verdict<Code>): Verdict<Code> {
  const smaller = findSmallerQuota(evidence);
  return smaller === undefined
    ? verdict
    : {
        ...verdict,
        ...buildTitle(verdict.title, describeSmallerQuota(smaller)),
        next: listSteps(
          adviseEqualQuota(evidence, smaller),
          verdict.code === 'quota-full-soon' ? verdict.next : '',
        ),
        commands: verdict.code === 'quota-full-soon' ? (verdict.commands ?? []) : [],
      };
}

/** etcd's own alert rules warn this long before the quota is full. */
const soonMs = 4 * 3_600_000;

interface SoonFull {
  readonly responding: RespondingMember;
  readonly growth: Growth;
  readonly quotaBytes: number;
}

/** The member whose database will be full first. Undefined when that cannot be said of any. */
function findSoonestFull(
  { history, databaseSizes = [] }: ClusterEvidence,
  all: readonly RespondingMember[],
): SoonFull | undefined {
  const growing = all.flatMap((responding): readonly SoonFull[] => {
    const use = measureKnownUse(responding);
    const growth =
      use &&
      (forecastFastFill(databaseSizes, responding, use.bytes) ??
        forecastFull(history, responding, use.bytes));
    return use === undefined || growth === undefined ? [] : [{ responding, growth, quotaBytes: use.bytes }];
  });
  return growing.toSorted((one, other) => one.growth.leftMs - other.growth.leftMs)[0];
}

function reportSoonFull(
  evidence: ClusterEvidence,
  { responding, growth, quotaBytes }: SoonFull,
): Verdict<Code> {
  return {
    severity: 'warning',
    code: 'quota-full-soon',
    title: `the quota will be full in ${roughTime(growth.leftMs)}`,
    why: 'when the quota is full the cluster refuses writes until space is freed by hand',
    evidence: [
      `${memberLabel(responding.member)} grew by ${byteSize(growth.grownBytes)} in ${formatAge(growth.watchedMs)}, and has ${byteSize(responding.status.dbSize)} of ${byteSize(quotaBytes)}`,
      describeHeaviest(evidence),
    ],
    next: [
      ...adviseMissingVoters(evidence),
      'stop the client that writes so much',
      'see what uses the space, and free space',
    ],
    commands: freeSpaceCommands(evidence),
  };
}

function describeHeaviest({ recentWrites }: ClusterEvidence): string {
  if (!recentWrites?.known || recentWrites.value.heaviest === undefined) {
    return '';
  }
  const { heaviest, bytes, revisions } = recentWrites.value;
  return `${heaviest.name} got ${percent(heaviest.bytes / bytes)} of the bytes in the last ${formatCount(revisions, 'revision')}`;
}

const forecastText = (soonest: SoonFull | undefined): string =>
  soonest === undefined ? '' : `, full in ${roughTime(soonest.growth.leftMs)} at this rate`;

/**
 * True when NOSPACE is active. The finding about that alarm then has the figures and the next steps, and the
 * rules here stay silent.
 */
function hasNoSpaceAlarm(all: readonly RespondingMember[]): boolean {
  return all.some(({ status }) => status.alarms.some(({ alarm }) => alarm === 'NOSPACE'));
}

interface Filling {
  readonly name: string;
  readonly dbSize: number;
  readonly use: QuotaUse;
}

/** Reports all filling members as one finding: they hold the same data, so they fill up together. */
function judgeFilling(
  evidence: ClusterEvidence,
  filling: readonly Filling[],
  { quota }: ReturnType<typeof commandsOf>,
  soonest: SoonFull | undefined,
): Verdict<Code> {
  const names = filling.map(({ name }) => name);
  const sizes = filling.map(({ name, dbSize, use }) => `${name} ${byteSize(dbSize)} of ${quotaText(use)}`);
  const most = Math.max(...filling.map(({ use }) => use.ratio));
  const isAssumed = filling.every(({ use }) => use.assumed);
  const isFull = filling.some(({ use }) => use.ratio >= fullRatio && !use.assumed);
  const [have, their] = filling.length === 1 ? ['has', 'its'] : ['have', 'their'];
  return {
    code: 'quota-almost-full',
    severity: isFull ? 'critical' : 'warning',
    ...buildSubject(names),
    title: `${formatList(names)} ${isAssumed ? 'may have' : have} used ${percent(most)} of ${their} quota`,
    why: 'when the quota is full the cluster refuses writes until space is freed by hand',
    evidence: [
      `${sizes.join(', ')}${forecastText(soonest)}`,
      soonest === undefined ? '' : describeHeaviest(evidence),
    ],
    next: [
      ...adviseMissingVoters(evidence),
      message`see what uses the space, and free space. Raise the quota only after that, to 8 GB at most (${quota})`,
    ],
    commands: freeSpaceCommands(evidence),
  };
}

function reportUnknownQuota(
  { status }: RespondingMember,
  name: string,
  commands: ReturnType<typeof commandsOf>,
): Verdict<Code> {
  const [bytes, whose] =
    status.quota.kind === 'configured'
      ? [status.quota.bytes, 'the quota of the member on this host']
      : [defaultQuotaBytes, 'the default'];
  const refuted =
    status.dbSize > bytes
      ? `the file of ${byteSize(status.dbSize)} is larger than ${whose}`
      : `NOSPACE at a file of ${byteSize(status.dbSize)} contradicts ${whose}`;
  return reportUnknown(
    `${name}: quota`,
    `this version does not report its quota, and ${refuted}`,
    message`check where it is set (${commands.quota}), or read etcd_server_quota_backend_bytes in its metrics`,
    name,
  );
}

function summarizeQuota(all: readonly RespondingMember[], soonest: SoonFull | undefined): Verdict<Code> {
  const [fullest] = all
    .flatMap((responding) => measureQuotaUse(responding) ?? [])
    .toSorted((one, other) => other.ratio - one.ratio || Number(one.assumed) - Number(other.assumed));
  return fullest === undefined
    ? reportNeutral('no quota set')
    : reportOk(`quota ${percent(fullest.ratio)} of ${quotaText(fullest)}${forecastText(soonest)}`);
}

function quotaText({ bytes, assumed }: QuotaUse): string {
  return assumed ? `${byteSize(bytes)} (assumed: only 3.6 and later report it)` : byteSize(bytes);
}

/** The fewest free bytes in a database file that justify a defragmentation, which blocks the member for a while. */
const reclaimableMin = 100 * 1000 ** 2;
const fragmentedMin = 0.5;
/** etcd reuses free pages, so they do no harm in a file that takes less of its quota. */
const harmfulQuotaUse = 0.5;

export const fragmentationRule = defineRule({
  id: 'fragmentation',
  subject: 'storage',
  section: 'space',
  codes: {
    'database-fragmented': {
      severities: ['remark', 'warning'],
      when: 'Much of a database file is free space, which a defragmentation would release.',
      threshold:
        'Remark: both 100 MB and half of the file are free.<br>Warning: the file also uses half of the quota, or the quota is unknown.',
    },
  },
  judge: judgeFragmentation,
});

/** Leaves out learners, which refuse to be defragmented. */
function judgeFragmentation(evidence: ClusterEvidence): readonly Verdict<'database-fragmented'>[] {
  const all = findRespondingMembers(evidence).filter(({ member }) => !member.isLearner);
  if (hasNoSpaceAlarm(all)) {
    return [];
  }
  const known = all.flatMap((responding) => {
    const bytes = reclaimableBytes(responding);
    const ratio = (bytes ?? 0) / Math.max(1, responding.status.dbSize);
    const quotaUse = responding.status.quota.kind === 'none' ? 0 : measureQuotaUse(responding)?.ratio;
    return bytes === undefined ? [] : [{ name: memberLabel(responding.member), bytes, ratio, quotaUse }];
  });
  if (known.length === 0 || known.length < all.length) {
    const why =
      all.length === 0 ? 'no member returned its status' : 'a member does not report how much is in use';
    return [reportUnknown('fragmentation', why)];
  }
  const bad = known.filter(({ bytes, ratio }) => bytes >= reclaimableMin && ratio >= fragmentedMin);
  if (bad.length === 0) {
    return [reportOk(`fragmentation ${percent(Math.max(...known.map(({ ratio }) => ratio)))}`)];
  }
  const total = sumOf(bad, ({ bytes }) => bytes);
  const figures = bad.map(({ name, bytes, ratio }) => `${name} ${byteSize(bytes)} (${percent(ratio)})`);
  return [
    {
      severity: bad.some(({ quotaUse = 1 }) => quotaUse >= harmfulQuotaUse) ? 'warning' : 'ok',
      ...(bad.length < all.length && buildSubject(bad.map(({ name }) => name))),
      code: 'database-fragmented',
      ...buildTitle('the database is fragmented', `${byteSize(total)} can be freed`),
      why: 'the quota counts the whole file, with its free pages. A member with a smaller file also starts faster',
      evidence: figures.join(', '),
      next: 'when all members are healthy, defragment them one at a time, with the leader last',
      commands: [onExamined('defrag')],
    },
  ];
}
