/** Triage on responses that SeaweedFS does not give. The responses follow the providers' references. */

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import type { HostStore } from '../../../../../source/etcd/backup-store/host-stores.js';
import {
  readStore,
  type StorePorts,
} from '../../../../../source/triage/collect/backups/stores/read-store.js';
import type { EarlierCheck } from '../../../../../source/triage/evidence/data-directories/earlier-data.js';
import { judgeStores } from '../../../../../source/triage/rules/backups/stores/judge-stores.js';
import { sampleDatabase, withHash } from '../../../../support/etcd/snapshots.js';
import { packTar } from '../../../../support/etcd/tar.js';
import { clusterOf } from '../../../../support/triage/cluster-evidence.js';
import { formatError, type Reply, startStandIn } from '../../../etcd/s3/stand-in.js';

const nowMs = Date.now();
const snapshot = withHash(await sampleDatabase());

interface Store {
  readonly objects: Readonly<Record<string, Uint8Array>>;
  readonly storageClass?: string;
  readonly lifecycle?: Reply;
  /** Replaces the response to each read of an object, or to each listing. */
  readonly read?: Reply;
  readonly list?: Reply;
}

function respond(
  { objects, storageClass = 'STANDARD', lifecycle, read, list }: Store,
  url: URL,
  range = '',
): Reply | string {
  const prefix = url.searchParams.get('prefix');
  if (url.searchParams.has('lifecycle')) {
    return lifecycle ?? formatError(404, 'NoSuchLifecycleConfiguration');
  }
  if (prefix !== null) {
    const entries = Object.entries(objects)
      .filter(([key]) => key.startsWith(prefix) && !key.includes('/', prefix.length))
      .map(
        ([key, { length }]) =>
          `<Contents><Key>${key}</Key><Size>${length}</Size><LastModified>${new Date(nowMs).toISOString()}</LastModified><StorageClass>${storageClass}</StorageClass></Contents>`,
      );
    return list ?? `<ListBucketResult>${entries.join('')}</ListBucketResult>`;
  }
  const data = objects[url.pathname.slice('/b/'.length)] ?? Buffer.alloc(0);
  const [start = 0, last = 0] = range.match(/\d+/gu)?.map(Number) ?? [];
  const body = data.subarray(start, last + 1);
  return (
    read ?? {
      status: 206,
      body,
      headers: { 'content-range': `bytes ${start}-${start + body.length - 1}/${data.length}` },
    }
  );
}

/** Reads the store as the host's own, and returns the verdicts. */
async function judge(t: TestContext, store: Store, isEarlier?: EarlierCheck) {
  const endpoint = await startStandIn(t, ({ url = '', headers }) =>
    respond(store, new URL(url, 'http://s3'), headers.range),
  );
  const settings = {
    origin: 'the host',
    endpoint,
    credentials: { accessKeyId: 'AKIA', secretAccessKey: 'hush' },
  };
  const ofHost = {
    hasControlFiles: 'control/etcd-cluster-spec' in store.objects,
    resolve: async () => ({ location: { bucket: 'b', key: '' }, settings }),
  } as unknown as HostStore;
  const known = { name: 's3://b/', uploader: 'kops', isMain: true } as const;
  const environment = { HOME: '/nonexistent', AWS_EC2_METADATA_DISABLED: 'true', AWS_MAX_ATTEMPTS: '1' };
  const contents = await readStore(
    { ...known, ofHost, isGiven: false, contents: undefined },
    {
      clusterId: undefined,
      owner: { cluster: {}, rescues: [] },
      isReplaced: false,
      isEarlier,
      hasEtcd: false,
      etcd: undefined,
      isNamed: false,
    },
    { environment, signal: t.signal, nowMs: () => nowMs } as unknown as StorePorts,
  );
  const verdicts = judgeStores(
    clusterOf([], { probedAtMs: nowMs, stores: [{ ...known, state: { kind: 'read' }, contents }] }),
  );
  return {
    contents,
    severities: verdicts.map(({ severity }) => severity).join(),
    text: JSON.stringify(verdicts),
  };
}

