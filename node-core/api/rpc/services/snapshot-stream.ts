import { createHash } from 'node:crypto';
import { SnapshotResponse } from '../../../../proto/generated/etcdserverpb.js';
import type { Member } from '../../../server/member.js';
import type { StreamContext } from '../transport/call.js';
import { PacedClient } from './paced-client.js';

/** Size of a chunk in etcd. */
const chunkBytes = 32 * 1024;

/**
 * Sends the member's state as a database file in chunks, and the file's SHA-256 as the last chunk. As in
 * etcd, the messages have no header.
 */
export async function sendSnapshot(
  member: Pick<Member, 'makeSnapshot' | 'storageVersion'>,
  context: StreamContext,
): Promise<void> {
  const client = new PacedClient(context);
  const version = member.storageVersion() ?? '';
  const file = await member.makeSnapshot();
  try {
    const hash = createHash('sha256');
    for (let sent = 0; sent < file.sizeBytes && !client.isGone;) {
      const blob = await file.read(sent, chunkBytes);
      sent += blob.length;
      hash.update(blob);
      await client.send(SnapshotResponse.encode({ remainingBytes: file.sizeBytes - sent, blob, version }));
    }
    await client.send(SnapshotResponse.encode({ remainingBytes: 0, blob: hash.digest(), version }));
  } finally {
    await file.remove();
  }
}
