import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { hasMarks } from '../../../../source/actions/edit/merge.js';
import { mergeValues } from '../../../../source/actions/edit/merge-values.js';

function merge(base: string, mine: string, theirs: string) {
  const merged = mergeValues(Buffer.from(base), Buffer.from(mine), Buffer.from(theirs));
  assert.ok(merged !== undefined);
  return merged;
}

const json = (first = '', last = '') => `{${first}"a":1,"m":"x:{","n":2,"o":3,"z":{"limit":1}${last}}`;
const yaml = (first = '', last = '') => `${first}a: 1\nm: |\n  limit: 1\nz:\n  limit: 1\n${last}`;
const nest = (text: string) => `{"list":[0,${text}]}`;
const [top, end] = [json('"limit":500,'), json('', ',"limit":50')];

const clashes = {
  'a field of the top object': [json(), top, end],
  'a field in a list': [nest(json()), nest(top), nest(end)],
  'a name with an escape': [json(), json('"l\\u0069mit":500,'), end],
  'a field with the same value': [json(), json('"limit":50,'), end],
  'a field that two sides rename': [json(), json().replace('"a"', '"b"'), json().replace('"o"', '"b"')],
  'a field next to another conflict': [json(), top.replace(':2', ':4'), end.replace(':2', ':5')],
  'a field next to an old repeat': [
    json('"b":0,"b":0,'),
    json('"k":0,"b":0,"b":0,'),
    json('"b":0,"b":0,', ',"k":1'),
  ],
  'a YAML key': [yaml(), yaml('limit: 500\n'), yaml('', '"limit": 50\n')],
} as const;

for (const [name, [base, mine, theirs]] of Object.entries(clashes)) {
  test(`${name} is a conflict if the merge would store it twice`, () => {
    const { text, hasClash } = merge(base, mine, theirs);
    assert.ok(hasClash && hasMarks(text), text);
  });
}

const twice = '"k":1,"k":2,';
const peaceful = {
  'one name in two objects': [json(), top, json().replace('"n":2', '"n":{"limit":2}')],
  'a repeat that all sides have': [json(twice), json(twice).replace(':3', ':4'), json(twice, ',"b":1')],
  'a repeat of mine': [json(), json(twice), end],
  'a repeat of theirs': [json(), end, json(twice)],
  'one YAML key in two documents': [
    `${yaml()}---\n${yaml()}`,
    `${yaml('k: 1\n')}---\n${yaml()}`,
    `${yaml()}---\n${yaml('', 'k: 1\n')}`,
  ],
  'a line of plain text': ['a\nb\nc\n', 'x\na\nb\nc\n', 'a\nb\nc\nx\n'],
} as const;

for (const [name, [base, mine, theirs]] of Object.entries(peaceful)) {
  test(`${name} is merged`, () => {
    const { text, hasClash, conflicts } = merge(base, mine, theirs);
    assert.deepEqual([hasClash, conflicts, hasMarks(text)], [false, 0, false], text);
  });
}

test('only the repeated fields are marked, so either side keeps the other changes', () => {
  const { text } = merge(yaml(), yaml('limit: 500\n'), yaml('', 'limit: 50\n').replace('m: |', 'n: |'));
  const keepMine = text.replaceAll(/^<<<.*\n|^\|\|\|[^>]*>>>.*\n/gmu, '');
  assert.deepEqual(parse(keepMine), { limit: 500, a: 1, n: 'limit: 1\n', z: { limit: 1 } });
});
