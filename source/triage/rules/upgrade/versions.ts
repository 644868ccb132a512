import { parseVersion } from '../../../../node-core/shared/etcd-version.js';
import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findValue } from '../../../host/probe-result.js';
import { message } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import { findDefects, findFixedVersion } from '../../evidence/cluster/defects.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { listResponding, type UpgradeEvidence } from '../../evidence/upgrade/evidence.js';
import { patchBeforeUpgrade } from '../cluster/versions.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';

const codes = {
  'upgrade-target-older': {
    severities: ['critical'],
    when: 'A member runs a newer minor version than VERSION.',
  },
  'upgrade-skips-version': {
    severities: ['critical'],
    when: 'The upgrade would skip a minor version.',
    threshold: 'VERSION is more than one minor version ahead of the oldest member.',
  },
  'upgrade-during-downgrade': {
    severities: ['critical'],
    when: 'A downgrade is in progress.',
  },
  'upgrade-previous-unfinished': {
    severities: ['critical'],
    when: 'The database still has the cluster version from before the previous upgrade.',
  },
  'upgrade-in-progress': {
    severities: ['warning'],
    when: 'Some members already run the new minor version.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
const patchCodes = {
  'upgrade-patch-required': {
    severities: ['warning'],
    when: 'A member does not have the patch release that the upgrade requires.',
    threshold: 'etcd 3.6 requires 3.5.32, and etcd 3.7 requires 3.6.11.',
  },
  'upgrade-target-has-bugs': {
    severities: ['warning'],
    when: 'VERSION has known bugs that can corrupt data.',
  },
} satisfies Codes;
type PatchCode = keyof typeof patchCodes;

export const versionStepRule = defineRule({
  id: 'version-step',
  section: 'upgrade',
  codes,
  judge: judgeVersionStep,
});
export const patchReleaseRule = defineRule({
  id: 'patch-release',
  section: 'upgrade',
  codes: patchCodes,
  judge: (evidence: UpgradeEvidence) =>
    [judgePresentPatch(evidence), judgeTargetPatch(evidence)].filter((verdict) => verdict !== undefined),
});

interface Release {
  readonly name: string;
  readonly minor: number;
  /** Undefined when only the data shows the version. */
  readonly patch: number | undefined;
}

/** The versions of the members that respond, or else the version of this host's stopped member. */
function listReleases({ cluster, data, installedVersion = '' }: UpgradeEvidence): readonly Release[] {
  const running = listResponding({ cluster }).flatMap(({ member, status }) => {
    const version = parseVersion(status.version);
    return version === undefined ? [] : { name: memberLabel(member), ...version };
  });
  const stored = parseVersion((data.known && data.value.database.clusterVersion) || '');
  if (running.length > 0 || stored === undefined) {
    return running;
  }
  // The new program may be installed already.
  const installed = parseVersion(installedVersion);
  const patch = installed?.minor === stored.minor ? installed.patch : undefined;
  return [{ name: "this host's member", minor: stored.minor, patch }];
}

/** The oldest minor version in the cluster. Undefined when it is not known. */
export function findPresentMinor(evidence: UpgradeEvidence): number | undefined {
  const minors = listReleases(evidence).map(({ minor }) => minor);
  return minors.length === 0 ? undefined : Math.min(...minors);
}

const describe = (releases: readonly Release[]): string =>
  releases
    .map(({ name, minor, patch }) => `${name} has 3.${minor}${patch === undefined ? '' : `.${patch}`}`)
    .join(', ');

function judgeVersionStep(evidence: UpgradeEvidence): readonly Verdict<Code>[] {
  const { minor, text } = evidence.target;
  const [releases, oldest] = [listReleases(evidence), findPresentMinor(evidence)];
  if (oldest === undefined) {
    return [
      reportUnknown('the current version', 'no member responds, and no data directory shows the version'),
    ];
  }
  const stop = { severity: 'critical', evidence: describe(releases) } as const;
  if (releases.some((release) => release.minor > minor)) {
    return [
      {
        ...stop,
        code: 'upgrade-target-older',
        title: `${text} is older than the cluster`,
        why: 'an older etcd does not start on the data of a newer version',
        next: message`name a newer version. A downgrade begins with ${onExamined('downgrade', 'validate', 'VERSION')}, and is not checked here`,
      },
    ];
  }
  if (oldest < minor - 1) {
    return [
      {
        ...stop,
        code: 'upgrade-skips-version',
        title: `3.${oldest} cannot be upgraded directly to ${text}`,
        why: 'etcd supports upgrading only one minor version at a time',
        next: `upgrade every member to 3.${oldest + 1} first`,
        commands: [onExamined('check', 'upgrade', `3.${oldest + 1}`)],
      },
    ];
  }
  return [judgeDowngrade(evidence) ?? judgeClusterVersion(evidence) ?? judgeProgress(releases, minor)];
}

function judgeDowngrade({ cluster, data }: UpgradeEvidence): Verdict<Code> | undefined {
  const goal =
    listResponding({ cluster }).flatMap(({ status }) => status.downgradeTo ?? [])[0] ??
    findValue(data)?.database.downgradeTo;
  return goal === undefined
    ? undefined
    : {
        severity: 'critical',
        code: 'upgrade-during-downgrade',
        title: `a downgrade to ${safeText(goal)} is in progress`,
        why: 'the cluster keeps the older version, and its data keeps the older format, until the downgrade ends',
        evidence: '',
        next: 'finish the downgrade, or cancel it',
        commands: [onExamined('downgrade', 'cancel')],
      };
}

/** The leader raises the cluster's version only when every listed member has reported a newer version. */
function judgeClusterVersion({ target, data }: UpgradeEvidence): Verdict<Code> | undefined {
  const agreed = parseVersion((data.known && data.value.database.clusterVersion) || '')?.minor;
  return agreed === undefined || agreed >= target.minor - 1
    ? undefined
    : {
        severity: 'critical',
        code: 'upgrade-previous-unfinished',
        title: `the upgrade to 3.${target.minor - 1} is not finished`,
        why: 'etcd supports upgrading only one minor version at a time',
        evidence: `the database has the cluster version 3.${agreed}`,
        next: `etcd finishes that upgrade within seconds once every listed member runs 3.${target.minor - 1}. Start or remove the members that do not run it`,
        commands: [onExamined('triage')],
      };
}

function judgeProgress(releases: readonly Release[], minor: number): Verdict<Code> {
  const behind = releases.filter((release) => release.minor < minor);
  if (behind.length === 0 || behind.length === releases.length) {
    return reportOk(
      behind.length === 0
        ? `the cluster has 3.${minor} already`
        : `3.${minor - 1} can be upgraded directly to 3.${minor}`,
    );
  }
  return {
    severity: 'warning',
    code: 'upgrade-in-progress',
    title: `the upgrade to 3.${minor} is under way`,
    why: 'a cluster of mixed versions is harder to repair',
    evidence: describe(releases),
    next: `upgrade ${formatList(behind.map(({ name }) => name))}. Upgrade one member at a time, and wait until it is healthy before you continue`,
  };
}

function judgePresentPatch(evidence: UpgradeEvidence): Verdict<PatchCode> | undefined {
  const minor = evidence.target.minor - 1;
  const first = patchBeforeUpgrade.get(minor);
  const releases = listReleases(evidence).filter((release) => release.minor === minor);
  if (first === undefined || releases.length === 0) {
    return undefined;
  }
  const needed = `3.${minor}.${first.patch}`;
  const early = releases.filter(({ patch = 0 }) => patch < first.patch);
  if (early.length === 0) {
    return reportOk(`the patch release is ${needed} or later`);
  }
  const isKnown = early.some(({ patch }) => patch !== undefined);
  return {
    severity: 'warning',
    code: 'upgrade-patch-required',
    title: `upgrade to ${needed} or a later patch release first`,
    why: `etcd's upgrade guide requires it: ${first.why}`,
    evidence: [describe(early), isKnown ? '' : 'its patch release is not known while it is down'],
    next: [
      `${isKnown ? '' : 'unless you have already done so, '}upgrade every member to ${needed} or later, one at a time`,
      'check again',
    ],
  };
}

function judgeTargetPatch({ target, cluster, data }: UpgradeEvidence): Verdict<PatchCode> | undefined {
  const members = data.known ? data.value.raftMembers : cluster.known ? cluster.value.members : [];
  const defects = findDefects(target.text, members);
  return defects.length === 0
    ? undefined
    : {
        severity: 'warning',
        code: 'upgrade-target-has-bugs',
        title: `${target.text} has bugs that can corrupt data`,
        why: defects.map(({ what }) => what).join('; '),
        evidence: '',
        next: `use ${findFixedVersion(defects)} or a later patch release`,
      };
}
