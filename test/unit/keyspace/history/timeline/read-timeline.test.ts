import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { rowText } from '../../../../../source/base/text/rows.js';
import { timelineJson } from '../../../../../source/commands/read/timeline/json.js';
import { formatStory } from '../../../../../source/commands/read/timeline/story.js';
import { drawBars } from '../../../../../source/keyspace/history/timeline/chart.js';
import { describeTimes } from '../../../../../source/keyspace/history/timeline/describe-timeline.js';
import type { TimelinePorts } from '../../../../../source/keyspace/history/timeline/read-timeline.js';
import { countChanges, cutSlices, findAxis } from '../../../../../source/keyspace/history/timeline/slices.js';
import { boundRevisions } from '../../../../../source/keyspace/history/timeline/time-bounds.js';
import type { MarkKind, Timeline } from '../../../../../source/keyspace/history/timeline/timeline.js';
import { noCommandFlags } from '../../../../../source/messages/command-flags.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import { bypassRule } from '../../../../../source/triage/rules/kubernetes/bypass.js';
import { runRule } from '../../../../../source/triage/rules/rule.js';
import { readScripted as read } from '../../../../support/history/read-scripted.js';
import {
  apiServer,
  deploymentWith,
  ScriptedHistory,
  scriptIncident,
} from '../../../../support/history/scripted-history.js';
import { JsonReference } from '../../../../support/program/json-reference.js';

const startMs = new Date(2026, 10, 21, 2, 0, 0).getTime();
const minuteMs = 60_000;
const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } };

function startKubernetes(): ScriptedHistory {
  const history = new ScriptedHistory(startMs);
  history.put('/registry/namespaces/default', namespace);
  history.run(20);
  return history;
}

const listTexts = ({ marks }: Timeline, kind?: MarkKind): readonly string[] =>
  marks.filter((mark) => kind === undefined || mark.kind === kind).map(({ text }) => text);

function drawMinutes(timeline: Timeline): string {
  const axis = findAxis(timeline);
  return drawBars({ axis, step: minuteMs, slices: cutSlices(timeline, axis, minuteMs) }, 1)
    .map(rowText)
    .join();
}

function assertBoundsHold(timeline: Timeline, history: ScriptedHistory): void {
  for (const [revision, atMs] of history.times) {
    const { earliestMs = 0, latestMs = Number.POSITIVE_INFINITY } = boundRevisions(timeline.clock, revision);
    assert.ok(
      earliestMs <= atMs && atMs <= latestMs,
      `rev ${revision}: ${earliestMs - atMs}, ${latestMs - atMs}`,
    );
  }
}

const tell = (timeline: Timeline, marksMax = 40): string =>
  formatStory(timeline, {
    findings: [],
    commandFlags: noCommandFlags,
    marksMax,
    columns: 80,
    isAscii: false,
    hasSince: false,
  });

