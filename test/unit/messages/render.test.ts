import assert from 'node:assert/strict';
import { test } from 'node:test';
import { capitalize } from '../../../source/base/text/sentence.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { editProse, message, setting } from '../../../source/messages/message.js';
import { placeSettings, renderText } from '../../../source/messages/render.js';
import {
  onExamined,
  onOtherHost,
  onThisHost,
  withoutCluster,
} from '../../../source/messages/typed-command.js';

const staging = {
  ...noCommandFlags,
  etcdscope: ['--endpoints=staging:2379', '--user=app'],
  login: ['--user=app'],
  sudo: { etcdscope: 'etcdscope', uid: 1000, gid: 1000 },
};
const inVariables = {
  form: 'variable',
  file: '/etc/default/etcd',
  exceptions: [],
  isLaunched: true,
} as const;

test('the target of a command decides which flags it gets', () => {
  assert.deepEqual(
    [onExamined('reclaim'), onThisHost('repair'), onOtherHost('triage'), withoutCluster('open', 'a b')].map(
      (command) => renderText(message`run ${message`${command} now`}`, staging),
    ),
    [
      'run sudo etcdscope reclaim --endpoints=staging:2379 --user=app now',
      'run sudo etcdscope repair --user=app now',
      'run sudo etcdscope triage --user=app now',
      "run sudo etcdscope open 'a b' now",
    ],
  );
});

test('a command that cannot use the examined file does not go to the default address', () => {
  const ofFile = { ...noCommandFlags, etcdscope: ['--file=a.db'] };
  assert.deepEqual(
    [onExamined('du'), onExamined('put', 'k'), onExamined('undelete', 'k', '--file', 'b.db')].map((command) =>
      renderText(command, ofFile),
    ),
    [
      'etcdscope du --file=a.db',
      'etcdscope put k --endpoints=URL',
      'etcdscope undelete k --file b.db --endpoints=URL',
    ],
  );
});

test('data that looks like a command or a setting stays as it is', () => {
  const key = '/jobs/a: systemctl restart x; etcdscope del y --data-dir=z';
  const text = placeSettings(message`${key} needs ${setting('max-request-bytes', '9')}`, inVariables);
  assert.equal(renderText(text, staging), `${key} needs ETCD_MAX_REQUEST_BYTES=9 in /etc/default/etcd`);
});

test('an edit of the prose does not reach a command', () => {
  const texts = [message`run ${onExamined('du')}`, message`${onExamined('du')} shows it`];
  assert.deepEqual(
    texts.map((text) => renderText(editProse(text, 0, capitalize), noCommandFlags)),
    ['Run etcdscope du', 'etcdscope du shows it'],
  );
});
