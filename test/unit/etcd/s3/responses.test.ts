/** Responses that SeaweedFS does not give. Their form is that of S3's API reference. */

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { removeBackups } from '../../../../source/etcd/destination/prune.js';
import { openBucket } from '../../../../source/etcd/s3/open-bucket.js';
import { S3Error } from '../../../../source/etcd/s3/s3-error.js';
import { Dice } from '../../../support/dice.js';
import { formatError, type Reply, startStandIn } from './stand-in.js';

async function openOn(t: TestContext, respond: (query: URLSearchParams) => string | number | Reply) {
  const environment = {
    HOME: '/nonexistent',
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_MAX_ATTEMPTS: '1',
    AWS_ACCESS_KEY_ID: 'AKIAHUSH',
    AWS_SECRET_ACCESS_KEY: 'secret',
    AWS_ENDPOINT_URL: await startStandIn(t, ({ url = '' }) =>
      respond(new URLSearchParams(url.split('?')[1])),
    ),
  };
  return openBucket('b', { environment, signal: t.signal });
}

const formatPage = (key: string, isTruncated: boolean, more = '') =>
  `<ListBucketResult><IsTruncated>${isTruncated}</IsTruncated>${more}<Contents><Key>${key}</Key><Size>3</Size></Contents></ListBucketResult>`;

const listKeys = async (bucket: Awaited<ReturnType<typeof openOn>>) =>
  (await bucket.list('', { isRecursive: true })).objects.map(({ key }) => key);

test('a server with the first version of the listing, and without encoded keys, is read whole', async (t) => {
  const bucket = await openOn(t, (query) =>
    query.get('marker') === 'a+&%20' ? formatPage('b', false) : formatPage('a+&amp;%20', true),
  );
  assert.deepEqual(await listKeys(bucket), ['a+&%20', 'b']);
});

test('encoded keys are decoded as AWS encodes them', async (t) => {
  const bucket = await openOn(t, () => formatPage('a+b%2B%3A%1B', false, '<EncodingType>url</EncodingType>'));
  assert.deepEqual(await listKeys(bucket), ['a b+:\u001b']);
});

test("the parts of an upload reach rclone's server, whose documents have other names", async (t) => {
  const parts: unknown[] = [];
  const bucket = await openOn(t, (query) => {
    parts.push(...query.getAll('partNumber'));
    return query.has('uploads')
      ? '<InitiateMultipartUpload><UploadId>1</UploadId></InitiateMultipartUpload>'
      : '<CompleteMultipartUploadResult/>';
  });
  await bucket.write('key', { chunks: ReadableStream.from([Buffer.alloc(9 << 20)]), bytes: 9 << 20 });
  assert.deepEqual(parts.toSorted(), ['1', '2']);
});

test('a listing that repeats itself is refused', async (t) => {
  const bucket = await openOn(t, () =>
    formatPage('a', true, '<NextContinuationToken>t</NextContinuationToken>'),
  );
  await assert.rejects(listKeys(bucket), /does not end/u);
});

test("a server's message is shown without the key and without control characters", async (t) => {
  const bucket = await openOn(
    t,
    () => '<Error><Code>Odd</Code><Message>AKIAHUSH \u009b2J\u202e</Message></Error>',
  );
  await assert.rejects(
    listKeys(bucket),
    ({ message }: Error) => message.includes('Odd') && !/AKIAHUSH|\u009b|\u202e/u.test(message),
  );
});

const lifecycle = `<?xml version="1.0" encoding="UTF-8"?>
<LifecycleConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
  <Rule><ID>old form</ID><Prefix>a/</Prefix><Status>Enabled</Status><Expiration><Days>30</Days></Expiration></Rule>
  <Rule><ID>all</ID><Status>Disabled</Status>
    <Filter><And><Prefix>b/</Prefix><Tag><Key>k</Key><Value>v</Value></Tag><ObjectSizeGreaterThan>5</ObjectSizeGreaterThan><ObjectSizeLessThan>9</ObjectSizeLessThan></And></Filter>
    <Transition><Days>0</Days><StorageClass>GLACIER</StorageClass></Transition>
    <Expiration><Date>2027-01-01T00:00:00.000Z</Date></Expiration></Rule>
  <Rule><Filter/><Status>Enabled</Status><Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>
    <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule>
</LifecycleConfiguration>`;

