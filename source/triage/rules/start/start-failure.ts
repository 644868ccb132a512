/** Reports why this host's member does not start or serve, with one remedy. */

import { formatList } from '../../../base/text/format-list.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { listStartCommands, listStopCommands } from '../../../etcd/distributions/printed-steps.js';
import { distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import { controlsWith } from '../../../etcd/distributions/steps/operations.js';
import { findValue } from '../../../host/probe-result.js';
import { markRestart, message, type Text } from '../../../messages/message.js';
import { hostCommand, isRepairCommand, onExamined, onThisHost } from '../../../messages/typed-command.js';
import { type CauseId, knownCauses, lookUpCause } from '../../causes/catalogue.js';
import type { KnownCause } from '../../causes/known-cause.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { isInState } from '../../evidence/cluster/member-state.js';
import { describeNewerMembers, findNewerEntryCrash } from '../../evidence/cluster/newer-entry.js';
import { hasQuorum, listRequiredUnstartedVoters } from '../../evidence/cluster/quorum.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { chainFacts, type Facts, listFacts } from '../../evidence/facts.js';
import {
  type DownMember,
  findDownMember,
  isAlone,
  isDamaged,
  isListComplete,
  nameOf,
} from '../../evidence/host/down-member.js';
import {
  describeRepeatedError,
  findHostEtcd,
  findLocal,
  findMemberOnHost,
  findServingOnHost,
  isManagedCluster,
} from '../../evidence/host/own-member.js';
import { nameOwn } from '../../evidence/host/shared-host.js';
import { findWayBack } from '../../evidence/host/way-back.js';
import { listBrokenPaths, listBrokenVoterPaths } from '../../evidence/peers/broken-paths.js';
import {
  hasCauseTrait,
  hasCorrection,
  isFrozenOrBlocked,
  isMisdirected,
  isOfCertificate,
  isOutOfConnections,
  isPending,
  needsNoRestart,
  needsReplacementData,
  type StartCause,
  type StartEvidence,
} from '../../evidence/start/cause.js';
import { describeLog } from '../../evidence/start/last-lines.js';
import { checkAgainstCluster } from '../../evidence/start/select-causes.js';
import { listStartDoubts } from '../../evidence/start/start-doubt.js';
import { buildTitle } from '../../evidence/title.js';
import { type Advice, wholeCluster } from '../../result/finding.js';
import { type LinkId, rankLink } from '../../result/links.js';
import type { Trait } from '../../result/traits.js';
import { addNote, buildStep, joinAdvice } from '../advice.js';
import { hasBadDates } from '../cluster/silent-members.js';
import { findMountFault } from '../disk/mount-fault.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { cancelOldDowngrade, suggestRecover } from '../steps/advised-commands.js';
import {
  appendRestart,
  describeConditionalStart,
  listSafeStartCommands,
  listWalMoveCommands,
} from '../steps/member-commands.js';
import { afterStop, findMemberToStop, triageAgain } from '../steps/stop-first.js';
import { adviseOnCause, describeCorrection, includesStart } from './correction.js';
import {
  describeImpact,
  describeStart,
  repairPathFirst,
  suggestRejoin,
  suggestWithoutQuorum,
} from './down-member.js';

/** The rule has no `section`, because its causes have a page of their own. */
const causeCodes = Object.fromEntries(
  Object.entries<KnownCause & { readonly traits?: readonly Trait[] }>(knownCauses).map(
    ([id, { title = '', when = title, traits = [] }]): [string, Codes[string]] => [
      id,
      { severities: ['warning', 'critical'], when, traits },
    ],
  ),
) as Codes<CauseId>;

const findCauseLink = ({ id }: StartCause): LinkId => lookUpCause(id).link ?? 'member';

export const startFailureRule = defineRule({
  id: 'start-failure',
  link: 'member',
  scope: 'local-member',
  needsNoStatus: true,
  subject: 'members',
  codes: causeCodes,
  judge: (evidence: ClusterEvidence): readonly Verdict<CauseId>[] => [
    ...judgeStartFailure(evidence),
    ...judgeUndoneRestore(evidence),
  ],
});

function judgeStartFailure(evidence: ClusterEvidence): readonly Verdict<CauseId>[] {
  const start = findLocal(evidence)?.start;
  const withoutDisk = judgeHungDisk(evidence) ?? judgeServingWithoutDisk(evidence);
  if (withoutDisk !== undefined) {
    return [withoutDisk];
  }
  if (start === undefined) {
    return judgeShortLog(evidence);
  }
  const down = findDownMember(evidence);
  if (down === undefined) {
    return judgeConfiguration(evidence);
  }
  // The findings are shown in the order of the chain, and the last of them says how to start the member.
  const causes = down.causes.toSorted((a, b) => rankLink(findCauseLink(a)) - rankLink(findCauseLink(b)));
  const name = nameOf(down);
  const isWaiting = listBrokenVoterPaths(evidence).length + listRequiredUnstartedVoters(evidence).length > 0;
  const isMissed = findValue(evidence.host?.missedListener) !== undefined;
  const cutOff = causes.length === 0 ? judgeCutOff(evidence, down) : undefined;
  if (cutOff !== undefined) {
    return [cutOff];
  }
  if (causes.length === 0 && down.isRunning && (isWaiting || isMissed)) {
    return [];
  }
  if (causes.length === 0) {
    return [reportObservations(evidence, down, start)];
  }
  // The planner puts the stop before these steps.
  const toStop = causes.some(hasCorrection) ? findMemberToStop(evidence) : undefined;
  const corrected = toStop === undefined ? down : afterStop(toStop);
  return causes.map((cause, index): Verdict<CauseId> => {
    const isLast = index === causes.length - 1;
    const doubts = index === 0 && !causes.some(isUnmounted) ? listStartDoubts(evidence, corrected) : [];
    const own = adviseOnCause(cause, down.etcd);
    const correction = toStop && startsSupervisor(cause, down) ? describeStart(evidence, corrected) : own;
    const remedy = isLast ? suggestRemedy(evidence, corrected) : undefined;
    const { next, commands } = joinAdvice(doubts, correction, remedy);
    const steps = addNote(next, remedy?.note ?? '');
    return {
      ...describeCause(cause.id, name),
      ...(isOutOfConnections(cause) && { traits: ['blames-no-file'] }),
      link: findCauseLink(cause),
      ...buildTitle(`${cause.realName ?? name} ${describeFailure(down, cause)}`, cause.title),
      why: index === 0 ? describeConsequence(evidence, down, start) : '',
      evidence: addClusterFacts(evidence, cause),
      next: steps.length === 0 ? 'see the next finding' : steps,
      commands,
    };
  });
}

/**
 * Reports a member that has started, and cannot join the quorum of the others because of a broken path. It is critical, and so raises the finding about that path.
 */
function judgeCutOff(evidence: ClusterEvidence, down: DownMember): Verdict<CauseId> | undefined {
  const { dismissed } = checkAgainstCluster(evidence, down.data !== 'empty');
  if (!down.isRunning || !evidence.quorumRead.known || dismissed.every(({ isOutdated }) => isOutdated)) {
    return undefined;
  }
  return listBrokenPaths(evidence).every(({ member }) => member.isLearner)
    ? undefined
    : {
        ...describeCause('no-quorum', nameOf(down)),
        link: 'member',
        ...buildTitle(`${nameOf(down)} does not serve`, 'it is cut off from the other members'),
        why: describeImpact(evidence, down, true),
        evidence: describeRepeatedError(evidence),
        next: repairPathFirst,
      };
}

/** Without a quorum, etcdctl cannot show the member list or the versions. */
function addClusterFacts(evidence: ClusterEvidence, cause: StartCause): Facts {
  if (cause.id === 'peer-scheme' && isListComplete(evidence)) {
    const urls = safeText(formatList(evidence.members.flatMap(({ peerUrls }) => peerUrls)));
    return listFacts(`the member list has ${urls}`, cause.evidence);
  }
  return cause.id === 'newer-entry'
    ? listFacts(describeNewerMembers(evidence), cause.evidence)
    : cause.evidence;
}

const describeCause = (id: CauseId, subject: string) =>
  ({ severity: 'critical', subject, code: id, cause: id }) as const;

/** RKE2's unit runs both the kubelet and etcd, so the start of that unit is the start of the member. */
const startsSupervisor = (cause: StartCause, { etcd }: DownMember): boolean =>
  cause.id === 'kubelet-down' &&
  'steps' in adviseOnCause(cause, etcd) &&
  supervisorOf(etcd).stopsApiServer === true;

const isOfKubelet = ({ id }: StartCause): boolean =>
  hasCauseTrait(id, 'about-kubelet') || hasCauseTrait(id, 'about-runtime');

/** True if the next triage may report the cause although it is corrected, because only a start of etcd renews its log. */
const lastsUntilStart = (cause: StartCause): boolean =>
  (cause.witness !== undefined || cause.concerns === 'unknown') && !isOfKubelet(cause);

const isUnmounted = ({ id }: StartCause): boolean => id === 'unmounted-directory';

/** The member may still respond, until its next write. */
function judgeHungDisk(evidence: ClusterEvidence): Verdict<CauseId> | undefined {
  const [etcd, cause] = [findHostEtcd(evidence), findLocal(evidence)?.hungDisk];
  if (etcd === undefined || cause === undefined) {
    return undefined;
  }
  const name = nameOf({ etcd, member: findMemberOnHost(evidence) });
  const down = hasQuorum(evidence) ? findDownMember(evidence) : undefined;
  return {
    ...describeCause(cause.id, name),
    link: 'host',
    title: `the disk of ${name} does not respond`,
    why: down === undefined ? 'the member can store no write' : describeImpact(evidence, down, true),
    evidence: cause.evidence,
    ...describeCorrection(cause, etcd),
  };
}

/** The kubelet and systemd start etcd on the empty mount point at once, and it then serves as a new cluster. */
function judgeServingWithoutDisk(evidence: ClusterEvidence): Verdict<CauseId> | undefined {
  const [member, etcd] = [findServingOnHost(evidence), findLocal(evidence)?.etcd];
  const cause = member && findMountFault(evidence);
  if (member === undefined || etcd === undefined || cause === undefined) {
    return undefined;
  }
  return {
    ...describeCause(cause.id, memberLabel(member)),
    link: findCauseLink(cause),
    ...buildTitle(`${memberLabel(member)} runs without its data`, cause.title),
    why: 'etcd has started on the directory below the mount point, and clients get its data in place of the real data',
    evidence: cause.evidence,
    ...joinAdvice(buildStep('stop etcd', ...listStopCommands(etcd)), adviseOnCause(cause, etcd), triageAgain),
  };
}

/** Reports what was observed if no cause of the failure was found. */
function reportObservations(
  evidence: ClusterEvidence,
  down: DownMember,
  { unchecked, lastRun, dismissed: byFiles = [] }: StartEvidence,
): Verdict<CauseId> {
  const name = nameOf(down);
  const dismissed = [...byFiles, ...checkAgainstCluster(evidence, down.data !== 'empty').dismissed];
  if (unchecked.length + dismissed.length + describeRepeatedError(evidence).length === 0) {
    return reportOk(`no fault in the log, data and configuration of ${name}`, name);
  }
  const observed = [
    describeSilence(down),
    ...(dismissed.length === 0 ? describeRepeatedError(evidence) : describeLog(lastRun, dismissed)),
  ];
  const rest = unchecked.length === 0 ? '' : chainFacts('. Not checked: ', unchecked);
  return reportUnknown(`why ${name} does not serve`, chainFacts(observed, rest), '', name);
}

/** The port of a container is dialled only while the container runs. */
function describeSilence({ etcd: { container }, isRunning }: DownMember): string {
  if (container !== undefined && container.state !== 'running') {
    return `its container is ${container.state}`;
  }
  return isRunning
    ? 'its client port accepts connections, but etcd does not respond'
    : 'its client port accepts no connections';
}

/**
 * Reports faults of the configuration if `findDownMember` finds no member. That happens if the member responds without
 * a leader, if its certificates keep clients out, or if its configuration cannot be parsed.
 */
function judgeConfiguration(evidence: ClusterEvidence): readonly Verdict<CauseId>[] {
  const { causes } = checkAgainstCluster(evidence, true);
  const member = findMemberOnHost(evidence);
  const report = (failure: string, found: readonly StartCause[], then: Text): readonly Verdict<CauseId>[] =>
    found
      .filter(({ concerns }) => concerns === 'configuration')
      .map((cause) => {
        const correction = describeCorrection(cause, findLocal(evidence)?.etcd);
        return {
          ...describeCause(cause.id, member === undefined ? wholeCluster : memberLabel(member)),
          ...buildTitle(failure, cause.title),
          why: 'the member serves no writes and no linearizable reads',
          evidence: cause.evidence,
          ...(correction.commands.some(isRepairCommand) ? correction : joinAdvice(correction, then)),
        };
      });
  if (findLocal(evidence)?.etcd === undefined) {
    return report('etcd does not start', causes, message`run ${onExamined('triage')} again`);
  }
  const restart = appendRestart('restart etcd', evidence);
  if (member?.status.known === true) {
    return member.status.value.leader === undefined
      ? report(`${memberLabel(member)} has no leader`, causes, restart)
      : [];
  }
  // The findings about certificates report an expiry, and renew all that have expired together.
  return member !== undefined && isInState(member, 'tls') && !hasBadDates(member, evidence.probedAtMs)
    ? report(`${memberLabel(member)} does not serve`, causes.filter(isOfCertificate), restart)
    : [];
}

/** etcd starts on a WAL that has lost its end, and then skips new entries because its database has their indexes already. */
function judgeShortLog(evidence: ClusterEvidence): readonly Verdict<CauseId>[] {
  const isReused = (evidence.host?.readAtMs ?? Infinity) < evidence.probedAtMs;
  const local = findLocal(evidence);
  const member = findMemberOnHost(evidence);
  if (local?.etcd === undefined || !isReused || member?.status.known !== true) {
    return [];
  }
  const [stored, logged] = [local?.indexAheadOfLog ?? 0, member.status.value.raftIndex];
  const name = memberLabel(member);
  // If the member's open files were deleted, the database at the configured path is not the member's.
  const isReplaced =
    findLocal(evidence)?.checks?.setup?.causes.some(({ id }) => id === 'missing-file') === true;
  return stored <= logged || isReplaced
    ? []
    : [
        {
          ...describeCause('torn-wal', name),
          ...buildTitle(`${name} drops writes`, 'its WAL ends before its database'),
          why: `etcd treats its next ${formatCount(stored - logged, 'entry', 'entries')} as already applied, so these writes time out and are not stored on this member`,
          evidence: `its database has entry ${formatNumber(stored)}, and its WAL ends at entry ${formatNumber(logged)}`,
          ...joinAdvice(
            buildStep(`stop ${nameOwn(evidence, 'etcd')} on this host`, ...listStopCommands(local?.etcd)),
            buildStep('run triage again, which shows how to repair the data', onExamined('triage')),
          ),
        },
      ];
}

/** Only the operator knows whether the restore is still wanted, because clients may have written since. */
function judgeUndoneRestore(evidence: ClusterEvidence): readonly Verdict<CauseId>[] {
  const [etcd, old] = [findHostEtcd(evidence), findLocal(evidence)?.oldWal];
  if (
    etcd === undefined ||
    old?.restoredWal === undefined ||
    !old.isReplayed ||
    isDamaged(findDownMember(evidence))
  ) {
    return [];
  }
  const name = nameOf({ etcd, member: findMemberOnHost(evidence) });
  const restore = distributionOf(etcd.installation).isContainer
    ? onThisHost('rescue', 'SNAPSHOT')
    : onThisHost('repair', '--from', 'SNAPSHOT');
  return [
    {
      severity: 'warning',
      code: 'missing-wal',
      link: 'none',
      subject: name,
      ...buildTitle(`the restore of ${name} may be undone`, 'etcd has started with another WAL'),
      why: 'etcd applies the writes in that WAL to the restored data, including deletions',
      evidence: safeText(
        `the restore has written its WAL to ${old.restoredWal}, but etcd reads ${old.directory}`,
      ),
      next: [
        message`check the data. If it is wrong, restore the backup again, which drops all later writes: ${restore}`,
        message`if the data is right, put the unused WAL aside: ${hostCommand('mv', '-T', old.restoredWal, `${old.restoredWal}.unused`)}`,
      ],
    },
  ];
}

function describeFailure({ isRunning }: DownMember, cause: StartCause): string {
  if (cause.concerns === 'self-repair' || cause.isNoFailure || isPending(cause)) {
    return 'is down';
  }
  return isRunning || isFrozenOrBlocked(cause) ? 'does not serve' : 'does not start';
}

function describeClusterImpact(evidence: ClusterEvidence, down: DownMember): string {
  if (isAlone(evidence, down)) {
    return 'it is the only voting member, so the cluster is down';
  }
  return findNewerEntryCrash(evidence)?.isSeen === true
    ? 'an upgrade loses nothing, so the cluster needs no recovery'
    : describeImpact(evidence, down, hasQuorum(evidence));
}

function describeConsequence(
  evidence: ClusterEvidence,
  down: DownMember,
  { lastRun }: StartEvidence,
): string {
  const { failures, restarts = 0 } = lastRun ?? {};
  const count = failures?.count ?? 0;
  const impact = describeClusterImpact(evidence, down);
  // The kubelet keeps the logs of two runs, so its own count may be far higher.
  const total = restarts > count ? `, of ${formatCount(restarts, 'restart')} in all` : '';
  return count > 1 ? `the last ${count} starts have failed${total}; ${impact}` : impact;
}

/** The step that brings the member back once its configuration and its host are right, or a note that none is needed. */
function suggestRemedy(evidence: ClusterEvidence, down: DownMember): Sequel | undefined {
  switch (findWayBack(evidence, down)) {
    case 'identify':
      return triageAgain;
    case 'choose-cluster':
      return suggestWithoutQuorum(evidence, '');
    case 'wait':
      return { note: 'leave the manifest and the data as they are' };
    case 'resume':
      return { note: 'the member needs no restart' };
    case 'first-start':
      return hasOwnStart(down) ? suggestAfterCorrection(evidence, down) : suggestFirstStart(down);
    case 'choose-data':
      return suggestNewData(evidence, down);
    case 'join':
      // The correction of a wrong member list offers the join itself.
      return (down.causes.some(needsReplacementData) ? suggestNewData : suggestAfterCorrection)(
        evidence,
        down,
      );
    case 'recover':
      return suggestBootstrap(evidence, down) ?? suggestRescue(evidence, down);
    case 'start':
      return (
        adviseWhileRunning(evidence, down) ??
        suggestBootstrap(evidence, down) ??
        suggestAfterCorrection(evidence, down)
      );
  }
}

type Sequel = Partial<Advice> & { readonly note?: Text };

const hasOwnStart = ({ causes, etcd }: DownMember): boolean =>
  causes.some((cause) => includesStart(cause, etcd));

function adviseWhileRunning(evidence: ClusterEvidence, down: DownMember): Sequel | undefined {
  if (down.isRunning && down.causes.every(needsNoRestart)) {
    return { note: `do not restart ${nameOf(down)}, because its start would begin again` };
  }
  const mayRestart = down.isRunning && listSafeStartCommands({ ...down, causes: [] }).length > 0;
  return mayRestart && down.causes.every(({ concerns }) => concerns === 'unknown')
    ? { note: appendRestart('unless it is making progress, restart it', evidence) }
    : undefined;
}

function suggestAfterCorrection(evidence: ClusterEvidence, down: DownMember): Advice | undefined {
  if (waitsForKubelet(down) && findMemberToStop(evidence) === undefined) {
    return { next: `restart the kubelet, which starts ${nameOf(down)}` };
  }
  if (
    down.etcd.parkedManifest === undefined &&
    down.causes.every((cause) => includesStart(cause, down.etcd))
  ) {
    return undefined;
  }
  return suggestStart(evidence, down);
}

function suggestNewData(evidence: ClusterEvidence, down: DownMember): Advice {
  const rejoin = suggestRejoin(evidence, down);
  // The member would get the downgrade again with the data of the others.
  return down.causes.some(({ id }) => id === 'downgrade-enabled')
    ? joinAdvice(cancelOldDowngrade, rejoin)
    : rejoin;
}

const waitsForKubelet = ({ causes, isRunning, etcd }: DownMember): boolean =>
  causes.some(isOfKubelet) && (isRunning || distributionOf(etcd.installation).isManaged);

const suggestFirstStart = (down: DownMember): Advice => ({
  next: `start ${nameOf(down)}, which gets its data from the other members`,
  commands: listStartCommands({ ...down.etcd, needsReload: needsReloadBeforeStart(down) }, 'down'),
});

/** Only the operator knows whether the cluster is new, so this start has a condition, and `repair` does not run it. */
function suggestBootstrap(evidence: ClusterEvidence, down: DownMember): Advice | undefined {
  const hasOtherData = down.causes.some(({ id }) => hasCauseTrait(id, 'about-other-data'));
  if (down.past !== 'never-started' || hasQuorum(evidence) || hasOtherData || hasOwnStart(down)) {
    return undefined;
  }
  const etcd = { ...down.etcd, needsReload: needsReloadBeforeStart(down) };
  const next = describeConditionalStart(evidence, { ...down, etcd });
  return next === undefined ? undefined : { next };
}

function suggestStart(evidence: ClusterEvidence, down: DownMember): Advice {
  const leadsToData = down.causes.some((cause) => 'leadsToData' in cause);
  // The correction of a start limit has this step already.
  const isReset = down.causes.some(({ id }) => id === 'start-limit');
  const etcd = { ...down.etcd, needsReload: needsReloadBeforeStart(down) };
  if (down.data === 'empty' && !hasQuorum(evidence) && down.causes.every(lastsUntilStart)) {
    return suggestRecover(
      message`${describeEmptyStart(evidence, { ...down, etcd })}. If its data is lost, the recover command shows how to recover the cluster`,
    );
  }
  const commands = listSafeStartCommands({
    ...down,
    etcd,
    causes: [],
    ...(leadsToData && { data: 'intact' }),
  }).filter((command) => !(isReset && controlsWith(command, 'reset-failed')));
  if (
    commands.length === 0 ||
    down.causes.some(isUnmounted) ||
    (down.causes.some(isMisdirected) && !leadsToData)
  ) {
    return {
      next: 'run triage again before you start the member',
      commands: [onExamined('triage')],
    };
  }
  return down.causes.every(({ concerns }) => concerns === 'self-repair')
    ? {
        next: message`etcd repairs this damage by itself, so do not delete any file: ${describeStart(evidence, down)}`,
        commands,
      }
    : {
        next: message`${down.isRunning ? message`restart${markRestart()}` : 'start'} ${nameOf(down)}, and leave its data as it is`,
        commands,
      };
}

/** The operator may correct a setting in the unit. A correction that reloads the units itself needs no second reload. */
function needsReloadBeforeStart({ etcd, causes }: DownMember): boolean {
  const corrections = causes.filter(hasCorrection);
  const mayEditUnit = (cause: StartCause): boolean =>
    cause.concerns === 'configuration' ? !isOfCertificate(cause) : unitSettingCauses.includes(cause.id);
  const hasReload = corrections
    .slice(-1)
    .flatMap((last) => describeCorrection(last, etcd).commands)
    .some((command) => controlsWith(command, 'daemon-reload'));
  return !hasReload && (etcd.needsReload === true || corrections.some(mayEditUnit));
}

const unitSettingCauses: readonly CauseId[] = ['open-files', 'out-of-memory', 'oom-killed', 'cannot-execute'];

/** Triage may not know the client URLs of the other members. `rejoin` asks their peer ports, and refuses without a leader. */
function describeEmptyStart(evidence: ClusterEvidence, down: DownMember): Text {
  const hasUnasked = evidence.members.some((each) => isInState(each, 'not-asked'));
  const start = describeStart(evidence, down);
  return hasUnasked && !isManagedCluster(evidence)
    ? message`${start}. If the data is lost and the others have a quorum, run ${onExamined('rejoin')} here`
    : start;
}

function suggestRescue(evidence: ClusterEvidence, down: DownMember): Advice {
  const name = nameOf(down);
  if (listBrokenVoterPaths(evidence).length > 0) {
    return { next: `leave the data of ${name} as it is, and ${repairPathFirst}` };
  }
  const walMove = listWalMoveCommands(down);
  if (walMove.length > 0) {
    return joinAdvice(buildStep('stop etcd, and move the WAL', ...walMove), triageAgain);
  }
  if (!isDamaged(down)) {
    const wait = message`leave ${name} as it is until the others have a quorum, then ${isManagedCluster(evidence) ? 'run triage again, which shows how to join it' : message`join it again: ${onExamined('rejoin')}`}`;
    return suggestRecover(
      message`${down.data === 'empty' ? describeEmptyStart(evidence, down) : wait}. If the quorum cannot come back, the recover command shows how to recover the cluster`,
    );
  }
  // The kubelet keeps restarting etcd. If etcd starts during the rescue, the rescue cannot replace the data, so etcd is
  // stopped first.
  const isRetried = supervisorOf(down.etcd).manifest !== undefined && !down.causes.some(hasCorrection);
  return isAlone(evidence, down) && !distributionOf(down.etcd.installation).isManaged
    ? {
        next: 'do not delete any file. Rescue the data: the rescue command shows what can be recovered, asks for confirmation, and keeps the damaged files',
        commands: [...(isRetried ? listStopCommands(down.etcd) : []), onExamined('rescue')],
      }
    : suggestRecover(
        `do not delete any file. If other members can form a quorum, start them, so that ${name} can get their data. The recover command shows these steps, and how to rescue the data if no quorum is possible`,
      );
}
