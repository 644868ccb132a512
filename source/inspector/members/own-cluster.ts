import { clampIndex } from '../../base/text/list-window.js';
import type { Order, OwnMember, ProcessOrder } from '../../local/cluster/own-members.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import type { Finding } from '../../triage/result/finding.js';
import { isProblem } from '../../triage/result/severity.js';
import type { Intent } from '../state/intent.js';
import type { OwnCluster } from '../state/session.js';
import { type Step, step } from '../state/step.js';
import { type Drill, type DrillId, drillMembersMin, drills } from './drills.js';

/** Members that this program has started: what their processes do, and the running drill. */

export interface OwnState extends OwnCluster {
  readonly dialog: OwnDialog | undefined;
  readonly drill: RunningDrill | undefined;
  /** Wall time of the latest change of a process or the network. */
  readonly changedMs: number;
  /** True from the end of a drill until the next probe, whose notices would replace the notice about that end. */
  readonly isDrillJustOver?: boolean;
}

export type OwnDialog =
  /** The network between one member and each other member. */
  | { readonly kind: 'network'; readonly name: string; readonly cursor: number }
  | { readonly kind: 'drills'; readonly cursor: number }
  /** The question before a member is taken out of service. */
  | { readonly kind: 'order'; readonly name: string; readonly order: DisruptiveOrder };

export type DisruptiveOrder = Exclude<ProcessOrder, 'start' | 'resume'>;

/** Something to watch for. `isSeen` says whether the evidence shows it; some things only the operator can see. */
export interface Sign {
  readonly text: string;
  readonly isSeen?: (evidence: ClusterEvidence) => boolean;
}

export interface DrillStep {
  /** Says what happens next, and why. */
  readonly text: string;
  /** A few words for the shortcut that does it: `kill local3`. */
  readonly action: string;
  readonly orders: readonly Order[];
  readonly signs: readonly Sign[];
  /** Commands of etcdscope whose action the operator uses in this step, such as `reclaim`. */
  readonly suggests?: readonly string[];
}

export interface DrillPosition {
  readonly id: DrillId;
  readonly at: number;
  /** True if the drill has one more step at its beginning, which starts the members that it needs. */
  readonly addsMembers: boolean;
}

/** `ready`: the operator reads the step. `watching`: it was done. */
export interface RunningDrill extends DrillPosition {
  readonly phase: 'preparing' | 'ready' | 'acting' | 'watching' | 'ending';
  readonly step: DrillStep | undefined;
  /** Positions of the signs that were seen. */
  readonly seen: readonly number[];
}

export type OwnEvent =
  | {
      readonly type: 'processes-changed';
      readonly members: readonly OwnMember[];
      readonly nowMs: number;
    }
  | { readonly type: 'order-wanted'; readonly order: ProcessOrder }
  | { readonly type: 'order-confirmed' }
  | { readonly type: 'orders-ended'; readonly orders: readonly Order[]; readonly problem: string | undefined }
  | { readonly type: 'own-dialog-opened'; readonly kind: 'network' | 'drills' }
  | { readonly type: 'own-dialog-moved'; readonly by: number }
  | { readonly type: 'own-dialog-left' }
  /** Cuts the network to the member at the cursor, or to all, or joins it again. */
  | { readonly type: 'cut-toggled'; readonly isAll: boolean }
  | { readonly type: 'drill-chosen' }
  | { readonly type: 'drill-wanted'; readonly id: DrillId }
  | { readonly type: 'drill-prepared'; readonly step: DrillStep }
  | { readonly type: 'drill-advanced' }
  | { readonly type: 'drill-left' };

export type OwnEffect =
  | { readonly type: 'follow-processes' }
  | { readonly type: 'carry-out'; readonly orders: readonly Order[] }
  | {
      readonly type: 'prepare-drill';
      readonly position: DrillPosition;
      readonly evidence: ClusterEvidence;
      readonly members: readonly OwnMember[];
    };

type OwnStep = Step<OwnState, OwnEffect>;

/** The process of the selected member; undefined for a member that somebody else has started. */
export function findSelectedProcess(
  own: OwnState | undefined,
  evidence: ClusterEvidence | undefined,
  cursor: number,
): OwnMember | undefined {
  const name = evidence?.members[cursor]?.name;
  return own?.members.find((member) => member.name === name);
}

