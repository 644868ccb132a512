import { once } from 'node:events';
import type { ClientRequest } from 'node:http';
import { crc32 } from 'node:zlib';
import { Message } from '../../proto/generated/raftpb.js';
import { ExpectedError } from '../shared/expected-error.js';
import { withLength } from './frames.js';
import { openResponse, type PeerClient } from './peer-client.js';

/** A database file that a member behind the log receives. */
export interface SentDatabase {
  readonly sizeBytes: number;
  /** Undefined for a database of etcd. */
  readonly format?: string | undefined;
  read(offset: number, length: number): Promise<Uint8Array>;
}

/** The header of a database that only bundled servers can read. */
export const formatHeader = 'X-Etcdscope-Database-Format';
/** The trailer with the checksum of such a database, which nothing else would find damaged in transit. */
export const checksumTrailer = 'X-Etcdscope-Database-Crc32';

const chunkBytes = 1 << 20;
/** The receiver stores the database before it responds, which takes a while for a large database. */
const longestSilenceMs = 600_000;

/**
 * Sends a database with the message that introduces it. Resolves when the peer has taken it.
 * @throws the connection's error, and an Error when the peer refuses
 */
export async function sendSnapshot(
  client: PeerClient,
  url: string,
  headers: Readonly<Record<string, string>>,
  message: Message,
  database: SentDatabase,
): Promise<void> {
  const request = client.request(url, '/raft/snapshot', {
    method: 'POST',
    headers: {
      ...headers,
      ...(database.format !== undefined && { [formatHeader]: database.format }),
      'Content-Type': 'application/octet-stream',
      'Transfer-Encoding': 'chunked',
    },
    idleMs: longestSilenceMs,
  });
  const failed = new Promise<never>((_, reject) => {
    request.once('error', reject);
    // A peer that refuses it responds before it has read everything.
    request.once('response', (response) => {
      if (response.statusCode !== 204) {
        reject(new ExpectedError(`the peer refused the snapshot with status ${response.statusCode}`));
      }
    });
  });
  failed.catch(() => undefined);
  try {
    await Promise.race([writeBody(request, message, database), failed]);
    const response = await Promise.race([openResponse(request), failed]);
    response.resume();
  } finally {
    request.destroy();
  }
}

async function writeBody(request: ClientRequest, message: Message, database: SentDatabase): Promise<void> {
  request.write(withLength(Message.encode(message)));
  let checksum = 0;
  for (let offset = 0; offset < database.sizeBytes; offset += chunkBytes) {
    const bytes = await database.read(offset, Math.min(chunkBytes, database.sizeBytes - offset));
    if (database.format !== undefined) {
      checksum = crc32(bytes, checksum);
    }
    if (!request.write(bytes)) {
      await once(request, 'drain');
    }
  }
  if (database.format !== undefined) {
    request.addTrailers({ [checksumTrailer]: String(checksum) });
  }
}
