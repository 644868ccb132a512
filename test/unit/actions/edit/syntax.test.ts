import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findBrokenSyntax } from '../../../../source/actions/edit/syntax.js';

test('an edit that breaks JSON or YAML is reported with its place, and without its text', () => {
  for (const [before, after, expected] of [
    ['{"a":1}', '{\r\n  "a": hunter2\r\n}', /JSON: see line 2, column 8\.$/u],
    ['[1]', '[\n1,\n]', /JSON: see line 3, column 1\.$/u],
    ['\ufeff{"a":1}', '\ufeff{\n"a":1\n', /JSON: it ends too early, in line 2\.$/u],
    ['a: 1\n', 'a:\n\tb: hunter2\n', /YAML: see line 2, column 1\.$/u],
    ['a: 1\n---\nb: 2\n', 'a: 1\n---\nb: "hunter2\n', /YAML: .* line 3\.$/u],
  ] as const) {
    const problem = findBrokenSyntax(before, after) ?? '';
    assert.match(problem, expected);
    assert.doesNotMatch(problem, /hunter2/u);
  }
});

test('a value that had no format cannot be broken', () => {
  for (const before of ['', '250', 'some text', '{"a":', '[section]\nname = 1\n']) {
    assert.equal(findBrokenSyntax(before, '{ "'), undefined, before);
  }
  assert.equal(findBrokenSyntax('a: 1', '# note\na: !Ref [2]\n'), undefined);
});

test('each deletion from a JSON text is judged as JSON.parse judges it', () => {
  const text = '{"a": [1, -2.5e3, true, null], "b\\n": {"c": "\\u00e9"}}';
  for (let from = 0; from < text.length; from++) {
    for (let to = from; to <= text.length; to++) {
      const edited = text.slice(0, from) + text.slice(to);
      const check = findBrokenSyntax(text, edited) === undefined ? assert.doesNotThrow : assert.throws;
      check(() => JSON.parse(edited), edited);
    }
  }
});
