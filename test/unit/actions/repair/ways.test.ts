import assert from 'node:assert/strict';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { listKnownBackups } from '../../../../source/actions/repair/known-backups.js';
import { buildJoinCommand } from '../../../../source/actions/repair/remedies/data-steps.js';
import { findNewClusterRemedy } from '../../../../source/actions/repair/remedies/new-cluster.js';
import { listWays } from '../../../../source/actions/repair/ways.js';
import type { ListedSnapshot } from '../../../../source/etcd/snapshots/listed-file.js';
import { onExamined, type TypedCommand } from '../../../../source/messages/typed-command.js';
import type { ClusterEvidence } from '../../../../source/triage/etcd/evidence.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { diagnosisOf, problemOf, quorumLost, withData } from '../../../support/repair/diagnoses.js';
import { toRefusal } from '../../../support/repair/outline.js';
import { clusterId } from '../../../support/triage/cluster-evidence.js';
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

async function offer(evidence: ClusterEvidence, files: readonly ListedSnapshot[] = []) {
  const proposal = await findNewClusterRemedy(problemOf('down', { link: 'member' }), diagnosisOf(evidence));
  return listWays(toRefusal(proposal).options, evidence, files);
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
