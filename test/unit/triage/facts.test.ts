import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import {
  chainFacts,
  citeFile,
  type Facts,
  formatFacts,
  nameOwnLog,
  quoteOwnLog,
} from '../../../source/triage/evidence/facts.js';
import { findingJson } from '../../../source/triage/report/finding-json.js';
import { listNewFacts } from '../../../source/triage/result/abridge.js';
import { reportUnknown, toFinding } from '../../../source/triage/rules/rule.js';

const report = (facts: Facts) => toFinding({ id: 'alarms' }, reportUnknown('alarms', facts));
const inner = 'there is no space left on the device';
const wrapped = `command failed: failed to start the server: ${inner}`;

test('the punctuation of a log line neither splits nor joins facts', () => {
  const facts = [quoteOwnLog('bad key "a; retrying'), 'the key "b" works'];
  assert.deepEqual(listNewFacts(report(facts)), ['its log: bad key "a; retrying', 'the key "b" works']);
});

test('the kind of a fact decides whether it is abridged', () => {
  assert.deepEqual(listNewFacts(report(`its log: ${wrapped}`)), [`its log: ${wrapped}`]);
  const chained = chainFacts(['it is down', 'it failed'], ', says ', quoteOwnLog(wrapped));
  assert.deepEqual(listNewFacts(report(chained)), ['it is down', `it failed, says its log: … ${inner}`]);
});

test('only a leading "its log" gets the name of the program', () => {
  const facts = [quoteOwnLog('a', ' repeats'), quoteOwnLog('b')];
  assert.equal(formatFacts(nameOwnLog(facts, 'etcd')), 'the log of etcd repeats: a; its log: b');
});

test('the JSON has all facts unabridged in one string', () => {
  const facts = [citeFile('/etc/etcd.yaml', [{ number: 7 }, { number: 7 }]), '', quoteOwnLog(wrapped)];
  assert.partialDeepStrictEqual(findingJson(report(facts), noCommandFlags), {
    evidence: `/etc/etcd.yaml, line 7; its log: ${wrapped}`,
  });
});
