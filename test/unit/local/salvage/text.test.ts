import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wrap } from '../../../../source/base/text/cells.js';
import { formatSections, listSalvage, outlineSalvage } from '../../../../source/local/salvage/text.js';
import { exampleSalvage } from '../../../support/node-core/example-salvage.js';

test('the outline of a salvage fits 80×24 with the question, however much is damaged', () => {
  const damage = Array.from({ length: 500 }, (_, page) => `Page ${page} is damaged.`);
  const lines = formatSections(outlineSalvage({ ...exampleSalvage, damage }));
  assert.ok(lines.flatMap((line) => wrap(line, 76)).length <= 18, lines.join('\n'));
  assert.match(lines.join('\n'), /Possibly stale: pods in team-0 \(1\), .*and 36 more/u);
});

test('the list of a salvage names each key that is not proven, as safe text', () => {
  const lines = formatSections(listSalvage(exampleSalvage)).map((line) => line.trim());
  for (const key of [...exampleSalvage.keys.stale, '/registry/minions/node-1', '/app/\\x1b[2J\\xff']) {
    assert.ok(lines.includes(key), key);
  }
  assert.ok(lines.includes('nodes: 100 proven, 1 lost'));
});
