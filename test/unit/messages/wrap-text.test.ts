import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wrap } from '../../../source/base/text/cells.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { message } from '../../../source/messages/message.js';
import { onExamined } from '../../../source/messages/typed-command.js';
import { wrapText } from '../../../source/messages/wrap-text.js';

const flags = { ...noCommandFlags, etcdscope: ['--endpoints=staging:2379'] };
const command = 'etcdscope reclaim --endpoints=staging:2379';
const text = message`free space with ${onExamined('reclaim')} and try again`;
const widths = Array.from({ length: 70 }, (_, index) => index + 10);

test('a command stays on one line at every width, and only it may be too wide', () => {
  for (const width of widths) {
    const lines = wrapText(text, width, flags);
    assert.equal(lines.join(' '), `free space with ${command} and try again`);
    assert.ok(lines.some((line) => line.includes(command)));
    assert.ok(lines.every((line) => line.length <= width || line === command));
  }
});

test('in a pane, backslashes join the lines of a wide command', () => {
  for (const width of widths) {
    const lines = wrapText(text, width, flags, true);
    assert.ok(lines.every((line) => line.length <= width));
    assert.ok(lines.join('\n').replaceAll('\\\n', '').replaceAll(/ +/gu, ' ').includes(command));
  }
});

test('prose is wrapped like any other text', () => {
  const prose = 'the file  /etc/kubernetes/manifests/etcd.yaml names etcdscope reclaim';
  for (const width of widths) {
    assert.deepEqual(wrapText(prose, width, flags), wrap(prose, width));
  }
});
