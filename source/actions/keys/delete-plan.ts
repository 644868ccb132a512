import { type ByteString, endOfKeys } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { joinTexts, message } from '../../messages/message.js';
import { comment } from '../../messages/script.js';
import { createKeysCommand, type EtcdscopeCommand, onExamined } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { describeMissingMembers } from '../../triage/evidence/cluster/responding-members.js';
import { hasAlarm } from '../../triage/evidence/cluster/storage.js';
import {
  describeMissing,
  describeSelection,
  findSharedPrefix,
  isSelected,
  type KeySet,
  listBypassFlag,
  listParts,
  listPrefixFlag,
  nameKey,
} from '../edit/selection.js';
import { confirmationFor } from '../plans/confirmation.js';
import { addVolumes, noWrites, type WriteVolume } from '../plans/effects/write-volume.js';
import {
  failedChecks,
  type MaintenancePlan,
  type PlanCheck,
  type PlanResult,
  refuseFile,
  refusePlan,
} from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import {
  checkSnapshot,
  describeSnapshot,
  planSnapshot,
  type SnapshotChoice,
} from '../plans/snapshot-first.js';
import type { KeySelection } from '../plans/undoable.js';
import { chooseSnapshot, collectHostEvidence } from '../prepare/prepare-plan.js';
import { type ChangeWork, createKeysStep, describeBatches } from './apply-changes.js';
import { describeUndo } from './describe-undo.js';
import { measureChange } from './key-change.js';
import { KeyGuard } from './key-guard.js';
import { createMarkedCommand } from './marked-operands.js';
import { countSelected, type KeysPorts, scanSelected } from './read-keys.js';
import { type Witness, witnessesMax } from './run-witnesses.js';
import type { PlannedChange } from './undo-plan.js';

/** The keys that a deletion finds. */
export interface CountedDeletion {
  readonly kind: 'counted';
  readonly selection: KeySet;
  /** The parts of the selection that have keys. */
  readonly found: readonly KeySelection[];
  readonly revision: number;
  readonly count: number;
  /** The last revision at which one of them was written. */
  readonly lastWritten: number;
  /** All keys in pages. Undefined if they are too many to keep, so that the run lists them again. */
  readonly pages: readonly (readonly ByteString[])[] | undefined;
  /** The last keys. */
  readonly witnesses: readonly Witness[];
  readonly volume: WriteVolume;
  readonly isKubernetes: boolean;
  readonly isBypass: boolean;
  /** Known only for a single key. */
  readonly hasNoLease: boolean;
  /** The first keys and directories, with their numbers of keys. */
  readonly entries: ReadonlyMap<ByteString, number>;
}

/** From this many keys on, the operator is asked about a snapshot, and is told how to free their space. */
export const manyKeys = 1_000;

const entriesMax = 20;
/** The memory for the names of the keys, each with the overhead of a string. */
const keptBytesMax = 32_000_000;
const stringBytes = 32;

/**
 * Lists the keys at one revision.
 * @param sampledMax stops the listing after this many keys. If there are more, the result is good only for its count
 * @throws EtcdError
 */
export async function countDeletion(
  ports: KeysPorts,
  selection: KeySet,
  bypasses: boolean,
  sampledMax = Number.POSITIVE_INFINITY,
): Promise<CountedDeletion | PlanResult> {
  const { count, revision } = await countSelected(ports.client, selection, ports.signal);
  if (count === 0) {
    return { kind: 'needless', reason: describeMissing(selection) };
  }
  const guard = new KeyGuard(await ports.client.auth.limits());
  const entries = new Map<ByteString, number>();
  const listedMax = Math.max(entriesMax, listParts(selection).length);
  const found = new Set<KeySelection>();
  let [listed, lastWritten, volume, keptBytes] = [0, 0, noWrites, 0];
  let pages: ByteString[][] | undefined = [];
  let witnesses: readonly Witness[] = [];
  // From 3.7 on, etcd leaves the lease out of a keys-only range.
  const withValues = count === 1;
  let hasNoLease = withValues;
  for await (const page of scanSelected(ports, selection, { revision, withValues })) {
    // A page never spans two parts.
    const part = findPart(selection, page[0]?.key);
    if (part === undefined) {
      continue;
    }
    found.add(part);
    for (const { key, modRevision, lease } of page) {
      hasNoLease &&= lease === 0n;
      guard.add(key);
      keptBytes += key.length + stringBytes;
      volume = addVolumes(volume, measureChange({ remove: key }));
      lastWritten = Math.max(lastWritten, modRevision);
      countEntry(entries, findEntry(selection, part, key, count), listedMax);
    }
    // A refusal should not wait for a million keys.
    const early = listed === 0 && page.length < count ? await guard.judge(ports, bypasses) : undefined;
    if (early !== undefined && 'reason' in early) {
      return early;
    }
    witnesses = [...witnesses, ...page].slice(-witnessesMax);
    pages = keptBytes > keptBytesMax ? undefined : pages;
    pages?.push(page.map(({ key }) => key));
    listed += page.length;
    ports.onProgress?.(`listed ${formatNumber(listed)} of ${formatCount(count, 'key')}`);
    if (listed >= sampledMax) {
      break;
    }
  }
  const verdict = await guard.judge(ports, bypasses);
  return 'reason' in verdict
    ? verdict
    : {
        kind: 'counted',
        selection,
        found: [...found],
        revision,
        count,
        lastWritten,
        pages,
        witnesses,
        volume,
        ...verdict,
        entries,
        isBypass: bypasses,
        hasNoLease,
      };
}

