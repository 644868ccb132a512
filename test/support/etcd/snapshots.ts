import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { ReadAt } from '../../../node-core/formats/bbolt/read-at.js';
import { bytesOf } from '../node-core/databases.js';
import { etcdBuckets } from '../node-core/etcd-buckets.js';
import { temporaryDirectory } from '../node-core/temporary-backend.js';

/** A database with trees of two levels, values on pages of their own, and small buckets inline. */
export function sampleDatabase(storageVersion?: string, value?: Buffer): Promise<Buffer> {
  const puts = Array.from({ length: 700 }, (_, i) => ({
    key: `/registry/pods/default/web-${i % 500}`,
    value: value ?? Buffer.alloc(i % 97 === 0 ? 9_000 : 40, i),
  }));
  return bytesOf(etcdBuckets(puts, storageVersion));
}

/** A snapshot as a member sends it: the database, then its SHA-256. */
export function withHash(database: Buffer): Buffer {
  return Buffer.concat([database, createHash('sha256').update(database).digest()]);
}

export async function fileOf(t: TestContext, bytes: Uint8Array): Promise<string> {
  const path = join(temporaryDirectory(t), 'snapshot.db');
  await writeFile(path, bytes);
  return path;
}

/** A file in memory that counts the bytes read. */
export class CountedFile {
  readonly database: ReadAt;
  readBytes = 0;

  constructor(bytes: Uint8Array) {
    this.database = {
      size: bytes.length,
      read: async (offset, length) => {
        const part = bytes.subarray(offset, offset + length);
        this.readBytes += part.length;
        return part;
      },
    };
  }
}