/** @param cursor the selected member of the evidence */
export function reduceOwn(
  own: OwnState,
  event: OwnEvent,
  evidence: ClusterEvidence | undefined,
  cursor: number,
): OwnStep {
  const selected = findSelectedProcess(own, evidence, cursor);
  switch (event.type) {
    case 'processes-changed':
      return step(
        { ...own, members: event.members, changedMs: event.nowMs },
        [],
        [{ type: 'refresh-members' }],
      );
    case 'order-wanted':
      return selected === undefined ? step(own) : requestOrder(own, event.order, selected.name);
    case 'order-confirmed':
      return own.dialog?.kind === 'order'
        ? carryOut({ ...own, dialog: undefined }, own.dialog.order, own.dialog.name)
        : step(own);
    case 'orders-ended':
      return endOrders(own, event);
    case 'own-dialog-opened':
      return event.kind === 'drills' || selected === undefined
        ? step({ ...own, dialog: { kind: 'drills', cursor: findFirstDrill(own) } })
        : step({ ...own, dialog: { kind: 'network', name: selected.name, cursor: 0 } });
    case 'own-dialog-moved':
      return step({ ...own, dialog: own.dialog && moveDialog(own, own.dialog, event.by) });
    case 'own-dialog-left':
      return step({ ...own, dialog: undefined });
    case 'cut-toggled':
      return toggleCut(own, event.isAll);
    case 'drill-chosen': {
      const chosen = own.dialog?.kind === 'drills' ? drills[own.dialog.cursor] : undefined;
      return chosen === undefined
        ? step(own)
        : beginDrill({ ...own, dialog: undefined }, evidence, chosen.id);
    }
    case 'drill-wanted':
      return beginDrill(own, evidence, event.id);
    case 'drill-prepared':
      return own.drill?.phase === 'preparing'
        ? step({ ...own, drill: { ...own.drill, phase: 'ready', step: event.step } })
        : step(own);
    case 'drill-advanced':
      return own.drill === undefined ? step(own) : advance(own, own.drill, evidence);
    case 'drill-left':
      return endDrill(own);
  }
}

const carryOut = (own: OwnState, type: ProcessOrder, name: string): OwnStep =>
  step(own, [{ type: 'carry-out', orders: [{ type, name }] }]);

/** Only an order that brings a member back runs without a question. */
const requestOrder = (own: OwnState, order: ProcessOrder, name: string): OwnStep =>
  order === 'start' || order === 'resume'
    ? carryOut(own, order, name)
    : step({ ...own, dialog: { kind: 'order', name, order } });

/** Returns the first drill that can begin. */
const findFirstDrill = (own: OwnState): number =>
  Math.max(
    0,
    drills.findIndex((drill) => explainNoDrill(own, drill) === undefined),
  );

function moveDialog(own: OwnState, dialog: OwnDialog, by: number): OwnDialog {
  if (dialog.kind === 'order') {
    return dialog;
  }
  const count = dialog.kind === 'drills' ? drills.length : own.members.length - 1;
  return { ...dialog, cursor: clampIndex(dialog.cursor + by, count) };
}

/** The members at the other ends of the network that the dialog shows. */
export function listOthers({ members }: OwnState, name: string): readonly OwnMember[] {
  return members.filter((member) => member.name !== name);
}

function toggleCut(own: OwnState, isAll: boolean): OwnStep {
  const { dialog } = own;
  if (dialog?.kind !== 'network') {
    return step(own);
  }
  const others = listOthers(own, dialog.name);
  const chosen = isAll ? others : others.slice(dialog.cursor, dialog.cursor + 1);
  const isCut = chosen.every(({ cutFrom }) => cutFrom.includes(dialog.name));
  const orders = chosen.map(
    ({ name }): Order => ({ type: isCut ? 'join' : 'cut', one: dialog.name, other: name }),
  );
  return step(own, [{ type: 'carry-out', orders }]);
}

const findDrill = (id: DrillId): Drill | undefined => drills.find((drill) => drill.id === id);

const lacksMembers = (own: OwnState, drill: Drill | undefined): boolean =>
  drill?.needsSeveral === true && own.members.length < drillMembersMin;

const beginDrill = (own: OwnState, evidence: ClusterEvidence | undefined, id: DrillId): OwnStep =>
  beginStep(own, evidence, { id, at: 0, addsMembers: lacksMembers(own, findDrill(id)) });

/** Prepares a step from the evidence, which says who is the leader now. */
function beginStep(own: OwnState, evidence: ClusterEvidence | undefined, position: DrillPosition): OwnStep {
  if (evidence === undefined) {
    return step(own);
  }
  const drill: RunningDrill = { ...position, phase: 'preparing', step: undefined, seen: [] };
  const { members } = own;
  return step(
    { ...own, drill },
    [{ type: 'prepare-drill', position, evidence, members }],
    position.at === 0 ? [{ type: 'focus', pane: 'members' }] : [],
  );
}

/** Does what the step says, or continues to the next step. */
function advance(own: OwnState, drill: RunningDrill, evidence: ClusterEvidence | undefined): OwnStep {
  const { id, at, addsMembers, phase } = drill;
  if (phase === 'ready' && drill.step !== undefined) {
    const { orders, suggests } = drill.step;
    const acting: OwnState = {
      ...own,
      drill: { ...drill, phase: orders.length === 0 ? 'watching' : 'acting' },
    };
    const intents: readonly Intent[] =
      suggests === undefined
        ? []
        : [
            { type: 'focus', pane: 'actions' },
            { type: 'suggest-action', commands: suggests },
          ];
    return step(acting, orders.length === 0 ? [] : [{ type: 'carry-out', orders }], intents);
  }
  if (phase !== 'watching') {
    return step(own);
  }
  return isLastStep(drill) ? endDrill(own) : beginStep(own, evidence, { id, at: at + 1, addsMembers });
}

