import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { message } from '../../../source/messages/message.js';
import { comment, fileLine, renderScript } from '../../../source/messages/script.js';
import { onExamined, onOtherHost } from '../../../source/messages/typed-command.js';

const flags = { ...noCommandFlags, etcdscope: ['--context=staging'], login: ['--user=app'] };
const sudo = { etcdscope: 'etcdscope', uid: 1, gid: 1 };

test('only the commands of a script get flags and sudo, whatever its other lines look like', () => {
  const script = [
    comment(message`/jobs/systemctl restart nginx: see ${onExamined('triage')}`),
    fileLine('etcdscope repair'),
    message`${onOtherHost('rejoin')} && \\\nsystemctl start etcd`,
  ];
  assert.deepEqual(renderScript(script, { ...flags, sudo }), [
    '# /jobs/systemctl restart nginx: see sudo etcdscope triage --context=staging',
    'etcdscope repair',
    'sudo etcdscope rejoin --user=app && \\',
    'sudo systemctl start etcd',
  ]);
});

test('a command for the target of a copy does not inherit the password of the source', () => {
  assert.deepEqual(renderScript([onExamined('reclaim')], { ...flags, unset: ['ETCDCTL_PASSWORD'] }), [
    'env -u ETCDCTL_PASSWORD etcdscope reclaim --context=staging',
  ]);
});
