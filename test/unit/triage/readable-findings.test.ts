/** Reads the default view of all recorded outages and example clusters. */

import assert from 'node:assert/strict';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { commandText } from '../../../source/messages/command-text.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import type { Finding } from '../../../source/triage/result/finding.js';
import { listDetailLines } from '../../../source/triage/result/finding-details.js';
import type { RepairAdvice } from '../../../source/triage/result/repair-advice.js';
import { isProblem } from '../../../source/triage/result/severity.js';
import { countRows, printLines } from '../../support/triage/diagnosis.js';
import { listExamples } from '../../support/triage/printed-examples.js';
import { test } from '../../support/untimed-test.js';

const listRepeats = (items: readonly string[]) => items.filter((item, at) => items.indexOf(item) < at);
const squeeze = (lines: readonly string[]): string => lines.join('').replaceAll(/[\s;]/gu, '');

/** Commands and the lines of a file are not prose. */
const listProse = (finding: Finding, advice: RepairAdvice | undefined): readonly string[] => [
  finding.title,
  ...listDetailLines(finding, undefined, noCommandFlags, { advice, isBrief: true })
    .filter(({ prefix, isCommand, isPasted }) => !isCommand && !isPasted && !/\d [-+] $/u.test(prefix))
    .map(({ text }) => text),
];

test('all recorded outages and examples', async (t) => {
  const examples = await listExamples();
  assert.ok(examples.length > 200);
  const problems = examples.flatMap(({ name, diagnosis, advice }) =>
    diagnosis.findings
      .filter(({ severity }) => isProblem(severity))
      .map((finding) => ({ name: `${name} [${finding.code}]`, finding, advice })),
  );

  await t.test('the default view has at most 24 rows at 80 columns, with the reason of the headline', () => {
    for (const { name, diagnosis, advice } of examples) {
      const lines = printLines(diagnosis, { advice });
      assert.ok(countRows(lines) <= 24, `${name}\n${lines.join('\n')}`);
      const why = diagnosis.headline?.why ?? '';
      assert.ok(why === '' || lines.some((line) => line.startsWith('  why ')), name);
    }
  });

  await t.test('no path and no sentence stands twice in a finding', () => {
    const repeats = problems.flatMap(({ name, finding, advice }) => {
      const prose = listProse(finding, advice);
      const paths = prose.join(' ').match(/(?<![\w/:*.…])(?:\/[\w.@+-]*\w){2,}(?![\w/*-])/gu) ?? [];
      const sentences = prose.flatMap((text) => text.toLowerCase().split(/[;.] /u));
      return [...listRepeats(paths), ...listRepeats(sentences)].map((each) => `${name}: ${each}`);
    });
    assert.deepEqual(repeats, []);
  });

  await t.test('a finding has all its commands, in their order', () => {
    for (const { name, finding } of problems) {
      const lines = listDetailLines(finding, 78, noCommandFlags, { isBrief: true });
      assert.deepEqual(
        lines.filter(({ isCommand }) => isCommand).map(({ text }) => text),
        (finding.commands ?? []).map((command) => commandText(command, noCommandFlags)),
        name,
      );
    }
  });

  await t.test('--all has the whole evidence', () => {
    for (const { name, diagnosis, advice } of examples) {
      const text = squeeze(printLines(diagnosis, { advice, isAll: true }));
      for (const { evidence } of diagnosis.findings.filter(({ severity }) => isProblem(severity))) {
        assert.ok(text.includes(squeeze([formatFacts(evidence)])), `${name}: ${formatFacts(evidence)}`);
      }
    }
  });
});
