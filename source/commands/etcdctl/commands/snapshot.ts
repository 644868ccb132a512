import type { SnapshotResponse } from '../../../../proto/generated/etcdserverpb.js';
import { saveSnapshot } from '../../../etcd/snapshots/save-snapshot.js';
import { describeSnapshotError } from '../cluster/describe-error.js';
import { type Context, requireOperands } from '../context.js';
import { ExitError, exitCodes } from '../exit-error.js';

export async function save(context: Context): Promise<void> {
  const [path] = requireOperands(context, 1, 'snapshot save expects one argument <filename>');
  const cluster = await context.connect();
  const { endpoints, host } = cluster.settings;
  if (endpoints.length !== 1 && host === undefined) {
    throw new ExitError(
      exitCodes.interrupted,
      `snapshot must be requested to one selected node, not multiple [${endpoints.join(' ')}]`,
    );
  }
  let version = '';
  async function* noteVersion(chunks: AsyncIterable<SnapshotResponse>) {
    for await (const chunk of chunks) {
      version ||= chunk.version;
      yield chunk;
    }
  }
  // Only a timeout that was asked for limits the whole download.
  const isLimited = context.flags.isGiven('command-timeout');
  await cluster
    .request((client, options) => {
      const chunks = client.maintenance.snapshot(
        isLimited ? options : { signal: options.signal, unexplained: true },
      );
      return saveSnapshot(noteVersion(chunks), path, () => {});
    }, 'half-minute')
    .catch((error: unknown) => {
      throw new ExitError(exitCodes.interrupted, describeSnapshotError(error));
    });
  await context.say(`Snapshot saved at ${path}${version && `\nServer version ${version}`}`);
}
