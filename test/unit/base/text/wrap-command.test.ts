import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { wrapCommand } from '../../../../source/base/text/wrap-command.js';

const separator = '=====';
const quoted = `kubectl patch '-p=[{"op":"replace","path":"/webhooks/0/failurePolicy","value":"it'\\''s $HOME"}]' guard`;

/** Returns the words that a shell makes of each command. */
const wordsOf = (commands: readonly string[]) =>
  execFileSync('sh', {
    input: commands.map((words) => `printf '%s\\n' ${words}\necho ${separator}\n`).join(''),
  })
    .toString()
    .split(`${separator}\n`)
    .slice(0, -1);

test('a shell reads a wrapped command as the same words', () => {
  const commands = [
    quoted,
    `etcdscope get --context="$(echo 'a context with a long name')"/and/a/long\\ rest/of/the/word`,
    'etcdscope member add m1 http://127.0.0.1:24226 --wait --endpoints=http://127.0.0.1:24227',
    'etcdscope du --endpoints=https://127.0.0.1:24273,https://127.0.0.1:24275 --cacert=/tmp/ca.crt',
    'etcdscope get \'a key  with blanks\' --context "my cluster" --from-key',
    '  --initial-cluster=m1=http://127.0.0.1:24226,m2=http://127.0.0.1:24228,m3=http://127.0.0.1:24230',
  ];
  for (const command of commands) {
    const wrapped = Array.from({ length: 118 }, (_, at) => wrapCommand(command, at + 12).join('\n'));
    const [expected, ...words] = wordsOf([command, ...wrapped]);
    assert.equal(words.length, wrapped.length);
    words.forEach((each, at) => {
      assert.equal(each, expected, wrapped[at]);
    });
  }
});

test('each line of a comment stays a comment, and lines fit', () => {
  const comment =
    '# Stop etcd there, and copy its data directory. Then start it once with the flags that it had,';
  const lines = wrapCommand(comment, 40);
  assert.ok(lines.length > 2);
  assert.ok(lines.every((line) => line.startsWith('# ') && line.length <= 40));
  const command =
    'etcdscope health --endpoints=http://127.0.0.1:24227,http://127.0.0.1:24229 --write-out json';
  assert.ok(wrapCommand(command, 40).every((line) => line.length <= 40));
  assert.ok(wrapCommand(quoted, 40).every((line) => line.length <= 40));
});

test('a list that is too long for a line breaks between its items', () => {
  assert.deepEqual(wrapCommand('--endpoints=http://127.0.0.1:12379,http://127.0.0.1:23792', 45), [
    '--endpoints=http://127.0.0.1:12379,\\',
    'http://127.0.0.1:23792',
  ]);
});
