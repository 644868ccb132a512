import assert from 'node:assert/strict';
import { maskQuote } from '../../../source/base/credentials/mask-text.js';
import { stripUrls } from '../../../source/base/credentials/urls.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { findingJson } from '../../../source/triage/report/finding-json.js';
import { listExamples } from '../../support/triage/printed-examples.js';
import { test } from '../../support/untimed-test.js';

const listTexts = (value: unknown): readonly string[] => {
  if (typeof value === 'string') {
    return [value];
  }
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(listTexts) : [];
};

test('a report masks nothing in the sentences and commands of the examples, which have no secret', async () => {
  const findings = (await listExamples()).flatMap(({ diagnosis }) => diagnosis.findings);
  const texts = new Set(findings.flatMap((finding) => listTexts(findingJson(finding, noCommandFlags))));
  assert.ok(texts.size > 1_000);
  assert.deepEqual(
    [...texts].filter((text) => maskQuote(text) !== stripUrls(text) || text.includes('••')),
    [],
  );
});
