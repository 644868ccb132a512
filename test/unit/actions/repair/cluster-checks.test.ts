import assert from 'node:assert/strict';
import { deriveHostChecks } from '../../../../source/actions/plans/effects/derive-checks.js';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { needsClusterLock } from '../../../../source/actions/repair/cluster-lock.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { collectGaps } from '../../../../source/host/probe-budget.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { hostCommand } from '../../../../source/messages/typed-command.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { judgeCopies } from '../../../../source/triage/rules/kubernetes/host/manifest-copies.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { clusterOf, hostOf, membersOf, silentMember } from '../../../support/triage/cluster-evidence.js';
import { test } from '../../../support/untimed-test.js';

const context = {
  files: machineHostFiles('/none'),
  environment: {},
  etcd: undefined,
  signal: new AbortController().signal,
  nowMs: 0,
};
const restart = { kind: 'restarts-member' } as const;
const manifest = '/etc/kubernetes/manifests/etcd.yaml';

/** This host has m1. The last `down` members do not respond. */
const clusterWith = (voters: number, down: number): ClusterEvidence =>
  clusterOf(
    membersOf(voters).map((member, index) => (index < voters - down ? member : silentMember(index + 1))),
    { host: hostOf() },
  );

test('a restart passes only if the other voters are a majority, and advice agrees', async () => {
  const pod = {
    program: 'etcd',
    path: `${manifest}.bak`,
    state: { kind: 'there' },
    ignored: [{ path: manifest, problem: undefined, flags: [], isEqual: true }],
  } as const;
  for (let voters = 1; voters <= 7; voters += 1) {
    for (let down = 0; (voters - down) * 2 > voters; down += 1) {
      const cluster = clusterWith(voters, down);
      const [check] = await deriveHostChecks({ ...context, cluster, effects: [restart] });
      const survives = (voters - down - 1) * 2 > voters;
      const expected = survives ? 'passed' : down === 0 ? 'pauses-cluster' : 'failed';
      assert.equal(check?.doubt ?? check?.result, expected, `${down} of ${voters} are down`);
      assert.equal(judgeCopies(pod, 'warning', cluster)?.commands?.length, expected === 'failed' ? 0 : 1);
    }
  }
});

test('a member whose status timed out still counts as needed while a quorum serves reads', async () => {
  const [, second] = membersOf(3);
  assert.ok(second !== undefined);
  const cluster = clusterOf([silentMember(1, 'timeout'), second, silentMember(3)], { host: hostOf() });
  const [check] = await deriveHostChecks({ ...context, cluster, effects: [restart] });
  assert.equal(check?.result, 'failed');
  assert.match(renderPlain(check.text), /repair m3 first/u);
});

test('only a restart of something that works waits for the other masters', () => {
  const steps = [{ text: '', command: hostCommand('true'), effects: [restart] }];
  const ask = (etcd: ClusterEvidence, own = steps) =>
    needsClusterLock(own, { etcd, kubernetes: undefined, choices: noChoices });
  assert.deepEqual(
    [ask(clusterWith(3, 0)), ask(clusterWith(1, 0)), ask(clusterWith(3, 0), [])],
    [true, false, false],
  );
});

test('data on a disk that hangs is a doubt of each step on the host', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const actualPath = (path: string) => {
    if (!path.startsWith('/var/lib')) {
      return context.files.actualPath(path);
    }
    setImmediate(() => t.mock.timers.tick(60_000));
    return Promise.withResolvers<string>().promise;
  };
  const host = { files: { ...context.files, actualPath }, etcd: hostOf().etcd };
  const { value: checks } = await collectGaps(
    () => deriveHostChecks({ ...context, ...host, effects: [{ kind: 'changes-host' }] }),
    1,
  );
  assert.deepEqual(
    checks.map(({ doubt }) => doubt),
    ['unread-data'],
  );
});

test('a kubeadm or a restore that runs is a doubt, and no argument of it is shown', async (t) => {
  const tree = await createHostTree();
  t.after(tree.remove);
  const processOf = (pid: number, parent: number, ...words: string[]) => ({
    [`/proc/${pid}/stat`]: `${pid} (${words[0]}) S ${parent} 1`,
    [`/proc/${pid}/cmdline`]: `${words.join('\0')}\0`,
  });
  await tree.write({
    ...processOf(11, 1, 'kubeadm', '--v=5', 'join', '--token', 'hunter2'),
    ...processOf(12, 1, 'kubeadm', 'certs', 'check-expiration'),
    ...processOf(13, 1, 'etcdutl', 'snapshot', 'restore', 'b.db'),
    ...processOf(14, process.pid, 'kubeadm', 'init', 'phase'),
    ...processOf(15, 1, 'vim', 'kubeadm', 'upgrade'),
  });
  const host = { files: machineHostFiles(tree.root), etcd: hostOf().etcd };
  const checks = await deriveHostChecks({ ...context, ...host, effects: [{ kind: 'changes-host' }] });
  assert.deepEqual(
    checks.map(({ doubt, text }) => [
      doubt,
      /: (.*) runs as process (\d+)/u.exec(renderPlain(text))?.slice(1),
    ]),
    [
      ['other-operator', ['kubeadm join', '11']],
      ['other-operator', ['etcdutl snapshot restore', '13']],
    ],
  );
});
