import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  markdownBlock,
  markdownCode,
  markdownTable,
  markdownText,
} from '../../../../source/base/text/markdown.js';
import { isPlainName } from '../../../../source/base/text/plain-name.js';

test('sentences stay readable, and everything else is code', () => {
  assert.equal(
    markdownText('m3 does not respond: the next failure stops the cluster (see 2,379.5).'),
    '`m3` does not respond: the next failure stops the cluster (see 2,379.5).',
  );
  const hostile = ['<img src=x>', '[a][b]', 'www.x.io', '@root', 'a@x.io', '#12', '*b*', '&lt;b'];
  for (const text of hostile) {
    assert.equal(markdownText(`it is ${text} now`), `it is \`${text}\` now`);
  }
});

test('punctuation stays outside of code', () => {
  assert.equal(
    markdownText('read /var/log/*.log. Then (as v3.6 does) see [a](http://x.io)'),
    'read `/var/log/*.log`. Then (as `v3.6` does) see `[a](http://x.io`)',
  );
  assert.equal(markdownText('etcd -a --b c: "d-1"'), 'etcd `-a --b` c: "`d-1`"');
});

test('no text ends its own code', () => {
  assert.equal(markdownCode('a`b``c'), '```a`b``c```');
  assert.equal(markdownCode('`a'), '`` `a ``');
  assert.equal(markdownBlock(['```', 'x']), '````\n```\nx\n````');
  assert.equal(markdownTable(['A'], [[markdownCode('a|b')]]), '| A |\n| --- |\n| `a\\x7cb` |');
});

test('names of directories are told from tokens', () => {
  const names = [
    'config',
    '/app',
    'customresourcedefinitions',
    'cert-manager.io',
    'k8s.io',
    'v1beta1',
    'kubeConfig',
  ];
  const tokens = [
    'ghp_AbCdEfGhIjKl0123456789',
    'eyJhbGciOiJIUzI1NiJ9',
    '8e9e05c521646950',
    'b0a7c1d2-93f4-4e55-a6b7-c8d9e0f1a2b3',
    'ann@example.org',
    'AKIAIOSFODNN7EXAMPLE',
    'hunter2!',
  ];
  assert.deepEqual(
    names.filter((name) => !isPlainName(name)),
    [],
  );
  assert.deepEqual(tokens.filter(isPlainName), []);
});
