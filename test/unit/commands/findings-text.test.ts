import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hostCommand, onExamined } from '../../../source/messages/typed-command.js';
import { quoteOwnLog } from '../../../source/triage/evidence/facts.js';
import type { Finding, FindingCode, RuleId } from '../../../source/triage/result/finding.js';
import { joinJudgements } from '../../../source/triage/rules/join-judgements.js';
import { countRows, printLines } from '../../support/triage/diagnosis.js';

const findingOf = (code: string, severity: Finding['severity'], change: Partial<Finding> = {}): Finding => ({
  ...{
    rule: code as RuleId,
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

test('the steps of repair replace the advice in --all, and have commands only if typing them is as safe', () => {
  const finding = findingOf('down', 'critical', { link: 'host', next: 'its own advice' });
  const step = (word: string) => ({ text: `Step ${word}`, command: hostCommand('echo', word) });
  const printWith = (steps: readonly ReturnType<typeof step>[], doubts: readonly string[] = []) =>
    print([finding], { advice: { finding, title: 'Remedy', steps, doubts }, isAll: true }).join('\n');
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
    commands: [onExamined('repair', ...flags)],
  }));
  const lines = print([finding], { advice: { finding, reason: 'the quorum is lost', options } });
  assert.deepEqual(
    lines.filter((line) => line.includes('etcdscope')).map((line) => line.trim()),
    ['etcdscope repair', 'etcdscope recover'],
  );
});

test('the default view leaves the steps to repair, but keeps its warnings', () => {
  const finding = findingOf('down', 'critical', { link: 'host' });
  const steps = [{ text: 'Step a', command: hostCommand('echo', 'a') }];
  for (const doubts of [[], ['Somebody else is at work']]) {
    const text = print([finding], { advice: { finding, title: 'Remedy', steps, doubts } }).join('\n');
    assert.match(text, new RegExp(`${doubts.join()}.*Remedy.*\n +etcdscope repair\n`, 'su'));
    assert.doesNotMatch(text, /Step a|echo/u);
  }
});

test('a remark that waits for the operator has its command, however many remarks there are', () => {
  const commands = [onExamined('member', 'promote', '7')];
  const lines = print([
    ...repeat(20, (at) => findingOf(`remark-${at}`, 'ok', { why: 'because', next: 'do', commands })),
    findingOf('learner-ready', 'ok', { why: 'because', next: 'promote it', commands, awaitsOperator: true }),
  ]);
  assert.deepEqual(
    lines.filter((line) => line.includes('etcdscope')),
    ['       etcdscope member promote 7'],
  );
});

test('one cause in three files is one finding with the commands for each, and --all has three', () => {
  const findings = ['/etc/a.conf', '/etc/b.conf', '/root/c.conf'].map((path) =>
    findingOf('kubeconfig-broken', 'warning', {
      path,
      title: `${path} names port 1`,
      next: 'correct the port',
      commands: [hostCommand('edit', path)],
    }),
  );
  const count = (lines: readonly string[]) => lines.filter((line) => line.startsWith('▲')).length;
  assert.deepEqual([count(print(findings)), count(print(findings, { isAll: true }))], [1, 3]);
  assert.match(
    print(findings).join('\n'),
    /same for \/etc\/b\.conf and \/root\/c\.conf\n.*\n +edit \/etc\/a\.conf\n +edit \/etc\/b\.conf\n +edit \/root\/c\.conf\n/u,
  );
  const other = findingOf('kubeconfig-broken', 'warning', {
    ...findings[0],
    path: '/etc/d.conf',
    title: '/etc/d.conf names port 2',
  });
  assert.equal(count(print([...findings, other])), 2);
});

test('a nested error is cut to its innermost clause, but keeps the file that only an outer clause names', () => {
  const printQuote = (quote: string, isAll = false) =>
    print([findingOf('down', 'critical', { evidence: quoteOwnLog(quote) })], { isAll })
      .join(' ')
      .replaceAll(/ +/gu, ' ');
  const sandbox = `rpc error: failed to set up the network for sandbox "${'ab'.repeat(32)}": plugin failed (add): no IP addresses available in range set`;
  assert.match(printQuote(sandbox), /its log: … no IP addresses available in range set /u);
  assert.match(
    printQuote(
      'tls: failed to verify certificate: x509: certificate has expired or is not yet valid: current time A is after B',
    ),
    /its log: … certificate has expired or is not yet valid: current time/u,
  );
  assert.match(printQuote(sandbox, true), /rpc error: .*abab.*plugin failed/u);
  assert.match(
    printQuote('command failed: cannot load /etc/a/b.yaml: the mapping has a key that is not known here'),
    /its log: … cannot load \/etc\/a\/b\.yaml: the mapping/u,
  );
});

test('a path stays whole where its name is ambiguous, in a value to set, and in a command within a step', () => {
  const text = print([
    findingOf('down', 'critical', {
      evidence: '/a/ca.crt and /b/ca.crt differ; /c/x.yaml exists',
      next: [
        'look into /a/ca.crt',
        'set the flag to /c/x.yaml',
        'run: cat /c/x.yaml',
        'save it in /c/x.yaml',
      ],
    }),
  ]).join('\n');
  assert.match(text, /into \/a\/ca\.crt\n.* to \/c\/x\.yaml\n.*cat \/c\/x\.yaml\n.* in x\.yaml\n/u);
});
