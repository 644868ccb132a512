import { formatList } from '../../../base/text/format-list.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { memberLabel } from '../cluster/responding-members.js';
import { createMountCause } from '../disk/mounts.js';
import { chainFacts } from '../facts.js';
import { findLocal, findMemberOnHost } from '../host/own-member.js';
import { listBrokenPaths } from '../peers/broken-paths.js';
import { listPeerLists, listReachedMembers } from '../peers/responses.js';
import {
  hasCorrection,
  isMisdirected,
  isPending,
  mayBeOtherMember,
  needsReplacementData,
  type StartCause,
} from './cause.js';
import { createUnknownCause } from './last-lines.js';
import {
  describeJoinObstacle,
  findBootstrapMismatch,
  findJoinMismatch,
  findRejection,
  lacksOnlyAddition,
  listWorkingVoters,
} from './member-list.js';
import { findAddition, judgeMemberPast } from './member-past.js';
import { type ClusterFact, checkWitnesses, type Dismissal, type FactChecks } from './witness.js';

/**
 * The content of a member's data directory. `other-cluster` and `unlisted` are data that the cluster which responds
 * does not accept. `ahead` has revisions that the cluster never had.
 */
export type DataState = 'intact' | 'empty' | 'unreadable' | 'other-cluster' | 'unlisted' | 'ahead';

/** The causes that a comparison of the data directory with the responding cluster proves. */
const refusals: Readonly<Partial<Record<DataState, Pick<StartCause, 'id' | 'title'>>>> = {
  empty: { id: 'empty-directory', title: 'its data directory is empty' },
  'other-cluster': { id: 'other-cluster', title: 'it has the data of another cluster' },
  unlisted: { id: 'removed-member', title: 'it was removed from the cluster' },
};

/** These causes result from a start on the empty mount point, and disappear once the volume is mounted. */
const missingMountSymptoms = [
  'wrong-owner',
  'member-list',
  'initial-cluster',
  'peers-unreachable',
  'unit-sandbox',
];

const wrongDirectorySymptoms = [...missingMountSymptoms, 'read-only-directory'];

/** If the peers reject this host's connections, the log shows only these symptoms. */
const rejectionSymptoms = ['peers-unreachable', 'start-pending'];

/** True if the cluster has not seen this host's member run. */
const isUnseen = (evidence: ClusterEvidence): boolean =>
  findMemberOnHost(evidence) === undefined || findAddition(evidence) !== undefined;

const isRefusal = ({ id }: StartCause): boolean => Object.values(refusals).some((each) => each.id === id);

/**
 * Returns the causes that hold in this cluster, in the order in which they are corrected: the data comes last.
 * Empty when this host was not examined.
 * @param describeData says what the data directory has, as the evidence of a refusal
 */
export function selectCauses(
  evidence: ClusterEvidence,
  data: DataState,
  describeData: () => string,
): readonly StartCause[] {
  const { membership } = evidence;
  const local = findLocal(evidence);
  if (local?.start === undefined) {
    return [];
  }
  const { causes: standing, dismissed } = checkAgainstCluster(evidence, data !== 'empty');
  // The finding about the quorum reports a member that waits for it.
  const causes = standing.filter(({ id }) => id !== 'no-quorum');
  // A start that is known to fail is not worth the wait.
  const mayStart =
    data === 'intact' &&
    local?.isListening !== true &&
    local?.start?.causes.every(
      (cause) => isPending(cause) || ['unknown', 'self-repair'].includes(cause.concerns),
    );
  const isNew = data === 'empty' && isUnseen(evidence);
  const rejection = findRejection(evidence, isNew);
  const found = rejection
    ? [...causes.filter(({ id }) => !rejectionSymptoms.includes(id)), rejection]
    : causes;
  const corrections = found.filter(
    (cause) => hasCorrection(cause) && cause.concerns !== 'unknown' && (!isPending(cause) || mayStart),
  );
  const beforeData = selectBeforeData(corrections);
  if (beforeData !== undefined) {
    return beforeData;
  }
  const absent = findValue(local?.absentMounts) ?? [];
  if (
    absent.length > 0 &&
    ((data !== 'intact' && data !== 'unreadable') ||
      local?.start?.causes.some((cause) => needsReplacementData(cause) && !isRefusal(cause)))
  ) {
    return [createMountCause(absent, describeData())];
  }
  const ofFirstStart = isNew
    ? selectJoinCauses(evidence, corrections, describeData)
    : selectBootstrapCauses(evidence, corrections);
  if (ofFirstStart !== undefined) {
    return ofFirstStart;
  }
  const refusal = membership.known ? refusals[data] : undefined;
  if (refusal !== undefined) {
    const logged = local?.start?.causes.find(({ id }) => id === refusal.id)?.evidence;
    const facts = logged === undefined ? describeData() : chainFacts(describeData(), '. Its log: ', logged);
    // A member that has run and lost its data cannot join by its flags: with correct flags, it panics at the
    // first heartbeat.
    const moot = isUnseen(evidence) ? [] : ['member-list'];
    return [
      ...corrections.filter(({ id }) => !moot.includes(id)),
      { ...refusal, concerns: 'membership', evidence: facts },
    ];
  }
  // The comparison with the responding cluster has found no refusal, and an empty directory has no damage.
  const damages = causes
    .filter((cause) => needsReplacementData(cause) && !(membership.known && isRefusal(cause)))
    .filter(({ id }) => data !== 'empty' || id === 'empty-directory');
  const known = [...corrections, ...damages];
  const rest = causes.filter(({ concerns }) => concerns === 'unknown' || concerns === 'self-repair');
  return [known, rest].find(({ length }) => length > 0) ?? explainRunning(evidence, dismissed);
}

