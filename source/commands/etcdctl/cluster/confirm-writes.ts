import type { CommandIo } from '../../shared/command.js';
import type { KeyRange } from '../../shared/key-range.js';
import type { Cluster } from './cluster.js';

/** The drop-in's only question. Without a terminal it costs no request. @throws ExpectedError for "no" */
export async function confirmWrites(
  cluster: Cluster,
  ranges: readonly KeyRange[],
  io: CommandIo,
): Promise<void> {
  if (io.stdin.isTTY === true && 'isTTY' in io.stderr && io.stderr.isTTY === true) {
    await (await import('./registry-guard.js')).confirmRegistryWrites(cluster, ranges, io);
  }
}
