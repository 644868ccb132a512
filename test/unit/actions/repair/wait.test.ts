import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Condition } from '../../../../source/actions/repair/remedy.js';
import { WaitFailure, waitUntil } from '../../../../source/actions/repair/run-step.js';
import { findWaitObstacle, type WaitEvidence } from '../../../../source/actions/repair/wait-obstacle.js';
import type { CauseId } from '../../../../source/triage/causes/catalogue.js';
import type { LogCause } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import type { StartCause } from '../../../../source/triage/evidence/start/cause.js';
import { masterOf } from '../../../support/repair/diagnoses.js';
import { withLocal } from '../../../support/triage/local.js';
import { aloneAndDown, withStartCause } from '../../../support/triage/start-causes.js';

interface Scene {
  /** The ids that the examinations find, in turn. The last is repeated. */
  readonly found: readonly (string | undefined)[];
  readonly holdsAtMs?: number;
  readonly examinationMs?: number;
  readonly condition?: Condition;
}

async function wait({
  found,
  holdsAtMs = Infinity,
  examinationMs = 500,
  condition = { kind: 'member-serves' },
}: Scene) {
  let [nowMs, examinations] = [0, 0];
  let running: { readonly endMs: number; readonly end: () => void } | undefined;
  const error = await waitUntil(
    condition,
    {
      holds: async () => nowMs >= holdsAtMs,
      findStartObstacle: async () => undefined,
      findWaitObstacle: () => {
        const id = found[Math.min(examinations++, found.length - 1)];
        return new Promise((resolve) => {
          running = {
            endMs: nowMs + examinationMs,
            end: () => resolve(id === undefined ? id : { id, text: `cause ${id}` }),
          };
        });
      },
      runCommand: async () => undefined,
      record: async () => undefined,
      nowMs: () => nowMs,
      pause: async (ms) => {
        nowMs += ms;
        if (running !== undefined && nowMs >= running.endMs) {
          running.end();
        }
      },
    },
    { stop: new AbortController().signal, onWait: () => undefined },
  ).catch((reason: unknown) => reason);
  return { error, nowMs, examinations };
}

test('a wait stops at a cause that lasts, and names it', async () => {
  const { error, nowMs } = await wait({ found: ['flag'] });
  assert.ok(error instanceof WaitFailure && error.message.includes('cause flag'));
  assert.ok(nowMs < 30_000);
});

test('passing states do not stop a wait, and neither does anything stop the wait for a stop', async () => {
  assert.equal(
    (await wait({ found: ['one', undefined, 'one', 'two', undefined], holdsAtMs: 170_000 })).error,
    undefined,
  );
  assert.equal(
    (await wait({ found: ['flag'], holdsAtMs: 170_000, condition: { kind: 'etcd-stopped' } })).error,
    undefined,
  );
});

test('examinations leave a quick start alone, get a quarter of the time, and do not delay the end', async () => {
  assert.equal((await wait({ found: [], holdsAtMs: 15_000 })).examinations, 0);
  assert.equal((await wait({ found: [], examinationMs: 20_000 })).examinations, 2);
  assert.ok((await wait({ found: [], examinationMs: Infinity, holdsAtMs: 30_000 })).nowMs <= 31_000);
});

const sinceMs = 1_000_000;
const causeOf = (id: CauseId): StartCause => ({ id, concerns: 'host', title: '', evidence: '' });
const nothing = { start: undefined, isUnit: false, nowMs: sinceMs, services: [], apiServer: undefined };
const judge = (evidence: Partial<WaitEvidence>, ...planned: readonly CauseId[]) =>
  findWaitObstacle({ ...nothing, ...evidence }, sinceMs, {
    etcd: withStartCause(aloneAndDown, ...planned.map(causeOf)),
    kubernetes: undefined,
  })?.id;
const startOf = (id: CauseId, atMs?: number, count = 2, restarts = 0) => ({
  start: {
    causes: [causeOf(id)],
    unchecked: [],
    lastRun: {
      source: '',
      restarts,
      fatal: atMs === undefined ? undefined : { text: '', atMs },
      failures: { count, sinceMs: atMs },
    },
  },
});

test('only repeated failures of etcd since the step count', () => {
  assert.equal(judge(startOf('unknown-flag', sinceMs + 1)), 'unknown-flag');
  assert.equal(judge(startOf('unknown-flag', sinceMs + 1), 'unknown-flag'), 'unknown-flag');
  assert.equal(judge(startOf('unknown-flag', sinceMs - 1)), undefined);
  assert.equal(judge(startOf('port-in-use', sinceMs + 1, 1)), undefined);
  assert.equal(judge(startOf('unknown-flag', sinceMs + 1, 1, 4)), 'unknown-flag');
  assert.equal(judge(startOf('peers-unreachable', sinceMs + 1)), undefined);
  for (const id of ['no-quorum', 'start-pending', 'stopped-repeatedly', 'probe-failed'] as const) {
    assert.equal(judge(startOf(id)), undefined);
  }
});

test('a fault below etcd counts, unless it is the fault that is being repaired', () => {
  assert.equal(judge(startOf('pod-not-created'), 'kubelet-down'), 'pod-not-created');
  assert.equal(judge({ services: [causeOf('kubelet-certificate')] }, 'kubelet-certificate'), undefined);
});

test('a single failure counts once systemd has had the time to restart etcd', () => {
  const { start } = startOf('port-in-use', sinceMs + 1, 1);
  const late = { start, isUnit: true, nowMs: sinceMs + 20_000 };
  assert.equal(judge(late), 'not-restarted');
  assert.equal(judge({ ...late, nowMs: sinceMs + 10_000 }), undefined);
  assert.equal(judge({ ...late, isUnit: false }), undefined);
  assert.equal(
    judge({ ...late, start: { ...start, lastRun: { ...start.lastRun, isRetried: true } } }),
    undefined,
  );
  assert.equal(judge({ ...late, ...startOf('port-in-use', sinceMs - 1, 1) }), undefined);
});

test('an API server that exits counts, unless it lacks etcd or the line is old', () => {
  const exit = (cause: LogCause, atMs: number) => ({
    apiServer: {
      fatal: { cause, atMs, line: '', flag: undefined, socket: undefined },
      complaint: undefined,
      failingLists: [],
      problem: undefined,
    },
  });
  assert.ok(judge(exit('flag', sinceMs + 1)));
  assert.equal(judge(exit('flag', sinceMs - 1)), undefined);
  assert.equal(judge(exit('etcd-unreachable', sinceMs + 1)), undefined);
});

test('damage that etcd repairs by itself does not end a wait', () => {
  const { start } = startOf('torn-wal', sinceMs + 1);
  const causes = [{ ...causeOf('torn-wal'), concerns: 'self-repair' }] as const;
  assert.equal(judge({ start: { ...start, causes } }), undefined);
});

test('a service that is down ends a wait, unless the plan has known that', () => {
  const causes = [causeOf('kubelet-down')];
  const evidence = { ...nothing, services: causes };
  const hostChecks = { services: { known: true, value: { running: [], causes } } } as const;
  const plans = [
    undefined,
    { etcd: withLocal({ ...aloneAndDown, hostChecks }), kubernetes: undefined },
    { etcd: aloneAndDown, kubernetes: masterOf({ downServices: causes }) },
  ];
  assert.deepEqual(
    plans.map((planned) => findWaitObstacle(evidence, sinceMs, planned)?.id),
    ['kubelet-down', undefined, undefined],
  );
});