function countEntry(entries: Map<ByteString, number>, entry: ByteString, sizeMax: number): void {
  if (entries.has(entry) || entries.size < sizeMax) {
    entries.set(entry, (entries.get(entry) ?? 0) + 1);
  }
}

const findPart = (selection: KeySet, key: ByteString | undefined): KeySelection | undefined =>
  key === undefined ? undefined : listParts(selection).find((part) => isSelected(part, key));

/** Returns the line of the plan that counts a key: the key itself, or among many keys its marked row or its directory. */
function findEntry({ kind }: KeySet, part: KeySelection, key: ByteString, count: number): ByteString {
  if (count <= entriesMax) {
    return key;
  }
  return kind === 'marked'
    ? part.from
    : key.slice(0, key.indexOf('/', findSharedPrefix(part).length + 1) + 1 || undefined);
}

export interface DeletionOptions extends Pick<MaintenancePlan, 'hasUnselectedMarks'> {
  /** Undefined to save no snapshot. */
  readonly snapshotPath: string | undefined;
  /** True to return the deleted keys with their values. */
  readonly keepsDeleted?: boolean;
  readonly contextName: string;
}

export async function planDeletion(
  ports: KeysPorts,
  counted: CountedDeletion,
  { snapshotPath, keepsDeleted = false, hasUnselectedMarks = false, contextName }: DeletionOptions,
): Promise<PlanResult> {
  const evidence = await collectHostEvidence(ports);
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  const snapshot = await chooseSnapshot(ports, snapshotPath);
  if (snapshot.kind === 'refused') {
    return snapshot;
  }
  if (snapshot.kind === 'saved' && snapshot.revision < counted.lastWritten) {
    return refuseFile(
      `${safeText(snapshot.path)} exists already, and lacks later writes to these keys: it ends at rev ${formatNumber(snapshot.revision)}`,
    );
  }
  const limits = snapshot.kind === 'save' ? await ports.client.auth.limits() : undefined;
  if (limits !== undefined) {
    return refusePlan(
      message`only root may save a snapshot: log in as root, or delete without a snapshot (--no-snapshot). ${onExamined('export', 'PREFIX', 'FILE')} can save these keys first`,
    );
  }
  const { selection, count, revision } = counted;
  const work = { ...describeWork(counted, snapshot), keepsDeleted };
  const undo = await describeUndo(ports, evidence.clusterId, work, createCommand(counted));
  const save = planSnapshot(evidence, snapshot);
  const needsSpace = count >= manyKeys || hasAlarm(evidence, 'NOSPACE');
  const checks = [...checkKeys(counted), ...checkWayBack(counted, snapshot)];
  // The deletion may be the newest revision. Keeping the revision before it would keep the deleted values.
  const reclaim = onExamined('reclaim', '--keep', '0', '--snapshot', `after-${revision}.db`);
  return {
    kind: 'plan',
    plan: {
      action: 'delete-keys',
      title: `Delete ${formatCount(count, 'key')} ${describeSelection(selection)}`,
      happens: [
        ...describeSnapshot(snapshot, save),
        `Deletes the keys that were counted at rev ${formatNumber(revision)}. A key that is written after that revision is not deleted.${describeBatches(count, true)}`,
        ...(needsSpace ? ['The database shrinks only after a compaction and a defragmentation.'] : []),
      ],
      sameAs: [],
      checks,
      ...addSnapshotUndo(undo, counted, evidence, snapshot),
      undoable: { revision, change: 'delete', selection },
      confirmation: confirmationFor(contextName, evidence),
      isBypass: counted.isBypass,
      hasUnselectedMarks,
      clusterId: evidence.clusterId,
      evidence,
      steps: [...save, createKeysStep(work, ports)],
      ...(needsSpace &&
        failedChecks(checks).length === 0 && {
          next: [comment('Free the space. This drops all history, and the undo with it:'), reclaim],
        }),
      preview: [{ lines: listEntries(counted) }],
    },
  };
}

/** @param total the number of keys, for a run. A run continues after a compaction, because it guards each key */
export const recallDeletion = (selection: KeySet, revision: number, total?: number) =>
  ({
    identity: { change: 'delete', selection: listParts(selection).map(describeSelection).join(', ') },
    parts: listParts(selection),
    list: async function* (ports) {
      for await (const page of scanSelected(ports, selection, {
        revision,
        withValues: false,
        isPast: total === undefined,
      })) {
        yield page.map(({ key }) => ({ remove: key }));
      }
    },
  }) satisfies PlannedChange;