/** Returns the causes if the data cannot be judged before they are corrected. */
function selectBeforeData(corrections: readonly StartCause[]): readonly StartCause[] | undefined {
  // Without its volume, the directory says nothing about the member's real data.
  if (corrections.some(({ id }) => id === 'unmounted-directory')) {
    return corrections.filter(({ id }) => !missingMountSymptoms.includes(id));
  }
  if (corrections.some(isMisdirected)) {
    return corrections.filter(({ id }) => !wrongDirectorySymptoms.includes(id));
  }
  return corrections.some(mayBeOtherMember) ? corrections.filter(mayBeOtherMember) : undefined;
}

/** Explains a member that runs, and does not serve although the others have a quorum. */
function explainRunning(evidence: ClusterEvidence, dismissed: readonly Dismissal[]): readonly StartCause[] {
  const local = findLocal(evidence);
  // A broken path to a voter is the better explanation.
  const isCutOff = listBrokenPaths(evidence).some(({ member }) => !member.isLearner);
  if (!evidence.quorumRead.known || local?.isListening !== true || isCutOff) {
    return [];
  }
  const transfer = local?.start?.lastRun?.snapshotTransfer;
  if (transfer === undefined) {
    return dismissed.every(({ isOutdated }) => isOutdated)
      ? []
      : [createUnknownCause(local?.start?.lastRun, dismissed)];
  }
  return [
    {
      id: 'no-quorum',
      concerns: 'host',
      title: 'it is still receiving a snapshot from the leader',
      evidence: transfer,
      details: { kind: 'snapshot-transfer' },
      needsNoRestart: true,
    },
  ];
}

/** The mismatch of the cluster ids in the log is only a symptom of different lists. */
function selectBootstrapCauses(
  evidence: ClusterEvidence,
  corrections: readonly StartCause[],
): readonly StartCause[] | undefined {
  const mismatch = findBootstrapMismatch(evidence);
  return mismatch && [...corrections, mismatch];
}

/** Returns the causes if they explain why a new member has not joined. Its empty directory is then no fault. */
function selectJoinCauses(
  evidence: ClusterEvidence,
  corrections: readonly StartCause[],
  describeData: () => string,
): readonly StartCause[] | undefined {
  if (describeJoinObstacle(evidence) && corrections.some(({ id }) => id === 'peers-unreachable')) {
    return corrections;
  }
  const mismatch = findJoinMismatch(evidence, corrections);
  if (mismatch !== undefined) {
    return [...corrections.filter(({ id }) => id !== mismatch.id), mismatch];
  }
  if (lacksOnlyAddition(evidence)) {
    return [
      ...corrections.filter(({ id }) => id !== 'member-list'),
      {
        id: 'empty-directory',
        concerns: 'membership',
        title: 'it is not in the member list',
        evidence: ['its --initial-cluster has the listed members and itself', describeData()],
      },
    ];
  }
  if (judgeMemberPast(evidence) !== 'added') {
    return undefined;
  }
  // A peer that has just returned its member list refutes the log.
  const isReached = listPeerLists(evidence).length > 0;
  return [
    ...corrections.filter(({ id }) => !(isReached && id === 'peers-unreachable')),
    {
      id: 'empty-directory',
      concerns: 'membership',
      title: 'it was added, and has not joined yet',
      evidence: ['the other members list it as unstarted', describeData()],
      isNoFailure: true,
    },
  ];
}

/**
 * Checks log lines against the responses of the other members.
 * @param hasData false if the data directory of this host's member is empty
 */
export function checkAgainstCluster(evidence: ClusterEvidence, hasData: boolean) {
  const { quorumRead, membership } = evidence;
  const start = findLocal(evidence)?.start;
  const hasQuorum = quorumRead.known;
  const working = listWorkingVoters(evidence).map(memberLabel);
  const checks: FactChecks<ClusterFact, StartCause> = {
    'no-quorum': () =>
      hasQuorum
        ? {
            reason: `${formatList(working) || 'the other members'} ${working.length === 1 ? 'has' : 'have'} a quorum`,
          }
        : undefined,
    // etcd logs the same errors about the certificates of its peers and its clients. If the others work together and
    // refuse this host, the fault is here, even if its files agree with each other.
    'fault-is-local': () =>
      start?.hasValidPeerCertificate === true && (!hasQuorum || listReachedMembers(evidence).length > 0)
        ? { reason: 'the peer certificate of this host is valid, so the line is about a peer or a client' }
        : undefined,
    // A healthy member also logs a cluster id mismatch if the other side is wrong. If a cluster responds, the comparison
    // of the data directory with that cluster decides.
    'data-is-refused': (_, { id }) =>
      membership.known || (id === 'empty-directory') === hasData
        ? { reason: 'its data directory does not show that', isOutdated: true }
        : undefined,
  };
  return checkWitnesses(start?.causes ?? [], checks);
}
