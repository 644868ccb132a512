import assert from 'node:assert/strict';
import { describeStart } from '../../../source/actions/plans/joining.js';
import { describeRecovery } from '../../../source/actions/recovery/guide.js';
import { recoveryLines, renderGuide } from '../../../source/actions/recovery/render-guide.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { checkPaused } from '../../../source/triage/collect/configuration/process/holders.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import type { StartCause } from '../../../source/triage/evidence/start/cause.js';
import { nextText } from '../../../source/triage/result/finding.js';
import { findHostLog } from '../../../source/triage/result/finding-targets.js';
import { isProblem } from '../../../source/triage/result/severity.js';
import { memberId, withStatus } from '../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../support/triage/diagnosis.js';
import { composeHost, containerOf, withoutVolumes } from '../../support/triage/local-containers.js';
import { test } from '../../support/untimed-test.js';

const stopped = { state: 'stopped' } as const;

const listProblems = (evidence: ClusterEvidence) =>
  diagnoseEvidence(evidence)
    .findings.filter(({ severity }) => isProblem(severity))
    .map((finding) => {
      const next = nextText(finding, noCommandFlags);
      return {
        ...finding,
        finding,
        next,
        text: [finding.title, formatFacts(finding.evidence), next].join('\n'),
      };
    });

const findProblem = (evidence: ClusterEvidence, code: string) =>
  listProblems(evidence).find((each) => each.code === code) ??
  assert.fail(JSON.stringify(listProblems(evidence).map(({ text }) => text)));

