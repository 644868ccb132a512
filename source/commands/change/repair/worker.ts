/** On a worker, `repair` only starts a stopped kubelet or container runtime. That needs no journal. */

import { devNull, hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { checkHostSteps } from '../../../actions/plans/effects/check-plan.js';
import type { PlanCheck, PlanDraft, PlanResult } from '../../../actions/plans/plan.js';
import { runProgram } from '../../../actions/plans/run-program.js';
import { listStartedUnits, StartWatch } from '../../../actions/repair/lasting-start.js';
import { planServiceStart } from '../../../actions/repair/remedies/services.js';
import { toHostStep } from '../../../actions/repair/repair-plan.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import { localConnection } from '../../../etcd/connect/options.js';
import { openHost } from '../../../host/host-files.js';
import { renderText } from '../../../messages/render.js';
import { onThisHost } from '../../../messages/typed-command.js';
import { formatFacts } from '../../../triage/evidence/facts.js';
import { isProblem } from '../../../triage/result/severity.js';
import { examineWorker } from '../../diagnose/triage-worker.js';
import type { CommandIo, Invocation } from '../../shared/command.js';
import { openClient } from '../../shared/connection.js';
import { ProgressLine } from '../../shared/progress.js';
import { confirmAndRunPlan } from '../run-maintenance.js';
import { printOutcome } from './outcome.js';
import { announceOnce, createStartPorts } from './verify.js';

type Examined = Awaited<ReturnType<typeof examineWorker>>;

const listProblems = ({ diagnosis }: Examined) =>
  diagnosis.findings.filter(({ severity }) => isProblem(severity));

const isHostProven = ({ diagnosis }: Examined): boolean =>
  diagnosis.chain.some(({ id, state }) => id === 'host' && state === 'proven');

export async function repairWorker(
  invocation: Invocation,
  ignored: readonly string[],
  check: PlanCheck,
): Promise<number> {
  const { io } = invocation;
  const examine = () => examineWorker(io, ignored);
  const examined = await examine();
  const { commandFlags, diagnosis } = examined;
  const plan = await planStart(examined, check, io);
  if (plan === undefined) {
    const { headline } = diagnosis;
    const outcome = headline === undefined && isHostProven(examined) ? 'needless' : 'refused';
    const message =
      outcome === 'needless'
        ? 'nothing to repair on this worker; etcd and the control plane were not checked'
        : `nothing was done: on a worker, repair only starts a stopped service; ${headline === undefined ? `run ${renderText(onThisHost('triage'), commandFlags)}` : 'follow the steps of the finding'}`;
    const findings = listProblems(examined);
    return printOutcome({ outcome, message, findings, headline, next: [] }, commandFlags, invocation);
  }
  const { steps = [] } = planServiceStart(examined.evidence.kubernetes.downServices ?? []) ?? {};
  const starts = new StartWatch(listStartedUnits(steps), io.now(), createStartPorts(io));
  // A run needs a client. This client leads nowhere, and the steps send no request.
  const client = await openClient({ ...localConnection(devNull), socketPath: devNull });
  const planAgain = async (): Promise<PlanResult<PlanDraft>> => {
    const now = await examine();
    // A timeout hides a stopped service too.
    const again = runsServices(now) ? undefined : ((await planStart(now, check, io)) ?? plan);
    return again === undefined
      ? { kind: 'needless', reason: 'the services run again' }
      : { kind: 'plan', plan: again };
  };
  return confirmAndRunPlan(
    client,
    { kind: 'plan', plan: { ...plan, planAgain } },
    { commandFlags },
    invocation,
    {
      async end(result) {
        const { after, hasLasted, ending } = await awaitServices(examine, starts, io);
        const { headline } = after.diagnosis;
        const [outcome, message] = hasLasted
          ? describeSuccess(plan, after)
          : ([
              'failed',
              `all steps are done, but the repair is not proven${ending ? `: ${ending.text}` : ''}`,
            ] as const);
        const findings = listProblems(after);
        return printOutcome(
          { outcome, message, findings, headline, next: [], result },
          commandFlags,
          invocation,
        );
      },
    },
  ).finally(() => client.close());
}

const describeSuccess = ({ title }: PlanDraft, { diagnosis: { headline } }: Examined) =>
  headline?.severity === 'critical'
    ? (['incomplete', `“${title}” is done, but another problem is left: ${headline.title}`] as const)
    : (['done', `repaired: ${title}`] as const);

const runsServices = ({ diagnosis }: Examined): boolean =>
  diagnosis.findings.some(({ code }) => code === 'host-services-ok');

/** systemd starts a kubelet that has exited again after 10 s. */
const startMaxMs = 40_000;
const pollMs = 2_000;

/** A kubelet with another fault responds for a moment before it exits, so it must pass again after it has lasted. */
async function awaitServices(examine: () => Promise<Examined>, starts: StartWatch, io: CommandIo) {
  const { now, signal } = io;
  const onWait = announceOnce(new ProgressLine(io));
  const endMs = now() + startMaxMs;
  for (let hasPassed = false; ;) {
    await pause(pollMs, undefined, { signal });
    await starts.sample();
    const examined = await examine();
    const ending = runsServices(examined) ? await starts.wait(() => true, onWait) : undefined;
    const hasLasted = runsServices(examined) && ending === undefined;
    if ((hasPassed && hasLasted) || ending?.isFinal || now() > endMs) {
      return { after: examined, hasLasted, ending };
    }
    hasPassed = hasLasted;
  }
}

async function planStart(
  { evidence: { kubernetes }, diagnosis }: Examined,
  check: PlanCheck,
  { env, now, signal }: CommandIo,
): Promise<PlanDraft | undefined> {
  const remedy = planServiceStart(kubernetes.downServices ?? []);
  if (remedy === undefined) {
    return undefined;
  }
  const { title, steps } = remedy;
  const plan: PlanDraft = {
    action: 'repair',
    title,
    found: diagnosis.findings
      .filter(({ rule }) => rule === 'host-services')
      .flatMap((each) => [`${dropPeriod(each.title)}. [${each.code}]`, formatFacts(each.evidence)]),
    happens: [
      ...steps.map(({ text }, index) => `${index + 1}. ${text}.`),
      'Then triage runs again, and checks the result.',
    ],
    sameAs: steps.map(({ command }) => command),
    checks: [check],
    undo: 'No file is edited, moved or removed.',
    confirmation: safeText(hostname()),
    clusterId: 0n,
    evidence: undefined,
    host: { files: openHost(env), environment: env, etcd: undefined, kubernetes },
    steps: steps.map((step) => toHostStep(step, step.text, () => runProgram(step, env).then(() => 'done'))),
  };
  return checkHostSteps(plan, { signal, nowMs: now });
}