/** An election is over by then, also on a busy computer. */
const aftermathMs = 15_000;

/** True if the operator has just stopped or cut off members. That explains silence and elections. */
export const isDisturbed = (own: OwnState | undefined, atMs: number): boolean =>
  own !== undefined && atMs - own.changedMs < aftermathMs;

/** Returns why a drill cannot begin. */
export function explainNoDrill(own: OwnState, drill: Drill): string | undefined {
  if (own.drill !== undefined) {
    return 'A drill is running. Press D in Members to end it.';
  }
  if (lacksMembers(own, drill) && !own.isTemporary) {
    return 'This drill would add members, and this cluster keeps its data: start etcdscope local without --data-dir.';
  }
  if (own.members.some(({ state, cutFrom }) => state !== 'running' || cutFrom.length > 0)) {
    return 'A drill begins with every member running and no network cut.';
  }
  return drill.id === 'fill-disk' && !own.isTemporary
    ? 'This drill drops history, and this cluster keeps its data: start etcdscope local without --data-dir.'
    : undefined;
}

export const countSteps = ({ id, addsMembers }: DrillPosition): number =>
  (findDrill(id)?.steps ?? 0) + Number(addsMembers);

export const isLastStep = (drill: DrillPosition): boolean => drill.at + 1 === countSteps(drill);

function endDrill(own: OwnState): OwnStep {
  return own.drill === undefined || own.drill.phase === 'ending'
    ? step(own)
    : step(
        { ...own, drill: { ...own.drill, phase: 'ending' } },
        [{ type: 'carry-out', orders: [{ type: 'bring-back' }] }],
        [{ type: 'focus', pane: 'members' }],
      );
}

function endOrders(own: OwnState, { orders, problem }: Extract<OwnEvent, { type: 'orders-ended' }>): OwnStep {
  const { drill } = own;
  const refresh: Intent = { type: 'refresh-members' };
  const intents: readonly Intent[] =
    problem === undefined ? [refresh] : [refresh, { type: 'notify', tone: 'critical', text: problem }];
  if (drill?.phase === 'acting' && drill.step?.orders === orders) {
    // The next step builds on this one, so a step that failed is offered again.
    const phase = problem === undefined ? 'watching' : 'ready';
    return step({ ...own, drill: { ...drill, phase } }, [], intents);
  }
  if (drill?.phase === 'ending') {
    if (!orders.some(({ type }) => type === 'bring-back')) {
      // The operator has left the drill, and does not care how its last step went.
      return step(own);
    }
    const over: Intent = { type: 'notify', tone: 'ok', text: 'The drill is over. Every member runs again.' };
    return step(
      { ...own, drill: undefined, isDrillJustOver: true },
      [],
      problem === undefined ? [...intents, over] : intents,
    );
  }
  return step(own, [], intents);
}

/** Marks the signs that new evidence shows. A sign that was seen stays marked. */
export function watchDrill(own: OwnState, evidence: ClusterEvidence): OwnState {
  const { drill } = own;
  if (drill?.step === undefined || (drill.phase !== 'acting' && drill.phase !== 'watching')) {
    return own.isDrillJustOver === true ? { ...own, isDrillJustOver: false } : own;
  }
  const { signs } = drill.step;
  const seen = signs.flatMap(({ isSeen }, at) =>
    drill.seen.includes(at) || isSeen?.(evidence) === true ? [at] : [],
  );
  return { ...own, drill: { ...drill, seen } };
}

/** Replaces the advice for a silent member if this program controls its process, because no host or service is involved. */
export function adviseOwnMembers(
  findings: readonly Finding[],
  own: OwnState | undefined,
): readonly Finding[] {
  const steps = (own?.members ?? []).flatMap((member) =>
    isDown(member) || member.state === 'paused'
      ? [`select ${member.name} and press ${isDown(member) ? 's to start' : 'space to resume'} it`]
      : [],
  );
  return findings.map((finding) =>
    steps.length > 0 &&
    isProblem(finding.severity) &&
    (finding.rule === 'member-answers' || finding.rule === 'quorum')
      ? { ...finding, next: `in Members (4), ${steps.join('; ')}`, commands: [] }
      : finding,
  );
}

export const isDown = (member: OwnMember | undefined): boolean =>
  member?.state === 'stopped' || member?.state === 'killed' || member?.state === 'ended';

/** Returns the state of a process in at most eight cells. */
export const describeProcess = ({ state }: OwnMember): string => (state === 'ended' ? 'crashed' : state);