test('lifecycle rules are read in their old and new forms', async (t) => {
  const plain = {
    isEnabled: true,
    hasTagFilter: false,
    bytesAbove: undefined,
    bytesBelow: undefined,
    transitions: [],
  };
  assert.deepEqual(await (await openOn(t, () => lifecycle)).readLifecycle(), [
    { ...plain, id: 'old form', prefix: 'a/', expiration: { days: 30 } },
    {
      id: 'all',
      isEnabled: false,
      prefix: 'b/',
      hasTagFilter: true,
      bytesAbove: 5,
      bytesBelow: 9,
      expiration: { atMs: Date.UTC(2027, 0) },
      transitions: [{ days: 0, storageClass: 'GLACIER' }],
    },
    { ...plain, id: '', prefix: '', expiration: undefined },
  ]);
});

test('a damaged document gives a result or a sentence (seed 1)', async (t) => {
  const dice = new Dice(1);
  let text = '';
  const bucket = await openOn(t, () => text);
  for (let round = 0; round < 200; round += 1) {
    const whole = round % 2 === 0 ? lifecycle : formatPage('a%zz', false, '<EncodingType>url</EncodingType>');
    const pick = () => dice.below(whole.length);
    text = round < 2 ? '<a>'.repeat(100_000) : whole.slice(0, pick()) + whole.slice(pick());
    await (round % 2 === 0 ? bucket.readLifecycle() : listKeys(bucket)).catch((error: unknown) =>
      assert.ok(error instanceof S3Error, `round ${round}: ${error}`),
    );
  }
});

test('unfinished uploads are found on a server that matches no prefix, as MinIO', async (t) => {
  const uploads = ['a/1', 'b/1'].map((key) => `<Upload><Key>${key}</Key></Upload>`).join('');
  const bucket = await openOn(
    t,
    (query) =>
      `<ListMultipartUploadsResult>${query.get('prefix') ? '' : uploads}</ListMultipartUploadsResult>`,
  );
  assert.deepEqual(
    (await bucket.listUnfinishedUploads('a/')).map(({ key }) => key),
    ['a/1'],
  );
});

test("NoSuchUpload in place of a list, as from rclone's server, means none", async (t) => {
  const bucket = await openOn(t, () => '<Error><Code>NoSuchUpload</Code></Error>');
  assert.deepEqual(await bucket.listUnfinishedUploads('a/'), []);
});

test('a denied upload is explained by what AWS names at the end of its message', async (t) => {
  const user = `User: arn:aws:sts::111122223333:assumed-role/${'masters.'.repeat(20)}/i-0 is not authorized to perform:`;
  for (const [message, advice] of [
    [
      `${user} kms:GenerateDataKey on resource: arn:aws:kms:k because no identity-based policy allows it`,
      /needs kms:GenerateDataKey and kms:Decrypt on/u,
    ],
    [
      `${user} s3:PutObject on resource: "arn:aws:s3:::b/key" with an explicit deny in a resource-based policy`,
      /explicitly denies s3:PutObject.*encryption header/u,
    ],
    ['Access Denied', /needs s3:PutObject there/u],
  ] as const) {
    const bucket = await openOn(t, () => formatError(403, 'AccessDenied', message));
    await assert.rejects(
      bucket.write('key', { chunks: ReadableStream.from([Buffer.alloc(1)]), bytes: 1 }),
      advice,
    );
  }
});

test('locked backups keep no others, whatever the code, and a store that is down is asked once', async (t) => {
  const backups = [4, 3, 2, 1].map((day) => ({
    path: String(day),
    savedAtMs: day,
    revision: day,
    clusterId: 1n,
  }));
  for (const [status, code, asked, removed] of [
    [403, 'RetentionPolicyNotMet', '1234', '31'],
    [403, 'ObjectUnderActiveHold', '1234', '31'],
    [409, 'ObjectLockedByBucketPolicy', '1234', '31'],
    [503, 'ServiceUnavailable', '12', '1'],
  ] as const) {
    let paths = '';
    const bucket = await openOn(t, () => (/[24]$/u.test(paths) ? formatError(status, code) : 204));
    const remove = ({ path }: { readonly path: string }) => {
      paths += path;
      return bucket.remove(path).then(() => true);
    };
    const result = await removeBackups({ remove }, backups, {
      signal: t.signal,
      onProgress: () => undefined,
    });
    assert.deepEqual([paths, result.removed.map(({ path }) => path).join('')], [asked, removed]);
    assert.match(result.problems.join(), new RegExp(`expired backups stay: .*${code}`, 'u'));
  }
});
