import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { findDamage } from '../../../../source/kubernetes/codec/damage.js';
import { describeValue } from '../../../../source/kubernetes/codec/describe.js';
import { kubectlJson } from '../../../../source/kubernetes/codec/print-json.js';

/** The output of Kubernetes 1.36's serializer (k8s.io/apimachinery) for the object below. */
const widget = Buffer.from(
  'd9d9f7a4446b696e64465769646765744473706563a6426f6ef5446e6f6e65f64473697a652245656d707479a0456e616d65738242c3a9' +
    '4045726174696ff93800486d65746164617461a3446e616d65427731496e616d6573706163654473686f704a67656e65726174696f6e1b' +
    '00200000000000014a61706956657273696f6e4a61636d652e696f2f7631',
  'hex',
);

describe('an object that is stored as CBOR', () => {
  test('is read by the rules of Kubernetes', () => {
    const value = describeValue(widget);
    assert.ok(value.kind === 'object');
    const { apiVersion, objectKind, namespace, name, storedAs } = value;
    assert.deepEqual(
      [apiVersion, objectKind, namespace, name, storedAs],
      ['acme.io/v1', 'Widget', 'shop', 'w1', 'cbor'],
    );
    assert.equal(
      kubectlJson(value.tree).replaceAll(/\s+/g, ''),
      '{"apiVersion":"acme.io/v1","kind":"Widget","metadata":{"generation":9007199254740993,"name":"w1","namespace":"shop"},' +
        '"spec":{"empty":{},"names":["é",""],"none":null,"on":true,"ratio":0.5,"size":-3}}',
    );
  });

  test('has bytes as base64, as the tag for them says', () => {
    const whole = describeValue(Buffer.from('d9d9f7a14464617461d643686921', 'hex'));
    assert.ok(whole.kind === 'json');
    assert.equal(kubectlJson(whole.tree).replaceAll(/\s+/g, ''), '{"data":"aGkh"}');
  });

  test('is damaged if a text string is no UTF-8', () => {
    assert.equal(findDamage(Buffer.from('d9d9f7a1416162c3bc', 'hex')), undefined);
    assert.match(findDamage(Buffer.from('d9d9f7a1416162c328', 'hex')) ?? '', /^damaged CBOR/);
  });

  test('is damaged when it was cut, and no depth breaks the reader', () => {
    assert.equal(findDamage(widget), undefined);
    for (let length = 4; length < widget.length; length += 7) {
      assert.match(findDamage(widget.subarray(0, length)) ?? '', /^damaged CBOR: its CBOR cannot be read: /);
    }
    const deep = Buffer.concat([widget.subarray(0, 3), Buffer.alloc(1_000_000, 0x81), Buffer.from([0xf6])]);
    assert.equal(describeValue(deep).kind, 'malformed');
  });
});
