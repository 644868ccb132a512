import type { IncomingHttpHeaders } from 'node:http';
import type { XmlElement } from '@rgrove/parse-xml';
import type { Bucket, BucketOptions, LifecycleRule, StoredObject } from './bucket.js';
import { findCredentials } from './credentials.js';
import { listObjects, listUploads } from './list-pages.js';
import { readProfile } from './profile.js';
import { readObject } from './read-object.js';
import { type DocumentResponse, type Request, Requester } from './requester.js';
import { S3Error } from './s3-error.js';
import { findTarget } from './target.js';
import { createAbortRequest, writeObject } from './write-object.js';
import { findAll, findChild, textOf } from './xml.js';

/** Reads the settings and finds the credentials. It makes no request yet. @throws S3Error */
export async function openBucket(name: string, options: BucketOptions): Promise<Bucket> {
  const profile = await readProfile(options);
  const target = await findTarget(options, profile);
  const requester = new Requester(name, target, findCredentials(options, profile, target), options);
  return {
    name,
    server: target.endpoint?.origin,
    list: (prefix, listOptions) => listObjects(requester, prefix, listOptions),
    stat: (key) => statObject(requester, key),
    read: (object, start = 0, end = object.bytes) =>
      readObject(requester, name, object, [start, Math.min(end, object.bytes)]),
    write: (key, upload) => writeObject(requester, key, upload),
    async remove(key) {
      await requester
        .call({ method: 'DELETE', key, verb: 'removed', permission: 's3:DeleteObject' })
        .catch(ignore('NoSuchKey'));
    },
    async listUnfinishedUploads(prefix) {
      // rclone's server reports an error until a bucket has had its first.
      const found = await listUploads(requester, prefix).catch(ignore('NoSuchUpload'));
      // MinIO takes only a whole key, or nothing, as the prefix.
      const all =
        found?.length === 0 ? await listUploads(requester, '').catch(ignore('AccessDenied')) : found;
      return all?.filter(({ key }) => key.startsWith(prefix)) ?? [];
    },
    async abortUpload({ key, id }) {
      await requester.call(createAbortRequest(key, id)).catch(ignore('NoSuchUpload'));
    },
    async readTags(key) {
      const request: Request = {
        method: 'GET',
        key,
        query: { tagging: '' },
        verb: 'asked for its tags',
        permission: 's3:GetObjectTagging',
      };
      const tags = findAll(findChild(await requester.fetchDocument(request, 'Tagging'), 'TagSet'), 'Tag');
      return new Map(tags.map((tag) => [textOf(tag, 'Key'), textOf(tag, 'Value')]));
    },
    readLifecycle() {
      const request: Request = {
        method: 'GET',
        key: '',
        query: { lifecycle: '' },
        verb: 'asked for its lifecycle rules',
        permission: 's3:GetLifecycleConfiguration',
      };
      return requester
        .fetchWithHeaders(request, 'LifecycleConfiguration')
        .then(parseLifecycle, (error: unknown) => ignore('NoSuchLifecycleConfiguration')(error) ?? []);
    },
  };
}

const ignore =
  (code: string) =>
  (error: unknown): undefined => {
    if (!(error instanceof S3Error && error.code === code)) {
      throw error;
    }
  };

async function statObject(requester: Requester, key: string): Promise<StoredObject | undefined> {
  const request: Request = { method: 'HEAD', key, verb: 'read', permission: 's3:GetObject' };
  if (key === '') {
    return undefined;
  }
  try {
    return toStoredObject(key, await requester.call(request));
  } catch (error) {
    if (!(error instanceof S3Error) || error.status === undefined || error.status >= 500) {
      throw error;
    }
    // A response to HEAD has no body, and so does not tell a missing object from a missing bucket, or why it refuses.
    const probe = requester.call({ ...request, method: 'GET', headers: { Range: 'bytes=0-0' } });
    const headers = await probe.catch(ignore('NoSuchKey'));
    return headers && toStoredObject(key, headers);
  }
}

const metadataPrefix = 'x-amz-meta-';

function toStoredObject(key: string, headers: IncomingHttpHeaders): StoredObject {
  const metadata = Object.entries(headers)
    .filter(([name]) => name.startsWith(metadataPrefix))
    .map(([name, value]) => [name.slice(metadataPrefix.length), String(value)]);
  return {
    key,
    bytes: Number(headers['content-range']?.split('/')[1] ?? headers['content-length']) || 0,
    modifiedAtMs: Date.parse(headers['last-modified'] ?? '') || 0,
    etag: headers.etag ?? '',
    metadata: Object.fromEntries(metadata),
  };
}

function parseLifecycle({ document, headers }: DocumentResponse): readonly LifecycleRule[] {
  const sparesSmall = headers['x-amz-transition-default-minimum-object-size'] === 'all_storage_classes_128K';
  return findAll(document, 'Rule').map((rule) => parseRule(rule, sparesSmall));
}

function parseRule(rule: XmlElement, sparesSmall: boolean): LifecycleRule {
  const filter = findChild(rule, 'Filter');
  // Several conditions stand in `And`, and old rules have their prefix outside of a filter.
  const conditions = findChild(filter, 'And') ?? filter;
  const expiration = findChild(rule, 'Expiration');
  const days = readNumber(expiration, 'Days');
  const atMs = Date.parse(textOf(expiration, 'Date'));
  const [above, below] = ['GreaterThan', 'LessThan'].map((name) =>
    readNumber(conditions, `ObjectSize${name}`),
  );
  return {
    id: textOf(rule, 'ID'),
    isEnabled: textOf(rule, 'Status') === 'Enabled',
    prefix: textOf(conditions, 'Prefix') || textOf(rule, 'Prefix'),
    hasTagFilter: findAll(conditions, 'Tag').some((tag) => textOf(tag, 'Key') !== ''),
    bytesAbove: above || undefined,
    bytesBelow: below || undefined,
    // A rule's own filter on the size replaces the bucket's default.
    ...(sparesSmall && (above ?? below) === undefined && { transitionBytesMin: 128 * 1024 }),
    expiration: days ? { days } : atMs > 0 ? { atMs } : undefined,
    transitions: findAll(rule, 'Transition').map((each) => ({
      days: readNumber(each, 'Days'),
      storageClass: textOf(each, 'StorageClass'),
    })),
  };
}

function readNumber(parent: XmlElement | undefined, name: string): number | undefined {
  const text = textOf(parent, name).trim();
  return /^\d+$/u.test(text) ? Number(text) : undefined;
}
