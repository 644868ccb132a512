import { setTimeout as pause } from 'node:timers/promises';
import { listAwaitedControllers } from '../../../actions/repair/awaited-controllers.js';
import { listBreaks } from '../../../actions/repair/choose-remedy.js';
import { explainGaps } from '../../../actions/repair/gaps.js';
import type { Journal } from '../../../actions/repair/journal.js';
import {
  findLastingMs,
  listStartedPrograms,
  type StartPorts,
  StartWatch,
} from '../../../actions/repair/lasting-start.js';
import { focusOn } from '../../../actions/repair/local-members.js';
import type { RepairContext } from '../../../actions/repair/remedy.js';
import { WaitFailure, waitUntil } from '../../../actions/repair/run-step.js';
import {
  awaitsOtherHosts,
  explainUnverified,
  findOtherDownMember,
  isOfOtherNodes,
  mustKeepRunning,
  startsEtcd,
} from '../../../actions/repair/verification.js';
import { formatList } from '../../../base/text/format-list.js';
import { openHost } from '../../../host/host-files.js';
import { listProcesses } from '../../../host/process-start.js';
import { leaseTakeoverMs, retryBackOffMaxMs } from '../../../triage/evidence/kubernetes/host-state.js';
import { recordAwaitedMembers } from '../../../triage/probe-host.js';
import { isKubernetesLink } from '../../../triage/result/links.js';
import { hasTrait } from '../../../triage/result/traits.js';
import type { CommandIo } from '../../shared/command.js';
import { ProgressLine } from '../../shared/progress.js';
import type { RepairSession } from './session.js';

/** Kubernetes' components retry with a back-off after the API server is ready, and then renew their leases. */
const settleMs = retryBackOffMaxMs + 20_000;
const controllersMaxMs = retryBackOffMaxMs + leaseTakeoverMs;
const pollMs = 1_000;

/**
 * Runs triage until it proves the repair, and then waits for the controllers. A controller may have a fault of its own,
 * so the second wait cannot fail the repair: `awaited` has the controllers that were not seen to work.
 */
export async function verifyRepair(session: RepairSession, journal: Journal, maySettle: boolean) {
  const { io } = session.invocation;
  const line = new ProgressLine(io);
  try {
    const { diagnosis, shortfall, critical, isPartial } = await awaitProof(session, journal, maySettle, line);
    // A restore has taken over the members that an earlier restore had removed.
    const { removedMembers = [] } =
      [journal.remedy, ...(journal.earlier ?? [])].find((each) => each.removedMembers?.length) ?? {};
    await recordAwaitedMembers(removedMembers, diagnosis.etcd, io.env);
    const { findings, awaited } =
      maySettle && !isPartial && shortfall === undefined && critical === undefined
        ? await awaitControllers(session, journal, diagnosis, line)
        : { findings: diagnosis.findings, awaited: [] };
    return { findings, awaited, shortfall, critical, isPartial };
  } finally {
    line.end();
  }
}

async function examine(session: RepairSession, journal: Journal) {
  const diagnosis = await session.diagnose(journal.choices.change === 'finish-change');
  const shortfall =
    explainUnverified(journal, focusOn(diagnosis, journal.remedy.member)) ?? explainGaps(diagnosis);
  const isPartial = awaitsOtherHosts(journal, diagnosis);
  const breaks = isPartial ? [] : listBreaks(diagnosis.findings);
  const critical =
    breaks.find((each) => each.severity === 'critical' && !isOfOtherNodes(each, diagnosis)) ??
    findOtherDownMember(diagnosis);
  // Only Kubernetes needs time to notice the repair.
  const waitReason = shortfall ?? (isKubernetesLink(critical?.link) ? critical?.title : undefined);
  // A limit of the unit does not pass with time.
  const isFinal = startsEtcd(journal) && breaks.some((each) => hasTrait(each, 'about-unit-limit'));
  return { diagnosis, shortfall, critical, isPartial, waitReason: isFinal ? undefined : waitReason };
}

async function awaitApiServer(session: RepairSession, line: ProgressLine) {
  const { signal } = session.invocation.io;
  const ready = { kind: 'api-server-ready' } as const;
  if ((await session.holds(ready)) || !(await session.holds({ kind: 'member-serves' }))) {
    return 'skipped';
  }
  line.announce('waiting until the API server is ready …');
  try {
    const onWait = (text: string) => line.show(`waiting ${text}`);
    await waitUntil(ready, session.createPorts(), { stop: signal, onWait });
    return 'waited';
  } catch (error) {
    signal.throwIfAborted();
    // Triage says why it is not ready.
    return error instanceof WaitFailure ? 'blocked' : 'waited';
  }
}

