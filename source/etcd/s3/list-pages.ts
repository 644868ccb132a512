import type { XmlElement } from '@rgrove/parse-xml';
import { formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import {
  archiveClasses,
  type ListedObject,
  type Listing,
  type ListOptions,
  type UnfinishedUpload,
} from './bucket.js';
import type { Request, Requester } from './requester.js';
import { S3Error } from './s3-error.js';
import { findAll, textOf } from './xml.js';

type Query = NonNullable<Request['query']>;

const entriesMax = 1_000_000;
/** A page has up to 1,000 entries, and may have none. */
const pagesMax = 10_000;

export async function listObjects(
  requester: Requester,
  prefix: string,
  { isRecursive, onProgress }: ListOptions,
): Promise<Listing> {
  const objects: ListedObject[] = [];
  const prefixes = new Set<string>();
  const query = { 'list-type': '2', prefix, ...(isRecursive ? {} : { delimiter: '/' }) };
  const findNext = (page: XmlElement): Query => {
    const token = textOf(page, 'NextContinuationToken');
    // A server that knows only the first version of the request sends no token.
    return token === ''
      ? { marker: readKey(page, page, 'NextMarker') || (objects.at(-1)?.key ?? '') }
      : { 'continuation-token': token };
  };
  const request = { key: prefix, query, permission: 's3:ListBucket' };
  for await (const page of readPages(requester, request, 'ListBucketResult', findNext)) {
    for (const entry of findAll(page, 'Contents')) {
      objects.push({
        key: readKey(page, entry, 'Key'),
        bytes: Number(textOf(entry, 'Size')) || 0,
        modifiedAtMs: Date.parse(textOf(entry, 'LastModified')) || 0,
        etag: textOf(entry, 'ETag'),
        ...(archiveClasses.has(textOf(entry, 'StorageClass')) && { isArchived: true }),
      });
    }
    for (const entry of findAll(page, 'CommonPrefixes')) {
      prefixes.add(readKey(page, entry, 'Prefix'));
    }
    if (objects.length + prefixes.size > entriesMax) {
      throw new S3Error(
        `the bucket has more than ${formatNumber(entriesMax)} objects below "${safeText(prefix)}": name a longer prefix.`,
      );
    }
    onProgress?.(objects.length + prefixes.size);
  }
  return { objects, prefixes: [...prefixes] };
}

export async function listUploads(
  requester: Requester,
  prefix: string,
): Promise<readonly UnfinishedUpload[]> {
  const uploads: UnfinishedUpload[] = [];
  const findNext = (page: XmlElement): Query => ({
    'key-marker': readKey(page, page, 'NextKeyMarker'),
    'upload-id-marker': textOf(page, 'NextUploadIdMarker'),
  });
  const request = {
    key: prefix,
    query: { uploads: '', prefix },
    permission: 's3:ListBucketMultipartUploads',
  };
  for await (const page of readPages(requester, request, 'ListMultipartUploadsResult', findNext)) {
    for (const entry of findAll(page, 'Upload')) {
      const startedAtMs = Date.parse(textOf(entry, 'Initiated'));
      uploads.push({ key: readKey(page, entry, 'Key'), id: textOf(entry, 'UploadId'), startedAtMs });
    }
  }
  return uploads;
}

async function* readPages(
  requester: Requester,
  request: Pick<Request, 'key' | 'query' | 'permission'>,
  root: string,
  findNext: (page: XmlElement) => Query,
): AsyncGenerator<XmlElement, void> {
  const asked = new Set<string>();
  for (let position: Query = {}; !asked.has(JSON.stringify(position)) && asked.size < pagesMax;) {
    asked.add(JSON.stringify(position));
    // XML cannot hold all characters that a key can.
    const query = { ...request.query, 'encoding-type': 'url', ...position };
    const page = await requester.fetchDocument(
      { ...request, method: 'GET', isForBucket: true, verb: 'listed', query },
      root,
    );
    yield page;
    if (textOf(page, 'IsTruncated') !== 'true') {
      return;
    }
    position = findNext(page);
  }
  throw new S3Error(
    `the server's listing of "${safeText(request.key)}" does not end: check the server, or name a longer prefix.`,
  );
}

/** Not every server encodes keys when it is asked to. */
function readKey(page: XmlElement, entry: XmlElement, name: string): string {
  const text = textOf(entry, name);
  return textOf(page, 'EncodingType') === 'url'
    ? (new URLSearchParams(`key=${text.replaceAll('&', '%26')}`).get('key') ?? '')
    : text;
}
