import type { ByteString } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import type { GapTally } from '../../keyspace/history/log/gap-tally.js';
import type { Past } from '../../keyspace/history/log/past.js';
import { BeyondReachError, UnknownPastError } from '../../keyspace/history/log/past-errors.js';
import { message, type Text } from '../../messages/message.js';
import { createKeysCommand, onExamined } from '../../messages/typed-command.js';
import { describeMissingMembers } from '../../triage/etcd/responding-members.js';
import { nameKey, selectKey } from '../edit/selection.js';
import { confirmationFor } from '../plans/confirmation.js';
import { type PlanCheck, type PlanResult, refusePlan } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import { collectPlanEvidence } from '../prepare/prepare-plan.js';
import { type ChangeWork, createKeysStep, describeBatches } from './apply-changes.js';
import {
  type ChangeIdentity,
  findClusterOfRun,
  findLoggedRuns,
  type LoggedIdentity,
  type LoggedRun,
} from './earlier-runs.js';
import { isLeaseAlive } from './former-leases.js';
import { type Inversion, invertChanges, type Moments, toChanges } from './invert-changes.js';
import type { KeyChange } from './key-change.js';
import { KeyGuard } from './key-guard.js';
import { PutTally } from './put-tally.js';
import { countSelected, type KeysPorts } from './read-keys.js';

interface RunEnd {
  readonly revision: number;
  /** True if the audit log has both the revision of the plan and this revision. */
  readonly isExact: boolean;
}

/** A change as it was planned at a revision. */
export interface PlannedChange<Identity = ChangeIdentity> {
  readonly identity: Identity;
  /** A key that the user may read, to ask for the cluster's revision. */
  readonly firstKey: ByteString;
  /** True for a put or del of one key. Its revision may come from a dry run before the logged run. */
  readonly isSingle?: boolean;
  readonly list: (
    ports: KeysPorts,
    end?: RunEnd,
  ) => AsyncIterable<readonly KeyChange[]> | Iterable<readonly KeyChange[]>;
}

export interface UndoRequest extends PlannedChange<LoggedIdentity> {
  /** The revision of the run's plan. */
  readonly revision: number;
  readonly bypasses: boolean;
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

function advise({ identity, firstKey, revision }: UndoRequest): Text {
  const onKey = (name: string, ...rest: readonly string[]) => createKeysCommand(name, [firstKey], ...rest);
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
  const now = (await countSelected(ports.client, selectKey(request.firstKey || '\0'), ports.signal)).revision;
  if (revision > now) {
    return refusePlan(
      `the cluster is at rev ${formatNumber(now)}, before ${rev}: check the revision and the cluster`,
    );
  }
  const log = await ports.readAuditLog();
  const runs = findLoggedRuns(log, evidence.clusterId, identity);
  const exact = runs.find((each) => each.revision === revision);
  const other = exact === undefined ? findClusterOfRun(log, revision, identity) : undefined;
  if (other !== undefined && other !== hexId(evidence.clusterId) && request.allowsOtherCluster !== true) {
    return refusePlan(
      `the audit log has this ${nouns[identity.change]} on cluster ${other}, and cluster ${hexId(evidence.clusterId)} responds: check the context, or add --allow-other-cluster`,
    );
  }
  const run =
    exact ?? runs.find((each) => request.isSingle && each.revision > revision && each.applied !== 0);
  if (identity.change === 'put' && run === undefined && other === undefined) {
    return refusePlan(
      message`your audit log on this host lacks this put, so it cannot be told from another client's write; ${advise(request)}`,
    );
  }
  const next = runs.find((each) => each.revision > (run?.revision ?? revision));
  const after = Math.min(run?.lastRevision ?? next?.revision ?? now, now);
  const undo = new Undo(request, { before: revision, after, now }, after === exact?.lastRevision);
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
  const work: ChangeWork = {
    // A full database accepts deletions.
    identity: { change: puts.total === 0 ? 'delete' : 'restore' },
    revision: now,
    undoneRevision: revision,
    count,
    shortfall,
    volume: puts.volume,
    leases: [...puts.leases],
    wayBack: { revision: ports.past.reach === undefined ? revision : now, isOnlyCopy: false },
    list: (running) => undo.list(running),
  };
  return {
    kind: 'plan',
    plan: {
      action: 'undo',
      title: `Undo the ${nouns[identity.change]} of ${formatCount(undo.reverted, 'key')} after ${rev}`,
      happens: [
        `${formatCount(puts.created, 'key')} created again, ${formatNumber(puts.total - puts.created)} set back, ${formatNumber(puts.removed)} deleted.`,
        `Values and leases are taken from ${rev}. A key that is written after rev ${formatNumber(now)} stays.${describeBatches(count)}`,
      ],
      sameAs: [],
      checks: [
        ...checkAuthor(run, undo.applied, after),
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

/** Another client may have made a change that the run would have made, too. */
function checkAuthor(run: LoggedRun | undefined, found: number, after: number): readonly PlanCheck[] {
  if (run?.applied === undefined) {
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
  /** The number of changes of the run that were found. `reverted` is the number of them that can be undone. */
  applied = 0;
  reverted = 0;
  /** The number of changes that the undo makes. */
  count = 0;
  readonly #request: UndoRequest;
  readonly #revisions: Moments<number>;
  readonly #end: RunEnd;
  readonly #leases = new Map([[0n, true]]);
  readonly #leftOut = new Map<string, LeftOut>();

  constructor(request: UndoRequest, revisions: Moments<number>, isEndExact: boolean) {
    this.#end = { revision: revisions.after, isExact: isEndExact };
    this.#request = request;
    this.#revisions = revisions;
  }

  async survey(ports: KeysPorts, guard: KeyGuard): Promise<void> {
    let compared = 0;
    for await (const page of invertChanges(ports, this.#request.list(ports, this.#end), this.#revisions)) {
      for (const inversion of page) {
        this.applied += Number(inversion.wasApplied);
        const expired = await this.#findExpired(ports, inversion);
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
    for await (const page of invertChanges(ports, this.#request.list(ports, this.#end), this.#revisions)) {
      yield page
        .filter(({ reverted }) => reverted.every(({ before }) => this.#leases.get(before?.lease ?? 0n)))
        .flatMap(({ reverted }) => toChanges(reverted));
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
    this.reverted += Math.sign(reverted.length);
    this.count += toChanges(reverted).length;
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
  async #findExpired(ports: KeysPorts, { reverted }: Inversion): Promise<ByteString | undefined> {
    for (const { key, before: { lease } = { lease: 0n } } of reverted) {
      this.#leases.set(lease, this.#leases.get(lease) ?? (await isLeaseAlive(ports, lease)));
      if (this.#leases.get(lease) === false) {
        return key;
      }
    }
    return undefined;
  }
}
