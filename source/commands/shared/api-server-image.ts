import { openHost } from '../../host/host-files.js';
import type { CommandIo } from './command.js';
import type { ConnectionTarget } from './connection.js';

/** Reads the image in this host's manifest of the API server, if this host's files led to the cluster. */
export async function readApiServerImage(
  target: ConnectionTarget,
  io: CommandIo,
): Promise<string | undefined> {
  if (target.file !== undefined || (await target.readHost?.())?.certificateFiles === undefined) {
    return undefined;
  }
  const { readKubernetesHost } = await import('../../triage/probe-kubernetes.js');
  return (await readKubernetesHost(openHost(io.env)))?.evidence.apiServerImage;
}
