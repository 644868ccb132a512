import { safeText } from '../../../base/text/safe-text.js';
import { findDefects, findFixedVersion } from '../../etcd/defects.js';
import { findRespondingMembers, formatList, memberLabel } from '../../etcd/responding-members.js';
import { patchBeforeUpgrade } from '../../etcd/rules/versions.js';
import { parseVersion } from '../../etcd/version.js';
import { reportOk, reportUnknown, type Verdict, wholeCluster } from '../../finding.js';
import { etcdscopeCommand } from '../../typed-command.js';
import type { UpgradeEvidence } from '../evidence.js';

interface Release {
  readonly name: string;
  readonly minor: number;
  /** Undefined when only the data shows the version. */
  readonly patch: number | undefined;
}

/** The versions of the members that respond, or else that of this host's stopped member. */
function listReleases({ cluster, data, installedVersion = '' }: UpgradeEvidence): readonly Release[] {
  const running = (cluster.known ? findRespondingMembers(cluster.value) : []).flatMap(
    ({ member, status }) => {
      const version = parseVersion(status.version);
      return version === undefined ? [] : { name: memberLabel(member), ...version };
    },
  );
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

export function judgeVersionStep(evidence: UpgradeEvidence): readonly Verdict[] {
  const { minor, text } = evidence.target;
  const [releases, oldest] = [listReleases(evidence), findPresentMinor(evidence)];
  if (oldest === undefined) {
    return [reportUnknown('the present version', 'no member responds, and no data shows it')];
  }
  const stop = { severity: 'critical', subject: wholeCluster, evidence: describe(releases) } as const;
  if (releases.some((release) => release.minor > minor)) {
    return [
      {
        ...stop,
        title: `${text} is older than the cluster`,
        why: 'an older etcd does not start on the data of a newer one',
        next: 'name a newer version. A downgrade begins with etcdctl downgrade validate, and is not checked here',
      },
    ];
  }
  if (oldest < minor - 1) {
    return [
      {
        ...stop,
        title: `${text} cannot follow 3.${oldest}`,
        why: 'etcd supports upgrades of one minor version only',
        next: `upgrade every member to 3.${oldest + 1} first`,
        commands: [etcdscopeCommand('check', 'upgrade', `3.${oldest + 1}`)],
      },
    ];
  }
  return [judgeDowngrade(evidence) ?? judgeClusterVersion(evidence) ?? judgeProgress(releases, minor)];
}

function judgeDowngrade({ cluster, data }: UpgradeEvidence): Verdict | undefined {
  const statuses = cluster.known ? findRespondingMembers(cluster.value).map(({ status }) => status) : [];
  const goal =
    statuses.find(({ downgradeTo }) => downgradeTo !== undefined)?.downgradeTo ??
    (data.known ? data.value.database.downgradeTo : undefined);
  return goal === undefined
    ? undefined
    : {
        severity: 'critical',
        subject: wholeCluster,
        title: `a downgrade to ${safeText(goal)} is in progress`,
        why: 'the cluster keeps the older version, and its data the older format, until the downgrade ends',
        evidence: '',
        next: 'finish the downgrade, or cancel it',
        commands: [{ program: 'etcdctl', words: ['downgrade', 'cancel'] }],
      };
}

/** The leader raises the cluster's version only when every listed member has told it a newer one. */
function judgeClusterVersion({ target, data }: UpgradeEvidence): Verdict | undefined {
  const agreed = parseVersion((data.known && data.value.database.clusterVersion) || '')?.minor;
  return agreed === undefined || agreed >= target.minor - 1
    ? undefined
    : {
        severity: 'critical',
        subject: wholeCluster,
        title: `the upgrade to 3.${target.minor - 1} is not finished`,
        why: 'etcd supports upgrades of one minor version only',
        evidence: `the database has the cluster version 3.${agreed}`,
        next: `etcd finishes it within seconds once every listed member runs 3.${target.minor - 1}. Start or remove those that do not`,
        commands: [etcdscopeCommand('triage')],
      };
}

function judgeProgress(releases: readonly Release[], minor: number): Verdict {
  const behind = releases.filter((release) => release.minor < minor);
  if (behind.length === 0 || behind.length === releases.length) {
    return reportOk(
      behind.length === 0 ? `the cluster has 3.${minor} already` : `3.${minor} follows 3.${minor - 1}`,
    );
  }
  return {
    severity: 'warning',
    subject: wholeCluster,
    title: `the upgrade to 3.${minor} is under way`,
    why: 'a cluster of mixed versions is harder to repair',
    evidence: describe(releases),
    next: `upgrade ${formatList(behind.map(({ name }) => name))}, one member at a time, each healthy before the next`,
  };
}

export function judgePatchRelease(evidence: UpgradeEvidence): readonly Verdict[] {
  return [...judgePresentPatch(evidence), ...judgeTargetPatch(evidence)];
}

function judgePresentPatch(evidence: UpgradeEvidence): readonly Verdict[] {
  const minor = evidence.target.minor - 1;
  const first = patchBeforeUpgrade.get(minor);
  const releases = listReleases(evidence).filter((release) => release.minor === minor);
  if (first === undefined || releases.length === 0) {
    return [];
  }
  const needed = `3.${minor}.${first.patch}`;
  const early = releases.filter(({ patch = 0 }) => patch < first.patch);
  if (early.length === 0) {
    return [reportOk(`the patch release is ${needed} or later`)];
  }
  const isKnown = early.some(({ patch }) => patch !== undefined);
  return [
    {
      severity: 'warning',
      subject: wholeCluster,
      title: `${needed} or a later patch release must come first`,
      why: `etcd's upgrade guide requires it: ${first.why}`,
      evidence: `${describe(early)}${isKnown ? '' : '; its patch release is not known while it is down'}`,
      next: `${isKnown ? '' : 'unless that is done, '}upgrade every member to it, one at a time. Then check again`,
    },
  ];
}

function judgeTargetPatch({ target, cluster, data }: UpgradeEvidence): readonly Verdict[] {
  const members = data.known ? data.value.raftMembers : cluster.known ? cluster.value.members : [];
  const defects = findDefects(target.text, members);
  return defects.length === 0
    ? []
    : [
        {
          severity: 'warning',
          subject: wholeCluster,
          title: `${target.text} has bugs that can corrupt data`,
          why: defects.map(({ what }) => what).join('; '),
          evidence: '',
          next: `take ${findFixedVersion(defects)} or a later patch release`,
        },
      ];
}
