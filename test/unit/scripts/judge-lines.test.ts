import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listWrongLines } from '../../support/real-hosts/judge-lines.js';

const first = 'command:\n- etcd\n- --name=m1\nstatus: {}\n';
const worked = 'command:\n- etcd\n- --quota=4\n- --name=m1\nstatus: {}\n';
const versions = [
  { text: first, isGood: true },
  { text: worked, isGood: true },
  { text: worked.replace('--name', '--nmae'), isGood: false },
];

test('the judge of random reverts accepts the version that worked, in any layout', () => {
  assert.deepEqual(listWrongLines(versions, worked), []);
  assert.deepEqual(listWrongLines(versions, 'command:\n  - etcd\n  - "--quota=4"\n  - --name=m1\n'), []);
});

test('the judge of random reverts finds a line that no version had, and a good line that is gone', () => {
  assert.match(listWrongLines(versions, `${worked}memory: 128Mi\n`).join(), /never had "memory: 128Mi"$/u);
  assert.match(listWrongLines(versions, first).join(), /"--quota=4" is gone$/u);
});
