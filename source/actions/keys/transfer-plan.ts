import type { ByteString } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { isEncrypted } from '../../kubernetes/codec/envelope.js';
import { message } from '../../messages/message.js';
import { createKeysCommand, onExamined } from '../../messages/typed-command.js';
import { describeMissingMembers } from '../../triage/evidence/cluster/responding-members.js';
import {
  describeMissing,
  describeSelection,
  isSelected,
  listBypassFlag,
  listPrefixFlag,
  nameKey,
  selectKey,
  selectPrefix,
} from '../edit/selection.js';
import { confirmationFor } from '../plans/confirmation.js';
import { type PlanCheck, type PlanResult, type RefusedPlan, refusePlan } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import type { KeySelection } from '../plans/undoable.js';
import { collectPlanEvidence } from '../prepare/prepare-plan.js';
import { type ChangeWork, createKeysStep, describeBatches } from './apply-changes.js';
import { describeUndo } from './describe-undo.js';
import type { ChangeIdentity } from './earlier-runs.js';
import { KeyGuard } from './key-guard.js';
import { compareWithTargets, type PutChange, PutTally } from './put-tally.js';
import { countSelected, type KeysPorts, scanSelected } from './read-keys.js';
import type { PlannedChange } from './undo-plan.js';

export interface TransferRequest {
  readonly change: 'copy' | 'move';
  /** A key or a prefix. */
  readonly source: KeySelection;
  /** The key, or the prefix, that takes the place of the source's. */
  readonly target: ByteString;
  /** True to replace keys that have another value or lease. */
  readonly overwrites: boolean;
  readonly bypasses: boolean;
}

/** A request, and the state of the cluster that its plan is for. */
interface Transfer extends TransferRequest {
  readonly revision: number;
  readonly count: number;
}

/** Reads all values at one revision, and compares them with the targets. @throws EtcdError */
export async function prepareTransfer(
  ports: KeysPorts,
  request: TransferRequest,
  contextName: string,
): Promise<PlanResult> {
  const { change, source, target } = request;
  if (isSelected(source, target)) {
    return refusePlan(explainOverlap(request));
  }
  const transfer = { ...request, ...(await countSelected(ports.client, source, ports.signal)) };
  if (transfer.count === 0) {
    return refusePlan(await explainMissing(ports, source));
  }
  const survey = await surveyTransfer(ports, transfer);
  if ('reason' in survey) {
    return survey;
  }
  const { tally, isKubernetes } = survey;
  const count = change === 'move' ? tally.total : tally.total - tally.same;
  if (count === 0) {
    return { kind: 'needless', reason: `${nameKey(target)} has the same values already` };
  }
  const evidence = await collectPlanEvidence(ports);
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  const what = source.kind === 'key' ? '' : `${formatCount(transfer.count, 'key')} from `;
  const work = describeWork(transfer, count, tally);
  const flags = [...listPrefixFlag(source), ...listBypassFlag(isKubernetes)];
  const command = createKeysCommand(change === 'move' ? 'mv' : 'cp', [source.from, target], ...flags);
  return {
    kind: 'plan',
    plan: {
      action: change === 'move' ? 'move-keys' : 'copy-keys',
      title: `${change === 'move' ? 'Move' : 'Copy'} ${what}${nameKey(source.from)} to ${nameKey(target)}`,
      happens: describeEffects(transfer, tally),
      sameAs: [],
      checks: [
        ...tally.checkChangedLeases(),
        ...checkSlashes(request),
        ...(await checkNeighbours(ports, transfer)),
        ...(tally.replaced === 0
          ? []
          : [cautionCheck(`this replaces ${formatCount(tally.replaced, 'existing value')}`)]),
        ...(isKubernetes ? [cautionCheck(bypassCaution)] : []),
      ],
      ...(await describeUndo(ports, evidence.clusterId, work, command)),
      undoable: { revision: transfer.revision, change, source, target },
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
      steps: [createKeysStep(work, ports)],
      preview: tally.preview(),
    },
  };
}

const bypassCaution =
  'this bypasses the API server: an object keeps its name, namespace and uid, which do not match another key';

async function explainMissing({ client, signal }: KeysPorts, source: KeySelection): Promise<string> {
  const directory = source.from.endsWith('/') ? source.from : `${source.from}/`;
  // The count is only for a hint, and the user may lack the permission for it.
  const below =
    source.kind === 'key'
      ? await countSelected(client, selectPrefix(directory), signal).catch(() => undefined)
      : undefined;
  const hint = below?.count
    ? `; for the ${formatCount(below.count, 'key')} below ${nameKey(directory)}, end both names with / and add --prefix`
    : '';
  return describeMissing(source) + hint;
}

/** Warns about neighbours: the prefix `/app` also matches `/app2/`. */
async function checkNeighbours(
  { client, signal }: KeysPorts,
  { source: { kind, from }, revision, count }: Transfer,
): Promise<readonly PlanCheck[]> {
  if (kind !== 'prefix' || from === '' || from.endsWith('/')) {
    return [];
  }
  const below = (await countSelected(client, selectPrefix(`${from}/`), signal, revision)).count;
  const others = `${formatCount(count - below, 'key')} outside the directory ${nameKey(from)}/`;
  return below === 0 || below === count
    ? []
    : [cautionCheck(`the prefix does not end with /, so it also matches ${others}`)];
}

