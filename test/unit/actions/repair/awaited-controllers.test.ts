import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAwaitedControllers } from '../../../../source/actions/repair/awaited-controllers.js';
import type { RepairSession } from '../../../../source/commands/change/repair/session.js';
import { verifyRepair } from '../../../../source/commands/change/repair/verify.js';
import type { HostComponent, LeaseEvidence } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import {
  apiServerOf,
  diagnosisOf,
  healthy,
  journalOf,
  masterOf,
  problemOf,
} from '../../../support/repair/diagnoses.js';
import { diagnoseEvidence } from '../../../support/triage/diagnosis.js';

const program = 'kube-scheduler';
const schedulerAt = (revision: number, state: HostComponent['state'] = 'healthy', holder = 'm1_a') =>
  masterOf({
    ...apiServerOf('ready'),
    kubeconfigs: [{ user: 'admin', outcome: 'works', path: '', server: '', identity: '', detail: '' }],
    components: [{ program, state, observation: '', startedAtMs: undefined }],
    systemLeases: { items: [{ name: program, holder, revision } as LeaseEvidence], read: 1, total: 1 },
  });

test('only a renewal by some instance proves a controller', () => {
  const first = schedulerAt(7);
  for (const unproven of [first, schedulerAt(8, 'healthy', ''), masterOf(), undefined]) {
    assert.deepEqual(listAwaitedControllers(first, unproven), [program]);
  }
  assert.deepEqual(listAwaitedControllers(first, schedulerAt(8, 'down', 'm2_b')), []);
});

test('a controller that does not run here, or elects no leader, is not awaited', () => {
  const unelected = { ...schedulerAt(7), systemLeases: masterOf().systemLeases };
  for (const first of [schedulerAt(7, 'down'), unelected, masterOf(), undefined]) {
    assert.deepEqual(listAwaitedControllers(first, first), []);
  }
});

type State = Parameters<typeof diagnosisOf>[1];

/** Each triage takes a minute on the session's clock. */
async function verify(
  observe: (round: number, stop: AbortController) => State,
  holds = (_kind: string, _round: number) => true,
) {
  const stop = new AbortController();
  let [rounds, output] = [0, ''];
  const now = () => rounds * 60_000;
  const stderr = {
    columns: 80,
    write: (text: string) => {
      output += text;
    },
  };
  const session = {
    invocation: { io: { now, signal: stop.signal, env: {}, stderr } },
    holds: async ({ kind }: { kind: string }) => holds(kind, rounds),
    createPorts: () => ({ nowMs: now, holds: async () => true }),
    diagnose: async () => ({
      ...diagnosisOf(healthy, observe(rounds++, stop)),
      examined: diagnoseEvidence(healthy),
    }),
  } as unknown as RepairSession;
  const { awaited, shortfall, critical } = await verifyRepair(session, journalOf([]), true);
  return { awaited, failure: shortfall ?? critical, rounds, output };
}

test('a repair says that kubectl works, and then waits for the renewal', async () => {
  const { output, ...result } = await verify((round) => ({ kubernetes: schedulerAt(round < 2 ? 7 : 8) }));
  assert.deepEqual(result, { awaited: [], failure: undefined, rounds: 3 });
  assert.match(output, /kubectl works\nwaiting .* controllers/u);
});

test('a controller that stays broken is named, and does not fail the repair', async () => {
  const down = problemOf('scheduler-down', { link: 'controllers' });
  const { awaited, failure } = await verify((round) => ({
    kubernetes: schedulerAt(7),
    findings: round === 0 ? [] : [down],
  }));
  assert.deepEqual([awaited, failure], [[program], undefined]);
});

test('a cancelled wait for the controllers leaves the repair proven', async () => {
  const { awaited, failure, rounds } = await verify((round, stop) => {
    if (round === 1) {
      stop.abort();
      stop.signal.throwIfAborted();
    }
    return { kubernetes: schedulerAt(7) };
  });
  assert.deepEqual([awaited, failure, rounds], [[program], undefined, 2]);
});

test('the API server is awaited although the member has missed the first probe', async () => {
  const { output } = await verify(
    (round) => ({ kubernetes: masterOf(apiServerOf(round === 0 ? 'refused' : 'ready')) }),
    (kind, round) => kind === 'member-serves' && round > 0,
  );
  assert.match(output, /waiting until the API server is ready/u);
});

test('only a triage that began after the deadline fails a repair', async () => {
  const readyFrom = (first: number) =>
    verify((round) => ({ kubernetes: masterOf(apiServerOf(round < first ? 'refused' : 'ready')) }));
  const [late, never] = await Promise.all([readyFrom(2), readyFrom(Infinity)]);
  assert.equal(late.failure, undefined);
  assert.match(String(never.failure), /API server/u);
});
