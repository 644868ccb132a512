import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { brotliDecompressSync } from 'node:zlib';
import { findWriterOfValues } from '../../../../source/kubernetes/codec/writer-scan.js';

interface AuditedWrite {
  readonly key: string;
  readonly version: number;
  /** The stored bytes, as Latin-1. */
  readonly value: string;
  /** The manager of the request in the audit log. Empty if its response had no revision, as that of an eviction. */
  readonly by: string;
}

/**
 * The puts of Kubernetes 1.34 with its controller manager and scheduler, and a stand-in for the kubelet: rollouts,
 * scaling, a rollback, a drain, two users who take turns within a second, and deletions.
 */
const writes: readonly AuditedWrite[] = JSON.parse(
  brotliDecompressSync(readFileSync(new URL('audited-writes.json.br', import.meta.url))).toString(),
);

describe('the writers of a real control plane', () => {
  const values = new Map<string, Buffer>();
  const updates = writes.flatMap((write) => {
    const [before, after] = [values.get(write.key), Buffer.from(write.value, 'latin1')];
    values.set(write.key, after);
    return write.version === 1 || before === undefined
      ? []
      : [{ ...write, before, after, found: findWriterOfValues(before, after) }];
  });

  test('are those of its audit log', () => {
    for (const { key, version, found, by } of updates.filter((update) => update.found !== '')) {
      assert.equal(found === 'scheduler' ? 'kube-scheduler' : found, by, `${key}, version ${version}`);
    }
  });

  test('are known for all writes of kubelet and scheduler, and nine of ten updates of workloads', () => {
    for (const { key, version, found } of updates.filter(({ by }) =>
      /^(?:kubelet|kube-scheduler)$/.test(by),
    )) {
      assert.notEqual(found, '', `${key}, version ${version}`);
    }
    const workloads = updates.filter(({ key }) => /deployments|sets\/|jobs|endpoint/.test(key));
    assert.ok(workloads.filter(({ found }) => found !== '').length > workloads.length * 0.9);
  });
});

describe('no writer is named', () => {
  const [earlier, later] = ['2026-07-01T00:00:00Z', '2026-07-01T00:00:09Z'];
  const entry = (manager: string, time: string, fieldsV1: object) => ({
    manager,
    operation: 'Update',
    time,
    fieldsV1,
  });
  const widget = (generation: number, spec: object, ...managedFields: readonly object[]): Buffer =>
    Buffer.from(
      JSON.stringify({
        apiVersion: 'acme.io/v1',
        kind: 'Widget',
        metadata: { generation, managedFields },
        spec,
      }),
    );
  const ownsSize = { 'f:spec': { 'f:size': {} } };

  test('for an edit straight in etcd', () => {
    const ann = entry('ann', later, ownsSize);
    assert.equal(findWriterOfValues(widget(1, { size: 1 }, ann), widget(2, { size: 2 }, ann)), 'ann');
    assert.equal(findWriterOfValues(widget(1, { size: 1 }, ann), widget(1, { size: 2 }, ann)), '');
  });

  test('for an older value that is put back', () => {
    const [old, now] = [
      widget(1, { size: 1 }, entry('ann', earlier, ownsSize)),
      widget(2, { size: 2 }, entry('bob', later, ownsSize)),
    ];
    assert.equal(findWriterOfValues(old, now), 'bob');
    assert.equal(findWriterOfValues(now, old), '');
  });

  test('if the owner of the field was not the last to write, as when a webhook changes it', () => {
    const entries = [entry('ann', earlier, ownsSize), entry('bob', later, { 'f:spec': { 'f:colour': {} } })];
    assert.equal(
      findWriterOfValues(widget(1, { size: 1 }, ...entries), widget(2, { size: 2 }, ...entries)),
      '',
    );
  });

  test('for an item that is removed from a list of another manager', () => {
    const ann = entry('ann', later, { 'f:spec': { 'f:tags': {} } });
    const bob = entry('bob', earlier, { 'f:spec': { 'f:tags': { 'v:"b"': {} } } });
    assert.equal(findWriterOfValues(widget(1, { tags: ['b'] }, ann, bob), widget(2, { tags: [] }, ann)), '');
  });
});
