import { type ByteString, sharedLength } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import type { GapTally } from '../../keyspace/history/log/gap-tally.js';
import type { Past } from '../../keyspace/history/log/past.js';
import { BeyondReachError, UnknownPastError } from '../../keyspace/history/log/past-errors.js';
import type { KeyRanges } from '../../keyspace/history/replay-revisions.js';
import { message, type Text } from '../../messages/message.js';
import { createKeysCommand, onExamined } from '../../messages/typed-command.js';
import { describeMissingMembers } from '../../triage/etcd/responding-members.js';
import { findSharedPrefix, type KeySelection, nameKey, selectKey } from '../edit/selection.js';
import { confirmationFor } from '../plans/confirmation.js';
import { describeOtherCluster } from '../plans/if-cluster.js';
import { type PlanCheck, type PlanResult, type RefusedPlan, refusePlan } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import { collectPlanEvidence } from '../prepare/prepare-plan.js';
import { type ChangeWork, createKeysStep, describeBatches } from './apply-changes.js';
import {
  type ChangeIdentity,
  findClusterOfRun,
  findLoggedRuns,
  type LoggedIdentity,
  type LoggedRun,
  listLoggedRuns,
} from './earlier-runs.js';
import { EndedLeases } from './former-leases.js';
import { type Inversion, invertChanges, toChange, type UndoneRun } from './invert-changes.js';
import type { KeyChange } from './key-change.js';
import { KeyGuard } from './key-guard.js';
import { describeContentCheck, LaterChanges, missingRun } from './later-changes.js';
import { PutTally } from './put-tally.js';
import { countSelected, type KeysPorts } from './read-keys.js';
import { type DeletionWatch, watchDeletions } from './watch-deletions.js';

interface RunEnd {
  readonly revision: number;
  /** True if the audit log has both the revision of the plan and this revision. */
  readonly isExact: boolean;
}

/** A change as it was planned at a revision. */
export interface PlannedChange<Identity = ChangeIdentity> {
  readonly identity: Identity;
  /** All keys that it may have changed. The user may read them. */
  readonly parts: readonly KeySelection[];
  /** True for a put or del of one key whose revision may come from a dry run before the logged run. */
  readonly isSingle?: boolean;
  /** The revision that a put has made, if the command names it. */
  readonly written?: number | undefined;
  readonly list: (
    ports: KeysPorts,
    end?: RunEnd,
  ) => AsyncIterable<readonly KeyChange[]> | Iterable<readonly KeyChange[]>;
}

