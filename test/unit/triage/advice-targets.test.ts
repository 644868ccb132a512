import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CommandFlags, noCommandFlags } from '../../../source/messages/command-flags.js';
import { changeWithKubectl } from '../../../source/messages/kubectl.js';
import { isCommand, listParts, message } from '../../../source/messages/message.js';
import { renderPlain, renderText } from '../../../source/messages/render.js';
import { renderScript } from '../../../source/messages/script.js';
import {
  hostCommand,
  onExamined,
  onOtherHost,
  repairCommand,
} from '../../../source/messages/typed-command.js';
import type { KubernetesEvidence } from '../../../source/triage/evidence/kubernetes/evidence.js';
import { findingJson } from '../../../source/triage/report/finding-json.js';
import {
  type Finding,
  listSteps,
  nextText,
  toAdvice,
  toSteps,
} from '../../../source/triage/result/finding.js';
import { listDetailLines } from '../../../source/triage/result/finding-details.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { reportOk, toFinding } from '../../../source/triage/rules/rule.js';
import { addKubectlTarget } from '../../../source/triage/rules/steps/kubectl-target.js';
import { exampleFaults } from '../../support/kubernetes/example-faults.js';
import { judgeFake } from '../../support/kubernetes/fake-kubernetes.js';
import { nowMs } from '../../support/kubernetes/objects.js';
import { exampleClusters } from '../../support/triage/example-clusters.js';
import { stepsText } from '../../support/triage/steps-text.js';

const fakes = Object.values(exampleFaults).flat();
const findings: readonly Finding[] = [
  ...Object.values(exampleClusters)
    .flat()
    .flatMap((cluster) => judgeCluster(cluster)),
  ...(await Promise.all(fakes.map((fake) => judgeFake(fake, nowMs)))).flat(),
];
const staging: CommandFlags = {
  ...noCommandFlags,
  etcdscope: ['--context=staging', '--user=app'],
  login: ['--user=app'],
};

test('in all examples, a change by kubectl has a kubeconfig, or its finding names the cluster', () => {
  const changes = findings.flatMap((finding) =>
    [...listSteps(finding.next).flatMap(listParts).filter(isCommand), ...(finding.commands ?? [])]
      .flatMap((command) => renderPlain(command).split(/ (?:&&|\|) /u))
      .filter((line) => line.startsWith('kubectl ') && !/ (?:get|describe|logs) /u.test(line))
      .map((line) => ({ line, text: stepsText(finding.next) })),
  );
  assert.ok(changes.some(({ line }) => line.startsWith('kubectl patch ')));
  for (const { line, text } of changes) {
    assert.ok(line.includes(' --kubeconfig') || text.includes('kubectl must point to the cluster '), line);
  }
});

test('kubectl gets the kubeconfig of a master only if the caller can use it', () => {
  const advice = { next: 'open it', commands: [changeWithKubectl('uncordon', 'w1')] };
  const advise = (host: object, kubeconfigs: readonly object[] = []) => {
    const evidence = {
      nodes: { items: [{ name: 'cp1' }] },
      host: { kind: 'kubeadm', isMaster: true, forbidden: [], ...host },
      kubeconfigs,
    };
    return nextText(
      toAdvice(addKubectlTarget(toSteps(advice), evidence as unknown as KubernetesEvidence)),
      staging,
    );
  };
  const path = '/etc/kubernetes/admin.conf';
  assert.equal(advise({}), `open it: kubectl uncordon w1 --kubeconfig=${path}`);
  assert.match(advise({ kind: 'k3s' }), / --kubeconfig=\/etc\/rancher\/k3s\/k3s.yaml$/u);
  for (const text of [
    advise({ isMaster: false }),
    advise({ forbidden: [path] }),
    advise({}, [{ path, outcome: 'expired' }]),
  ]) {
    assert.match(text, /with the node cp1: kubectl uncordon w1$/u);
  }
});

test('in all examples, the JSON has no unrendered part', () => {
  for (const finding of findings) {
    assert.doesNotMatch(JSON.stringify(findingJson(finding, staging)), /"parts"|"words"|\[object /u);
  }
});

test('a narrow, brief finding keeps its commands whole, and its data unchanged', () => {
  const path = '/var/backups/etcd.db';
  const next = message`read "etcdscope du", then run ${onExamined('search', 'in', path)}`;
  const finding = toFinding({ id: 'metrics' }, { ...reportOk(`${path} is old`), next });
  assert.deepEqual(
    listDetailLines(finding, 40, staging, { isBrief: true }).map(({ text }) => text),
    ['Read "etcdscope du", then run', `etcdscope search in ${path} --context=staging --user=app`],
  );
});

test('without root, only a repair of this host gets sudo', () => {
  const flags = { ...noCommandFlags, programAsRoot: 'sudo /opt/etcdscope' };
  assert.deepEqual(
    [repairCommand, onOtherHost('repair'), onExamined('reclaim')].map((each) => renderText(each, flags)),
    ['sudo /opt/etcdscope repair', 'etcdscope repair', 'etcdscope reclaim'],
  );
});

test("without root on a member's host, the commands for its services and files get sudo", () => {
  const flags = { ...noCommandFlags, hostSudo: { etcdscope: 'etcdscope', uid: 1000, gid: 1000 } };
  const stop = hostCommand('systemctl', 'stop', 'etcd');
  assert.deepEqual(
    [stop, onExamined('rejoin'), onExamined('reclaim')].map((each) => renderText(each, flags)),
    ['sudo systemctl stop etcd', 'sudo etcdscope rejoin', 'etcdscope reclaim'],
  );
  assert.deepEqual(renderScript([stop], flags), ['sudo systemctl stop etcd']);
});
