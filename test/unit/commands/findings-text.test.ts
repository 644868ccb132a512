import assert from 'node:assert/strict';
import { test } from 'node:test';
import { etcdscopeCommand, hostCommand } from '../../../source/etcd/distributions/typed-command.js';
import { joinJudgements } from '../../../source/triage/chain/diagnosis.js';
import type { Finding, FindingCode } from '../../../source/triage/finding.js';
import { countRows, printLines } from '../../support/triage/diagnosis.js';

const findingOf = (code: string, severity: Finding['severity'], change: Partial<Finding> = {}): Finding => ({
  ...{
    rule: code,
    code: code as FindingCode,
    severity,
    subject: 'cluster',
    title: `title of ${code}`,
    why: '',
    evidence: '',
    next: '',
  },
  ...change,
});
const print = (findings: readonly Finding[], options?: Parameters<typeof printLines>[1]) =>
  printLines(joinJudgements({ findings, chain: [] }, undefined), options);
const repeat = (count: number, create: (index: number) => Finding) =>
  Array.from({ length: count }, (_, at) => create(at));

test('a healthy cluster takes at most six lines, and its remarks are not green', () => {
  const lines = print(repeat(20, (at) => findingOf(`remark-${at}`, 'ok', { why: 'because' })));
  assert.deepEqual([lines[0], lines[1], lines.length], ['● etcd is healthy', '• title of remark-0', 6]);
  assert.match(lines.at(-1) ?? '', /16 remarks/u);
});

test('an essential check that could not run is the headline, and never healthy', () => {
  const [first] = print([
    findingOf('alarms', 'ok'),
    findingOf('quorum', 'unknown', { evidence: 'no response' }),
  ]);
  assert.equal(first, '○ unknown: title of quorum: no response');
});

test('objects that were not read are not healthy', () => {
  assert.doesNotMatch(
    print([findingOf('quorum', 'ok'), findingOf('encryption', 'unknown')]).join(),
    /healthy/u,
  );
});

test('problems that have no room are counted, and --all shows each', () => {
  const findings = repeat(40, (at) => findingOf(`risk-${at}`, 'warning', { next: `fix ${at}` }));
  const lines = print(findings);
  const shown = lines.filter((line) => line.startsWith('▲')).length;
  assert.ok(countRows(lines) <= 22);
  assert.match(lines.at(-1) ?? '', new RegExp(`${40 - shown} more problems`, 'u'));
  assert.equal(print(findings, { isAll: true }).filter((line) => /Fix \d+$/u.test(line)).length, 40);
});

test('the steps of repair replace the advice, and have commands only if typing them is as safe', () => {
  const finding = findingOf('down', 'critical', { link: 'host', next: 'its own advice' });
  const step = (word: string) => ({ text: `Step ${word}`, command: hostCommand('echo', word) });
  const printWith = (steps: readonly ReturnType<typeof step>[], doubts: readonly string[] = []) =>
    print([finding], { advice: { finding, title: 'Remedy', steps, doubts } }).join('\n');
  const [a, b] = [step('a'), step('b')];
  assert.match(printWith([a, b]), /1\. Step a\n +echo a\n +2\. Step b\n +echo b\n.*: etcdscope repair\n/u);
  const waiting = { ...a, until: { kind: 'etcd-stopped' } };
  for (const text of [printWith([waiting, b]), printWith([a, b], ['somebody else is at work'])]) {
    assert.match(text, /etcdscope repair\n +1\. Step a\n +2\. Step b\n/u);
    assert.doesNotMatch(text, /echo|own advice/u);
  }
});

test('triage prints no command that gives up writes', () => {
  const finding = findingOf('lost', 'critical', { link: 'consensus' });
  const options = [[], ['--new-cluster'], ['--from', 'BACKUP']].map((flags) => ({
    text: 'a choice',
    commands: [etcdscopeCommand('repair', ...flags)],
  }));
  const lines = print([finding], { advice: { finding, reason: 'the quorum is lost', options } });
  assert.deepEqual(
    lines.filter((line) => line.includes('etcdscope')).map((line) => line.trim()),
    ['etcdscope repair', 'etcdscope recover'],
  );
});
