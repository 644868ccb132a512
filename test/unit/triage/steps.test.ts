import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { renderPlain } from '../../../source/messages/render.js';
import { hostCommand } from '../../../source/messages/typed-command.js';
import { type Finding, listSteps, nextText, type Steps } from '../../../source/triage/result/finding.js';
import { listAdviceItems, listDetailLines } from '../../../source/triage/result/finding-details.js';
import { addNote, buildStep, joinAdvice, prefixSteps } from '../../../source/triage/rules/advice.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { reportOk, toFinding } from '../../../source/triage/rules/rule.js';
import { exampleFaults } from '../../support/kubernetes/example-faults.js';
import { judgeFake } from '../../support/kubernetes/fake-kubernetes.js';
import { nowMs } from '../../support/kubernetes/objects.js';
import { printGuide } from '../../support/printed-plans.js';
import { exampleClusters } from '../../support/triage/example-clusters.js';

const clusters = Object.values(exampleClusters).flat();
const fakes = Object.values(exampleFaults).flat();
const findings: readonly Finding[] = [
  ...clusters.flatMap((cluster) => judgeCluster(cluster)),
  ...(await Promise.all(fakes.map((fake) => judgeFake(fake, nowMs)))).flat(),
];

const findingOf = (next: Steps): Finding =>
  toFinding({ id: 'metrics' }, { ...reportOk('title'), next, commands: [hostCommand('date')] });
const print = (finding: Finding): readonly string[] =>
  listDetailLines(finding, undefined, noCommandFlags).map(({ prefix, text }) => prefix + text);

test('a list is numbered, and a string is one step however many sentences it has', () => {
  assert.deepEqual(print(findingOf(['stop it', 'start it'])), ['1. Stop it', '2. Start it', '     date']);
  assert.deepEqual(print(findingOf('stop it. Start it')), ['→  Stop it. Start it', '     date']);
});

test('each command stands below its own step, also after a condition or a note was added', () => {
  const { next, commands } = joinAdvice(
    'look',
    buildStep('stop it', hostCommand('stop')),
    buildStep('start it', hostCommand('start')),
    'wait',
  );
  const steps = addNote(prefixSteps('if so, ', listSteps(next).slice(1)), 'or leave');
  assert.deepEqual(print({ ...findingOf(steps), commands }), [
    ...['1. If so, stop it', '     stop', '2. Start it', '     start'],
    '3. Wait. Or leave',
  ]);
  assert.deepEqual(print({ ...findingOf('one'), commands }), ['→  One', '     stop', '     start']);
});

test('JSON and tables have the steps as sentences, in which a program keeps its case', () => {
  const finding = findingOf(['save it', 'delete it', 'kubectl apply it']);
  assert.equal(nextText(finding, noCommandFlags), 'save it. Delete it. kubectl apply it: date');
});

test('a condition and a note get no number of their own', () => {
  assert.deepEqual(addNote(prefixSteps('if so, ', ['stop it', 'start it']), 'or wait'), [
    'if so, stop it',
    'start it. Or wait',
  ]);
  assert.deepEqual(addNote([], 'wait'), ['wait']);
});

test('in all examples, no numbered step is empty or an alternative', () => {
  const lists = findings.filter(({ next }) => Array.isArray(next));
  assert.ok(lists.filter(({ next }) => listSteps(next).length > 1).length > 30);
  for (const finding of lists) {
    const items = listAdviceItems(finding);
    assert.notEqual(items.length, 0, finding.code);
    for (const { text } of items) {
      assert.doesNotMatch(renderPlain(text), /^(?:$|\W*(?:otherwise|or|then)\b|[\s.,;])/iu, finding.code);
    }
  }
});

test('in all examples, no text has a list that a template string has joined with commas', () => {
  const texts = [
    ...findings.flatMap((finding) => print({ ...finding, evidence: '', commands: [] })),
    ...findings.map(({ next }) => nextText({ next }, noCommandFlags)),
    ...clusters.flatMap((cluster) => printGuide(cluster, noCommandFlags).first),
  ];
  // "remount,rw" is an option of mount.
  assert.deepEqual(
    texts.filter((text) => /\S,(?!rw )[a-z/]/iu.test(text)),
    [],
  );
});
