/** Members that are pods get kubectl's commands. test/stress/real-hosts/stateful-set.ts types them on real pods. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { describeStart, judgeJoining } from '../../../../source/actions/plans/joining.js';
import { planReplacement } from '../../../../source/actions/plans/replacement-plan.js';
import { recoveryLines } from '../../../../source/actions/recovery/render-guide.js';
import { findPod } from '../../../../source/etcd/distributions/pod-names.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import type { ClusterEvidence, MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { findStatefulSet } from '../../../../source/triage/evidence/host/own-member.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { planPortForwards } from '../../../../source/triage/rules/steps/pods.js';
import { printGuide, printScript } from '../../../support/printed-plans.js';
import {
  clusterOf,
  hostOf,
  memberOf,
  notRead,
  silentMember,
  unstartedMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { exampleClusters } from '../../../support/triage/example-clusters.js';
import { type EvidenceChange, withLocal } from '../../../support/triage/local.js';

function toPod(member: MemberEvidence, ordinal: number): MemberEvidence {
  const url = (port: number) => [`http://db-${ordinal}.db-headless.shop.svc.cluster.local:${port}`];
  return {
    ...member,
    name: member.name && `db-${ordinal}`,
    peerUrls: url(2380),
    clientUrls: member.clientUrls.length === 0 ? [] : url(2379),
  };
}

const podsOf = (members: readonly MemberEvidence[], change: EvidenceChange = {}) =>
  clusterOf(members.map(toPod), change);

const contact = { isConnected: true, witness: 'db-0', atMs: 0 };
const forwarded = (ordinal: number, port: number) =>
  memberOf(ordinal, { route: 'configured', endpoint: `http://127.0.0.1:${port}` });
const hidden = { ...silentMember(2, 'out-of-reach'), contact };
const oneLost = podsOf([memberOf(1), memberOf(2), silentMember(3)]);
const lost = toPod(silentMember(3), 2);
const sudo = { etcdscope: 'etcdscope', uid: 1000, gid: 1000 };

const printStart = (evidence: ClusterEvidence, flags = noCommandFlags) =>
  printScript(describeStart(evidence, lost, lost.clientUrls, lost.id), flags).join('\n');

test('a pod is known by its DNS name, and a host is no pod', () => {
  const read = (host: string) => {
    const pod = findPod([`https://${host}:2380`]);
    return pod && [pod.name, pod.set.name, pod.set.namespace];
  };
  assert.deepEqual(read('etcd-0.etcd'), ['etcd-0', 'etcd', undefined]);
  assert.deepEqual(read('a-1-etcd-12.peers.apisix.svc'), ['a-1-etcd-12', 'a-1-etcd', 'apisix']);
  assert.deepEqual(read('db-1.db-headless.shop.svc.cluster.local'), ['db-1', 'db', 'shop']);
  for (const host of [
    'etcd-0',
    'etcd-1.lan',
    'etcd-1.etcd.example.com',
    'etcd.etcd.shop.svc',
    '$(id)-0.etcd',
  ]) {
    assert.equal(read(host), undefined, host);
  }
});

test("this host's unit outweighs the names, and so does a member that is no pod", () => {
  assert.equal(findStatefulSet(oneLost)?.name, 'db');
  assert.equal(findStatefulSet(withLocal({ ...oneLost, host: hostOf({ name: 'db-0' }) })), undefined);
  assert.equal(findStatefulSet({ ...oneLost, members: [...oneLost.members, memberOf(4)] }), undefined);
});

test('no finding and no guide about pods has a command for a host', () => {
  const forHosts = /etcdscope (?:rescue|rejoin|repair)|systemctl|journalctl|crictl|kubeadm|\/var\/log/u;
  for (const [rule, examples] of Object.entries(exampleClusters)) {
    // The other examples have facts from the files of a member's host.
    const remote = ['certificate-files', 'backup-store'].includes(rule) ? [] : examples;
    for (const example of remote.filter(
      ({ host, installations, backupUnits, members }) =>
        !host && !installations?.length && !backupUnits && members.length > 0,
    )) {
      const evidence = { ...example, members: example.members.map(toPod) };
      const advice = judgeCluster(evidence).map((finding) => nextText(finding, noCommandFlags));
      const guide = recoveryLines(printGuide(evidence, noCommandFlags));
      assert.doesNotMatch([...advice, ...guide].join('\n'), forHosts, rule);
    }
  }
});

test("without a quorum, recover on a node saves the data, and leaves the node's own etcd alone", () => {
  const members = [withStatus(1, { leader: undefined }), silentMember(2), silentMember(3)];
  const host = { ...hostOf(), isSource: false };
  const guide = printGuide(podsOf(members, { quorumRead: notRead('no response'), host }), noCommandFlags);
  assert.match(guide.first.join(), /delete no volume.*no steps for a new cluster or a restore/u);
  assert.deepEqual(
    guide.ways.flatMap(({ steps }) =>
      steps.flatMap(({ lines }) => lines.map((line) => line.replace(/ \S+\.db\b/u, ''))),
    ),
    [
      'etcdscope snapshot save --consistency s',
      'kubectl -n shop get pods db-1 db-2',
      'kubectl -n shop logs --tail=50 db-1',
      'kubectl -n shop logs --tail=50 db-2',
    ],
  );
});

test('behind one forward, triage and a refused replacement name a free port for each pod', () => {
  const evidence = podsOf([forwarded(1, 23_791), hidden, silentMember(3)]);
  const expected = [
    'kubectl -n shop port-forward pod/db-1 23792:2379 &',
    'etcdscope member replace 8e9e05c521646950 --endpoints=http://127.0.0.1:23791,http://127.0.0.1:23792,http://127.0.0.1:23793',
  ];
  const finding = judgeCluster(evidence).find(({ code }) => code === 'member-down');
  assert.deepEqual(printScript(finding?.commands).slice(2), expected);
  const planned = planReplacement(
    { evidence, contextName: '', remembered: [] },
    evidence.members[2] ?? lost,
    undefined,
  );
  assert.deepEqual(planned.kind === 'plan' && printScript(planned.plan.next).slice(1), expected);
});

const inspection = [
  'kubectl -n shop get pods db-2',
  'kubectl -n shop logs --tail=50 db-2',
  'kubectl -n shop logs --tail=50 --previous db-2',
];

/** Returns the commands of the findings about a member, and checks that `recover` has the same. */
function listAdvice(members: readonly MemberEvidence[], title: RegExp): readonly string[] {
  const evidence = podsOf(members);
  const found = judgeCluster(evidence).filter(({ rule }) => rule === 'member-answers');
  const commands = found.flatMap((finding) => printScript(finding.commands));
  const guide = printGuide(evidence, noCommandFlags);
  assert.match(guide.title, title);
  assert.deepEqual(
    guide.ways.flatMap(({ steps }) => steps.flatMap(({ lines }) => lines)),
    commands,
  );
  return commands;
}

