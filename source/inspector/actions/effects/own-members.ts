/** Starts and ends the processes of members that a plan adds to a local cluster, or removes from it. */

import { manualStartText } from '../../../actions/plans/joining.js';
import { sharePeerUrl } from '../../../actions/plans/new-member.js';
import {
  type MaintenancePlan,
  type NewMember,
  type PlanDraft,
  type PlanResult,
  refusePlan,
} from '../../../actions/plans/plan.js';
import type { RunEvent, RunResult } from '../../../actions/plans/run.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { safeText } from '../../../base/text/safe-text.js';
import { chooseMemberName } from '../../../local/cluster/grow.js';
import { localUrl } from '../../../local/cluster/member-process.js';
import type { Order, OwnMembers } from '../../../local/cluster/own-members.js';
import { findFreePorts } from '../../../local/free-port.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';

export async function chooseOwnMember({ members }: ClusterEvidence): Promise<NewMember> {
  return { name: chooseMemberName(members), peerUrls: (await findFreePorts(1)).map(localUrl) };
}

const isOwn = (own: OwnMembers | undefined, name: string): boolean =>
  own?.list().some((member) => member.name === name) === true;

/** The name becomes a directory, next to the directory `member` of a member that was started alone. */
const usableName = /^(?!member$|local$)\w[\w-]*$/u;

/** Undefined if the operator has to start the new member, or if it has run before. */
function findStart({ steps, evidence }: PlanDraft, own: OwnMembers | undefined): Order | undefined {
  const member = steps.find((step) => step.kind === 'await-member')?.member;
  const port = /^http:\/\/127\.0\.0\.1:(\d+)$/u.exec(member?.peerUrls.join() ?? '')?.[1];
  if (own?.canGrow !== true || member === undefined || port === undefined || !usableName.test(member.name)) {
    return undefined;
  }
  const removed = steps.find((step) => step.kind === 'remove-member')?.member.id;
  const canJoin = evidence?.members.every(
    (each) => each.id === removed || (sharePeerUrl(each, member) ? each.name === '' : isOwn(own, each.name)),
  );
  return canJoin === true ? { type: 'add', name: member.name, peerPort: Number(port) } : undefined;
}

const addsSecondMember = ({ action }: MaintenancePlan, own: OwnMembers | undefined): boolean =>
  action === 'add-member' && own?.list().length === 1;

export function describeOwnStart(planned: PlanResult, own: OwnMembers | undefined): PlanResult {
  if (planned.kind !== 'plan' || planned.plan.planAgain !== undefined) {
    return planned;
  }
  const isSecond = addsSecondMember(planned.plan, own);
  if (isSecond && own?.canGrow !== true) {
    return refusePlan(
      'A single member with --data-dir cannot get peers. Start etcdscope local --members 3 with another directory.',
    );
  }
  const { start: _, ...plan } = planned.plan;
  const happens = [
    ...(isSecond ? ['Restarts the only member first, unless its peer port is open.'] : []),
    ...plan.happens,
  ];
  const ownText = 'Starts its process on this host, and waits until it has all data.';
  return findStart(plan, own) === undefined
    ? { ...planned, plan: { ...planned.plan, happens } }
    : {
        ...planned,
        plan: {
          ...plan,
          steps: plan.steps.map((step) =>
            step.kind === 'add-member' ? { ...step, isStartedByPlan: true } : step,
          ),
          happens: happens.map((text) => (text === manualStartText ? ownText : text)),
        },
      };
}

/** Returns what must happen to a process at this point of a run. */
function findOwnOrder(
  plan: MaintenancePlan,
  event: RunEvent,
  own: OwnMembers | undefined,
): Order | undefined {
  const step = 'step' in event ? plan.steps[event.step] : undefined;
  if (step?.kind === 'await-member' && event.type === 'step-started') {
    return findStart(plan, own);
  }
  const isDone = event.type === 'step-ended' && event.result.outcome === 'done';
  return step?.kind === 'remove-member' && isDone && isOwn(own, step.member.name)
    ? { type: 'remove', name: step.member.name }
    : undefined;
}

/** Carries out the orders of a plan while `run` runs it. An order that fails aborts `stop`, and fails the run. */
export async function runWithOwnMembers(
  plan: MaintenancePlan,
  own: OwnMembers | undefined,
  stop: AbortController,
  run: (onEvent: (event: RunEvent) => void) => Promise<RunResult>,
): Promise<RunResult> {
  let orders = Promise.resolve();
  let failure: { readonly outcome: 'failed'; readonly message: string } | undefined;
  const enqueue = (order: Order | undefined): void => {
    orders = orders
      .then(() => order && own?.carryOut(order))
      .catch((error: unknown) => {
        failure = { outcome: 'failed', message: safeText(explainError(error)) };
        stop.abort();
      });
  };
  if (addsSecondMember(plan, own)) {
    enqueue({ type: 'open-peer-port' });
    await orders;
  }
  const result = await run((event) => enqueue(findOwnOrder(plan, event, own)));
  await orders;
  const steps = result.steps.map((step) => (step.outcome === 'failed' ? { ...step, ...failure } : step));
  return { ...result, ...failure, steps };
}
