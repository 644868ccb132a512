import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { isEncrypted } from '../../kubernetes/codec/envelope.js';
import { renderForCaller } from '../../messages/caller.js';
import { message, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { describeMissingMembers } from '../../triage/evidence/cluster/responding-members.js';
import { listBypassFlag, nameKey, selectKey } from '../edit/selection.js';
import { confirmationFor } from '../plans/confirmation.js';
import { type PlanCheck, type PlanResult, refusePlan } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import { collectPlanEvidence } from '../prepare/prepare-plan.js';
import { createKeysStep, describeBatches } from './apply-changes.js';
import { describeUndo } from './describe-undo.js';
import { chooseByLease, type DroppedLeases, type LeasedKey } from './former-leases.js';
import type { KeyFile } from './key-file.js';
import { KeyGuard } from './key-guard.js';
import { KeyReader } from './key-reader.js';
import { type ComparedPut, compareWithTargets, PutTally } from './put-tally.js';
import type { KeysPorts } from './read-keys.js';
import type { PlannedChange } from './undo-plan.js';

export interface ImportRequest {
  readonly file: KeyFile;
  /** The name of the file, or `-` for standard input. */
  readonly name: string;
  readonly drops: DroppedLeases;
  /** True to replace keys that have another lease than in the file. */
  readonly overwrites: boolean;
  readonly bypasses: boolean;
}

/** Compares the file with the cluster at one revision. @throws EtcdError */
export async function prepareImport(
  ports: KeysPorts,
  request: ImportRequest,
  contextName: string,
): Promise<PlanResult> {
  const { file, drops, bypasses } = request;
  const name = nameFile(request.name);
  const operand = /^-./u.test(request.name) ? `./${request.name}` : request.name;
  const repeat = (dropsEnded: boolean, overwrites: boolean) =>
    onExamined(
      'import',
      operand,
      ...(dropsEnded ? ['--drop-ended-leases'] : []),
      ...(overwrites ? ['--overwrite'] : []),
      ...listBypassFlag(bypasses),
    );
  const { puts, leftOut, ended, checks } = await chooseByLease(ports, file.keys, {
    override: repeat(true, request.overwrites),
    drops,
    findLeased: (some) => findLeasedKeys(ports, some),
    keepsNewLeases: !request.overwrites,
  });
  // A client has registered the other left-out keys again, or has released them. So the cluster lacks nothing.
  const shortfall = ended === undefined ? undefined : leftOut;
  const [first] = puts;
  if (first === undefined) {
    return leftOut === undefined
      ? refusePlan(`${name} has no keys`)
      : explainNoWrites(name, leftOut, shortfall);
  }
  const { header } = await ports.client.kv.range(
    { key: toBytes(first.key), countOnly: true },
    { signal: ports.signal },
  );
  const revision = header?.revision ?? 0;
  const [tally, guard] = [new PutTally(), new KeyGuard(await ports.client.auth.limits())];
  let otherLease: ByteString | undefined;
  let encrypted: ByteString | undefined;
  for await (const page of compareWithTargets(ports, file.listPuts(puts), revision)) {
    for (const compared of page) {
      const { key, value } = compared.change.put;
      guard.add(key, value);
      encrypted ??= isEncrypted(value) ? key : undefined;
      tally.add(compared);
      otherLease ??= findOtherLease(compared);
    }
    ports.onProgress?.(`compared ${formatNumber(tally.total)} of ${formatCount(puts.length, 'key')}`);
  }
  if (otherLease !== undefined && drops !== 'all' && !request.overwrites) {
    return refusePlan(
      message`the import would change the lease of existing keys such as ${nameKey(otherLease)}, and so when they expire; if you want that, run ${repeat(drops === 'ended', true)}`,
    );
  }
  const count = tally.total - tally.same;
  if (count === 0) {
    return explainNoWrites(name, leftOut, shortfall);
  }
  const [verdict, evidence] = await Promise.all([guard.judge(ports, bypasses), collectPlanEvidence(ports)]);
  if ('reason' in verdict) {
    return verdict;
  }
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  const work = {
    identity: recallImport(file, request.name).identity,
    revision,
    count,
    shortfall: shortfall && renderForCaller(shortfall),
    volume: tally.volume,
    leases: [...tally.leases],
    wayBack: { revision, isOnlyCopy: tally.replaced > 0 },
  };
  async function* list({ signal }: KeysPorts) {
    // A file that has changed at the prompt must not be imported in part.
    await file.verify(signal);
    yield* tally.selectNeeded(file.listPuts(puts));
  }
  const command = onExamined('import', operand, ...listBypassFlag(verdict.isKubernetes));
  const { undo, undoCommands } = await describeUndo(ports, evidence.clusterId, work, command);
  return {
    kind: 'plan',
    plan: {
      action: 'import',
      title: `Import ${formatCount(count, 'key')} from ${name}`,
      happens: [
        tally.describeCounts(),
        `No key is deleted. A key that is written after rev ${formatNumber(revision)} stays.${describeBatches(count)}`,
        ...(tally.leased === 0
          ? []
          : [`Leases that this cluster has are attached: ${formatCount(tally.leased, 'key')}.`]),
      ],
      sameAs: [],
      checks: [...checks, ...tally.checkChangedLeases(), ...checkFile(file, encrypted, verdict.isKubernetes)],
      undo: message`${undo} It needs the same ${operand === '-' ? 'input' : 'file'} again.`,
      undoCommands,
      undoable: { revision, change: 'import', path: request.name },
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
      steps: [createKeysStep({ ...work, list }, ports)],
      preview: tally.preview(),
    },
  };
}

function explainNoWrites(name: string, leftOut: Text | undefined, shortfall: Text | undefined): PlanResult {
  if (shortfall !== undefined) {
    return refusePlan(shortfall);
  }
  const reason =
    leftOut === undefined
      ? `the cluster has the values of ${name} already`
      : message`${name} changes only keys that are ${leftOut}`;
  return { kind: 'needless', reason };
}

/** Finds the keys that have a lease now, and another one than their put. */
export async function findLeasedKeys(
  ports: KeysPorts,
  puts: readonly LeasedKey[],
): Promise<ReadonlySet<ByteString>> {
  const keys = new Set<ByteString>();
  for await (const page of new KeyReader(ports).read(puts, ({ key }) => [key, 0])) {
    for (const [{ key, lease }, found] of page) {
      if (found !== undefined && found.lease !== 0n && found.lease !== lease) {
        keys.add(key);
      }
    }
  }
  return keys;
}

const findOtherLease = ({ change: { put }, found }: ComparedPut): ByteString | undefined =>
  found !== undefined && found.lease !== put.lease ? put.key : undefined;

const nameFile = (name: string): string => (name === '-' ? 'standard input' : safeText(name));

export const recallImport = (file: KeyFile, name: string): PlannedChange => ({
  identity: { change: 'import', file: nameFile(name) },
  parts: file.keys.map(({ key }) => selectKey(key)),
  list: () => file.listPuts(file.keys),
});

function checkFile(
  { isPartial }: KeyFile,
  encrypted: ByteString | undefined,
  isKubernetes: boolean,
): readonly PlanCheck[] {
  const cautions = [
    isPartial && 'the file has fewer keys than it counts: it was saved with --limit, or edited',
    isKubernetes && 'this bypasses the API server: nothing validates or converts the values',
    encrypted !== undefined &&
      `the API server must have the keys of encrypted values such as ${nameKey(encrypted)}: a single value that it cannot decrypt makes every list request for that kind fail`,
  ];
  return cautions.flatMap((text) => (text === false ? [] : [cautionCheck(text)]));
}
