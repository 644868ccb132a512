/** The earlier state of an object comes from etcd and its history, the WAL, the database, or the newest backups. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import {
  addFlags,
  asUnready,
  day,
  editObject,
  examine,
  findNamed,
  type Master,
  manifestPath,
  minute,
  newPod,
  replace,
  run,
  textOf,
  touch,
  working,
  workingPod,
  write,
} from '../../../support/hosts/changed-master.js';
import { test } from '../../../support/untimed-test.js';

const api = 'kube-apiserver';
const path = manifestPath(api);
const cause = `cause ${path} 15+`;
const badFlag = {
  outage: 'api-unknown-flag',
  edits: [addFlags(api, ['--no-such-flag'])],
  pods: { [api]: [run('kube-apiserver rejects a flag')] },
} satisfies Master;

/** A version that worked before the last working version. */
const older = newPod(api, 'Node,RBAC', 'AlwaysAllow', 90 * day);
const broken = asUnready(newPod(api, '["kube-apiserver",', '$&"--no-such-flag",'));
const inData = (data: NonNullable<Master['data']>[string]) => ({ '/var/lib/etcd': data });

test('the newest ready version counts: from the history of etcd, else the WAL, else the database', async () => {
  const garbage = { ...broken, json: 'k8s:enc:aescbc:v1:key1:' };
  for (const sources of [
    { objects: [older, ...working, broken, garbage], data: inData({ wal: [older] }) },
    { objects: [broken], data: inData({ wal: [older, ...working, garbage], database: [older] }) },
    { objects: [], data: inData({ wal: [broken], database: [older, ...working] }) },
  ]) {
    const backups = [{ name: 'backup.db', age: day, objects: [older] }];
    const { named, written } = await examine({ ...badFlag, ...sources, backups });
    assert.deepEqual([named, written], [cause, textOf(path)]);
  }
});

test('the newest backup that has the pod is the last source, and needs a choice', async () => {
  const backups = [
    { name: 'old.db', age: 3 * day, objects: [older] },
    { name: 'new.db', age: 2 * day, objects: working },
    { name: 'other.db', age: day, objects: [] },
  ];
  const { named, refusal } = await examine({ ...badFlag, objects: [], backups });
  assert.equal(named, cause.replace('cause', 'correlation'));
  assert.match(refusal ?? '', /comes from the backup \S+\/new\.db/u);
});

test('the objects are found below the prefix of the API server', async () => {
  assert.equal(await findNamed({ ...badFlag, root: '/cluster-a/', data: {} }), cause);
});

test('the mirror pod has the hostname in lower case', async () => {
  const hostname = (name: string) => [...badFlag.edits, write('/proc/sys/kernel/hostname', `${name}\n`, day)];
  assert.equal(await findNamed({ ...badFlag, edits: hostname('M1') }), cause);
  assert.equal(await findNamed({ ...badFlag, edits: hostname('m2') }), `correlation ${path}`);
});

const failFor = (part: string) => (key: string) => {
  if (key.includes(part)) {
    throw new Error('etcdserver: request timed out');
  }
};

test('the files are read if requests to etcd fail, and an etcd that is down is not asked', async () => {
  for (const part of ['/namespaces/', '/pods/', '/events/']) {
    assert.equal(await findNamed({ ...badFlag, onRequest: failFor(part) }), cause, part);
  }
  const keys: string[] = [];
  const down = { outage: 'kubelet-removed-flag', findings: [{}], onRequest: (key: string) => keys.push(key) };
  assert.deepEqual([await findNamed({ ...badFlag, ...down }), keys], [cause, []]);
});

test('the data is searched where an invalid manifest of etcd points, the latest write first', async () => {
  const etcdPath = manifestPath('etcd');
  const moved = editObject(workingPod('etcd'), /\/var\/lib\/etcd/gu, '/data/etcd');
  const text = textOf(etcdPath).replaceAll('/var/lib/etcd', '/data/etcd').replace('    image:', '   image:');
  const { written } = await examine({
    outage: 'etcd-manifest-moved',
    etcd: ({ host }) => ({ host: host && { ...host, etcd: undefined } }),
    edits: [write(etcdPath, text)],
    data: { '/var/lib/etcd': { database: working, writtenAge: day }, '/data/etcd': { database: [moved] } },
  });
  assert.match(written ?? '', /--data-dir=\/data\/etcd\n/u);
});

test('the data and the WAL are searched where the installation of etcd has them', async () => {
  const installed = (paths: { dataDirectory?: string; walDirectory?: string }): Master => ({
    ...badFlag,
    objects: [],
    etcd: ({ host }) => ({ host: host?.etcd && { ...host, etcd: { ...host.etcd, ...paths } } }),
  });
  const inOther = { '/srv/etcd': { database: working } };
  assert.equal(await findNamed({ ...installed({ dataDirectory: '/srv/etcd' }), data: inOther }), cause);
  const data = { ...inData({}), '/fast': { wal: working } };
  assert.equal(await findNamed({ ...installed({ walDirectory: '/fast/member/wal' }), data }), cause);
});

/** Lets the time for the search run out when etcd is asked for a key with `part`. */
function runOutOfTime(t: TestContext, part: string): NonNullable<Master['onRequest']> {
  const limit = new AbortController();
  // Node restores two mocks of one method in the wrong order, which leaves the first in place for later tests.
  t.mock.reset();
  t.mock.method(AbortSignal, 'timeout', () => limit.signal);
  return (key) => key.includes(part) && limit.abort();
}

test('a search that runs out of time says so, and blames nothing', async (t) => {
  const { named, finding, remedy } = await examine({ ...badFlag, onRequest: runOutOfTime(t, '/pods/') });
  assert.deepEqual([named, remedy], [`correlation ${path}`, undefined]);
  assert.match(formatFacts(finding.evidence), /not found within 40 s/u);
});

test('a search for the Node that runs out of time leaves the finding as it is', async (t) => {
  const edits = [touch('/etc/kubernetes/pki/sa.pub')];
  const { finding, before } = await examine({ ...badFlag, edits, onRequest: runOutOfTime(t, '/minions/') });
  assert.deepEqual(finding, before);
});

test('a comparison that is cancelled adds its reason to the headline, and to no other finding', async (t) => {
  for (const isLate of [false, true]) {
    const [cancel, expire] = [new AbortController(), runOutOfTime(t, isLate ? '/pods/' : 'never')];
    const { named, finding, before, examined } = await examine({
      ...badFlag,
      edits: [replace(path, 'Node,RBAC', 'RBAC', 10 * minute)],
      signal: cancel.signal,
      onRequest(key) {
        if (key.includes('/pods/')) {
          cancel.abort(new Error('cancelled'));
        }
        expire(key);
      },
    });
    assert.equal(named, 'nothing');
    assert.ok(formatFacts(finding.evidence).startsWith(formatFacts(before.evidence)));
    assert.deepEqual(
      examined.findings.filter(({ evidence }) =>
        /last working state failed: cancelled/u.test(formatFacts(evidence)),
      ),
      [finding],
    );
  }
});

test('the history is read past the deletion of the mirror pod that worked', async () => {
  const objects = [...working, { ...workingPod(api), json: '' }, broken];
  assert.equal(await findNamed({ ...badFlag, objects, data: {} }), cause);
});