describe('the times of a timeline', () => {
  test('count each change in its minute, across blocks, and come newest first', async () => {
    const history = startKubernetes();
    history.run(4 * 3_600);
    for (let index = 0; index < 500; index += 1) {
      history.put(`/app/${index}`, 'x');
    }
    history.run(3_600);
    const parts: Timeline[] = [];
    const timeline = await read(history, undefined, { onPart: (part) => parts.push(part) });
    assertBoundsHold(timeline, history);
    const truth = Map.groupBy(history.times.values(), (atMs) => Math.floor(atMs / minuteMs) * minuteMs);
    for (const { position, changes } of cutSlices(timeline, findAxis(timeline), minuteMs)) {
      assert.ok(Math.abs(changes - (truth.get(position)?.length ?? 0)) <= 1, `${position}: ${changes}`);
    }
    assert.equal(countChanges(timeline), history.revision - 1);
    assert.ok(parts[0] && parts[0].fromRevision > 2 && parts[0].toRevision === history.revision);
  });

  test('read no more of the log than --since needs', async () => {
    const history = startKubernetes();
    history.run(4 * 3_600);
    const timeline = await read(history, { kind: 'time', atMs: history.nowMs - 10 * minuteMs });
    assert.equal(history.times.get(timeline.fromRevision), history.nowMs - 10 * minuteMs);
    assert.ok(history.lowestRead > history.revision / 2);
    assert.equal(timeline.isAtBeginning, false);
  });

  test('come from the nodes while the scheduler is down', async () => {
    const history = startKubernetes();
    history.run(600);
    for (let count = 0; count < 60; count += 1) {
      history.nowMs += 10_000;
      history.renew('kube-node-lease/n1');
    }
    history.run(600);
    const timeline = await read(history);
    assertBoundsHold(timeline, history);
    assert.deepEqual(listTexts(timeline), []);
    assert.doesNotMatch(drawMinutes(timeline), /[~ ?]/u);
  });

  test('hold for a renewal that waited for an election', async () => {
    const history = startKubernetes();
    history.nowMs += 9_000;
    history.put('/registry/pods/a/b', '{}');
    history.renew('kube-system/kube-scheduler', -7_000);
    history.run(20);
    assertBoundsHold(await read(history), history);
  });

  test('do not follow a node whose clock is wrong, and name it', async () => {
    const history = startKubernetes();
    for (let count = 0; count < 60; count += 1) {
      history.run(10);
      history.renew('kube-node-lease/n1', 5 * minuteMs + 2_000);
    }
    const timeline = await read(history);
    assertBoundsHold(timeline, history);
    assert.match(describeTimes(timeline), /clocks disagree by 5 m.*kube-node-lease\/n1/u);
  });

  test('say that the clock went back, and draw no peak for it', async () => {
    const history = new ScriptedHistory(startMs);
    history.run(1_200, 5 * minuteMs);
    history.run(1_200);
    const timeline = await read(history);
    assert.match(listTexts(timeline, 'clock').join(), /^the Leases’ clock went back by 4m58s[^,]*$/u);
    assert.match(drawMinutes(timeline), /^.█+~+█+.$/u);
  });

  test('come from managedFields without Leases', async () => {
    const history = new ScriptedHistory(startMs);
    for (let generation = 1; generation < 30; generation += 1) {
      history.nowMs += 5_000;
      history.put('/registry/deployments/shop/web', deploymentWith('web:1', generation, history.nowMs));
    }
    const timeline = await read(history);
    assertBoundsHold(timeline, history);
    assert.match(describeTimes(timeline), /managedFields, most within 5 s/u);
  });

  test('do not come from the old objects of an import', async () => {
    const history = new ScriptedHistory(startMs);
    const old = deploymentWith('web:1', 1, startMs - 600 * minuteMs);
    for (let batch = 0; batch < 30; batch += 1) {
      history.nowMs += 5_000;
      history.write(['a', 'b'].map((name) => [`/registry/deployments/shop/${name}${batch}`, old]));
    }
    const timeline = await read(history);
    assertBoundsHold(timeline, history);
    assert.doesNotMatch(describeTimes(timeline), /managedFields, most within/u);
  });

  test('are only bounds without Kubernetes, and have no minutes', async () => {
    const history = new ScriptedHistory(startMs);
    for (let index = 1; index <= 300; index += 1) {
      history.nowMs += minuteMs;
      history.put(`/app/${index}`, 'x');
      if (index % 100 === 0) {
        history.mark({ kind: 'file-end', modifiedMs: history.nowMs });
      } else if (index === 150) {
        history.write(Array.from({ length: 50 }, (_, each) => [`/app/${each}`, undefined]));
      }
    }
    const timeline = await read(history);
    assertBoundsHold(timeline, history);
    assert.match(tell(timeline), /^03:40 to 05:20 {2}D {2}50 keys deleted below \/app\/, rev 152$/mu);
    assert.match(tell(timeline), /a column is 5 revisions/u);
    assert.doesNotMatch(JSON.stringify(timelineJson(timeline, [], noCommandFlags)), /minutes/u);
    assert.equal(timeline.writers, undefined);
  });

  test('take neither a revision nor a latest time from marks before the first proven revision', async () => {
    const history = new ScriptedHistory(startMs + 60 * minuteMs);
    history.put('/app/a', 'x');
    history.mark({ kind: 'file-end', modifiedMs: startMs, isUnplaced: true });
    history.mark({ kind: 'election', term: 3, isUnplaced: true });
    history.put('/app/b', 'x');
    const timeline = await read(history);
    assertBoundsHold(timeline, history);
    assert.match(tell(timeline), /leader elected, term 3, before rev 3$/mu);
  });

  test('show a hole as unknown, and a pause as quiet', async () => {
    const history = startKubernetes();
    history.run(220);
    history.skip(90);
    history.nowMs += 3 * minuteMs;
    history.run(180);
    history.nowMs += 3 * minuteMs;
    history.run(178);
    const timeline = await read(history);
    assert.match(drawMinutes(timeline), /^.{4}\?{3}.{4} {2}.{3}$/u);
    assert.deepEqual(listTexts(timeline), [
      'unknown: the history does not show what 90 revisions changed',
      'almost no writes for 3m2s, unless the clock jumped',
    ]);
  });
});

