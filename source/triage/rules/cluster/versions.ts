import { parseVersion, type Version } from '../../../../node-core/shared/etcd-version.js';
import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { type Mark, markRestart, message } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import { type Defect, findDefects, findFixedVersion } from '../../evidence/cluster/defects.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findClusterVersion, findDowngradeTarget } from '../../evidence/cluster/member-settings.js';
import {
  findRespondingMembers,
  memberLabel,
  type RespondingMember,
} from '../../evidence/cluster/responding-members.js';
import { listFacts } from '../../evidence/facts.js';
import { buildTitle } from '../../evidence/title.js';
import { buildSubject, type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { cancelOldDowngrade } from '../steps/advised-commands.js';

/** The newest minor version of etcd 3 that gets no more fixes. */
const endOfLifeMinor = 4;

/**
 * The patch release that all members must run before the first one runs the next minor version, by minor
 * version. It comes from etcd's upgrade guides (https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/ and
 * https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/).
 */
export const patchBeforeUpgrade: ReadonlyMap<number, { readonly patch: number; readonly why: string }> =
  new Map([
    [
      5,
      {
        patch: 32,
        why: 'after an upgrade from a release before 3.5.26, removed members can come back in 3.6',
      },
    ],
    [6, { patch: 11, why: 'earlier releases may not work together with 3.7' }],
  ]);

interface Running extends RespondingMember {
  readonly version: Version;
}

const codes = {
  'downgrade-blocks-restart': {
    severities: ['warning'],
    when: "A downgrade to 3.4 is enabled on etcd 3.5, so no member starts again. Only a member's host sees that.",
  },
  'downgrade-preparing': {
    severities: ['warning'],
    when: 'A downgrade is enabled, and the data still has the newer format.',
  },
  'downgrade-unfinished': {
    severities: ['warning'],
    when: 'A downgrade is enabled, and members still run the newer version.',
  },
  'incompatible-versions': {
    severities: ['warning'],
    when: 'Members run versions of etcd that do not work together.',
    threshold: 'The versions are more than one minor version apart.',
  },
  'upgrade-too-early': {
    severities: ['warning'],
    when: 'An upgrade began before all members had the patch release that it requires.',
    threshold: 'etcd 3.6 requires 3.5.32, and etcd 3.7 requires 3.6.11.',
  },
  'upgrade-unfinished': {
    severities: ['warning'],
    when: 'Members run two consecutive minor versions.',
    traits: ['follows-restart'],
  },
  'release-with-data-bug': {
    severities: ['remark', 'warning'],
    when: "A member runs a release with a known bug that can corrupt data. It is a remark if the bug needs a rare coincidence, or if etcdscope's checks before a defragmentation prevent it.",
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const versionsRule = defineRule({
  id: 'versions',
  subject: 'processes',
  section: 'space',
  codes,
  judge: judgeVersions,
});

function judgeVersions(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const all = findRespondingMembers(evidence);
  if (all.length === 0) {
    return [reportUnknown('versions', 'no member returned its status')];
  }
  const running = all.flatMap((responding): readonly Running[] => {
    const version = parseVersion(responding.status.version);
    return version === undefined ? [] : [{ ...responding, version }];
  });
  const unreadable = all.find(({ status }) => parseVersion(status.version) === undefined);
  if (unreadable !== undefined) {
    const name = memberLabel(unreadable.member);
    const said = safeText(unreadable.status.version) || 'nothing';
    return [reportUnknown(`${name}: version`, `it reports ${said}`, '', name)];
  }
  const changes = judgeChange(evidence, running).map((verdict) => addClusterVersion(evidence, verdict));
  return [...(changes.length > 0 ? changes : [judgeSame(running)]), ...judgeDefects(evidence, running)];
}

/** Reports an upgrade or a downgrade that is not finished. */
function judgeChange(evidence: ClusterEvidence, all: readonly Running[]): readonly Verdict<Code>[] {
  const goal = parseVersion(findDowngradeTarget(evidence) ?? '');
  if (goal?.minor === 4) {
    return [reportBlockedRestart()];
  }
  if (goal !== undefined) {
    return all.some(({ version }) => version.minor > goal.minor) ? [judgeDowngrade(all, goal)] : [];
  }
  const minors = [...new Set(all.map(({ version }) => version.minor))].toSorted((a, b) => a - b);
  const [oldest = 0] = minors;
  const newest = minors.at(-1) ?? 0;
  return oldest === newest ? [] : [judgeUpgrade(all, oldest, newest)];
}

function addClusterVersion(evidence: ClusterEvidence, verdict: Verdict<Code>): Verdict<Code> {
  const version = findClusterVersion(evidence);
  return version === undefined
    ? verdict
    : { ...verdict, evidence: listFacts(verdict.evidence, `the cluster version is ${version}`) };
}

/** etcd 3.5 accepts the request, but never lowers the cluster version (etcd: membership/downgrade.go). */
const reportBlockedRestart = (): Verdict<Code> => ({
  severity: 'warning',
  code: 'downgrade-blocks-restart',
  ...buildTitle('a downgrade to 3.4 is enabled', 'do not restart any member'),
  why: 'etcd 3.5 cannot perform that downgrade. A member that stops now starts neither with 3.5 nor with 3.4',
  evidence: 'the database of this host has the downgrade',
  ...cancelOldDowngrade,
});

function judgeDowngrade(all: readonly Running[], { major, minor }: Version): Verdict<Code> {
  const goal = `${major}.${minor}`;
  const newer = all.filter(({ version }) => version.minor > minor);
  const isBegun = newer.length < all.length;
  const cancel = onExamined('downgrade', 'cancel');
  const names = namesOf(newer);
  const unprepared = newer.filter(({ status }) => storedMinor(status.storageVersion) > minor);
  if (unprepared.length > 0) {
    return {
      severity: 'warning',
      code: 'downgrade-preparing',
      ...buildTitle(`a downgrade to ${goal} is being prepared`, `do not start ${goal} yet`),
      why: `the data still has the format of a newer version, and ${goal} does not start with it`,
      evidence: unprepared
        .map(({ member, status }) => `${memberLabel(member)} stores ${safeText(status.storageVersion ?? '')}`)
        .join(', '),
      next: 'wait until the members have converted their data, then check again. That takes seconds while all of them run. To stay with the newer version, cancel the downgrade',
      commands: [cancel],
    };
  }
  return {
    severity: 'warning',
    code: 'downgrade-unfinished',
    title: isBegun
      ? `a downgrade to ${goal} is under way`
      : `a downgrade to ${goal} is enabled, and no member runs ${goal} yet`,
    why: `the cluster version is already ${goal}. Features of newer versions are off until the downgrade is finished or cancelled`,
    evidence: versionsText(all),
    next: isBegun
      ? message`replace etcd on ${names} with the last ${goal} release, one member at a time, and wait until each member is healthy again. To go back instead, start the newer version on every member, then cancel the downgrade${markMembers(newer)}`
      : message`replace etcd with the last ${goal} release, one member at a time, and wait until each member is healthy again. To stay with the newer version, cancel the downgrade${markMembers(newer)}`,
    commands: [cancel],
  };
}

const storedMinor = (storageVersion = ''): number => parseVersion(storageVersion)?.minor ?? 0;

function judgeUpgrade(all: readonly Running[], oldest: number, newest: number): Verdict<Code> {
  const common = { severity: 'warning', evidence: versionsText(all) } as const;
  const upgrade = `an upgrade from 3.${oldest} to 3.${newest} is under way`;
  const behind = all.filter(({ version }) => version.minor === oldest);
  if (newest - oldest > 1) {
    return {
      ...common,
      code: 'incompatible-versions',
      title: `members run 3.${oldest} and 3.${newest}, which do not work together`,
      why: 'an upgrade that skips a minor version can stop the older members',
      next: message`roll the members that run 3.${newest} back to 3.${oldest + 1}, and upgrade one minor version at a time${markMembers(all.filter(({ version }) => version.minor === newest))}`,
    };
  }
  const first = patchBeforeUpgrade.get(oldest);
  const early = behind.filter(({ version }) => first !== undefined && version.patch < first.patch);
  if (first !== undefined && early.length > 0) {
    return {
      ...common,
      code: 'upgrade-too-early',
      ...buildTitle(`${upgrade}, and began too early`, `3.${oldest}.${first.patch} comes first`),
      why: first.why,
      next: [
        `upgrade no other member to 3.${newest} before ${namesOf(early)} ${early.length === 1 ? 'runs' : 'run'} 3.${oldest}.${first.patch} or later`,
        message`continue, one member at a time${markMembers(behind)}`,
      ],
    };
  }
  return {
    ...common,
    code: 'upgrade-unfinished',
    title: upgrade,
    why: 'until the upgrade is finished, the cluster version stays at the older version, and the cluster is harder to repair',
    next: message`upgrade ${namesOf(behind)} to 3.${newest}, one member at a time, and wait until each member is healthy again${markMembers(behind)}`,
  };
}

const namesOf = (all: readonly RespondingMember[]): string =>
  formatList(all.map(({ member }) => memberLabel(member)));

const markMembers = (all: readonly RespondingMember[]): Mark =>
  markRestart(all.map(({ member }) => memberLabel(member)));

const versionsText = (all: readonly RespondingMember[]): string =>
  all.map(({ member, status }) => `${memberLabel(member)} ${safeText(status.version)}`).join(', ');

function judgeDefects({ members }: ClusterEvidence, all: readonly Running[]): readonly Verdict<Code>[] {
  const byVersion = Map.groupBy(all, ({ status }) => safeText(status.version));
  return [...byVersion].flatMap(([version, running]) => {
    const known = findDefects(version, members);
    if (known.length === 0) {
      return [];
    }
    const names = namesOf(running);
    const likely = known.filter(({ isRare }) => isRare !== true);
    const isOfDefragmentation = likely.length > 0 && likely.every((defect) => defect.isOfDefragmentation);
    const fault = isOfDefragmentation
      ? 'in which defragmenting can corrupt a member'
      : `which can corrupt data${likely.length === 0 ? ' in rare cases' : ''}`;
    const care = isOfDefragmentation
      ? '. Until then, defragment only while no member is joining or far behind; etcdscope checks that'
      : '';
    return {
      code: 'release-with-data-bug',
      severity: likely.every(({ isGuarded }) => isGuarded === true) ? 'ok' : 'warning',
      ...buildSubject(running.map(({ member }) => memberLabel(member))),
      title: `${names} ${running.length === 1 ? 'runs' : 'run'} ${version}, ${fault}`,
      why: known.map(({ what }) => what).join('; '),
      evidence: `version ${version}, fixed in ${findFixedVersion(known)}`,
      next: message`upgrade to ${findPatchRelease(known)} or a later patch release, one member at a time${care}${markMembers(running)}`,
    };
  });
}

/**
 * The release that has these fixes, and from which the next minor version can be reached: one upgrade is then
 * enough.
 */
function findPatchRelease(known: readonly Defect[]): string {
  const fixed = findFixedVersion(known);
  const { minor = 0, patch = 0 } = parseVersion(fixed) ?? {};
  return `3.${minor}.${Math.max(patch, patchBeforeUpgrade.get(minor)?.patch ?? 0)}`;
}

function judgeSame(all: readonly Running[]): Verdict<Code> {
  const versions = [...new Set(all.map(({ status }) => safeText(status.version)))].toSorted();
  const oldest = Math.min(...all.map(({ version }) => version.minor));
  const first = patchBeforeUpgrade.get(oldest);
  const isEarly = first !== undefined && all.some(({ version }) => version.patch < first.patch);
  const hints = [
    ...(oldest <= endOfLifeMinor ? [`3.${oldest} is end of life: plan an upgrade`] : []),
    ...(isEarly ? [`upgrade to 3.${oldest}.${first.patch} or later before 3.${oldest + 1}`] : []),
  ];
  return reportOk(`version ${formatList(versions)}${hints.length === 0 ? '' : ` (${hints.join('; ')})`}`);
}
