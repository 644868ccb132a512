import { formatNumber, hexId } from '../../base/text/quantities.js';
import { keyLine, safeText } from '../../base/text/safe-text.js';
import type { AuditEntry } from './audit.js';
import { createKeys, type Effect, type Effects } from './effects/effect.js';
import { noWrites } from './effects/write-volume.js';
import { describeLoadEffects } from './load/load-size.js';
import type { MembershipStep } from './membership-checks.js';
import {
  type MaintenancePlan,
  type NewMember,
  noEndpoint,
  noMemberId,
  type PlanMember,
  type PlanStep,
  type StepOf,
  type WriteStep,
} from './plan.js';
import type { PerformedStep, StepOutcome, StepRun } from './steps.js';
import type { WriteOutcome } from './write-step.js';

/** An effect that any step can declare, or an effect that belongs to a kind of step. */
export type StepEffect =
  | Effect
  | { readonly kind: 'copies-member'; readonly member: PlanMember }
  | { readonly kind: 'drops-history'; readonly step: StepOf<'compact'> }
  | { readonly kind: 'pauses-member'; readonly step: StepOf<'defragment'> }
  | { readonly kind: 'moves-leader'; readonly step: StepOf<'move-leader'>; readonly isBeforePause: boolean }
  | { readonly kind: 'changes-members'; readonly step: MembershipStep }
  | { readonly kind: 'clears-alarm'; readonly alarm: 'NOSPACE' | 'CORRUPT'; readonly isReclaimed: boolean };

interface StepKind<Step> {
  /** Two or three words. */
  readonly name: (step: Step) => string;
  readonly effects: (step: Step, plan: Pick<MaintenancePlan, 'action'>) => Effects<StepEffect>;
  /** @throws EtcdError when the server refuses or does not respond, and ArchiveError when a file cannot be written */
  readonly perform: (step: Step, run: StepRun) => Promise<PerformedStep>;
  /** The member that the audit log names. */
  readonly member?: (step: Step) => PlanMember | undefined;
  /** Defaults to the kind. */
  readonly auditAction?: (step: Step) => AuditEntry['action'];
  readonly auditDetails: (step: Step, outcome: StepOutcome) => Readonly<Record<string, string | number>>;
  /** A stopped run ends the step `after` its work, `at-once` without a trace, or `in-part`, with a message of what is done. */
  readonly stops: 'after' | 'at-once' | 'in-part';
  /** The side that does the work. A member or the cluster continues when this program ends. */
  readonly worker: 'member' | 'cluster' | 'program';
}

/** The inspector's first frame needs this table, but not the code that sends requests. */
const loadSteps = () => import('./steps.js');
const loadClusterSteps = () => import('./cluster-steps.js');

const ofMember = {
  member: ({ member }: { readonly member: PlanMember | NewMember }): PlanMember =>
    'id' in member ? member : { id: noMemberId, name: safeText(member.name), endpoint: noEndpoint },
  auditDetails: ({
    member,
  }: {
    readonly member: PlanMember | NewMember;
  }): Readonly<Record<string, string>> =>
    'id' in member
      ? { member_id: hexId(member.id) }
      : { name: safeText(member.name), peer_url: safeText(member.peerUrls.join()) },
};

const oneRequest = { stops: 'after', worker: 'cluster' } as const;

const membership: Omit<StepKind<MembershipStep>, 'name'> = {
  ...oneRequest,
  ...ofMember,
  effects: (step) => [{ kind: 'changes-members', step }],
  perform: async (step, { ports }) => (await loadClusterSteps()).changeMembership(step, ports),
};

const reportWords =
  ({ onProgress }: StepRun) =>
  (inWords: string): void =>
    onProgress({ doneBytes: 0, ofBytes: 0, inWords });