describe('the marks of a timeline', () => {
  test('tell an incident, each with the command that leads on', async () => {
    const timeline = await read(scriptIncident(startMs + 40 * minuteMs));
    const story = tell(timeline);
    for (const line of [
      /^02:08:00 {3}R {2}rollout of deployment shop\/web: 1\.4\.2 → 1\.5\.0, by kubectl-set,\s+rev 243\n +etcdscope diff \/registry\/deployments\/shop\/web --from=242[\s\\]+--to=243$/mu,
      /^02:16:57 {3}S {2}member m2 started/mu,
      /^~02:16:59 {2}E {2}leader elected, term 8/mu,
      /^02:27:00 {3}! {2}ann bypassed the API server: 1 put of\s+\/registry\/configmaps\/billing\/rates/mu,
      /^02:32:00 {3}D {2}namespace shop deleted with 61 objects \(deployment web,\s+pod\s+web-0,\s+pod web-1 and 58 more\),\s+rev 1,005\n.*undelete --incident=1005 --dry-run$/mu,
    ]) {
      assert.match(story, line);
    }
    assert.ok(story.split('\n').every(({ length }) => length <= 80));
    assert.match(
      tell(timeline, 2),
      /ann bypassed.*namespace shop deleted.*5 less important events left out/su,
    );
  });

  test('agree with the reference of the JSON', async () => {
    const history = scriptIncident(startMs);
    history.mark({ kind: 'alarm', alarm: 'NOSPACE', memberId: 2n, isRaised: true, isUnplaced: true });
    history.renew('kube-node-lease/n1', minuteMs);
    history.run(4);
    const timeline = { ...(await read(history, { kind: 'revision', revision: 10 })), unplacedWrites: 2 };
    const findings = runRule(bypassRule, timeline);
    const reference = new JsonReference();
    reference.validate(
      'timeline',
      JSON.parse(JSON.stringify(timelineJson(timeline, findings, noCommandFlags))),
    );
    assert.deepEqual([...reference.violations], []);
    assert.deepEqual(
      reference.listUnseen().filter((field) => /^timeline/iu.test(field)),
      ['timeline: noLogReason'],
    );
  });

  test('leave out what goes all the time, and group the rest by kind or request', async () => {
    const history = startKubernetes();
    const keysOf = (format: (index: number) => string) =>
      Array.from({ length: 30 }, (_, index) => format(index));
    history.write(
      keysOf((index) => `/registry/events/shop/${index}`).map((key) => [key, undefined]),
      { isLeaseEnd: true },
    );
    for (const key of keysOf((index) => `/registry/pods/jobs/${index}`)) {
      history.run(60);
      history.delete(key);
    }
    for (const key of keysOf((index) => `/registry/acme.io/widgets/team-${index}/one`)) {
      history.delete(key);
    }
    history.run(120);
    const all = keysOf(
      (index) => `/registry/${index % 3 === 0 ? 'secrets' : 'pods'}/team-${index % 2}/${index}`,
    );
    history.write(
      all.map((key) => [key, undefined]),
      { isComplete: false },
    );
    assert.deepEqual(listTexts(await read(history)), [
      '30 objects deleted (widgets.acme.io team-0/one, widgets.acme.io team-1/one, widgets.acme.io team-2/one and 27 more)',
      'at least 30 objects deleted; the WAL does not name older keys',
    ]);
  });

  test('begin at the request that deleted a prefix, so that the command restores the last values', async () => {
    const history = new ScriptedHistory(startMs);
    history.delete('/routes/retired');
    history.put('/routes/1', 'last');
    const before = history.revision;
    history.write(Array.from({ length: 30 }, (_, each) => [`/routes/${each}`, undefined]));
    const timeline = await read(history);
    assert.deepEqual(listTexts(timeline), ['/routes/retired deleted', '30 keys deleted below /routes/']);
    assert.equal(timeline.marks[1]?.command?.join(' '), `undelete --incident=${before + 1} --dry-run`);
  });

  test('show deletions whose keys are older than the log', async () => {
    const history = new ScriptedHistory(startMs);
    const wipe = (start: string) => ({
      isComplete: false,
      blindRange: { start, end: `${start.slice(0, -1)}0`, single: false },
    });
    for (let job = 0; job < 10; job += 1) {
      history.write([[`/app/jobs/${job}/state`, undefined]], wipe(`/app/jobs/${job}/`));
      for (let count = 0; count < 60; count += 1) {
        history.put('/app/counter', 'x');
      }
    }
    history.write([], wipe('/app/routes/'));
    history.write([], { isComplete: false, isLeaseEnd: true });
    const { marks, ...rest } = await read(history);
    assert.deepEqual(listTexts({ ...rest, marks: marks.slice(-3) }), [
      'at least 1 key deleted below /app/jobs/9/; the WAL does not name older keys',
      'keys deleted below /app/routes/; the WAL does not name older keys',
      'keys ended with their leases; the WAL does not name older keys',
    ]);
  });

  test('take the old image from the ReplicaSet if the log begins after the last write, and no scaling for a rollout', async () => {
    const replicaSet = (image: string, number: string) => ({
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: {
        annotations: { 'deployment.kubernetes.io/revision': number },
        ownerReferences: [{ kind: 'Deployment', name: 'web', controller: true }],
      },
      spec: { template: { spec: { containers: [{ name: 'web', image }] } } },
    });
    for (const image of ['web:1.0', 'web:2.0']) {
      const history = startKubernetes();
      history.put('/registry/deployments/shop/web', deploymentWith('web:1.0', 1, history.nowMs));
      history.put('/registry/replicasets/shop/web-a', replicaSet('web:1.0', '1'));
      history.purge();
      history.run(20);
      history.put('/registry/deployments/shop/web', deploymentWith(image, 2, history.nowMs, { replicas: 3 }));
      history.put('/registry/replicasets/shop/web-a', replicaSet('web:1.0', '1'));
      history.put('/registry/deployments/shop/web', deploymentWith(image, 3, history.nowMs, { replicas: 4 }));
      // A rollback gives the old ReplicaSet a new number.
      history.put('/registry/replicasets/shop/web-a', replicaSet('web:1.0', '3'));
      const expected =
        image === 'web:1.0' ? [] : ['rollout of deployment shop/web: 1.0 → 2.0, by kubectl-set'];
      assert.deepEqual(listTexts(await read(history)), expected);
    }
  });

  test('let no text of the cluster control the terminal or the shell', async () => {
    const history = startKubernetes();
    history.put('/registry/pods/a/\u001b[2J$(reboot)', 'x', { user: 'eve\u001b]0;x\u0007' });
    history.mark({ kind: 'start', memberBits: 1, name: '\u001b[31m', startedMs: history.nowMs });
    const story = tell(await read(history));
    assert.doesNotMatch(story.replaceAll('\n', ''), /\p{Cc}/u);
    assert.match(story, /etcdscope history --hex/u);
  });
});