test('a pod without a client URL is inspected, and replaced only if it is known to be down', () => {
  const withThird = (reason: 'not-asked' | 'unreachable') => [
    memberOf(1),
    memberOf(2),
    { ...silentMember(3, reason), clientUrls: [] },
  ];
  assert.deepEqual(listAdvice(withThird('not-asked'), /^db-2 could not be probed/u), inspection);
  assert.deepEqual(listAdvice(withThird('unreachable'), /^db-2 has not started/u), [
    ...inspection,
    'etcdscope member replace 8e9e05c521646950',
  ]);
});

test('an added pod that has never started is replaced under the name of the pod', () => {
  for (const isLearner of [false, true]) {
    const members = [memberOf(1), memberOf(2), { ...unstartedMember(3), isLearner }];
    assert.deepEqual(listAdvice(members, /db-2.* has not started/u), [
      ...inspection,
      'etcdscope member replace 8e9e05c521646950 db-2 http://db-2.db-headless.shop.svc.cluster.local:2380',
      'etcdscope member remove 8e9e05c521646950',
    ]);
  }
});

test('the forward to a pod without a client URL has the scheme and the port of the others', () => {
  const first = { ...toPod(forwarded(1, 12_379), 0), clientUrls: ['https://db-0.db-headless.shop.svc:4001'] };
  const unpublished = { ...lost, clientUrls: [] };
  const forwards = planPortForwards(clusterOf([first, unpublished]), unpublished);
  assert.equal(forwards?.toNewPod, 'kubectl -n shop port-forward pod/db-2 23792:4001');
  assert.equal(forwards.endpoints.at(-1), 'https://127.0.0.1:23792');
});

