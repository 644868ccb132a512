import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Invocation } from '../../../source/commands/shared/command.js';
import { describeFindings } from '../../../source/commands/shared/output/findings.js';
import type { Finding } from '../../../source/triage/finding.js';
import { noCommandFlags } from '../../../source/triage/typed-command.js';

const bare = { subject: 'cluster', why: '', evidence: '', next: '' };
const passed: readonly Finding[] = [
  { ...bare, rule: 'alarms', code: 'alarms-ok', group: 'storage', severity: 'ok', title: 'no alarms' },
  { ...bare, rule: 'quorum', code: 'quorum-ok', group: 'members', severity: 'ok', title: 'quorum 3/3' },
  { ...bare, rule: 'quota', code: 'quota-ok', group: 'storage', severity: 'ok', title: 'quota 1 %' },
];

function listLines(findings: readonly Finding[]) {
  const invocation = { flags: new Map(), io: { stdout: { columns: 80 } } } as unknown as Invocation;
  const view = { verdict: 'ok', durationMs: 5, commandFlags: noCommandFlags } as const;
  return describeFindings(findings, view, invocation).text?.().trimEnd().split('\n').slice(1) ?? [];
}

test('a healthy triage lists its checks by subject, aligned', () => {
  const [, members = '', storage = '', ...rest] = listLines(passed);
  assert.match(members, /^ +members +quorum 3\/3$/u);
  assert.match(storage, /^ +storage +quota 1 %; no alarms$/u);
  assert.deepEqual([members.indexOf('quorum'), rest], [storage.indexOf('quota'), []]);
});

test('after a problem, the passed checks take one line', () => {
  const lines = listLines([
    { ...bare, rule: 'leader', code: 'no-leader', severity: 'critical', title: 'no leader' },
    ...passed,
  ]);
  assert.deepEqual(lines, ['✖ no leader [no-leader]', '● 3 checks passed (--all shows each)']);
});
