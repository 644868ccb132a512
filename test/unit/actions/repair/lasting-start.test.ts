import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findLastingMs, StartWatch } from '../../../../source/actions/repair/lasting-start.js';
import type { RepairSession } from '../../../../source/commands/change/repair/session.js';
import { verifyRepair } from '../../../../source/commands/change/repair/verify.js';
import { supervisorOf } from '../../../../source/etcd/distributions/registry.js';
import { findLocal } from '../../../../source/triage/evidence/host/own-member.js';
import type { RecordedEnd } from '../../../../source/triage/evidence/logs/runs.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { diagnosisOf, healthy, journalOf } from '../../../support/repair/diagnoses.js';
import { probedAtMs } from '../../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../../support/triage/diagnosis.js';
import { withLocal } from '../../../support/triage/local.js';

/** The program has started at the time 0, and its supervisor replaces it at once after each `lifeMs`. */
function watch(program: string, lifeMs: number, nowMs = 1_000) {
  const clock = { nowMs };
  const starts = new StartWatch([program], 0, {
    listProcesses: async () => [{ pid: 1 + Math.floor(clock.nowMs / lifeMs), ageMs: clock.nowMs % lifeMs }],
    nowMs: () => clock.nowMs,
    pause: async (ms) => {
      clock.nowMs += ms;
    },
  });
  return {
    clock,
    wait: (isRequired = true) =>
      starts.wait(
        () => isRequired,
        () => undefined,
      ),
  };
}

test('the wait ends 10 s after the start of the process, and an older process needs none', async () => {
  for (const [fromMs, untilMs] of [
    [4_000, 10_000],
    [30_000, 30_000],
  ]) {
    const { clock, wait } = watch('etcd', Infinity, fromMs);
    assert.deepEqual([await wait(), clock.nowMs], [undefined, untilMs]);
  }
});

test('a program that is killed after each start fails, even if no sample finds it down', async () => {
  const { wait } = watch('kubelet', 7_000);
  assert.equal((await wait())?.isFinal, false);
  assert.deepEqual(await wait(), { text: 'kubelet ends after each start', isFinal: true });
  assert.equal(await watch('kube-scheduler', 7_000).wait(false), undefined);
});

test('after a crash loop, etcd must outlive the runs of that loop', () => {
  const ask = (end: RecordedEnd, ...lives: number[]) => {
    const run = { memberId: undefined, toMs: probedAtMs, isCut: false, end, leaders: [] };
    const value = { runs: lives.map((ms) => ({ ...run, fromMs: probedAtMs - ms })), restarts: undefined };
    return findLastingMs(withLocal({ ...healthy, hostRuns: { known: true, value, readAtMs: probedAtMs } }));
  };
  assert.equal(ask({ reason: 'oom-kill' }, 18_000, 20_000), 25_000);
  assert.equal(ask({ reason: 'oom-kill' }, 20_000), 10_000);
  assert.equal(ask({ reason: 'oom-kill' }, 600_000, 600_000), 10_000);
  assert.equal(ask({ reason: 'planned' }, 18_000, 20_000), 10_000);
});

test('a repair is not proven by a triage that falls between two kills of etcd', async (t) => {
  const env = { ETCDSCOPE_ROOT: await emptyFolder(t) };
  const verify = async (runs: (check: number) => boolean) => {
    let [checks, output] = [0, ''];
    const write = (text: string) => {
      output += text;
    };
    const io = { now: () => checks * 4_000, signal: t.signal, env, stderr: { columns: 80, write } };
    const session = {
      invocation: { io },
      holds: async ({ kind }: { kind: string }) => kind !== 'etcd-runs' || runs(++checks),
      diagnose: async () => ({ ...diagnosisOf(healthy), examined: diagnoseEvidence(healthy) }),
    } as unknown as RepairSession;
    const journal = journalOf(supervisorOf(findLocal(healthy)?.etcd).start());
    return { shortfall: (await verifyRepair(session, journal, true)).shortfall, output };
  };
  assert.equal((await verify((check) => check % 2 === 1)).shortfall, 'etcd ends after each start');
  const { shortfall, output } = await verify(() => true);
  assert.equal(shortfall, undefined);
  assert.match(output, /waiting until etcd has run for 10/u);
});