test('the new pod is forwarded to the endpoint that waits for it', () => {
  const members = [forwarded(1, 2379), forwarded(2, 2479), silentMember(3)];
  const prepared = printStart(podsOf(members, { silentEndpoints: ['http://127.0.0.1:2579'] }));
  assert.match(prepared, /port-forward pod\/db-2 2579:2379 /u);
  assert.doesNotMatch(prepared, /etcdscope/u);
  assert.match(printStart(podsOf(members)), /db-2 23792:2379 .*member add db-2 .*--wait .*:23792$/su);
  assert.doesNotMatch(printStart(oneLost), /port-forward/u);
});

test('the steps name their cluster, and get no sudo', () => {
  const steps = printStart(oneLost, { ...noCommandFlags, sudo });
  assert.match(steps, /kubectl must point to the cluster of the StatefulSet db\./u);
  assert.doesNotMatch(steps, /sudo/u);
});

test('a learner that has started keeps its volume, and the wait ends if it stays hidden', () => {
  const learner = { ...silentMember(3, 'not-asked'), isLearner: true, contact };
  const evidence = podsOf([memberOf(1), memberOf(2), learner]);
  assert.doesNotMatch(printScript(describeStart(evidence, lost, lost.clientUrls)).join('\n'), /delete/u);
  assert.equal(judgeJoining(evidence, lost, true).kind, 'out-of-reach');
  assert.equal(judgeJoining(evidence, lost, false).kind, 'waiting');
});

/** Runs the steps in sh with a kubectl that only reports its changes. @param failing a pattern of the calls that fail */
function runSteps({ ready = 'False', failing = 'none', template = '{}' }): readonly string[] {
  const kubectl = `kubectl() { shift 2; case "$*" in
    ${failing}) return 1;;
    'get pod '*) echo ${ready};;
    *.spec.template*) printf %s "$TEMPLATE";;
    *volumeClaimTemplates*) echo data wal;;
    'get pvc '*) echo "of-$3";;
    'get pv '*) echo "pv/$3";;
    *--patch-file*) cat; echo;;
    patch*|delete*) echo "$*";;
  esac; }`;
  const env = { PATH: process.env['PATH'], TEMPLATE: template };
  const { stdout } = spawnSync('sh', ['-c', `${kubectl}\n${printStart(oneLost)}`], { env, encoding: 'utf8' });
  return stdout.split('\n').filter(Boolean);
}

test('the steps stop rolling updates first, and retain each volume before its claim is deleted', () => {
  assert.match(
    runSteps({}).join('\n'),
    /^.*OnDelete.*\n.*template.*\n(?:patch pv\/of-(\w+-db-2) .*Retain.*\ndelete pvc \1 .*\n){2}delete pod db-2 .*$/u,
  );
  assert.doesNotMatch(runSteps({ failing: "'get pv '*" }).join(), /delete/u);
  assert.doesNotMatch(runSteps({ failing: '*Retain*' }).join(), /delete/u);
});

test('the steps change nothing if the pod is ready, or another pod is not', () => {
  assert.deepEqual(runSteps({ ready: 'True' }), []);
  assert.deepEqual(runSteps({ failing: 'wait*' }), []);
});

test('the steps set the state in each form, and change nothing else', () => {
  const describe = (state: string) => [
    { args: ['--name=new', `--initial-cluster-state=${state}`] },
    { args: ['--initial-cluster-state', state] },
    { command: ['sh', '-c', `exec etcd --initial-cluster-state ${state} & wait`] },
    {
      env: [
        { name: 'A', value: 'new' },
        { name: 'ETCD_INITIAL_CLUSTER_STATE', value: state },
      ],
    },
  ];
  for (const [index, template] of describe('new').entries()) {
    const [, patch = ''] = runSteps({ template: JSON.stringify(template) });
    assert.deepEqual(JSON.parse(patch), { spec: { template: describe('existing')[index] } });
  }
});
