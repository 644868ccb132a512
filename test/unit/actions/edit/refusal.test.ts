import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  type Change,
  findRefusal,
  isKubernetes,
  isSecretSubject,
  type Subject,
} from '../../../../source/actions/edit/refusal.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { field, stored } from '../../../support/kubernetes/wire-writer.js';

const reasonOf = (change: Change, subject: Subject, bypasses: boolean): string | undefined => {
  const refusal = findRefusal(change, subject, bypasses);
  return refusal && renderPlain(refusal.reason);
};

const bytes = (text: string): Uint8Array => Buffer.from(text);
const pod = stored('v1', 'Pod', field(1, field(1, 'web-1'), field(3, 'default')));
const podKey = bytes('/registry/pods/default/web-1');
const widget = bytes('{"apiVersion":"acme.io/v1","kind":"Widget","metadata":{"name":"w"}}');
const widgetKey = bytes('/registry/acme.io/widgets/default/w');

describe('a refused change', () => {
  test('names the kubectl command for a Kubernetes object', () => {
    assert.equal(
      reasonOf('put', { key: podKey, value: pod }, false),
      'Kubernetes manages this key: in this cluster, use kubectl -n default edit pod web-1.',
    );
    assert.equal(
      reasonOf('delete', { key: widgetKey, value: widget }, false),
      'Kubernetes manages this key: in this cluster, use kubectl -n default delete widgets.acme.io w.',
    );
    assert.equal(
      reasonOf('put', { key: bytes('/registry/minions/n1'), value: undefined, isKept: true }, false),
      'Kubernetes manages this key: in this cluster, use kubectl edit nodes n1.',
    );
  });

  test('names the API server when kubectl has no command for it', () => {
    const books = { key: bytes('/registry/ranges/serviceips'), value: undefined, isKept: true };
    assert.match(reasonOf('put', books, false) ?? '', /^Kubernetes manages this key: /u);
    assert.match(
      reasonOf('delete', { key: bytes('compact_rev_key'), value: bytes('41') }, false) ?? '',
      /leave it to the API server/u,
    );
  });

  test('recognises a Kubernetes object by its value under any prefix', () => {
    assert.ok(isKubernetes({ key: bytes('/other/root/pods/default/web-1'), value: pod }));
    assert.ok(isKubernetes({ key: bytes('/x'), value: bytes('k8s:enc:aescbc:v1:key1:\x07') }));
    assert.ok(!isKubernetes({ key: bytes('/config/a'), value: widget }));
    const otherKey = bytes('/a/k8s/acme.io/widgets/default/w');
    assert.equal(
      reasonOf('edit', { key: otherKey, value: widget }, false),
      'Kubernetes manages this key: in this cluster, use kubectl -n default edit widgets.acme.io w.',
    );
    assert.equal(
      reasonOf('delete', { key: bytes('/a/k8s/pods/default/web-1'), value: pod }, false),
      'Kubernetes manages this key: in this cluster, use kubectl -n default delete pod web-1.',
    );
  });

  test('may be overridden, but protobuf is never written from text', () => {
    assert.equal(reasonOf('edit', { key: widgetKey, value: widget }, true), undefined);
    assert.equal(reasonOf('delete', { key: podKey, value: pod }, true), undefined);
    assert.equal(
      reasonOf('edit', { key: podKey, value: pod }, true),
      'Kubernetes stores this key as protobuf, which cannot be written from text: in this cluster, use kubectl -n default edit pod web-1.',
    );
  });

  test('is a value that is not text, for an editor', () => {
    const subject = { key: bytes('/a'), value: Uint8Array.of(0xff, 0) };
    assert.match(reasonOf('edit', subject, false) ?? '', /^An editor would damage this value/u);
    assert.equal(reasonOf('put', subject, false), undefined);
    assert.equal(reasonOf('edit', { key: bytes('/a'), value: bytes('x') }, false), undefined);
  });

  test('quotes names that a shell would split', () => {
    const key = bytes("/registry/pods/default/a'; rm -rf $HOME");
    assert.match(
      reasonOf('edit', { key, value: undefined, isKept: true }, false) ?? '',
      /kubectl -n default edit pods 'a'\\''; rm -rf \$HOME'/u,
    );
  });

  test('knows secrets by their path and by their kind', () => {
    const secret = bytes('{"apiVersion":"v1","kind":"Secret","data":{}}');
    assert.ok(isSecretSubject({ key: bytes('/vault/secrets/db'), value: bytes('x') }));
    assert.ok(isSecretSubject({ key: bytes('/x'), value: secret }));
    assert.ok(!isSecretSubject({ key: bytes('/config/a'), value: bytes('x') }));
  });
});
