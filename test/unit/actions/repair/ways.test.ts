import assert from 'node:assert/strict';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Salvage } from '../../../../node-core/offline/open/salvage.js';
import { listKnownBackups } from '../../../../source/actions/repair/known-backups.js';
import { buildJoinCommand } from '../../../../source/actions/repair/remedies/data-steps.js';
import { findNewClusterRemedy } from '../../../../source/actions/repair/remedies/new-cluster.js';
import type { Forecast } from '../../../../source/actions/repair/salvage-forecast.js';
import { listWays } from '../../../../source/actions/repair/ways.js';
import type { ListedSnapshot } from '../../../../source/etcd/snapshots/listed-file.js';
import { onExamined, type TypedCommand } from '../../../../source/messages/typed-command.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { diagnosisOf, problemOf, quorumLost, withData } from '../../../support/repair/diagnoses.js';
import { toRefusal } from '../../../support/repair/outline.js';
import { clusterId, silentMember } from '../../../support/triage/cluster-evidence.js';
import { aloneAndDown, staleDatabase, withStartCause } from '../../../support/triage/start-causes.js';
import { test } from '../../../support/untimed-test.js';

const damaged = withStartCause(withData(aloneAndDown, { clusterId, revision: 900 }), staleDatabase);
const file = { bytes: 1, savedAtMs: 0, revision: 700, clusterId };
const snapshotOf = (path: string, change = {}): ListedSnapshot => ({
  ...file,
  kind: 'snapshot',
  path,
  members: ['m1'],
  isChecked: true,
  hasHash: true,
  ...change,
});

async function offer(evidence: ClusterEvidence, files: readonly ListedSnapshot[] = [], forecast?: Forecast) {
  const proposal = await findNewClusterRemedy(problemOf('down', { link: 'member' }), diagnosisOf(evidence));
  return listWays(toRefusal(proposal).options, evidence, files, forecast);
}

test('damaged data gets the salvage, each backup, a file and a join', async () => {
  const ways = await offer(damaged, [
    { ...file, kind: 'encrypted', path: '/new.db.age' },
    snapshotOf('/old.db'),
  ]);
  assert.deepEqual(
    ways.map(({ flags, field }) => [...flags, field?.flag ?? []].flat().join(' ')),
    [
      '--new-cluster --backups=/old.db',
      '--from=/new.db.age --identity',
      '--from=/old.db',
      '--from',
      '--join',
    ],
  );
  assert.match(ways[2]?.loss ?? '', /rev 700: 200 or more/u);
});

test('a backup with another cluster id is marked, is not compared, and is no base of the salvage', async () => {
  const [salvage, backup] = await offer(damaged, [snapshotOf('/other.db', { clusterId: 5n })]);
  assert.deepEqual([salvage?.flags, backup?.flags], [['--new-cluster'], ['--from=/other.db']]);
  assert.match(backup?.loss ?? '', /rev 700\. It has another cluster id/u);
});

function forecastOf(change: Partial<Salvage>, base?: string, seenRevision = 900): Forecast {
  const salvage: Salvage = {
    damage: [],
    sources: base === undefined ? [] : [{ kind: 'backup', path: base, detail: '' }],
    rejected: [],
    isComplete: true,
    isRenumbered: false,
    lastEntry: 1,
    doubts: [],
    counts: { proven: 495, unverified: 0, stale: 0, lost: 0, guessed: 0 },
    directories: [],
    keys: { unverified: [], stale: [], lost: [], guessed: [] },
    ...change,
  };
  return { keys: 495, revision: 950, seenRevision, salvage };
}

const partial = { isComplete: false, isRenumbered: true };
const two = [snapshotOf('/new.db', { savedAtMs: 2 }), snapshotOf('/old.db', { savedAtMs: 1 })];

test('no loss is promised only if the trial has every write that is known', async () => {
  const promises = async (forecast: Forecast, evidence = damaged, files = two) =>
    (await offer(evidence, files, forecast)).some(({ loss }) => /Loses nothing/u.test(loss));
  const complete = forecastOf({}, '/new.db');
  assert.equal(await promises(complete), true);
  assert.equal(await promises(forecastOf(partial, '/new.db')), false);
  assert.equal(
    await promises(forecastOf({ isComplete: false }, '/new.db')),
    false,
    'the end of the WAL is lost',
  );
  assert.equal(await promises(forecastOf({}, '/new.db', 951)), false);
  assert.equal(await promises(complete, damaged, [snapshotOf('/a.db', { revision: 951 })]), false);
  assert.equal(
    await promises(complete, { ...damaged, members: [...damaged.members, silentMember(2)] }),
    false,
  );
  assert.equal(await promises(undefined), false);
  assert.equal(await promises('unreadable'), false);
});

