/** "The diff hides the values of all environment variables, of flags whose names suggest a secret, and scripts and comments." */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formatHunks,
  listDiffLines,
  listSedArguments,
} from '../../../../source/triage/evidence/changes/diff-lines.js';

const diff = (before: readonly string[], after: readonly string[]): readonly string[] =>
  listDiffLines([...before, ''].join('\n'), [...after, ''].join('\n')).map(
    ({ number, sign, text }) => `${number}${sign}${text}`,
  );

/** Returns what is shown of lines that are all new. */
const show = (...lines: readonly string[]): readonly string[] =>
  diff([], lines).map((line) => line.replace(/^\d+\+/u, ''));

const hidden = '(not shown)';

test('each line has its number in the present file, and a deleted line has the number of its place', () => {
  assert.deepEqual(diff(['a', 'b', 'c'], ['a', 'c']), ['2-b']);
  assert.deepEqual(diff(['a', 'c'], ['a', 'x', 'y', 'c']), ['2+x', '3+y']);
  assert.deepEqual(diff(['a', 'b', 'c', 'd', 'e'], ['a', 'x', 'y', 'e']), [
    '2-b',
    '3-c',
    '3-d',
    '2+x',
    '3+y',
  ]);
});

test('a value is hidden if its name suggests a secret, unless it is a path or a boolean', () => {
  for (const head of ['- --oidc-client-secret=', 'password = ', 'auth = ', 'value: ', 'env: ', '"token": ']) {
    assert.deepEqual(show(`${head}abc`), [head + hidden]);
  }
  const plain = ['- --token-auth-file=/etc/tokens.csv', '- --enable-bootstrap-token-auth=true', 'a = "b c"'];
  assert.deepEqual(show(...plain), plain);
});

test('the argument after a secret flag is hidden, and no other argument', () => {
  assert.equal(show('- --client-secret', '- abc')[1], `- ${hidden}`);
  assert.equal(show('- --audit-log-maxage', '- 30')[1], '- 30');
  assert.equal(show('- --client-secret=a', '- etcd')[1], '- etcd');
  assert.equal(show('- --client-secret', '- --v=2')[1], '- --v=2');
  assert.equal(show('- --token-auth-file', '- /etc/users.csv')[1], '- /etc/users.csv');
});

test('all of an environment but the names is hidden, also after a comment or an empty line', () => {
  const shown = show(
    '    env:',
    '    - name: A',
    '# note',
    '',
    '      valeu: abc',
    '    image: x',
    '      host: y',
  );
  assert.deepEqual(
    [shown[1], ...shown.slice(4)],
    ['    - name: A', `      valeu: ${hidden}`, '    image: x', '      host: y'],
  );
});

test('scripts, comments and the passwords of URLs are hidden', () => {
  assert.deepEqual(show('- mysql -p abc', 'port: 1 # abc', '- etcd '), [`- ${hidden}`, 'port: 1', '- etcd ']);
  assert.doesNotMatch(show('# use abc', '- --proxy=http://user:abc@proxy').join(), /abc/u);
});

test('a secret is hidden in both versions, unless it is so short that other lines have it by chance', () => {
  assert.deepEqual(diff(['- --secret=hunter2'], ['- --secert=hunter2']), [
    `1-- --secret=${hidden}`,
    `1+- --secert=${hidden}`,
  ]);
  assert.equal(show('value: abcd', 'abcd')[1], hidden);
  assert.equal(show('value: 443', 'port: 6443')[1], 'port: 6443');
});

test('a line is cut, and cannot control the terminal', () => {
  assert.ok((show(`a: ${'b'.repeat(1_000)}`)[0]?.length ?? Infinity) <= 200);
  assert.ok(!show('a: \x1b[2J').join().includes('\x1b'));
});

test('sed gets the addresses of the present file', () => {
  const scripts = (before: string, after: string) => listSedArguments(before, after)?.join(' ');
  assert.equal(scripts('b\n', 'a\nb\n'), '-e 1i\\a');
  assert.equal(scripts('a\nx\nc\n', 'a\nb\nc\n'), '-e 1a\\b -e 2d');
  assert.equal(scripts('a\nx\ny\nc\n', 'a\nc\n'), '-e 2,3d');
});

test('no sed command is printed that is long, shows a secret, or would write something else', () => {
  const numbered = (count: number) => Array.from({ length: count }, (_, index) => `x${index}\n`).join('');
  assert.ok(listSedArguments('a\n', `a\n${numbered(12)}`));
  for (const added of [numbered(13), 'b\npassword: abc\n', 'b: c\\d\n', 'b: ä\n', '\nb\n']) {
    assert.equal(listSedArguments('a\nz\n', `a\n${added}z\n`), undefined, added);
  }
  assert.equal(listSedArguments('a\nb\nc\n', 'x\nb\npassword: abc\n'), undefined);
  assert.equal(listSedArguments('', 'a\n'), undefined, 'sed runs no script on an empty file');
});

test('hunks have the ranges and signs of diff -U0, and no secret', () => {
  assert.equal(
    formatHunks('a\nb\nc\nd\ne\n', 'b\nx\ny\nc\nz\ne\n').join('|'),
    '@@ -1 +0,0 @@|-a|@@ -2,0 +2,2 @@|+x|+y|@@ -4 +5 @@|-d|+z',
  );
  assert.deepEqual(formatHunks('', 'a\ntoken: abc\n'), ['@@ -0,0 +1,2 @@', '+a', `+token: ${hidden}`]);
});
