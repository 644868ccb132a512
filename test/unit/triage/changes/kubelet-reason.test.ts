/** "A static pod that does not run also gets the kubelet's own reason, from its journal or its Events." */

import assert from 'node:assert/strict';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import {
  addFlags,
  editObject,
  examine,
  type Master,
  manifestPath,
  minute,
  replace,
  run,
  stored,
  touch,
  working,
} from '../../../support/hosts/changed-master.js';
import { test } from '../../../support/untimed-test.js';

const scheduler = 'kube-scheduler';
const path = manifestPath(scheduler);

/** Returns the basis of the change, and the reason. */
async function explain(master: Partial<Master>): Promise<string> {
  const { change, evidence } = (await examine({ outage: 'scheduler-flag', ...master })).finding;
  return `${change?.basis ?? 'no change'}: ${/the kubelet: (.*)/u.exec(formatFacts(evidence))?.[1] ?? 'no reason'}`;
}

const cannotPull = (age: number) => run('kubelet cannot pull the scheduler', age);
const wrongImage = [replace(path, 'v1.34.3', 'v1.34.39')];

test('a pod that the kubelet cannot start has failed at once', async () => {
  assert.match(
    await explain({ edits: wrongImage, journal: { kubelet: [cannotPull(50)] } }),
    /^cause: .*v1\.34\.39/u,
  );
  const edits = [replace(path, 'cpu: 100m', 'cpu: 100')];
  assert.match(
    await explain({ edits, journal: { kubelet: [run('kubelet refuses the scheduler')] } }),
    /^cause: .*cpu/u,
  );
});

test('a complaint counts if it is about the present file, from the present kubelet, and at most 10 minutes old', async () => {
  for (const kubelet of [[cannotPull(65)], [cannotPull(50), run('kubelet starts', 40)]]) {
    assert.equal(await explain({ edits: wrongImage, journal: { kubelet } }), 'correlation: no reason');
  }
  const edits = [touch(path, 20 * minute)];
  assert.match(
    await explain({ edits, journal: { kubelet: [cannotPull(9 * minute)] } }),
    /^no change: .*v1\.34\.39/u,
  );
  assert.equal(
    await explain({ edits, journal: { kubelet: [cannotPull(11 * minute)] } }),
    'no change: no reason',
  );
});

test('the reason is added for the failing pod, also if it passes its checks, unless the rule has a cause', async () => {
  const master = { edits: [touch(path)], journal: { kubelet: [cannotPull(50)] } };
  assert.match(
    await explain({ ...master, outage: 'healthy', findings: [{ program: scheduler }] }),
    /v1\.34\.39/u,
  );
  assert.equal(
    await explain({ ...master, findings: [{ program: scheduler, cause: 'image-missing' }] }),
    'no change: no reason',
  );
});

test('a complaint about a pod that the failing part needs counts only if that pod is not ready', async () => {
  const master = {
    edits: wrongImage,
    journal: { kubelet: [cannotPull(50)] },
    findings: [{ link: 'controllers' }],
  } as const;
  assert.equal(await explain(master), 'cause: no reason');
  assert.equal(await explain({ ...master, outage: 'healthy' }), 'correlation: no reason');
});

const event = (reason: string, age: number) => stored(`events/kube-system/${scheduler}-m1.${reason}`, age);
const withEvents = (...events: readonly ReturnType<typeof event>[]) =>
  explain({ edits: [addFlags(scheduler, ['--v=2'])], objects: [...working, ...events] });

test('a failed probe is a reason from the Events, but a program that starts has it too', async () => {
  assert.match(await withEvents(event('Unhealthy', 50)), /^correlation: \w+ probe failed/u);
});

test('a lack of resources in the Events is a failure, and the latest warning counts', async () => {
  // The kubelet has this reason for a pod that may not preempt others.
  const outOfCpu = (age: number) =>
    editObject(event('UnexpectedAdmissionError', age), '"UnexpectedAdmissionError"', '"OutOfcpu"');
  assert.match(await withEvents(event('Unhealthy', 50), outOfCpu(40)), /^cause: .*cpu/u);
  assert.match(await withEvents(event('Unhealthy', 40), outOfCpu(50)), /^correlation: \w+ probe failed/u);
});

test('an Event is no reason if it is normal, a back-off, older than the file, or about another pod', async () => {
  const ofOtherNode = { ...event('Unhealthy', 50), key: `events/kube-system/${scheduler}-m10.1` };
  assert.equal(
    await withEvents(event('Started', 50), event('BackOff', 50), event('Unhealthy', 65), ofOtherNode),
    'correlation: no reason',
  );
});

test('a pod gets the reason however old its manifest is, because an image can be lost at any time', async () => {
  assert.match(await explain({ journal: { kubelet: [cannotPull(50)] } }), /^no change: .*v1\.34\.39/u);
});
