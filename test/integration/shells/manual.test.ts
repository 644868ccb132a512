import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { loadCommands } from '../../../source/commands/registry.js';
import { skip } from '../../support/etcd/etcd-binaries.js';

/** npm only installs manual pages from a list, and ignores a single name. */
const { man } = createRequire(import.meta.url)('../../../package.json') as { man: readonly string[] };
const page = fileURLToPath(new URL(`../../../${man[0]}`, import.meta.url));

const mandoc = (...args: readonly string[]) => spawnSync('mandoc', [...args, page], { encoding: 'utf8' });

test('the manual page is valid, and shows every command and flag as it is typed', async (t) => {
  if (mandoc().error !== undefined) {
    skip(t, 'mandoc is not installed');
    return;
  }
  assert.equal(mandoc('-T', 'lint', '-W', 'warning').stdout, '');
  // In this output, bold and underlined characters are printed twice.
  const text = mandoc('-T', 'ascii', '-O', 'width=200').stdout.replaceAll(/.\x08/gu, '');
  assert.doesNotMatch(text, /<\?>/u, 'a character that ASCII does not have');
  for (const { name, flags, loadRawFlags, examples } of await loadCommands()) {
    const start = text.indexOf(`\n   ${name}\n`);
    assert.notEqual(start, -1, name);
    const section = text
      .slice(start + 1)
      .split(/\n {3}(?=\w)|\n(?=\w)/u, 2)
      .join('\n');
    for (const flag of (await loadRawFlags?.()) ?? flags) {
      assert.match(section, new RegExp(`^ .*--${flag.name}\\b`, 'mu'), name);
    }
    for (const line of Object.keys(examples)) {
      assert.ok(section.includes(line), line);
    }
  }
});
