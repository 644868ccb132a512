import { type ByteString, sharedLength, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import type { GapTally } from '../../keyspace/history/log/gap-tally.js';
import type { Past } from '../../keyspace/history/log/past.js';
import { BeyondReachError, UnknownPastError } from '../../keyspace/history/log/past-errors.js';
import type { KeyRanges } from '../../keyspace/history/replay-revisions.js';
import { renderForCaller } from '../../messages/caller.js';
import { joinTexts, message, type Text } from '../../messages/message.js';
import { createKeysCommand, type EtcdscopeCommand, onExamined } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { describeMissingMembers, listStatuses } from '../../triage/evidence/cluster/responding-members.js';
import { findSharedPrefix, nameKey, selectKey } from '../edit/selection.js';
import { confirmationFor } from '../plans/confirmation.js';
import { checkHistory } from '../plans/effects/way-back.js';
import { describeOtherCluster } from '../plans/if-cluster.js';
import { type PlanResult, type RefusedPlan, refusePlan } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import type { UndoProof } from '../plans/undo-proof.js';
import type { KeySelection } from '../plans/undoable.js';
import { collectPlanEvidence } from '../prepare/prepare-plan.js';
import { type ChangeWork, createKeysStep, describeBatches } from './apply-changes.js';
import { sealedChangesMin } from './batch-seal.js';
import {
  type ChangeIdentity,
  findClusterOfRun,
  findLoggedRuns,
  type LoggedIdentity,
  type LoggedRun,
  listLoggedRuns,
} from './earlier-runs.js';
import { EndedLeases } from './ended-leases.js';
import { findRestore } from './find-restore.js';
import { type Inversion, invertChanges, toChange, type UndoneRun } from './invert-changes.js';
import type { KeyChange } from './key-change.js';
import { KeyGuard } from './key-guard.js';
import { LaterChanges, type Moments } from './later-changes.js';
import { PutTally } from './put-tally.js';
import { countSelected, type KeysPorts } from './read-keys.js';
import { type DeletionWatch, watchDeletions } from './watch-deletions.js';

/** A change as it was planned at a revision. */
export interface PlannedChange<Identity = ChangeIdentity> {
  readonly identity: Identity;
  /** All keys that it may have changed. The user may read them. */
  readonly parts: readonly KeySelection[];
  /** @param end the revision after the run */
  readonly list: (
    ports: KeysPorts,
    end?: number,
  ) => AsyncIterable<readonly KeyChange[]> | Iterable<readonly KeyChange[]>;
}

export interface UndoRequest extends PlannedChange<LoggedIdentity> {
  /** The revision of the run's plan. */
  readonly revision: number;
  readonly bypasses: boolean;
  /** The cluster id that the command names. */
  readonly cluster?: string | undefined;
  readonly allowsOtherCluster?: boolean;
  /** Without it, the audit log must have the run. */
  readonly proof?: UndoProof | undefined;
  /** True to take back a key that looks as the run left it, although another client may have changed it. */
  readonly allowsUnproven?: boolean;
  /** The command that asks for this undo. */
  readonly command?: EtcdscopeCommand | undefined;
}

const nouns = {
  put: 'put',
  delete: 'deletion',
  copy: 'copy',
  move: 'move',
  import: 'import',
  restore: 'undo',
} as const;

const getFirstKey = ({ parts }: UndoRequest): ByteString => parts[0]?.from ?? '';

/** Returns a key that the user may read. etcd refuses the empty key, with which a range of all keys begins. */
const getProbeKey = (request: UndoRequest): ByteString => getFirstKey(request) || '\0';

const readRevision = async ({ client, signal }: KeysPorts, request: UndoRequest): Promise<number> =>
  (await countSelected(client, selectKey(getProbeKey(request)), signal)).revision;

function advise(request: UndoRequest): Text {
  const { identity, revision } = request;
  const onKey = (name: string, ...rest: readonly string[]) =>
    createKeysCommand(name, [getFirstKey(request)], ...rest);
  switch (identity.change) {
    case 'put':
      return message`${onKey('history')} shows its changes. Regardless of later changes, ${onKey('put', '--from-revision', String(revision))} restores an old value, and del removes a new key`;
    case 'delete':
      return message`${onExamined('undelete')} restores the keys whose values are known, also from a snapshot`;
    case 'move':
      return message`${onExamined('mv', 'NEW_KEY', 'KEY')} moves the keys back, but not the values that they replaced`;
    case 'copy':
    case 'import':
      return message`${onExamined('diff', '--prefix', 'PREFIX', '--from', String(revision))} lists what changed, also from a snapshot`;
    case 'restore':
      return 'run the change again';
  }
}

function offerUnproven({ command }: UndoRequest): Text {
  const words = [...(command?.words ?? ['undo']), '--allow-unproven'];
  return message`if no other client has changed these keys, run ${onExamined(...words)}`;
}

/** The client and the reads continue in the WAL where etcd has compacted a revision. */
interface UndoPorts extends KeysPorts {
  readonly past: Past;
  readonly gaps: GapTally;
}

const namedKeysMax = 3;

/** @throws EtcdError */
export async function prepareUndo(
  ports: UndoPorts,
  request: UndoRequest,
  contextName: string,
): Promise<PlanResult> {
  const { revision, identity } = request;
  const rev = `rev ${formatNumber(revision)}`;
  const evidence = await collectPlanEvidence(ports);
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  const found = await findRun(ports, request, evidence.clusterId, evidence);
  if ('reason' in found) {
    return found;
  }
  const { proof, revisions, later } = found;
  const { now } = revisions;
  const undo = new Undo(request, found);
  const guard = new KeyGuard(await ports.client.auth.limits());
  const lack = await surveyPast(undo, ports, guard);
  if (lack !== undefined) {
    return refusePlan(
      message`the undo cannot read all keys as they were at ${rev}; ${advise(request)}. ${lack}`,
    );
  }
  const { puts, count } = undo;
  const shortfall = undo.describeShortfall();
  if (count === 0) {
    return shortfall === undefined
      ? { kind: 'needless', reason: explainNeedless(request, proof) }
      : refusePlan(shortfall);
  }
  const verdict = await guard.judge(ports, request.bypasses);
  if ('reason' in verdict) {
    return verdict;
  }
  const work: ChangeWork = {
    // A full database accepts deletions.
    identity: { change: puts.total === 0 ? 'delete' : 'restore' },
    revision: now,
    undoneRevision: revision,
    count,
    shortfall: shortfall && renderForCaller(shortfall),
    volume: puts.volume,
    leases: [...puts.leases],
    wayBack: { revision: ports.past.reach === undefined ? revision : now, isOnlyCopy: false },
    list: (running) => undo.list(running),
    ...(puts.created > 0 && {
      watchDeletions: (running) =>
        watchSincePlan({ ...running, client: ports.past.storedClient, past: ports.past }, request, now),
    }),
  };
  return {
    kind: 'plan',
    plan: {
      action: 'undo',
      title: `Undo the ${nouns[identity.change]} of ${formatCount(count, 'key')} after ${rev}`,
      happens: [
        `${formatCount(puts.created, 'key')} created again, ${formatNumber(puts.total - puts.created)} set back, ${formatNumber(puts.removed)} deleted.`,
        `Values and leases are taken from rev ${formatNumber(revisions.before)}. A key that is changed after rev ${formatNumber(now)} stays.${describeBatches(count, puts.removed > 0)}`,
      ],
      sameAs: [],
      checks: [
        ...(request.allowsUnproven === true && later.doubt !== undefined
          ? [cautionCheck(`this may take back another client's change, because ${later.doubt}`)]
          : []),
        ...(shortfall === undefined ? [] : [cautionCheck(shortfall)]),
        ...(verdict.isKubernetes
          ? [cautionCheck('this bypasses the API server: controllers act on each key')]
          : []),
      ],
      undo: `Run the ${nouns[identity.change]} again.`,
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
      steps: [createKeysStep(work, ports)],
      preview: puts.preview(),
    },
  };
}

/** Finds the revisions of the run, from the command and the audit log. */
async function findRun(
  ports: UndoPorts,
  request: UndoRequest,
  clusterId: bigint,
  evidence: ClusterEvidence,
): Promise<RefusedPlan | (UndoneRun & { readonly proof: UndoProof })> {
  const { revision, identity, allowsUnproven = false } = request;
  const log = await ports.readAuditLog();
  const other = findOtherCluster(request, log, clusterId);
  if (other !== undefined && request.allowsOtherCluster !== true) {
    return refusePlan(`${other}: check the context, or add --allow-other-cluster`);
  }
  const run = findLoggedRuns(log, clusterId, identity).find((each) => each.revision === revision);
  const known = chooseProof(request.proof, run);
  const proof = known ?? { writes: [], isComplete: false };
  const now = await readRevision(ports, request);
  const stored = { client: ports.past.storedClient, past: ports.past, signal: ports.signal };
  const restore = findRestore({
    planned: revision,
    proof,
    revision: now,
    statuses: listStatuses(evidence),
    otherClusterId: other === undefined ? undefined : clusterId,
    isCompacted: (await checkHistory(stored, revision, toBytes(getProbeKey(request)))).length > 0,
  });
  if (restore !== undefined) {
    return refusePlan(
      message`${restore}, so it may have been restored from a backup that lacks this ${nouns[identity.change]}; ${advise(request)}`,
    );
  }
  if (known === undefined && !allowsUnproven) {
    return refusePlan(
      message`neither --proof nor your audit log on this host shows that this ${nouns[identity.change]} was made; ${offerUnproven(request)}`,
    );
  }
  const revisions = findRevisionsAround(proof, revision, now);
  const runs = listLoggedRuns(log, clusterId);
  const later = new LaterChanges(stored, {
    ranges: coverParts(request.parts, !proof.isComplete),
    revisions,
    proof,
    runs,
    allowsUnproven,
  });
  return { proof, revisions, later, endedLeases: new EndedLeases(ports) };
}

/** Returns the revisions right before and right after the run, at which the undo compares the keys. */
function findRevisionsAround(proof: UndoProof, planned: number, now: number): Moments<number> {
  // The run may have written at any revision since its plan.
  if (!proof.isComplete) {
    return { before: planned, after: now, now };
  }
  const [first, last] = [proof.writes[0]?.[0], proof.writes.at(-1)?.[1]];
  // The run has written nothing.
  if (first === undefined || last === undefined) {
    return { before: planned, after: planned, now };
  }
  return { before: first - 1, after: last, now };
}

/** Chooses between the proof of the command and the proof of the audit log. Undefined if neither has a proof. */
function chooseProof(given: UndoProof | undefined, run: LoggedRun | undefined): UndoProof | undefined {
  if (given === undefined) {
    return run?.proof;
  }
  if (given.isComplete || run === undefined) {
    return given;
  }
  // The command was printed before the run's end, or had no room for all revisions. The audit log knows more, unless
  // it has another run that was planned at the same revision.
  const hasSameSeal = run.proof.seal === given.seal;
  const hasSameStart = run.proof.isComplete && run.proof.raft?.index === given.raft?.index;
  return hasSameSeal || hasSameStart ? run.proof : given;
}

async function watchSincePlan(
  ports: KeysPorts & Pick<UndoPorts, 'past'>,
  request: UndoRequest,
  after: number,
): Promise<DeletionWatch> {
  const { retry = (read) => read() } = ports;
  const newest = await retry(() => readRevision(ports, request));
  return watchDeletions(ports, coverParts(request.parts), { after, newest }, request.allowsUnproven === true);
}

/** Returns the beginning of a refusal if the command, or else the audit log, places the change on another cluster. */
function findOtherCluster(
  { cluster, revision, identity }: UndoRequest,
  log: string,
  clusterId: bigint,
): string | undefined {
  if (cluster !== undefined) {
    return describeOtherCluster(cluster, clusterId);
  }
  if (findLoggedRuns(log, clusterId, identity).some((run) => run.revision === revision)) {
    return undefined;
  }
  const logged = findClusterOfRun(log, revision, identity);
  return logged === undefined || logged === hexId(clusterId)
    ? undefined
    : `the audit log has this ${nouns[identity.change]} on cluster ${logged}, and cluster ${hexId(clusterId)} responds`;
}

/** Each range costs a watch, so more parts than this are replaced by their shared prefix. */
const rangesMax = 100;

/** @param readsSeals true if the order of a transaction's keys matters, which only a single watch shows */
function coverParts(parts: readonly KeySelection[], readsSeals = false): KeyRanges {
  const needsSeal = readsSeals && parts.filter(({ kind }) => kind === 'key').length >= sealedChangesMin;
  if (parts.length > rangesMax || needsSeal) {
    const shared = parts.map(findSharedPrefix).reduce((one, other) => one.slice(0, sharedLength(one, other)));
    return { prefixes: [shared], keys: [] };
  }
  const prefixes = [...new Set(parts.filter(({ kind }) => kind !== 'key').map(findSharedPrefix))];
  const keys = new Set(parts.filter(({ kind }) => kind === 'key').map(({ from }) => from));
  return {
    // Watches that overlap would deliver an event twice.
    prefixes: prefixes.filter((one) => !prefixes.some((other) => other !== one && one.startsWith(other))),
    keys: [...keys].filter((key) => !prefixes.some((prefix) => key.startsWith(prefix))),
  };
}

/** The revision of a request is the revision before its change, so the proof has to name the change's own. */
export function explainNeedless(
  { identity, revision }: Pick<UndoRequest, 'identity' | 'revision'>,
  { writes, isComplete }: UndoProof,
): string {
  const written = isComplete ? writes.at(-1)?.[1] : undefined;
  const when =
    written === undefined ? `after rev ${formatNumber(revision)}` : `at rev ${formatNumber(written)}`;
  return `the ${nouns[identity.change]} ${when} has left no change to undo`;
}

/**
 * A run names each key that it changes, so keys that the WAL never names do not matter.
 * @returns sentences about what the past lacks, or undefined if all keys were read
 */
async function surveyPast(undo: Undo, ports: UndoPorts, guard: KeyGuard): Promise<string | undefined> {
  try {
    await undo.survey(ports, guard);
  } catch (error) {
    if (error instanceof BeyondReachError || error instanceof UnknownPastError) {
      return error.message;
    }
    throw error;
  }
  return ports.gaps.keyCount === 0 ? undefined : ports.gaps.describe(namedKeysMax).join(' ');
}

/** Keys that stay as they are, for one reason. */
interface LeftOut {
  count: number;
  readonly first: ByteString;
}

type LeftOutReason = 'foreign' | 'unproven' | 'expired';

class Undo {
  readonly puts = new PutTally();
  /** The number of changes that can be undone. */
  count = 0;
  readonly #request: UndoRequest;
  readonly #run: UndoneRun;
  readonly #leftOut = new Map<LeftOutReason, LeftOut>();

  constructor(request: UndoRequest, run: UndoneRun) {
    this.#request = request;
    this.#run = run;
  }

  async survey(ports: KeysPorts, guard: KeyGuard): Promise<void> {
    let compared = 0;
    for await (const page of this.#invert(ports)) {
      for (const inversion of page) {
        const expired = await this.#findExpired(inversion);
        if (inversion.kept !== undefined) {
          this.#leaveOut(inversion.kept.verdict, inversion.kept.key);
        } else if (expired !== undefined) {
          this.#leaveOut('expired', expired);
        } else {
          this.#add(inversion, guard);
        }
      }
      compared += page.length;
      ports.onProgress?.(`compared ${formatCount(compared, 'key')}`);
    }
  }

  async *list(ports: KeysPorts): AsyncGenerator<readonly KeyChange[]> {
    for await (const page of this.#invert(ports)) {
      const changes: KeyChange[] = [];
      for (const inversion of page) {
        if (inversion.reverted.length > 0 && (await this.#findExpired(inversion)) === undefined) {
          changes.push(toChange(inversion));
        }
      }
      yield changes;
    }
  }

  describeShortfall(): Text | undefined {
    const reasons = {
      foreign: 'another client has changed it',
      unproven: this.#run.later.doubt,
      expired: 'its lease has ended',
    };
    const text = Array.from(
      this.#leftOut,
      ([reason, { count, first }]) =>
        `left as it is, because ${reasons[reason]}: ${nameKey(first)}${count === 1 ? '' : ` and ${formatCount(count - 1, 'more key')}`}`,
    ).join('; ');
    return this.#leftOut.has('unproven')
      ? joinTexts([text, '; ', offerUnproven(this.#request)])
      : text || undefined;
  }

  #invert(ports: KeysPorts): AsyncIterable<readonly Inversion[]> {
    return invertChanges(ports, this.#request.list(ports, this.#run.revisions.after), this.#run);
  }

  #add({ source, reverted }: Inversion, guard: KeyGuard): void {
    if (reverted.length > 0) {
      this.count += 1;
    }
    for (const { key, before, now } of reverted) {
      guard.add(key, (before ?? now)?.value);
      if (before === undefined) {
        this.puts.addRemoval(key);
      } else {
        this.puts.add({ change: { put: { ...before, key }, source: source ?? key }, found: now });
      }
    }
  }

  #leaveOut(reason: LeftOutReason, key: ByteString): void {
    const keys = this.#leftOut.get(reason) ?? { count: 0, first: key };
    keys.count += 1;
    this.#leftOut.set(reason, keys);
  }

  /** A lock or a registration without its lease would stay forever. */
  async #findExpired({ reverted }: Inversion): Promise<ByteString | undefined> {
    for (const { key, before } of reverted) {
      if (before !== undefined && (await this.#run.endedLeases.has(before.lease))) {
        return key;
      }
    }
    return undefined;
  }
}
