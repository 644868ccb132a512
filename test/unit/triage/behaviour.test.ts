/**
 * Guards the output of `triage` and `recover` against unintended changes. `UPDATE_GOLDEN=1` writes the files again. Each
 * difference is either an improvement or a fault, so read it before you commit it.
 */

import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readRecordings } from '../../support/real-hosts/recording.js';
import { describeBehaviour } from '../../support/triage/behaviour.js';
import { diagnoseRecording, listExamples } from '../../support/triage/printed-examples.js';
import { test } from '../../support/untimed-test.js';

const folder = join(import.meta.dirname, '../../fixtures/diagnoses');

test('each example and each recorded state has its stored text, JSON, exit code, remedy and guide', async (t) => {
  const examples = [...(await listExamples())];
  for (const [name, recording] of readRecordings('states')) {
    examples.push(await diagnoseRecording(name, recording));
  }
  const files = [...Map.groupBy(examples, ({ name }) => `${name}.txt`)].map(([file, group]) => ({
    file,
    text: group.map((example, index) => `=== ${index + 1}\n${describeBehaviour(example)}\n`).join('\n'),
  }));
  if (process.env['UPDATE_GOLDEN'] === '1') {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
    for (const { file, text } of files) {
      writeFileSync(join(folder, file), text);
    }
  }
  assert.deepEqual(readdirSync(folder).toSorted(), files.map(({ file }) => file).toSorted());
  for (const { file, text } of files) {
    await t.test(file, () => assert.equal(text, readFileSync(join(folder, file), 'utf8')));
  }
});
