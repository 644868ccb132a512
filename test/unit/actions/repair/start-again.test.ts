import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Journal } from '../../../../source/actions/repair/journal.js';
import type { RemedyStep } from '../../../../source/actions/repair/remedy.js';
import {
  anotherClusterRuns,
  explainNoStart,
  findStoppedPrograms,
  listStartSteps,
} from '../../../../source/actions/repair/start-again.js';
import { findUndo } from '../../../../source/actions/repair/undo.js';
import { supervisorOf } from '../../../../source/etcd/distributions/registry.js';
import { startUnits, stopUnits } from '../../../../source/etcd/distributions/steps/units.js';
import { formatForRoot } from '../../../../source/messages/command-text.js';
import { hostCommand, onExamined } from '../../../../source/messages/typed-command.js';
import { findLocal } from '../../../../source/triage/evidence/host/own-member.js';
import {
  healthy,
  journalOf,
  staticPod,
  withData,
  withEtcd,
  withOtherCluster,
} from '../../../support/repair/diagnoses.js';
import { downWithQuorum, staleDatabase, withStartCause } from '../../../support/triage/start-causes.js';

const units = ['kube-apiserver', 'kube-scheduler'];
const unit = supervisorOf(findLocal(healthy)?.etcd);
const rescue: RemedyStep = { text: 'Rescue', command: onExamined('rescue') };
const steps = [...stopUnits(units), ...unit.stop(), rescue, ...unit.start(), ...startUnits(units)];
const all = { hasEtcd: true, units };

const failedAt = (step: RemedyStep | undefined, change: Partial<Journal> = {}) =>
  journalOf(steps, { step: steps.indexOf(step ?? rescue), ranBefore: all, ...change });

test('a failed repair starts only the programs that ran before, and that it has stopped', () => {
  assert.deepEqual(findStoppedPrograms(failedAt(rescue)), all);
  assert.deepEqual(findStoppedPrograms(failedAt(steps[1])), { hasEtcd: false, units });
  const some = { hasEtcd: false, units: ['kube-scheduler'] };
  assert.deepEqual(findStoppedPrograms(failedAt(rescue, { ranBefore: some })), some);
  for (const ranBefore of [{ hasEtcd: false, units: [] }, undefined]) {
    assert.equal(findStoppedPrograms(failedAt(rescue, { ranBefore })), undefined);
  }
  assert.equal(findStoppedPrograms(failedAt(steps.at(-1))), undefined);
});

test('etcd does not start next to another cluster, on unusable data, or with files that the repair has edited', () => {
  const explain = (evidence = downWithQuorum, journal = failedAt(rescue)) =>
    explainNoStart(journal, all, evidence);
  assert.equal(explain(), undefined);
  assert.equal(explain(withOtherCluster(downWithQuorum)), anotherClusterRuns);
  assert.equal(explain(withData(downWithQuorum, { clusterId: 5n })), anotherClusterRuns);
  assert.ok(explain(withData(downWithQuorum, undefined)));
  assert.ok(explain(withStartCause(downWithQuorum, staleDatabase)));
  const edit = { text: 'Edit', command: hostCommand('sed', '-i', '/etc/etcd'), changes: ['/etc/etcd'] };
  assert.ok(explain(downWithQuorum, journalOf([...unit.stop(), edit, rescue], { step: 2 })));
});

test('the start of a static pod moves its manifest back from where the repair has parked it', () => {
  const planned = withEtcd(healthy, staticPod);
  const parking = supervisorOf(findLocal(planned)?.etcd).stop();
  const journal = journalOf([...parking, rescue], { step: parking.length });
  assert.equal(explainNoStart(journal, all, downWithQuorum), undefined);
  const [from, to] = parking[0]?.command.words.slice(-2) ?? [];
  assert.deepEqual(listStartSteps({ hasEtcd: true, units: [] }, planned)[0]?.command.words.slice(-2), [
    to,
    from,
  ]);
});

test('an interruption after the stop of the control plane prints the command that starts it', () => {
  const undo = findUndo(failedAt(steps[1]), { begunSteps: 2, isDataReplaced: false, files: new Set() });
  assert.match(
    undo?.commands.map((each) => formatForRoot(each)).at(-1) ?? '',
    /systemctl restart .*kube-apiserver kube-scheduler/u,
  );
});