describe('writes past the API server', () => {
  const judge = async (history: ScriptedHistory, ports?: Partial<TimelinePorts>) =>
    runRule(bypassRule, await read(history, undefined, ports)).map(({ severity, code, title, evidence }) =>
      severity === 'unknown' ? formatFacts(evidence) : `${code}: ${title.replace(/ wrote .*|.*user, /u, '')}`,
    );

  test('are not those of other API servers, of other programs’ keys, or of leases that end', async () => {
    const history = new ScriptedHistory(startMs);
    history.user = 'node-master1';
    history.put('/registry/namespaces/default', namespace);
    history.put('/registry/pods/a/b', '{}', { user: 'node-master2' });
    history.run(5_000);
    history.put('/registry/masterleases/10.0.0.2', '{}', { user: 'node-master2', lease: 7n });
    history.run(5_000);
    history.put('/registry/pods/a/c', '{}', { user: 'node-master2' });
    for (const key of [
      '/calico/ipam/v2/x',
      'cilium/state/ip/v1/x',
      '/bootstrap/abc',
      'k3s/apiaddresses',
      '/registry/health',
    ]) {
      history.put(key, 'x', { user: 'other' });
    }
    history.delete('/registry/events/a/b', { user: '', isLeaseEnd: true });
    history.delete('/registry/masterleases/10.0.0.2', { user: 'root', isLeaseEnd: true });
    const onPart = (part: Timeline): void => assert.deepEqual(listTexts(part, 'bypass'), []);
    assert.deepEqual(await judge(history, { onPart }), ['bypass-ok: node-master1 and node-master2']);
  });

  test('include one put of a Lease, a request without a name, and the deletion of everything', async () => {
    const history = startKubernetes();
    history.renew('kube-system/kube-scheduler', 0, { user: 'ann' });
    history.put('/registry/pods/a/b', '{}', { user: '' });
    history.write(
      [...history.keys.keys()].map((key) => [key, undefined]),
      { user: 'bob' },
    );
    assert.deepEqual(
      await judge(history),
      ['ann', 'a client without a name', 'bob'].map((user) => `api-server-bypassed: ${user}`),
    );
  });

  test('are unknown where the log has no names, also if a manifest names a certificate', async () => {
    const history = new ScriptedHistory(startMs);
    history.user = '';
    history.put('/registry/namespaces/default', namespace);
    const reason = 'the WAL has no client names; etcd records them with --client-cert-auth';
    assert.deepEqual(await judge(history, { apiServerName: apiServer }), [reason]);
    history.run(20);
    assert.deepEqual(await judge(history), [reason]);
  });

  test('are unknown in an etcd for Events, where only one API server shows itself', async () => {
    const history = new ScriptedHistory(startMs);
    for (const round of ['1', '2', '3']) {
      history.put('compact_rev_key', round, { user: 'node-master1' });
      history.put(`/registry/events/a/${round}`, '{}', { user: 'node-master2' });
    }
    assert.deepEqual(await judge(history, { apiServerName: 'node-master1' }), [
      'this part of the WAL does not show which client names belong to API servers',
    ]);
  });

  test('need the manifest where no API server is at work', async () => {
    const history = new ScriptedHistory(startMs);
    history.put('/registry/namespaces/default', namespace);
    history.put('/registry/pods/a/b', '{}', { user: 'ann' });
    assert.deepEqual(await judge(history), [
      'this part of the WAL does not show which client names belong to API servers',
    ]);
    assert.deepEqual(await judge(history, { apiServerName: apiServer }), ['api-server-bypassed: ann']);
  });
});