function canUseKubectl({ kubernetes }: RepairContext): boolean {
  const tried = kubernetes?.kubeconfigs?.filter(({ user }) => user === 'admin' || user === 'caller') ?? [];
  return (
    kubernetes?.hostApiServer?.readiness.kind === 'ready' &&
    tried.length > 0 &&
    tried.every(({ outcome }) => outcome === 'works')
  );
}

function watchStarts(session: RepairSession, journal: Journal, runsEtcd: boolean): StartWatch {
  const { io } = session.invocation;
  const isEtcdRunning = () => session.holds({ kind: 'etcd-runs' });
  return new StartWatch(listStartedPrograms(journal.remedy.steps), journal.plannedAtMs ?? 0, {
    ...createStartPorts(io),
    isEtcdRunning: runsEtcd && startsEtcd(journal) ? isEtcdRunning : undefined,
  });
}

export const createStartPorts = ({ env, now, signal }: CommandIo): StartPorts => ({
  listProcesses: (program) => listProcesses(openHost(env), program),
  nowMs: now,
  pause: (ms) => pause(ms, undefined, { signal }),
});

/** Announces each text once, so that a script's log shows the wait too. */
export function announceOnce(line: ProgressLine): (text: string) => void {
  const announced = new Set<string>();
  return (text) => {
    if (!announced.has(text)) {
      announced.add(text);
      line.announce(text);
    }
  };
}

/** Does not wait if the repair fails anyway. */
async function awaitLasting(
  starts: StartWatch,
  journal: Journal,
  { diagnosis, shortfall, critical }: Awaited<ReturnType<typeof examine>>,
  line: ProgressLine,
) {
  const mustLast = (program: string) => mustKeepRunning(program, journal, diagnosis);
  return (shortfall ?? critical) === undefined
    ? starts.wait(mustLast, announceOnce(line), findLastingMs(diagnosis.etcd))
    : undefined;
}

/** Waits for the API server, then runs triage until it proves the repair, and the started programs have lasted. */
async function awaitProof(session: RepairSession, journal: Journal, maySettle: boolean, line: ProgressLine) {
  const { io } = session.invocation;
  const starts = watchStarts(session, journal, maySettle);
  let apiWait = await awaitApiServer(session, line);
  line.announce('running triage again …');
  let endMs = io.now() + settleMs;
  for (let isAnnounced = false; ;) {
    // A slow triage that began before the deadline may describe a state that has passed.
    const isLast = !maySettle || apiWait === 'blocked' || io.now() >= endMs;
    await starts.sample();
    const examined = await examine(session, journal);
    if (!isAnnounced && canUseKubectl(examined.diagnosis)) {
      isAnnounced = true;
      line.announce('kubectl works');
    }
    const ending = await awaitLasting(starts, journal, examined, line);
    if (ending !== undefined && (ending.isFinal || isLast)) {
      // A new triage can name the cause.
      return { ...(await examine(session, journal)), shortfall: ending.text };
    }
    const waitReason = ending?.text ?? examined.waitReason;
    if (waitReason === undefined || isLast) {
      return examined;
    }
    line.show(`waiting: ${waitReason}`.slice(0, io.stderr.columns));
    await pause(pollMs, undefined, { signal: io.signal });
    // A new member can miss one probe, and the kubelet can still restart an API server for its earlier failures.
    if (apiWait === 'skipped') {
      apiWait = await awaitApiServer(session, line);
      endMs = apiWait === 'skipped' ? endMs : io.now() + settleMs;
    }
  }
}

async function awaitControllers(
  session: RepairSession,
  journal: Journal,
  proven: RepairContext,
  line: ProgressLine,
) {
  const { io } = session.invocation;
  const startMs = io.now();
  let { findings } = proven;
  let awaited = listAwaitedControllers(proven.kubernetes, proven.kubernetes);
  if (awaited.length > 0) {
    line.announce(
      `waiting up to ${controllersMaxMs / 1_000} s for the controllers; ${io.screen === undefined ? 'Ctrl-C' : 'esc'} ends only the wait …`,
    );
  }
  while (awaited.length > 0 && !io.signal.aborted && io.now() - startMs < controllersMaxMs) {
    line.show(`waiting for ${formatList(awaited)} (${Math.round((io.now() - startMs) / 1_000)} s)`);
    // A triage that fails or is cancelled proves no renewal.
    const latest = await pause(pollMs, undefined, { signal: io.signal })
      .then(() => examine(session, journal))
      .catch(() => undefined);
    if (latest !== undefined) {
      findings = latest.diagnosis.findings;
      awaited = listAwaitedControllers(proven.kubernetes, latest.diagnosis.kubernetes);
    }
  }
  return { findings, awaited };
}
