import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { describeValue } from '../../../../source/kubernetes/codec/describe.js';
import { maskSecrets } from '../../../../source/kubernetes/codec/mask.js';
import { kubectlJson } from '../../../../source/kubernetes/codec/print-json.js';
import { isSecretValue } from '../../../../source/kubernetes/codec/secret-value.js';
import { entry, field, stored } from '../../../support/kubernetes/wire-writer.js';

const applied = '{"stringData":{"password":"hunter2"}}';
const secretFields = [
  field(
    1,
    field(1, 'db'),
    entry(12, 'kubectl.kubernetes.io/last-applied-configuration', applied),
    entry(12, 'note', 'kept'),
  ),
  entry(2, 'password', 'hunter2'),
  field(3, 'Opaque'),
  entry(4, 'token', 'hunter2'),
];

function printed(bytes: Uint8Array): string {
  const value = describeValue(bytes);
  assert.ok(value.kind === 'object');
  return kubectlJson(maskSecrets(value).tree);
}

describe('masking', () => {
  test('hides the values of a Secret, also where kubectl apply copied them, and tells their sizes', () => {
    const text = printed(stored('v1', 'Secret', ...secretFields));
    assert.doesNotMatch(text, /hunter2|aHVudGVyMg/);
    assert.match(text, /"password": "\(masked, 7 bytes\)"/);
    assert.match(text, /"token": "\(masked, 7 bytes\)"/);
    assert.match(text, /"note": "kept"/);
    assert.match(text, /"type": "Opaque"/);
  });

  test('hides those of a Secret in JSON and of a list of Secrets', () => {
    const json = '{"apiVersion":"v1","kind":"Secret","data":{"a":"aHVudGVyMg=="}}';
    assert.doesNotMatch(printed(Buffer.from(json)), /aHVudGVyMg/);
    const list = stored('v1', 'SecretList', field(2, ...secretFields));
    assert.doesNotMatch(printed(list), /hunter2|aHVudGVyMg/);
  });

  test('hides the secrets of OpenShift, in JSON and in protobuf', () => {
    const client =
      '{"apiVersion":"oauth.openshift.io/v1","kind":"OAuthClient","secret":"hunter2","additionalSecrets":["hunter2"],"grantMethod":"auto"}';
    const inProtobuf = stored(
      'oauth.openshift.io/v1',
      'OAuthClient',
      field(1, field(1, 'console')),
      field(2, 'hunter2'),
      field(3, 'hunter2'),
      field(6, 'auto'),
    );
    for (const value of [Buffer.from(client), inProtobuf]) {
      const text = printed(value);
      assert.doesNotMatch(text, /hunter2/);
      assert.match(text, /auto/);
      assert.ok(isSecretValue('/openshift.io/oauth/clients/console', value));
    }
  });

  test('hides Secrets in lists and templates, and no object that only refers to one', () => {
    const list = (name: string): Buffer =>
      Buffer.from(
        `{"apiVersion":"v1","kind":"List","${name}":[{"kind":"Secret","data":{"a":"aHVudGVyMg=="}}]}`,
      );
    for (const value of [list('items'), list('objects')]) {
      assert.doesNotMatch(printed(value), /aHVudGVyMg/);
      assert.ok(isSecretValue('/a', value));
    }
    const issuer = '{"apiVersion":"a/v1","kind":"Issuer","spec":{"ref":{"kind":"Secret","name":"db"}}}';
    assert.ok(!isSecretValue('/a', Buffer.from(issuer)));
  });

  test('hides nothing else', () => {
    assert.match(printed(stored('v1', 'ConfigMap', entry(2, 'password', 'hunter2'))), /hunter2/);
  });
});