function describeWork(
  { selection, revision, count, volume, lastWritten, pages, witnesses, hasNoLease }: CountedDeletion,
  choice: SnapshotChoice,
): ChangeWork {
  const snapshot = choice.kind === 'none' ? undefined : { path: choice.path, revision: lastWritten };
  return {
    ...recallDeletion(selection, revision, count),
    ...(pages && { list: () => pages.values().map((page) => page.map((remove) => ({ remove }))) }),
    revision,
    count,
    witnesses,
    volume,
    leases: [],
    wayBack: { revision, isOnlyCopy: snapshot === undefined, hasNoLease, snapshot },
    countLeft: async ({ client, signal }) => (await countSelected(client, selection, signal)).count,
  };
}

function checkKeys(counted: CountedDeletion): readonly PlanCheck[] {
  const { selection, isKubernetes } = counted;
  const cautions = [
    ...(selection.kind === 'marked' ? [describeGone(counted)] : describeReach(selection, counted)),
    isKubernetes &&
      'this bypasses the API server: no finalizer and no webhook runs, and controllers act on each deletion',
  ];
  return cautions.flatMap((text) => (text === false ? [] : [cautionCheck(text)]));
}

function describeGone({ selection, found }: CountedDeletion): string | false {
  const [first, ...others] = listParts(selection).filter((part) => !found.includes(part));
  const more = others.length === 0 ? '' : ` and ${formatNumber(others.length)} more`;
  return first !== undefined && `marked, but already gone: ${nameKey(first.from)}${more}`;
}

function describeReach(
  { kind, from, to }: KeySelection,
  { entries }: CountedDeletion,
): readonly (string | false)[] {
  const names = [...entries.keys()];
  const isWider =
    kind === 'prefix' && !from.endsWith('/') && names.some((name) => name.startsWith(`${from}/`));
  return [
    from === '' && to === endOfKeys && 'this deletes every key of the cluster',
    isWider &&
      from !== '' &&
      `the prefix does not end with /, so it matches more than the directory ${nameKey(from)}/`,
  ];
}

function checkWayBack({ count }: CountedDeletion, snapshot: SnapshotChoice): readonly PlanCheck[] {
  if (snapshot.kind === 'none') {
    return count < manyKeys
      ? []
      : [cautionCheck('no snapshot is saved first: after a compaction there is no way back')];
  }
  return checkSnapshot(snapshot);
}

function createCommand({ selection, isKubernetes }: CountedDeletion): EtcdscopeCommand {
  if (selection.kind === 'marked') {
    return createMarkedCommand(selection, ...listBypassFlag(isKubernetes));
  }
  const { kind, from, to } = selection;
  const isOpen = kind === 'range' && to === endOfKeys;
  const flags = [...(isOpen ? ['--from-key'] : []), ...(kind === 'prefix' ? ['--prefix'] : [])];
  const keys = kind === 'range' && !isOpen ? [from, to] : [from];
  return createKeysCommand('del', keys, ...flags, ...listBypassFlag(isKubernetes));
}

function addSnapshotUndo(
  { undo, undoCommands }: Awaited<ReturnType<typeof describeUndo>>,
  { found, isKubernetes }: CountedDeletion,
  evidence: ClusterEvidence,
  snapshot: SnapshotChoice,
): Pick<MaintenancePlan, 'undo' | 'undoCommands'> {
  const alarm = hasAlarm(evidence, 'NOSPACE') ? ' It needs room: the NOSPACE alarm must be gone.' : '';
  if (snapshot.kind === 'none') {
    return { undo: joinTexts([undo, alarm]), undoCommands };
  }
  // Otherwise undelete prints YAML, and leaves out events and all else that Kubernetes recreates.
  const flags = [...(isKubernetes ? ['--keys', '--all'] : []), '--file', snapshot.path];
  return {
    undo: message`${undo}${alarm} After the compaction, undelete restores each key that the snapshot has there and the cluster lacks.`,
    undoCommands: [
      ...undoCommands,
      ...found.map((part) =>
        createKeysCommand('undelete', [findSharedPrefix(part)], ...listPrefixFlag(part), ...flags),
      ),
    ],
  };
}

function listEntries({ selection, entries, count }: CountedDeletion): readonly string[] {
  const isDirectory = (name: ByteString): boolean =>
    selection.kind === 'marked'
      ? selection.parts.some(({ kind, from }) => kind === 'prefix' && from === name)
      : name.includes('/', findSharedPrefix(selection).length + 1);
  const lines = Array.from(entries, ([name, keys]) =>
    count > entriesMax && isDirectory(name)
      ? `- ${nameKey(name)}  ${formatCount(keys, 'key')}`
      : `- ${nameKey(name)}`,
  );
  const more = count - [...entries.values()].reduce((sum, keys) => sum + keys, 0);
  return more > 0 ? [...lines, `… ${formatCount(more, 'more key')}`] : lines;
}
