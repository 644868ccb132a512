/** An assertion that forbids a sentence stops checking anything when the program words that sentence differently. */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';

const root = path.join(import.meta.dirname, '../..');
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');

/** Captures the regular expression of an `assert.doesNotMatch`. */
const negativeAssertion = /doesNotMatch\([^;]*?,\s+\/((?:\\.|\[[^\]]*\]|[^/\n])+)\/[a-z]*\s*[,)]/gu;

/** Lists the runs of two or more literal words in a pattern. */
const listPhrases = (pattern: string): readonly string[] =>
  pattern.replace(/\\.|\[[^\]]*\]|.[?*]/gu, '|').match(/[a-z']{2,}(?: [a-z']+)+/giu) ?? [];

/** Phrases that other programs print, or that ours puts together from a name and a text. */
const composedOrForeign = [
  'db has no SHA',
  'events shop',
  'is not a function',
  'kubeadm reset',
  'no matches for kind',
  'retain loses its data',
  'sudo sudo',
];

const withoutComments = (code: string): string => code.replace(/^\s*(?:\/\/|\/?\*).*$/gmu, '');

test('each phrase that a test forbids occurs in the program, or in what tests feed or expect', () => {
  const tests = globSync('test/**/*.{ts,tsx}', { cwd: root });
  const known = globSync(['{source,node-core,test}/**/*.{ts,tsx}', 'test/**/golden/*.txt'], { cwd: root })
    .map((file) =>
      withoutComments(read(file))
        .replace(negativeAssertion, '')
        .replace(/\btest\(\s*['"`].*/gu, ''),
    )
    .join('\n')
    .toLowerCase();
  const phrases = tests.flatMap((file) =>
    [...read(file).matchAll(negativeAssertion)].flatMap(([, pattern = '']) =>
      listPhrases(pattern).map((phrase) => ({ file, phrase })),
    ),
  );
  assert.ok(phrases.length > 50, 'the negative assertions were not recognized');
  assert.deepEqual(
    phrases
      .filter(({ phrase }) => !composedOrForeign.includes(phrase) && !known.includes(phrase.toLowerCase()))
      .map(({ file, phrase }) => `${file}: ${phrase}`),
    [],
  );
});
