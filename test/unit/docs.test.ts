import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { readPages } from '../../scripts/docs/pages.js';
import type { CommandTable } from '../../source/commands/etcdctl/command-line/command-table.js';
import { etcdctlTable } from '../../source/commands/etcdctl/table.js';
import { etcdutlTable } from '../../source/commands/etcdutl/table.js';
import { findCommand, loadInspector } from '../../source/commands/registry.js';
import { connectionFlags } from '../../source/commands/shared/connection-flags.js';
import { informationFlags } from '../../source/commands/shared/information-flags.js';

const root = path.join(import.meta.dirname, '../..');
const pages = [...readdirSync(root), ...readdirSync(path.join(root, 'docs')).map((name) => `docs/${name}`)]
  .filter((file) => file.endsWith('.md'))
  .map((file) => ({ file, text: readFileSync(path.join(root, file), 'utf8') }));

test('docs/ says what the program says: keys, commands, flags, findings', async () => {
  for (const { file, text, current } of await readPages()) {
    assert.equal(text, current, `${path.basename(file)} is out of date: npm run docs`);
  }
});

/** The anchor that GitHub gives a heading. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{Letter}\p{Number}\s_-]/gu, '')
    .replaceAll(' ', '-');

test('every link between the pages leads somewhere', () => {
  for (const { file, text } of pages) {
    for (const [, target = ''] of text.matchAll(/\]\((?!https?:)([^)\s]+)\)/gu)) {
      const [place = '', anchor] = target.split('#');
      const linked = place === '' ? file : path.join(path.dirname(file), place);
      assert.ok(existsSync(path.join(root, linked)), `${file} links to ${target}, which is not there`);
      if (anchor === undefined) {
        continue;
      }
      const headings = readFileSync(path.join(root, linked), 'utf8').matchAll(/^#+ (.+)$/gmu);
      const anchors = [...headings].map(([, heading = '']) => anchorOf(heading));
      assert.ok(anchors.includes(anchor), `${file} links to ${target}, and there is no such heading`);
    }
  }
});

/** The words after `etcdscope` in the code of a page, without comments. */
function commandLines(text: string): readonly (readonly string[])[] {
  const code = text.match(/```sh\n[\s\S]*?```|`[^`\n]+`/gu) ?? [];
  return code
    .map((block) => block.replace(/(?<=^|\s)#.*$/gmu, ''))
    .flatMap((block) => [
      ...block.matchAll(/(?<=^|`|sudo |-- |\.\/|\| |\(|=\S* )etcdscope((?: [^\s`#|;)]+)+)/gmu),
    ])
    .map(([, words = '']) => words.trim().split(' '))
    .filter(([first]) => first !== 'COMMAND' && first !== 'ARGS');
}

const listTableFlags = ({ flags = [], commands = [] }: CommandTable): readonly string[] => [
  ...flags.map(({ name }) => `--${name}`),
  ...commands.flatMap(listTableFlags),
];

async function flagsOf(first: string): Promise<readonly string[]> {
  const table = { ctl: etcdctlTable, utl: etcdutlTable }[first];
  if (table !== undefined) {
    return listTableFlags(table);
  }
  const entry = findCommand(first);
  assert.ok(entry !== undefined || /^(?:-|\[)/u.test(first), `etcdscope ${first} is no command`);
  const command = await (entry?.load() ?? loadInspector());
  const own = (await command.loadRawFlags?.()) ?? command.flags;
  return [...own, ...connectionFlags, ...informationFlags].map(({ name }) => `--${name}`);
}

test('every command line in the pages has a command and flags that exist', async () => {
  for (const { file, text } of pages) {
    for (const words of commandLines(text)) {
      const known = await flagsOf(words[0] ?? '');
      const flags = words.flatMap((word) => /^--[a-z-]+/u.exec(word) ?? []);
      const unknown = flags.filter((flag) => !known.includes(flag));
      assert.deepEqual(unknown, [], `${file}: etcdscope ${words.join(' ')}`);
    }
  }
});

test('ARCHITECTURE.md and CONTRIBUTING.md name files that exist', () => {
  for (const { file, text } of pages.filter((page) =>
    /^(?:ARCHITECTURE|CONTRIBUTING)\.md$/u.test(page.file),
  )) {
    for (const [, named = ''] of text.matchAll(/`((?:source|node-core|proto|scripts|test)\/[\w./-]+)`/gu)) {
      assert.ok(existsSync(path.join(root, named)), `${file} names ${named}, which is not there`);
    }
  }
});
