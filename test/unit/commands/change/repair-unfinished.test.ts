/** Tests that the command acts on the judgement of a journal. The member’s ports are closed. */

import assert from 'node:assert/strict';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { writeJournal } from '../../../../source/actions/repair/journal.js';
import { onExamined } from '../../../../source/messages/typed-command.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { runProgram } from '../../../support/program/run-program.js';
import { journalOf } from '../../../support/repair/diagnoses.js';
import { test } from '../../../support/untimed-test.js';

test('repair plans again if the next step of its journal needs a quorum that is gone', async (t) => {
  const tree = await createHostTree();
  t.after(tree.remove);
  await tree.write({
    '/etc/systemd/system/etcd.service':
      '[Service]\nExecStart=/usr/bin/etcd --name=m1 --data-dir=/var/lib/etcd --listen-client-urls=http://127.0.0.1:1 --advertise-client-urls=http://127.0.0.1:1 --listen-peer-urls=http://127.0.0.1:2 --initial-advertise-peer-urls=http://127.0.0.1:2\n',
    '/usr/bin/etcd': '',
    '/var/lib/etcd/.keep': '',
    '/b.db': '',
  });
  const env = { ETCDSCOPE_ROOT: tree.root, XDG_STATE_HOME: tree.root };
  const steps = [
    { text: 'Remove m3', command: onExamined('member', 'remove', '3') },
    { text: 'Restore', command: onExamined('rescue', '/b.db') },
  ];
  const choices = { ...noChoices, backup: '/b.db' };
  await writeJournal(env, journalOf(steps, { choices, hasFailed: true, updatedAtMs: Date.now() }));
  const { stdout, stderr } = await runProgram(['repair', '--from', '/b.db', '--dry-run'], { env });
  const plan = (stdout + stderr).replaceAll(/\s+/gu, ' ');
  assert.match(plan, /replaces the unfinished repair.*needs a quorum/u);
  assert.doesNotMatch(plan, /Remove m3/u);
});