function recover(evidence: ClusterEvidence) {
  const guide = renderGuide(describeRecovery(evidence), noCommandFlags);
  const lines = recoveryLines(guide);
  return { ...guide, text: lines.join('\n'), commands: lines.filter((line) => /^[^#]/u.test(line)) };
}

test('three healthy containers have no problem', () => {
  assert.deepEqual(listProblems(composeHost({}, {}, {})), []);
});

test('the finding about a stopped container names that container and no other, and opens its log', () => {
  const evidence = composeHost({}, {}, stopped);
  assert.deepEqual(
    listProblems(evidence).map(({ code, subject }) => [code, subject]),
    [['member-down', 'm3']],
  );
  const { text, finding } = findProblem(evidence, 'member-down');
  assert.match(text, /the container app-m3-1 is stopped.*docker logs app-m3-1/su);
  assert.match(text, /start m3 on this host: docker start app-m3-1$/u);
  assert.doesNotMatch(text, /app-m[12]-1|its host/u);
  assert.deepEqual(findHostLog(finding, evidence, { kind: 'absent' })?.source, {
    kind: 'file',
    path: '/logs/m3',
  });
});

test('a restarting container is not called stopped, and its rejoin names its data', () => {
  const { text } = findProblem(
    composeHost({}, {}, { state: 'restarting', revision: 'none' }),
    'empty-directory',
  );
  assert.match(text, /app-m3-1 is restarting.*etcdscope rejoin --data-dir \/volumes\/m3/su);
  assert.doesNotMatch(text, /stopped/u);
});

test('a container that has lost its data with its layer gets a volume before it joins', () => {
  const evidence = withoutVolumes(composeHost({}, {}, { state: 'restarting', revision: 'none' }));
  const { next } = findProblem(evidence, 'empty-directory');
  assert.match(next, /app-m3-1 has no volume.*with a volume.*etcdscope repair$/u);
  assert.doesNotMatch(next, /rejoin|member replace/u);
});

test('a paused container is unpaused, and not restarted', () => {
  const cause = checkPaused({ etcd: containerOf(2, 'paused') } as never) as StartCause;
  const { text } = findProblem(composeHost({}, { state: 'paused', causes: [cause] }, {}), 'cgroup-frozen');
  assert.match(text, /docker unpause app-m2-1/u);
  assert.doesNotMatch(text, /stopped/u);
  assert.deepEqual(new Set(text.match(/(?<=docker )(?!logs|ps)\w+/gu)), new Set(['unpause']));
});

test('a removed container is not looked for in the container of another member', () => {
  for (const evidence of [
    composeHost({}, {}, { state: 'removed' }),
    composeHost({}, { state: 'removed' }, { state: 'removed' }),
  ]) {
    const text = listProblems(evidence)
      .map(({ next }) => next)
      .join();
    assert.match(text, /no container of (?:m2 and )?m3 was found/u);
    assert.doesNotMatch(text, /app-m1-1|its host/u);
  }
});

test('a fault of running members gets the commands of these members', () => {
  const healthy = composeHost({}, {}, {});
  const { status } = withStatus(2, {
    errors: ['etcdserver: too many requests'],
    revision: 21,
    leader: memberId(1),
  });
  const members = healthy.members.map((member) =>
    member.name === 'm1'
      ? member
      : {
          ...member,
          status: status.known
            ? { ...status, value: { ...status.value, memberId: member.id ?? 0n } }
            : status,
        },
  );
  const { next } = findProblem({ ...healthy, members }, 'member-reports-error');
  assert.equal(next, 'read the log on this host: docker logs app-m2-1; docker logs app-m3-1');
});

test('a wrong setting is corrected in the Compose file, and needs a new container', () => {
  const cause: StartCause = {
    id: 'invalid-flag',
    concerns: 'configuration',
    title: 'its election timeout is too short',
    evidence: '',
    details: { kind: 'timeouts' },
  };
  const { next } = findProblem(composeHost({}, { state: 'restarting', causes: [cause] }, {}), 'invalid-flag');
  assert.match(next, /service m2 of \/srv\/app\/compose\.yaml.*app-m2-1 must be created again/u);
  assert.match(next, /docker compose -p app -f \/srv\/app\/compose\.yaml up -d --no-deps m2$/u);
  assert.doesNotMatch(next, /docker (?:re)?start/u);

  const inLayer = withoutVolumes(composeHost({}, { ...stopped, causes: [cause] }, {}));
  assert.match(findProblem(inLayer, 'invalid-flag').next, /copy it out first/u);
  assert.doesNotMatch(findProblem(inLayer, 'invalid-flag').next, /docker compose/u);
});

test('if all are stopped, each is started, and the member with the newest data first', () => {
  const evidence = composeHost({ ...stopped, revision: 20 }, { ...stopped, revision: 25 }, stopped);
  const order = /app-m2-1.*app-m3-1.*app-m1-1/su;
  assert.match(findProblem(evidence, 'no-member-responds').next, order);
  const { best, commands, text } = recover(evidence);
  assert.equal(best, 'm2');
  assert.match(commands.join(), order);
  assert.doesNotMatch(text, /rescue|new-cluster|other hosts|host of/u);
});

test('a member without data is not started to regain the quorum', () => {
  const evidence = composeHost(stopped, stopped, { ...stopped, revision: 'none' });
  assert.doesNotMatch(findProblem(evidence, 'no-member-responds').next, /start app-m3-1/u);
  assert.doesNotMatch(recover(evidence).commands.join(), /app-m3-1/u);
});

test('if only one member has data, recover continues with that member', () => {
  const empty = { ...stopped, revision: 'none' } as const;
  const { best, commands } = recover(composeHost(empty, empty, stopped));
  assert.equal(best, 'm3');
  assert.equal(commands.at(-1), 'etcdscope repair --new-cluster --data-dir /volumes/m3');
});

const old = { ...stopped, disjointFrom: [2, 3], createdAtMs: 1_000 };
const begunAgain = (revision: number) => ({ revision, disjointFrom: [1], createdAtMs: 2_000 });

test('next to an empty cluster of its peers, the stopped member has the data to keep', () => {
  const evidence = composeHost(old, begunAgain(2), begunAgain(2));
  const { severity, title, next } = findProblem(evidence, 'data-ahead-of-cluster');
  assert.deepEqual(
    [severity, title],
    ['critical', 'm1 has the data: m2 and m3 began again as an empty cluster'],
  );
  assert.doesNotMatch(next, /docker (?:re)?start|rejoin/u);
  const { best, commands } = recover(evidence);
  assert.equal(best, 'm1');
  assert.match(commands[0] ?? '', /^etcdscope snapshot save/u);
  assert.deepEqual(commands.slice(1), [
    'docker stop app-m2-1',
    'docker stop app-m3-1',
    'etcdscope repair --new-cluster --data-dir /volumes/m1',
  ]);
});

test('an empty cluster that has passed the old revision is not taken for the newer data', () => {
  for (const state of ['running', 'stopped'] as const) {
    const evidence = composeHost(old, { ...begunAgain(500), state }, { ...begunAgain(500), state });
    findProblem(evidence, state === 'running' ? 'data-ahead-of-cluster' : 'data-differs');
    assert.doesNotMatch(
      listProblems(evidence)
        .map(({ next }) => next)
        .join(),
      /docker (?:re)?start/u,
    );
    const { best, ways } = recover(evidence);
    assert.deepEqual([best, ways.length], [undefined, 2]);
  }
});

test('two stopped members without keys are not started, because they could outvote the data', () => {
  const evidence = composeHost(stopped, { ...stopped, revision: 1 }, { ...stopped, revision: 1 });
  assert.match(findProblem(evidence, 'data-differs').title, /m1 has the data to keep/u);
  assert.doesNotMatch(
    listProblems(evidence)
      .map(({ next }) => next)
      .join(),
    /docker (?:re)?start/u,
  );
  assert.equal(recover(evidence).best, 'm1');
});

test('members that cannot be stopped by a command get steps that name each of them', () => {
  const evidence = composeHost(old, begunAgain(2), begunAgain(2));
  const installations = evidence.installations?.map(({ etcd, ...local }, at) => ({
    ...local,
    etcd: etcd && {
      ...etcd,
      installation: { kind: 'service' } as const,
      container: undefined,
      pid: 101 + at,
    },
  }));
  const { text, commands } = recover({ ...evidence, installations } as ClusterEvidence);
  assert.match(text, /Stop process 102.*Stop process 103/su);
  assert.deepEqual(
    commands.filter((line) => /rescue|rejoin/u.test(line)),
    [
      'etcdscope rescue --data-dir /volumes/m1',
      'etcdscope rejoin http://m1:2380 --accept-loss --data-dir /volumes/m2',
      'etcdscope rejoin http://m1:2380 --accept-loss --data-dir /volumes/m3',
    ],
  );
});

test('a stopped container whose data is not found is started, and its member is not replaced', () => {
  const evidence = composeHost({}, {}, stopped);
  const installations = evidence.installations?.map(({ etcd, ...local }) => ({
    ...local,
    etcd: etcd && { ...etcd, dataDirectory: undefined },
  }));
  const { next } = findProblem({ ...evidence, installations }, 'member-down');
  assert.match(next, /docker start app-m3-1$/u);
  assert.doesNotMatch(next, /member replace/u);
});

test('a new member that a local container runs gets no command that would start etcd on the host', () => {
  const evidence = composeHost({}, {}, { state: 'restarting', revision: 'none' });
  const describe = (name: string) =>
    JSON.stringify(describeStart(evidence, { name, peerUrls: [`http://${name}:2380`] }, [], memberId(3)));
  assert.match(describe('m3'), /the container app-m3-1/u);
  assert.doesNotMatch(describe('m3'), /initial-cluster/u);
  assert.match(describe('m4'), /initial-cluster/u);
});

test('a stopped container whose data cannot be read is started only after a check of the keys', () => {
  const evidence = composeHost({}, {}, stopped);
  const installations = evidence.installations?.map(({ etcd, ...local }) => ({
    ...local,
    etcd: etcd && { ...etcd, dataDirectory: undefined },
  }));
  const { next, commands = [] } = findProblem({ ...evidence, installations }, 'member-down');
  assert.deepEqual(commands, []);
  assert.match(
    next,
    /etcdscope tree.*etcdscope open DIRECTORY.*Only if all keys are there.*docker start app-m3-1$/su,
  );
  assert.doesNotMatch(next, /member replace/u);
});