test('a newest backup that cannot be read passes only for a key that may only list', async (t) => {
  const denied = formatError(403, 'AccessDenied');
  for (const [changes, severity, words] of [
    [{}, 'ok', /a\.db, not checked/u],
    [{ read: denied }, 'ok', /a\.db, not checked/u],
    [{ read: denied, storageClass: 'DEEP_ARCHIVE' }, 'warning', /archive storage class/u],
    [{ read: formatError(403, 'InvalidObjectState') }, 'warning', /archive storage class/u],
    [{ read: formatError(400, 'KMS.DisabledException') }, 'warning', /cannot use its KMS key/u],
    [
      { read: formatError(400, 'InvalidRequest', 'stored using a form of Server Side Encryption') },
      'unknown',
      /Server Side/u,
    ],
    [{ read: formatError(503, 'SlowDown') }, 'unknown', /SlowDown/u],
  ] as const) {
    const { severities, text } = await judge(t, { objects: { 'a.db': snapshot }, ...changes });
    assert.equal(severities, severity, text);
    assert.match(text, words);
  }
});

test("k0s' archive is a backup", async (t) => {
  const archive = gzipSync(packTar(t, { 'etcd-snapshot.db': snapshot, 'k0s.yaml': 'spec:' }));
  const { severities, text } = await judge(t, {
    objects: { 'k0s_backup_2026-08-01T10_00_00_000Z.tar.gz': archive },
  });
  assert.equal(severities, 'ok', text);
});

test('a key that R2 has revoked means that no upload works', async (t) => {
  await assert.rejects(judge(t, { objects: {}, list: formatError(401, 'Unauthorized') }), {
    name: 'NoUploadError',
    message: /does not accept the key of the host/u,
  });
});

const ofKops = { 'a.db': snapshot, 'control/etcd-cluster-spec': Buffer.from('{}') };

test("an empty marker stops etcd-manager's backups, and only a missing one empties the cluster", async (t) => {
  assert.equal((await judge(t, { objects: ofKops })).severities, 'critical,ok');
  const { severities, text } = await judge(t, {
    objects: { ...ofKops, 'control/etcd-cluster-created': Buffer.alloc(0) },
  });
  assert.equal(severities, 'warning,ok');
  assert.match(text, /has an empty etcd-cluster-created.*Do not delete it.*aws s3 cp/u);
});

test('a bucket that spares small objects does not archive the control files, unless the rule has its own sizes', async (t) => {
  const objects = { ...ofKops, 'control/etcd-cluster-created': Buffer.from('{}') };
  for (const [minimum, sizes, expected] of [
    ['all_storage_classes_128K', '', 'ok'],
    ['all_storage_classes_128K', '<ObjectSizeGreaterThan>0</ObjectSizeGreaterThan>', 'ok,warning'],
    ['varies_by_storage_class', '', 'ok,warning'],
  ] as const) {
    const lifecycle = {
      status: 200,
      headers: { 'x-amz-transition-default-minimum-object-size': minimum },
      body: `<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><And><Prefix>control/</Prefix>${sizes}</And></Filter>
        <Transition><Days>30</Days><StorageClass>GLACIER</StorageClass></Transition></Rule></LifecycleConfiguration>`,
    };
    assert.equal((await judge(t, { objects, lifecycle })).severities, expected);
  }
});

test('after a wipe, the last good backup of the earlier cluster is found behind newer backups', async (t) => {
  const objects = {
    'a-1700000001': snapshot,
    'a-1700000002': snapshot,
    'a-1700000003': Buffer.alloc(0),
    'a-1700000009': snapshot,
  };
  const { contents } = await judge(t, { objects }, ({ savedAtMs }) => savedAtMs < 1_700_000_005_000);
  assert.equal(contents.ofEarlierCluster?.path, 's3://b/a-1700000002');
});
