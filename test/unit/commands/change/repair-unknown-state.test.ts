/** Tests a failed repair that cannot read the state of its host. */

import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { RemedyStep } from '../../../../source/actions/repair/remedy.js';
import { createOwnRequest } from '../../../../source/commands/change/repair/own-cluster.js';
import { readRunningPrograms } from '../../../../source/commands/change/repair/running-programs.js';
import { RepairSession } from '../../../../source/commands/change/repair/session.js';
import { type FailedRun, startAgain } from '../../../../source/commands/change/repair/start-again.js';
import { adviseWayBack, isDataReplaced } from '../../../../source/commands/change/repair/way-back.js';
import type { ProgramCommands } from '../../../../source/commands/program/program-commands.js';
import type { Invocation } from '../../../../source/commands/shared/command.js';
import { supervisorOf } from '../../../../source/etcd/distributions/registry.js';
import { startUnits, stopUnits } from '../../../../source/etcd/distributions/steps/units.js';
import { formatForRoot } from '../../../../source/messages/command-text.js';
import { onExamined } from '../../../../source/messages/typed-command.js';
import { findLocal } from '../../../../source/triage/evidence/host/own-member.js';
import { healthy, journalOf } from '../../../support/repair/diagnoses.js';

const units = ['kube-apiserver', 'kube-scheduler'];
const etcd = supervisorOf(findLocal(healthy)?.etcd);
const rescue: RemedyStep = {
  text: 'Rescue',
  command: onExamined('rescue'),
  doneIf: { kind: 'data-replaced', clusterId: '1', memberId: '2' },
};
const steps = [...stopUnits(units), ...etcd.stop(), rescue, ...etcd.start(), ...startUnits(units)];
const failed = journalOf(steps, {
  step: steps.indexOf(rescue),
  ranBefore: { hasEtcd: true, units },
  keptData: { data: '/var/lib/etcd', name: 'before-rescue-1', wal: undefined, canReturn: true },
});
/** A start would need the plan and the ports. */
const noRun = {} as FailedRun;

/** The member has no WAL. */
async function createHost(t: TestContext) {
  const root = await mkdtemp(join(tmpdir(), 'etcdscope-repair-'));
  t.after(() => rm(root, { recursive: true }));
  for (const directory of ['etc/systemd/system', 'run/systemd/units', 'var/lib/etcd/member']) {
    await mkdir(join(root, directory), { recursive: true });
  }
  const writeUnit = (name: string, flags = '') =>
    writeFile(
      join(root, `etc/systemd/system/${name}.service`),
      `[Service]\nExecStart=/usr/bin/${name} ${flags}\n`,
    );
  await writeUnit('etcd', '--data-dir=/var/lib/etcd --listen-client-urls=http://127.0.0.1:1');
  await Promise.all(units.map((unit) => writeUnit(unit)));
  const io = {
    stdin: {},
    stderr: {},
    env: { ETCDSCOPE_ROOT: root, XDG_STATE_HOME: root },
    signal: t.signal,
    now: Date.now,
  };
  const invocation = { flags: new Map(), io } as unknown as Invocation;
  return {
    root,
    session: new RepairSession(
      invocation,
      createOwnRequest(invocation),
      {} as ProgramCommands,
      failed.choices,
      [],
    ),
  };
}

async function readAdvice(t: TestContext, session: RepairSession, journal = failed) {
  t.mock.method(session, 'createPorts', () => ({ findStartObstacle: async () => undefined }));
  const [advice] = await adviseWayBack(session, journal);
  return [advice?.text, ...(advice?.commands ?? []).map((each) => formatForRoot(each))].join('\n');
}

test('a unit whose state was unknown before the repair is not started, and its command is printed', async (t) => {
  const { root, session } = await createHost(t);
  t.mock.method(session, 'check', async () => false);
  await symlink('id', join(root, 'run/systemd/units/invocation:kube-apiserver.service'));
  const known = await readRunningPrograms(session, failed);
  assert.deepEqual([known.units, known.unknown?.units], [['kube-apiserver'], []]);

  await rm(join(root, 'run'), { recursive: true });
  const journal = { ...failed, ranBefore: await readRunningPrograms(session, failed) };
  assert.deepEqual(journal.ranBefore.units, []);
  const start = await startAgain(session, journal, noRun);
  assert.match(start?.obstacle ?? '', /unknown whether kube-apiserver and kube-scheduler ran/u);
  assert.match(await readAdvice(t, session, journal), /systemctl restart .*kube-apiserver kube-scheduler/u);
});

test('etcd is not started if its state was unknown before the repair', async (t) => {
  const { session } = await createHost(t);
  t.mock.method(session, 'check', async ({ kind }: { kind: string }) =>
    kind === 'etcd-runs' ? undefined : false,
  );
  const ranBefore = await readRunningPrograms(session, failed);
  assert.match(
    (await startAgain(session, { ...failed, ranBefore }, noRun))?.obstacle ?? '',
    /unknown whether etcd ran/u,
  );
});

test('a WAL that cannot be read leaves it unknown whether the data is replaced, so nothing is started', async (t) => {
  const { root, session } = await createHost(t);
  assert.equal(await isDataReplaced(session, failed), false, 'a missing WAL is a result');

  await mkdir(join(root, 'var/lib/etcd/member/wal/0000000000000000-0000000000000000.wal'), {
    recursive: true,
  });
  assert.equal(await isDataReplaced(session, failed), undefined);
  assert.match((await startAgain(session, failed, noRun))?.obstacle ?? '', /unknown whether the data/u);
  assert.match(
    await readAdvice(t, session),
    /unknown.*if \/var\/lib\/etcd\/before-rescue-1 exists.*\n.*systemctl/su,
  );
});