function checkSlashes({ source: { kind, from }, target }: TransferRequest): readonly PlanCheck[] {
  if (kind !== 'prefix' || from === '' || target === '' || from.endsWith('/') === target.endsWith('/')) {
    return [];
  }
  const [before, after] = from.endsWith('/') ? [`${from}a`, `${target}a`] : [`${from}/a`, `${target}/a`];
  return [
    cautionCheck(
      `only one of the prefixes ends with /, so ${nameKey(before)} would become ${nameKey(after)}`,
    ),
  ];
}

function explainOverlap({ source, target }: TransferRequest): string {
  if (target === source.from) {
    return 'source and target are the same; name another target';
  }
  const advice = source.from.endsWith('/')
    ? 'name a target outside of it'
    : 'end both with /, or name another target';
  return `the target ${nameKey(target)} is among the keys ${describeSelection(source)}; ${advice}`;
}

async function* listPuts(
  ports: KeysPorts,
  transfer: Omit<Transfer, 'count'> & Partial<Transfer>,
): AsyncGenerator<readonly PutChange[]> {
  const { change, source, target, revision } = transfer;
  // A move checks each source when it writes, so it may continue after a compaction.
  const start = { revision, withValues: true, isPast: change === 'copy' };
  for await (const page of scanSelected(ports, source, start)) {
    yield page.map(({ key, value = new Uint8Array(), lease }) => ({
      put: { key: target + key.slice(source.from.length), value, lease },
      source: key,
      ...(change === 'move' ? { remove: key } : lease !== 0n && { leaseHolder: key }),
    }));
  }
}

async function surveyTransfer(
  ports: KeysPorts,
  transfer: Transfer,
): Promise<{ readonly tally: PutTally; readonly isKubernetes: boolean } | RefusedPlan> {
  const { change, source, target, revision, count } = transfer;
  const [tally, guard] = [new PutTally(), new KeyGuard(await ports.client.auth.limits())];
  for await (const page of compareWithTargets(ports, listPuts(ports, transfer), revision)) {
    for (const compared of page) {
      const { key, value } = compared.change.put;
      const from = source.from + key.slice(target.length);
      if (isSelected(source, key)) {
        return refusePlan(
          `${nameKey(from)} would become ${nameKey(key)}, which is in the source again; name another target`,
        );
      }
      if (isEncrypted(value)) {
        return refusePlan(
          message`Kubernetes has encrypted ${nameKey(from)}, and may not decrypt it under another key; use kubectl, or ${onExamined('export', 'PREFIX', 'FILE')} to keep a copy`,
        );
      }
      if (change === 'move') {
        guard.add(from, value);
      }
      guard.add(key, value);
      tally.add(compared);
    }
    ports.onProgress?.(`compared ${formatNumber(tally.total)} of ${formatCount(count, 'key')}`);
  }
  const verdict = await guard.judge(ports, transfer.bypasses);
  if ('reason' in verdict) {
    return verdict;
  }
  if (tally.firstReplaced !== undefined && !transfer.overwrites) {
    const keys = `${formatCount(tally.replaced, 'key')} with another value or lease, such as ${nameKey(tally.firstReplaced)}`;
    return refusePlan(`the target has ${keys}; name another target, or add --overwrite`);
  }
  return { tally, ...verdict };
}

const identify = ({ change, source, target }: TransferRequest): ChangeIdentity => ({
  change,
  selection: describeSelection(source),
  target: nameKey(target),
});

export const recallTransfer = (request: TransferRequest, revision: number): PlannedChange => ({
  identity: identify(request),
  parts: [request.source, (request.source.kind === 'key' ? selectKey : selectPrefix)(request.target)],
  list: (ports) => listPuts(ports, { ...request, revision }),
});

function describeWork(transfer: Transfer, count: number, tally: PutTally): ChangeWork {
  const { volume, replaced, leased } = tally;
  const { change, source, revision } = transfer;
  const wayBack = { revision, isOnlyCopy: replaced > 0, hasNoLease: leased === 0 };
  // Each change checks that its source still has the lease, so a lease that ends holds up no other key.
  const work = { identity: identify(transfer), revision, count, volume, leases: [], wayBack };
  return change === 'copy'
    ? { ...work, list: (ports) => tally.selectNeeded(listPuts(ports, transfer)) }
    : {
        ...work,
        list: (ports) => listPuts(ports, transfer),
        countLeft: async ({ client, signal }) => (await countSelected(client, source, signal)).count,
      };
}

function describeEffects({ change, revision, count }: Transfer, tally: PutTally): readonly string[] {
  const rev = `rev ${formatNumber(revision)}`;
  const how =
    change === 'move'
      ? `Each key is written and deleted in one transaction, and starts a new history. A key is skipped if it or its target is written after ${rev}.`
      : `Writes the values of ${rev}. A target that is written after it stays.`;
  const leases =
    change === 'move' ? 'Leases move along' : 'Copies share the lease of their source, and expire with it';
  return [
    tally.describeCounts(),
    `${how}${describeBatches(count)}`,
    ...(tally.leased === 0 ? [] : [`${leases}: ${formatCount(tally.leased, 'key')}.`]),
  ];
}
