import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { layOutJson } from '../../../../source/base/text/one-line-json.js';

describe('JSON on one line', () => {
  const big = '{"id":9007199254740993,"a":"x, y: \\"z\\"\\u00e9","a":[],"list":[1.0,{"b":null}]}';

  test('is laid out for an editor and comes back as it was, number by number', () => {
    for (const text of [big, `${big}\n`, '{"a": 1, "b": [1, 2]}', '{"a": 1,"b": 2}', '{ "a" :1 }']) {
      const laidOut = layOutJson(text);
      assert.ok(laidOut !== undefined && laidOut.text.split('\n').length > 2, text);
      assert.equal(laidOut.restore(laidOut.text), text);
      assert.equal(laidOut.restore(`${laidOut.text}\n`), text);
    }
  });

  test('keeps its style with what was changed', () => {
    const change = (text: string): string | undefined => {
      const laidOut = layOutJson(text);
      return laidOut?.restore(laidOut.text.replace('200', '300'));
    };
    assert.equal(change('{"rate": 200}\r\n'), '{"rate": 300}\r\n');
    assert.equal(change('{"rate":200,"note":"a, b"}'), '{"rate":300,"note":"a, b"}');
    assert.equal(change('{"rate": 200, "note": "a, b"}\n'), '{"rate": 300, "note": "a, b"}\n');
  });

  test('that is no JSON any more is left as it was typed', () => {
    assert.equal(layOutJson(big)?.restore('{\n  "a": \n}'), '{\n  "a": \n}');
  });

  test('is nothing else', () => {
    for (const text of ['', 'on', '12', '{"a":', '{\n"a": 1}', '{}', '{{ .Values }}']) {
      assert.equal(layOutJson(text), undefined, text);
    }
  });
});