test('a salvage comes before the backups that it contains, and after the others', async () => {
  const order = async (forecast: Forecast) =>
    (await offer(damaged, [snapshotOf('/other.db', { clusterId: 5n, savedAtMs: 3 }), ...two], forecast))
      .slice(0, 4)
      .map(({ flags }) => flags.at(-1)?.replace(/^--|\.db$/gu, ''))
      .join(' ');
  assert.equal(await order(forecastOf({}, '/old.db')), 'backups=/old from=/new from=/old from=/other');
  assert.equal(await order(forecastOf(partial, '/old.db')), 'from=/new backups=/old from=/old from=/other');
  assert.equal(await order(forecastOf(partial)), 'from=/new from=/old new-cluster from=/other');
  assert.equal(await order('unreadable'), 'from=/new from=/old new-cluster from=/other');
});

test('a backup that is ahead of this host’s intact data comes first', async () => {
  const ways = await offer(quorumLost, [
    snapshotOf('/ahead.db', { revision: 1e12 }),
    snapshotOf('/old.db', { revision: 1 }),
  ]);
  assert.deepEqual(
    ways.slice(0, 3).flatMap(({ flags }) => flags),
    ['--from=/ahead.db', '--new-cluster', '--from=/old.db'],
  );
});

test('a member that the WAL lists without a name makes no backup foreign', async () => {
  const members = damaged.members.map((member) => ({ ...member, name: '' }));
  const [salvage] = await offer({ ...damaged, members }, two);
  assert.deepEqual(salvage?.flags, ['--new-cluster', '--backups=/new.db']);
});

test('a lost quorum names the members that must be lost', async () => {
  const [alone] = await offer(quorumLost);
  assert.deepEqual(alone?.flags, ['--new-cluster']);
  assert.match(alone?.loss ?? '', /Only if m2 and m3 are lost/u);
});

test('without a member list, no member is named, and no backup is called foreign', () => {
  const members = damaged.members.map((member) => ({ ...member, name: '' }));
  const options = [['--new-cluster'], ['--from', 'BACKUP']].map((flags) => ({
    text: '',
    commands: [onExamined('repair', ...flags)],
  }));
  const [salvage, backup] = listWays(options, { ...damaged, members, knownFrom: [] }, [
    snapshotOf('/own.db'),
  ]);
  assert.match(salvage?.loss ?? '', /Only if all other members are lost/u);
  assert.doesNotMatch(backup?.loss ?? '', /other members/u);
});

test('a join for another host is no way of this host', () => {
  const url = 'https://10.0.0.2:2380';
  const listFlags = (command: TypedCommand = onExamined('repair', '--join', url)) =>
    listWays([{ text: '', commands: [command] }], quorumLost, []).map(({ flags }) => flags);
  assert.deepEqual([listFlags(), listFlags(buildJoinCommand(url))], [[[`--join=${url}`]], []]);
});

test('a snapshot in /var/backups is found, and the other files there are left out', async (t) => {
  const root = await emptyFolder(t);
  const directory = join(root, 'var/backups');
  await mkdir(directory, { recursive: true });
  const saved =
    '../../../fixtures/released/b99f5dc/backups/etcdscope-48276a8f75b6a87-20270102T055022Z-rev14.db';
  await cp(new URL(saved, import.meta.url), join(directory, 'etcd-snap.db'));
  await writeFile(join(directory, 'dpkg.status.0'), 'Package: bash\n');
  const environment = { ETCDSCOPE_ROOT: root, XDG_STATE_HOME: root };
  const { files, problems } = await listKnownBackups(damaged, { environment }, t.signal);
  assert.deepEqual(
    files.map((each) => [each.path, 'revision' in each && each.revision]),
    [[join(directory, 'etcd-snap.db'), 14]],
  );
  assert.deepEqual(problems, []);
});
