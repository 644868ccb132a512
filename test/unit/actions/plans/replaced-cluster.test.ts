import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recoveryLines } from '../../../../source/actions/recovery/render-guide.js';
import type { Installation } from '../../../../source/etcd/distributions/installation.js';
import { describeKopsRecovery } from '../../../../source/etcd/distributions/procedures/kops.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { renderPlain } from '../../../../source/messages/render.js';
import {
  createEarlierCheck,
  findEarlierData,
} from '../../../../source/triage/evidence/data-directories/earlier-data.js';
import { judgeSameCluster } from '../../../../source/triage/rules/data-directories/same-cluster.js';
import { printGuide, printScript } from '../../../support/printed-plans.js';
import {
  clusterId,
  clusterOf,
  hostOf,
  notRead,
  silentMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { type EvidenceChange, withLocal } from '../../../support/triage/local.js';
import { splitOf } from '../../../support/triage/split-evidence.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const emptied = clusterOf([withStatus(1, { revision: 95 })]);
const trash = { path: '/trash', revision: 3_478, writtenAtMs: 200 };
const seen = { clusterId: clusterId + 1n, revision: 3_000, seenAtMs: 100, olderData: [trash] };
const withBackup = (path: string, savedAtMs: number) => ({
  backups: [
    {
      path: '/',
      newest: { path, savedAtMs, state: 'compressed' as const },
      usualGapMs: undefined,
      problem: undefined,
    },
  ],
});

function guideOn(installation: Installation, more: EvidenceChange = {}) {
  const etcd = {
    installation,
    name: 'm1',
    peerUrls: ['https://10.0.0.241:2380'],
    clientUrls: [],
    metricsUrls: [],
    quotaBytes: undefined,
  };
  return printGuide(
    withLocal({ ...emptied, host: { etcd, isSource: true, readAtMs: 0 }, ...more }),
    noCommandFlags,
  );
}

const readAdvice = (more: EvidenceChange) =>
  stepsText(judgeSameCluster(withLocal({ ...emptied, ...more }))[0]?.next);

const listCommands = ({ ways }: ReturnType<typeof guideOn>) =>
  ways.flatMap(({ steps }) => steps.flatMap(({ lines }) => lines)).join('\n');

test('a backup is of the earlier cluster only if the new cluster cannot have made it', () => {
  const isEarlier = createEarlierCheck(emptied, seen);
  assert.ok(isEarlier({ savedAtMs: 200 }));
  assert.ok(isEarlier({ savedAtMs: 300, revision: 3_500 }));
  assert.ok(isEarlier({ savedAtMs: 300, clusterId: seen.clusterId }));
  assert.ok(!isEarlier({ savedAtMs: 201 }));
  assert.ok(!isEarlier({ savedAtMs: 300, revision: 95 }));
  assert.ok(
    !createEarlierCheck(emptied, { ...seen, clusterId })({ savedAtMs: 300, clusterId }),
    'kubeadm keeps the id',
  );
});

test('a directory from long ago loses against a later directory, and against a later backup', () => {
  const ancient = { path: '/ancient', revision: 9e6, writtenAtMs: 1 };
  assert.equal(findEarlierData(emptied, { ...seen, olderData: [ancient, trash] }).directory, trash);
  const data = findEarlierData(
    { ...emptied, ...withBackup('/b', 50) },
    { ...seen, olderData: [{ ...ancient, revision: 2_000 }] },
  );
  assert.deepEqual([data.directory, data.backup?.path], [undefined, '/b']);
  assert.equal(
    findEarlierData({ ...emptied, ...withBackup('/b', 50) }, { ...seen, olderData: [ancient] }).directory,
    undefined,
  );
});

for (const [kind, restore] of [
  ['k3s', /--cluster-reset-restore-path/u],
  ['rke2', /--cluster-reset-restore-path/u],
  ['k0s', /k0s restore/u],
  ['talos', /--recover-from/u],
  ['openshift', /cluster-restore\.sh/u],
  ['rke1', /snapshot-restore/u],
  ['kops', /restore-backup/u],
] as const) {
  test(`${kind}: a wiped cluster gets its earlier data, and a healthy cluster gets the restore only as comments`, () => {
    const wiped = listCommands(guideOn({ kind }, { seenBefore: seen }));
    assert.match(wiped, restore);
    assert.match(wiped, /(?:--file|cp) \/trash/u);
    assert.doesNotMatch(wiped, /accept-cluster/u);
    assert.match(
      recoveryLines(guideOn({ kind }, { seenBefore: seen })).join('\n'),
      /^#.*restore nothing.*etcdscope triage --accept-cluster$/mu,
    );
    const healthy = guideOn({ kind });
    assert.deepEqual(healthy.ways, []);
    assert.match(recoveryLines(healthy).join('\n'), restore);
    assert.doesNotMatch(recoveryLines(healthy).join('\n'), /^[^#\n]/mu);
  });
}

test('a plain etcd goes back with repair, and never to the backup of the empty cluster', () => {
  const service = { kind: 'service', unit: 'etcd' } as const;
  assert.match(
    listCommands(guideOn(service, { seenBefore: seen })),
    /save (\S+) --file \/trash\n# etcdscope repair --from \1\n/u,
  );
  const seenBefore = { ...seen, olderData: [] };
  assert.match(listCommands(guideOn(service, { seenBefore, ...withBackup('/good', 50) })), /--from \/good/u);
  assert.match(
    listCommands(guideOn(service, { seenBefore, ...withBackup('/empty', 300) })),
    /--from BACKUP/u,
  );
});

test('kops restores a backup of its own store by name', () => {
  const commands = listCommands(
    guideOn(
      { kind: 'kops', backupStore: 's3://b/main' },
      { seenBefore: { ...seen, olderData: [] }, ...withBackup('s3://b/main/good-000001/etcd.backup.gz', 50) },
    ),
  );
  assert.match(commands, /restore-backup good-000001\n/u);
  assert.doesNotMatch(commands, /aws /u);
});

test('kops without a quorum: a majority runs before the survivor’s data is requested, and the API servers restart last', () => {
  const survivor = { name: 'a', peerUrls: [], clientUrls: [] };
  const { steps } = describeKopsRecovery(
    { backupStore: 's3://b/main' },
    { survivor, isSurvivorHere: true, others: [], dataDirectory: '/mnt/v/data/t' },
  );
  assert.match(renderPlain(steps[0]?.text ?? ''), /start a majority.*stop here/u);
  const text = steps.flatMap(({ lines }) => printScript(lines)).join('\n');
  assert.match(
    text,
    /cp -aT \/mnt\/v\/data\/t (\S+) .*--file \1 .*main\/(\S+)\/etcd\.backup\.gz.*restore-backup \2\n/su,
  );
  assert.match(
    text,
    /events restore-backup.*pkill.*name=etcd\(.*pkill.*name=etcd-events.*delete-command.*pkill.*kube-apiserver/su,
  );
  assert.doesNotMatch(text, /crictl/u);
});

test('after a second wipe, the guide names each earlier directory once', () => {
  const olderData = [trash, { path: '/original', revision: 2_000, writtenAtMs: 1 }];
  const { first } = guideOn({ kind: 'kops' }, { seenBefore: { ...seen, olderData } });
  assert.deepEqual(first.join().match(/\/trash|\/original/gu), ['/trash', '/original']);
});

const anyRestore =
  /cluster-reset|k0s restore|recover-from|cluster-restore|snapshot-restore|restore-backup|repair --from/u;

for (const [installation, join] of [
  [{ kind: 'k3s' }, /server: https:\S+:6443/u],
  [{ kind: 'rke2' }, /server: https:\S+:9345/u],
  [{ kind: 'k0s' }, /--token-file/u],
  [{ kind: 'talos' }, /talosctl.* reset/u],
  [{ kind: 'openshift' }, /forceRedeploymentReason/u],
  [{ kind: 'rke1' }, /rke up/u],
  [{ kind: 'kops' }, /state\.before/u],
  [{ kind: 'service', unit: 'etcd' }, /etcdscope rejoin/u],
] as const) {
  test(`${installation.kind}: an emptied member joins the earlier members, and checks them first if they are silent`, () => {
    const seenBefore = { ...seen, absentPeers: ['10.0.0.242:2380'] };
    const serving = guideOn(installation, { seenBefore, split: splitOf({ wiped: 'own' }) });
    assert.match(listCommands(serving), join);
    assert.doesNotMatch(recoveryLines(serving).join('\n'), anyRestore);

    const silent = guideOn(installation, { seenBefore });
    const [first = '', second = ''] = silent.ways.map((way) => listCommands({ ...silent, ways: [way] }));
    assert.match(first, join);
    assert.doesNotMatch(first, anyRestore);
    assert.match(second, anyRestore);
    for (const { steps } of silent.ways) {
      assert.match(steps[0]?.text ?? '', /10\.0\.0\.242:2380/u);
      assert.deepEqual(steps[0]?.lines, ['etcdscope triage']);
    }
  });
}

test('the join of a silent earlier cluster names a peer URL, in the scheme of the members', () => {
  const seenBefore = { ...seen, absentPeers: ['10.0.0.242:2380'] };
  for (const scheme of ['http', 'https']) {
    const members = emptied.members.map((each) => ({ ...each, peerUrls: [`${scheme}://10.0.0.241:2380`] }));
    const guide = guideOn({ kind: 'service', unit: 'etcd' }, { seenBefore, members });
    assert.deepEqual(guide.ways[0]?.steps.at(-1)?.lines, [`etcdscope rejoin ${scheme}://10.0.0.242:2380`]);
  }
});

test('before the join, the earlier cluster gets its quorum back and drops the old entry of this host', () => {
  const absent = [{ id: 0xabn, name: 'm1', peerUrls: emptied.members[0]?.peerUrls ?? [], isSilent: false }];
  const more = { seenBefore: seen, split: splitOf({ wiped: 'own', hasQuorum: false, absent }) };
  assert.match(
    listCommands(guideOn({ kind: 'k3s' }, more)),
    /^etcdscope recover\netcdscope member remove 0*ab\n/u,
  );
  assert.match(stepsText(judgeSameCluster({ ...emptied, ...more })[0]?.next), /^restore nothing/u);
});

test('after a wipe, the first commands stop a control plane of units', () => {
  const host = hostOf({ controlPlaneUnits: ['kube-apiserver'] });
  const [first] = judgeSameCluster(withLocal({ ...emptied, host, seenBefore: seen }))[0]?.commands ?? [];
  assert.deepEqual(first?.words, ['systemctl', 'stop', '--no-block', 'kube-apiserver']);
});

test('after the restore of a snapshot, as on k0s, a second restore is no step', () => {
  const more = { seenBefore: seen, members: [withStatus(1, { revision: 2_500, raftIndex: 40 })] };
  const guide = recoveryLines(guideOn({ kind: 'k0s' }, more)).join('\n');
  assert.match(guide, /runs on restored data.*\/trash/su);
  assert.doesNotMatch(guide, /^[^#\n]/mu);
  assert.doesNotMatch(readAdvice(more), /stop the API servers|restore the newest/iu);
});

for (const kind of ['k3s', 'rke2', 'k0s'] as const) {
  test(`${kind}: stopping the service does not hide the earlier data`, () => {
    const host = hostOf({ installation: { kind } });
    assert.match(readAdvice({ host, seenBefore: seen }), /^run the recover command before you stop/u);
    const members = [withStatus(1, { revision: 95, leader: undefined }), silentMember(2), silentMember(3)];
    const { first } = guideOn({ kind }, { seenBefore: seen, members, quorumRead: notRead('no leader') });
    assert.match(first.join(), /\/trash/u);
  });
}