const stepKinds: { readonly [Kind in PlanStep['kind']]: StepKind<StepOf<Kind>> } = {
  'save-snapshot': {
    name: () => 'snapshot',
    // Only a snapshot that protects a later step must have the newest keys, which needs a quorum.
    effects: ({ member, path, bytes }, { action }) => {
      const file = { kind: 'writes-file', path, bytes } as const;
      return action === 'snapshot' ? [file] : [{ kind: 'copies-member', member }, file];
    },
    perform: async (step, run) => (await loadSteps()).save(step, run),
    member: ({ member }) => member,
    auditDetails: ({ path }) => ({ file: safeText(path) }),
    stops: 'at-once',
    worker: 'program',
  },
  compact: {
    ...oneRequest,
    name: ({ revision }) => `compact at ${formatNumber(revision)}`,
    effects: (step) => [{ kind: 'drops-history', step }],
    perform: async (step, { ports }) => (await loadSteps()).compact(step, ports),
    auditDetails: ({ revision }) => ({ revision }),
  },
  defragment: {
    name: ({ member }) => `defragment ${member.name}`,
    effects: (step) => [{ kind: 'pauses-member', step }],
    perform: async (step, { ports }) => (await loadSteps()).defragment(step, ports),
    member: ({ member }) => member,
    auditDetails: (_, { sizes: [size] }) =>
      size === undefined ? {} : { db_size_before: size.before.dbSize, db_size_after: size.after.dbSize },
    stops: 'after',
    worker: 'member',
  },
  'move-leader': {
    name: ({ to }) => `leadership to ${to.name}`,
    effects: (step, { action }) => [
      { kind: 'moves-leader', step, isBeforePause: action === 'defragment' || action === 'reclaim' },
    ],
    perform: async (step, { ports }) => (await loadSteps()).moveLeader(step, ports),
    member: ({ from }) => from,
    auditDetails: ({ to }) => ({ to: to.name }),
    stops: 'after',
    worker: 'member',
  },
  disarm: {
    ...oneRequest,
    name: ({ alarm, member }) => (member === undefined ? `disarm ${alarm}` : `${alarm} of ${member.name}`),
    effects: ({ alarm }, { action }) => [{ kind: 'clears-alarm', alarm, isReclaimed: action === 'reclaim' }],
    perform: async (step, { ports }) => (await loadClusterSteps()).disarm(step, ports.client),
    member: ({ member }) => member,
    auditDetails: ({ alarm, member }) => ({ alarm, ...(member && { member_id: hexId(member.id) }) }),
  },
  'test-write': {
    ...oneRequest,
    name: () => 'test write',
    effects: () => [createKeys(noWrites)],
    perform: async (step, { ports }) => (await loadSteps()).testWrite(step, ports),
    auditDetails: () => ({}),
  },
  'compare-data': {
    ...oneRequest,
    name: () => 'compare the data',
    effects: () => [{ kind: 'involves-all-members' }],
    perform: async (step, { ports }) => (await loadClusterSteps()).compareData(step, ports.client),
    auditDetails: ({ revision }) => ({ revision }),
  },
  'remove-member': { ...membership, name: ({ member }) => `remove ${member.name}` },
  'promote-member': { ...membership, name: ({ member }) => `promote ${safeText(member.name)}` },
  'add-member': { ...membership, name: ({ member }) => `add ${safeText(member.name)}` },
  'update-member': {
    ...membership,
    name: ({ member }) => `URL of ${member.name}`,
    auditDetails: ({ member, peerUrls }) => ({
      member_id: hexId(member.id),
      peer_url: safeText(peerUrls.join()),
    }),
  },
  'await-member': {
    ...ofMember,
    name: ({ member }) => `wait for ${safeText(member.name)}`,
    effects: () => [{ kind: 'only-waits' }],
    perform: async (step, { ports, stop, onProgress }) =>
      (await import('./await-member.js')).awaitMember(step, ports, stop, onProgress),
    stops: 'at-once',
    worker: 'program',
  },
  'change-access': {
    ...oneRequest,
    name: ({ action }) => action.replace('-', ' '),
    effects: ({ effects }) => effects,
    perform: (step) => step.perform(),
    auditAction: ({ action }) => action,
    auditDetails: ({ details }) => details,
  },
  'revoke-leases': {
    name: () => 'revoke leases',
    effects: ({ effects }) => effects,
    perform: (step, run) => step.perform({ ...run, onProgress: reportWords(run) }),
    auditDetails: ({ count }) => ({ count }),
    stops: 'in-part',
    worker: 'program',
  },
  request: {
    ...oneRequest,
    name: ({ action }) => action.replace('-', ' '),
    effects: ({ effects }) => effects,
    perform: (step) => step.perform(),
    auditAction: ({ action }) => action,
    auditDetails: () => ({}),
  },
  write: {
    ...oneRequest,
    name: ({ value }) => (value === undefined ? 'delete' : 'put'),
    effects: ({ effect }) => [effect],
    perform: async (step, { ports }) => (await loadSteps()).writeKey(step, ports),
    auditAction: ({ value }) => (value === undefined ? 'delete' : 'put'),
    auditDetails: (step, { write, mayBeApplied }) => ({
      ...writeDetails(step, write),
      ...step.details,
      ...(mayBeApplied !== true && { applied: Number(write?.kind === 'written') }),
      ...(write?.kind === 'written' && { last_revision: write.revision }),
    }),
  },
  'change-keys': {
    name: ({ change }) => change,
    effects: ({ effect }) => [effect],
    perform: (step, run) => step.perform(run),
    auditDetails: ({ details }) => details,
    stops: 'in-part',
    worker: 'cluster',
  },
  'copy-keys': {
    name: () => 'copy',
    effects: ({ effect }) => [effect],
    perform: (step, run) => step.perform(run.stop, reportWords(run), run.checkBatch),
    auditDetails: ({ details }) => details,
    stops: 'after',
    worker: 'cluster',
  },
  'load-test': {
    name: () => 'load test',
    effects: ({ perSecond, durationMs }) => describeLoadEffects((perSecond * durationMs) / 1_000),
    perform: async (step, { ports, stop, onProgress }) =>
      (await import('./load/test-load.js')).testLoad(step, ports, stop, onProgress),
    auditDetails: ({ prefix, perSecond }) => ({ prefix: safeText(prefix), per_second: perSecond }),
    stops: 'in-part',
    worker: 'program',
  },
  'host-command': {
    name: ({ text }) => text,
    effects: ({ effects }) => effects,
    perform: (step, { stop, onProgress }) =>
      step.perform(stop, (waitsFor) => onProgress({ waitsFor, ratio: undefined })),
    auditDetails: ({ command }) => ({ command }),
    stops: 'at-once',
    worker: 'program',
  },
  'replace-data': {
    name: () => 'new data directory',
    effects: ({ effects }) => effects,
    perform: (step, run) => step.perform(run.stop, reportWords(run)),
    auditDetails: ({ details }) => details,
    stops: 'at-once',
    worker: 'program',
  },
};

/** Call the functions of the result only with the same step. */
export const kindOf = <Kind extends PlanStep['kind']>({
  kind,
}: {
  readonly kind: Kind;
}): StepKind<StepOf<Kind>> => stepKinds[kind];

export const nameStep = (step: PlanStep): string => kindOf(step).name(step);

export const stopsAtOnce = (step: PlanStep): boolean => kindOf(step).stops !== 'after';

export const listEffects = (step: PlanStep, plan: Pick<MaintenancePlan, 'action'>): Effects<StepEffect> =>
  kindOf(step).effects(step, plan);

/** Details for the audit log: sizes and revisions identify a value. A hash would let a reader test guesses of it. */
function writeDetails(
  { key, value, before }: WriteStep,
  outcome: WriteOutcome | undefined,
): Readonly<Record<string, string | number>> {
  return {
    key: keyLine(key),
    expected_revision: before?.modRevision ?? 0,
    ...(outcome?.kind === 'written' ? { revision: outcome.revision } : {}),
    ...(outcome?.kind === 'conflict' ? { found_revision: outcome.found?.modRevision ?? 0 } : {}),
    ...(before === undefined ? {} : { size_before: before.value.length }),
    ...(value === undefined ? {} : { size: value.length }),
  };
}
