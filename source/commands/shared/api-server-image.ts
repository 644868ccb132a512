import type { CommandIo } from './command.js';
import type { ConnectionTarget } from './connection.js';
import { openHost } from './host-knowledge.js';

/** Reads the image in this host's manifest of the API server, if this host's files led to the cluster. */
export async function readApiServerImage(
  target: ConnectionTarget,
  io: CommandIo,
): Promise<string | undefined> {
  if (target.file !== undefined || (await target.readHost?.())?.certificateFiles === undefined) {
    return undefined;
  }
  const { readKubernetesHost } = await import('../../triage/kubernetes/host/read-host.js');
  return (await readKubernetesHost(openHost(io)))?.evidence.apiServerImage;
}
