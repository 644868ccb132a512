import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { checkBackupOrigin } from '../../../../source/actions/rescue/backup-origin.js';
import type { RescueFacts } from '../../../../source/actions/rescue/plan-facts.js';
import { findObstacle } from '../../../../source/actions/rescue/rescue-checks.js';
import { planRescue } from '../../../../source/actions/rescue/rescue-plan.js';
import type { Situation } from '../../../../source/actions/rescue/situation.js';
import type { ClusterIdentity } from '../../../../source/etcd/identity/compare-clusters.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { clusterId } from '../../../support/triage/cluster-evidence.js';
import { test } from '../../../support/untimed-test.js';
import { assertRefusals } from '../plans/assert-refusals.js';
import {
  createPorts,
  dataStep,
  localMemberOf,
  planFacts,
  probedMemberOf,
  situationOf,
  stored,
} from './example-situations.js';

const source = {
  revision: 500,
  keys: 100,
  bytes: 1e6,
  writtenMs: 0,
  members: stored.members,
  salvage: undefined,
};

function check(situation: Situation, change: Partial<RescueFacts> = {}) {
  const facts: RescueFacts = {
    ...planFacts,
    situation,
    obstacle: findObstacle(situation, { isSnapshot: false, revision: source.revision }),
    snapshot: undefined,
    origin: undefined,
    goesBack: false,
    rebuilt: undefined,
    source,
    ownData: { kind: 'read', facts: source },
    includesGuesses: false,
    listsKeys: false,
    backups: { paths: [], named: undefined, costly: [], problems: [] },
    bumpRevision: 0,
    seenRevision: source.revision,
    nowMs: 0,
    ...change,
  };
  return planRescue(facts, dataStep).checks;
}

test('a rescue is refused while a known member runs in another cluster', () => {
  const others = [probedMemberOf(1, { port: 'open', clusterId: 0xabn }), probedMemberOf(2)];
  assertRefusals(check(situationOf({ others })), /m1 runs in another cluster \(0*ab\)/u);
  assertRefusals(check(situationOf()));
});

test('a rescue is refused while etcd uses the data, and its dry run only warns', () => {
  const inUse = situationOf({ isInUse: true });
  assertRefusals(check(inUse), /m3 runs on this host.*stop it first/u);
  const dryRun = check(inUse, { isDryRun: true });
  assertRefusals(dryRun);
  assert.equal(dryRun.find(({ asksForStop }) => asksForStop)?.result, 'caution');
});

test('a rescue warns of watchers and leader keys only if its revision may go back', () => {
  const warns = (situation: Situation, change: Partial<RescueFacts>) =>
    check(situation, change).some(({ text }) => /restart every client.*leader keys/u.test(renderPlain(text)));
  const alone = situationOf({ others: [] });
  const older = { goesBack: true, snapshot: '/a.db', source: { ...source, revision: 400 } };
  assert.equal(warns(alone, older), true);
  assert.equal(warns(alone, { ...older, bumpRevision: 99 }), true);
  assert.equal(warns(alone, { ...older, bumpRevision: 1e9 }), false);
  assert.equal(warns(alone, { ...older, source }), false, 'the snapshot has every write');
  assert.equal(warns(alone, { ...older, source, ownData: { kind: 'none' } }), true);
  assert.equal(warns(alone, {}), false);
  assert.equal(warns(situationOf(), {}), true, 'the other members may have later writes');
});

async function checkOrigin(t: TestContext, backup: ClusterIdentity, allowsOtherCluster: boolean) {
  const root = await emptyFolder(t);
  const member = localMemberOf({ directories: { data: `${root}/etcd`, wal: undefined } });
  return checkBackupOrigin(backup, { member, allowsOtherCluster }, createPorts(root));
}

test('a backup of another cluster is restored only with --allow-other-cluster', async (t) => {
  // The check connects to the members of such a backup, unless they have loopback addresses.
  const members = [{ id: 9n, name: 'staging', peerUrls: ['https://127.0.0.1:12380'] }];
  const foreign = { clusterId: clusterId + 1n, members };
  assertRefusals(
    check(situationOf(), { origin: await checkOrigin(t, foreign, false) }),
    /another cluster.*saved from staging.*--allow-other-cluster/u,
  );
  assertRefusals(check(situationOf(), { origin: await checkOrigin(t, foreign, true) }));
  assertRefusals(check(situationOf(), { origin: await checkOrigin(t, stored, false) }));
});
