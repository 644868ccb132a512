/** Saves one snapshot under the name that the operator gives. */

import { type SnapshotChunk, saveSnapshot } from '../../archive/save-snapshot.js';
import type { EtcdClient } from '../../client/api.js';
import { byteSize } from '../../presentation/quantities.js';
import { safeText } from '../../presentation/safe-text.js';
import type { Invocation } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { parseOutputFormat } from '../shared/output/format.js';
import { jsonText } from '../shared/output/json.js';
import { write } from '../shared/output/write.js';
import { ProgressLine } from '../shared/progress.js';

/** `snapshot save FILE`: saves a snapshot of the first endpoint that answers. */
export function runSave(invocation: Invocation, path: string): Promise<number> {
  return withClient(invocation, (client) => saveToFile(client, path, invocation));
}

async function saveToFile(client: EtcdClient, path: string, { io, flags }: Invocation): Promise<number> {
  const progress = new ProgressLine(io);
  const source = new Source();
  let bytes: number;
  try {
    bytes = await saveSnapshot(
      source.readChunks(client, io.signal),
      path,
      ({ receivedBytes, remainingBytes }) =>
        progress.showBytes('saving', receivedBytes, receivedBytes + remainingBytes),
    );
  } finally {
    progress.end();
  }
  const { version } = source;
  const text =
    parseOutputFormat(flags, 'simple') === 'json'
      ? jsonText({ path, bytes, ...(version === '' ? {} : { version }) })
      : `Snapshot saved at ${safeText(path)}: ${byteSize(bytes)}, SHA-256 checked`;
  await write(io.stdout, `${text}\n`);
  return 0;
}

/** Reads the chunks of a snapshot, and remembers the storage version that they name. */
class Source {
  /** The version of the member's storage; empty before etcd 3.6. */
  version = '';

  async *readChunks(client: EtcdClient, signal: AbortSignal): AsyncGenerator<SnapshotChunk, void, void> {
    for await (const chunk of client.maintenance.snapshot({ signal })) {
      this.version = chunk.version === '' ? this.version : chunk.version;
      yield chunk;
    }
  }
}