export interface UndoRequest extends PlannedChange<LoggedIdentity> {
  /** The revision of the run's plan. */
  readonly revision: number;
  readonly bypasses: boolean;
  /** The cluster id that the command names. Not safe text. */
  readonly cluster?: string | undefined;
  readonly allowsOtherCluster?: boolean;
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

const readRevision = async ({ client, signal }: KeysPorts, request: UndoRequest): Promise<number> =>
  (await countSelected(client, selectKey(getFirstKey(request) || '\0'), signal)).revision;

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
  const found = await findRun(ports, request, evidence.clusterId);
  if ('reason' in found) {
    return found;
  }
  const {
    run,
    revisions: { after, now },
    later,
  } = found;
  const undo = new Undo(request, found, run?.revision === revision && after === run.lastRevision);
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
      ? { kind: 'needless', reason: explainNeedless(request, run) }
      : refusePlan(shortfall);
  }
  const verdict = await guard.judge(ports, request.bypasses);
  if ('reason' in verdict) {
    return verdict;
  }
  const doubt = later.lack ?? (run === undefined && identity.change !== 'put' ? missingRun : undefined);
  const work: ChangeWork = {
    // A full database accepts deletions.
    identity: { change: puts.total === 0 ? 'delete' : 'restore' },
    revision: now,
    undoneRevision: run?.revision ?? revision,
    count,
    shortfall,
    volume: puts.volume,
    leases: [...puts.leases],
    wayBack: { revision: ports.past.reach === undefined ? revision : now, isOnlyCopy: false },
    list: (running) => undo.list(running),
    ...(puts.created > 0 && {
      watchDeletions: (running) =>
        watchSincePlan({ ...running, client: ports.past.storedClient }, request, now),
    }),
  };
  return {
    kind: 'plan',
    plan: {
      action: 'undo',
      title: `Undo the ${nouns[identity.change]} of ${formatCount(count, 'key')} after ${rev}`,
      happens: [
        `${formatCount(puts.created, 'key')} created again, ${formatNumber(puts.total - puts.created)} set back, ${formatNumber(puts.removed)} deleted.`,
        `Values and leases are taken from ${rev}. A key that is changed after rev ${formatNumber(now)} stays.${describeBatches(count)}`,
      ],
      sameAs: [],
      checks: [
        ...(run === undefined ? checkUnloggedPut(request) : checkAuthor(run, undo.applied, after)),
        ...(doubt === undefined ? [] : [cautionCheck(describeContentCheck(doubt))]),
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

/** Finds the run in the audit log, or else the revisions between which it must lie. */
async function findRun(
  ports: UndoPorts,
  request: UndoRequest,
  clusterId: bigint,
): Promise<RefusedPlan | (UndoneRun & { readonly run: LoggedRun | undefined })> {
  const { revision, identity } = request;
  const log = await ports.readAuditLog();
  const other = findOtherCluster(request, log, clusterId);
  if (other !== undefined && request.allowsOtherCluster !== true) {
    return refusePlan(`${other}: check the context, or add --allow-other-cluster`);
  }
  const now = await readRevision(ports, request);
  if (revision > now) {
    return refusePlan(
      `the cluster is at rev ${formatNumber(now)}, before rev ${formatNumber(revision)}: check the revision and the cluster`,
    );
  }
  const runs = findLoggedRuns(log, clusterId, identity);
  const exact = runs.find((each) => each.revision === revision);
  const run =
    exact ?? runs.find((each) => request.isSingle && each.revision > revision && each.applied !== 0);
  const isPut = identity.change === 'put';
  const isLoggedElsewhere = other !== undefined && findClusterOfRun(log, revision, identity) !== undefined;
  if (isPut && request.isSingle && run === undefined && !isLoggedElsewhere) {
    return refusePlan(
      message`your audit log on this host lacks this put, so it cannot be told from another client's write; ${advise(request)}`,
    );
  }
  const next = runs.find((each) => each.revision > (run?.revision ?? revision));
  const end = request.written ?? run?.lastRevision;
  const latest = { before: revision, after: Math.min(end ?? next?.revision ?? now, now), now };
  const ranges = coverParts(request.parts);
  const stored = { client: ports.past.storedClient, signal: ports.signal };
  const subject = { ranges, revisions: latest, run, runs: listLoggedRuns(log, clusterId) };
  const later = new LaterChanges(stored, subject);
  // A put is guarded by the key's revision, so it can only be the key's first change after the plan.
  const first = isPut && end === undefined ? await later.findFirstRevision(getFirstKey(request)) : undefined;
  const after = Math.min(first ?? now, latest.after);
  return { run, revisions: { ...latest, after }, later, endedLeases: new EndedLeases(ports) };
}

async function watchSincePlan(ports: KeysPorts, request: UndoRequest, after: number): Promise<DeletionWatch> {
  const { retry = (read) => read() } = ports;
  const newest = await retry(() => readRevision(ports, request));
  return watchDeletions(ports, coverParts(request.parts), { after, newest });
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
  const isHere = findLoggedRuns(log, clusterId, identity).some((run) => run.revision === revision);
  const logged = isHere ? undefined : findClusterOfRun(log, revision, identity);
  return logged === undefined || logged === hexId(clusterId)
    ? undefined
    : `the audit log has this ${nouns[identity.change]} on cluster ${logged}, and cluster ${hexId(clusterId)} responds`;
}

/** Each range costs a watch, so more parts than this are replaced by their shared prefix. */
const rangesMax = 100;

function coverParts(parts: readonly KeySelection[]): KeyRanges {
  if (parts.length > rangesMax) {
    const shared = parts.map(findSharedPrefix).reduce((one, other) => one.slice(0, sharedLength(one, other)));
    return { prefixes: [shared], keys: [] };
  }
  const prefixes = [...new Set(parts.filter(({ kind }) => kind !== 'key').map(findSharedPrefix))];
  return {
    // Watches that overlap would deliver an event twice.
    prefixes: prefixes.filter((one) => !prefixes.some((other) => other !== one && one.startsWith(other))),
    keys: [...new Set(parts.filter(({ kind }) => kind === 'key').map(({ from }) => from))],
  };
}

/** The revision of a request is the revision before its change, so the audit log has to name the change's own. */
export function explainNeedless(
  { identity, revision }: Pick<UndoRequest, 'identity' | 'revision'>,
  run: Pick<LoggedRun, 'applied' | 'lastRevision'> | undefined,
): string {
  const written = run?.applied ? run.lastRevision : undefined;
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

/** Only `--allow-other-cluster` lets a put be undone that neither the command nor the audit log proves. */
function checkUnloggedPut({ identity, written }: UndoRequest): readonly PlanCheck[] {
  const text = "your audit log has this put on another cluster, so this may undo another client's write";
  return identity.change === 'put' && written === undefined ? [cautionCheck(text)] : [];
}

/** Another client may have made a change that the run would have made, too. */
function checkAuthor(run: LoggedRun, found: number, after: number): readonly PlanCheck[] {
  if (run.applied === undefined) {
    return [
      cautionCheck(
        `this host's audit log does not say where that run ended: if another client made the same change to a key up to rev ${formatNumber(after)}, that is undone, too`,
      ),
    ];
  }
  const counts = `that run changed ${formatCount(run.applied, 'key')}, and ${formatNumber(found)} changed in that way while it ran`;
  if (found === run.applied) {
    return [];
  }
  return [
    cautionCheck(
      found > run.applied
        ? `${counts}: another client's changes are undone, too`
        : `${counts}: the rest was changed again, or is not in this command`,
    ),
  ];
}

/** Keys that stay as they are, for one reason. */
interface LeftOut {
  count: number;
  readonly first: ByteString;
}

class Undo {
  readonly puts = new PutTally();
  /** The number of changes of the run that were found. */
  applied = 0;
  /** The number of them that can be undone. */
  count = 0;
  readonly #request: UndoRequest;
  readonly #run: UndoneRun;
  readonly #end: RunEnd;
  readonly #leftOut = new Map<string, LeftOut>();

  constructor(request: UndoRequest, run: UndoneRun, isEndExact: boolean) {
    this.#end = { revision: run.revisions.after, isExact: isEndExact };
    this.#request = request;
    this.#run = run;
  }

  async survey(ports: KeysPorts, guard: KeyGuard): Promise<void> {
    let compared = 0;
    for await (const page of invertChanges(ports, this.#request.list(ports, this.#end), this.#run)) {
      for (const inversion of page) {
        this.applied += Number(inversion.wasApplied);
        const expired = await this.#findExpired(inversion);
        if (inversion.foreign !== undefined) {
          this.#leaveOut('another client has changed it', inversion.foreign);
        } else if (expired !== undefined) {
          this.#leaveOut('its lease has ended', expired);
        } else {
          this.#add(inversion, guard);
        }
      }
      compared += page.length;
      ports.onProgress?.(`compared ${formatCount(compared, 'key')}`);
    }
  }

  async *list(ports: KeysPorts): AsyncGenerator<readonly KeyChange[]> {
    for await (const page of invertChanges(ports, this.#request.list(ports, this.#end), this.#run)) {
      const changes: KeyChange[] = [];
      for (const inversion of page) {
        if (inversion.reverted.length > 0 && (await this.#findExpired(inversion)) === undefined) {
          changes.push(toChange(inversion));
        }
      }
      yield changes;
    }
  }

  describeShortfall(): string | undefined {
    const texts = Array.from(
      this.#leftOut,
      ([reason, { count, first }]) =>
        `left as it is, because ${reason}: ${nameKey(first)}${count === 1 ? '' : ` and ${formatCount(count - 1, 'more key')}`}`,
    );
    return texts.join('; ') || undefined;
  }

  #add({ source, reverted }: Inversion, guard: KeyGuard): void {
    this.count += Math.sign(reverted.length);
    for (const { key, before, now } of reverted) {
      guard.add(key, (before ?? now)?.value);
      if (before === undefined) {
        this.puts.addRemoval(key);
      } else {
        this.puts.add({ change: { put: { ...before, key }, source: source ?? key }, found: now });
      }
    }
  }

  #leaveOut(reason: string, key: ByteString): void {
    const keys = this.#leftOut.get(reason) ?? { count: 0, first: key };
    keys.count += 1;
    this.#leftOut.set(reason, keys);
  }

  /** A lock or a registration without its lease would stay forever. */
  async #findExpired({ reverted }: Inversion): Promise<ByteString | undefined> {
    for (const { key, before: { lease } = { lease: 0n } } of reverted) {
      if (await this.#run.endedLeases.has(lease)) {
        return key;
      }
    }
    return undefined;
  }
}
