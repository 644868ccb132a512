import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { maskSecrets } from '../../../../source/kubernetes/codec/mask.js';
import { yamlText } from '../../../../source/kubernetes/codec/print-yaml.js';
import { textAt } from '../../../../source/kubernetes/codec/tree.js';
import { describeHelmHistory } from '../../../../source/kubernetes/objects/helm-history.js';
import type { ObjectSource } from '../../../../source/kubernetes/objects/object-source.js';
import { readStoredObject } from '../../../../source/kubernetes/objects/read-stored-object.js';
import { helmReleases, helmTable } from '../../../../source/kubernetes/objects/tables/helm.js';
import { changeRelease, storeRecord, upgradedRelease } from '../../../support/kubernetes/helm-records.js';

const deployedMs = Date.parse('2026-12-26T17:11:59Z');

function read(release: string, kind: 'Secret' | 'ConfigMap' = 'Secret') {
  const value = storeRecord(kind, 2, release);
  return readStoredObject(helmReleases, { key: '', namespace: 'apps', name: 'web', revision: 1, value });
}

const pack = (json: string | Buffer): string => gzipSync(json, { level: 1 }).toString('base64');

test('a release of either driver has the cells of helm history, and its contents are masked', () => {
  for (const kind of ['Secret', 'ConfigMap'] as const) {
    const { object } = read(upgradedRelease, kind);
    assert.ok(object);
    const cells = helmTable.cells(object.tree, deployedMs + 60_000).toSpliced(6, 2);
    assert.deepEqual(cells, ['web', 2, 'deployed', 'store-0.3.1', '1.4.2', '60s', 'Upgrade complete']);
    assert.equal(textAt(object.tree, 'values', 'password'), 'second-password');
    assert.equal(textAt(object.tree, 'notes'), 'Log in with\nsecond-password\n');
    assert.match(textAt(object.tree, 'manifest'), /^ {2}password: second-password$/mu);
    assert.doesNotMatch(yamlText(maskSecrets(object).tree), /second-password/u);
  }
});

test('a release is unhealthy when it failed, or is pending for longer than Helm waits', () => {
  const judge = (status: string) => {
    const { object } = read(changeRelease(2, { status }));
    assert.ok(object);
    return [1, 6].map((minutes) => helmTable.isHealthy(object.tree, deployedMs + minutes * 60_000));
  };
  assert.deepEqual(judge('failed'), [false, false]);
  for (const status of ['pending-install', 'pending-upgrade', 'pending-rollback']) {
    assert.deepEqual(judge(status), [true, false], status);
  }
  for (const status of ['deployed', 'superseded', 'uninstalled']) {
    assert.deepEqual(judge(status), [true, true], status);
  }
});

test('a damaged or hostile release gives a sentence', () => {
  const cases = [
    ['', /is missing$/u],
    [upgradedRelease.slice(0, 200), /cannot be decompressed: unexpected end of file$/u],
    [pack('{"info": '), /cannot be parsed: the JSON ends too early$/u],
    [pack('[]'), /has no status$/u],
    [pack(Buffer.alloc(33 * 1024 * 1024)), /expands to more than /u],
    [pack(`[${'0,'.repeat(500_000)}0]`), /has more than 500000 values$/u],
  ] as const;
  for (const [release, sentence] of cases) {
    const reading = read(release);
    assert.match(reading.object === undefined ? reading.problem : '', sentence);
  }
});

test('no changed byte gives another release', () => {
  const bytes = Buffer.from(upgradedRelease, 'base64');
  const sound = read(upgradedRelease).object?.tree;
  for (let at = 0; at < bytes.length; at += 1) {
    const changed = Buffer.from(bytes).fill((bytes[at] ?? 0) ^ 0x10, at, at + 1);
    assert.deepEqual(read(changed.toString('base64')).object?.tree ?? sound, sound);
  }
});

/** @param statuses of the revisions from 1 on; an empty one was pruned */
async function advise(statuses: readonly string[], kind: 'Secret' | 'ConfigMap' = 'Secret', name = 'web') {
  const release = { namespace: 'apps', name };
  const objects = statuses.flatMap((status, at) => {
    const value = storeRecord(kind, at + 1, status === 'damaged' ? '' : changeRelease(at + 1, { status }));
    return status === '' ? [] : [{ ...release, key: `web.v${at + 1}`, revision: 1, value }];
  });
  const source: ObjectSource = {
    root: '/registry/',
    revision: undefined,
    async *readPages() {
      yield { objects, revision: 1, total: objects.length };
    },
    count: async () => objects.length,
    watch: () => undefined,
    onDiscontinuity: () => () => undefined,
  };
  const [, next] = await describeHelmHistory(source, release, new AbortController().signal);
  return next?.rows.map(([, line]) => line).join('\n') ?? '';
}

test('a stuck release goes back to its last deployed revision', async () => {
  assert.match(
    await advise(['superseded', 'deployed', 'failed', 'pending-upgrade']),
    /^Helm may still be running.*helm must point to the cluster.* helm rollback web 2 -n apps$/su,
  );
  assert.match(
    await advise(['deployed', 'failed'], 'ConfigMap', 'a;b'),
    / HELM_DRIVER=configmap helm rollback 'a;b' 1 -n apps$/u,
  );
  assert.equal(await advise(['failed', 'deployed']), '');
});

test('only a release that was never deployed is to be uninstalled', async () => {
  assert.match(await advise(['pending-install']), /deletes.*their data.* helm uninstall web -n apps$/su);
  for (const first of ['', 'damaged', 'superseded']) {
    assert.match(await advise([first, 'failed']), / helm history web -n apps$/u, first);
  }
});
