/** Finds the endpoints with which a printed command reaches a chosen cluster, and no other cluster of this host. */

import { safeText } from '../../../../base/text/safe-text.js';
import { renderForCaller } from '../../../../messages/caller.js';
import { endpointPlaceholder } from '../../../../messages/command-flags.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import { type HostEtcd, keyOf } from '../../../distributions/installation.js';
import type { LocalCluster } from './local-clusters.js';

/** Undefined if the endpoint of the first member will do. Empty if no endpoint leads to the cluster. */
export async function findOtherEndpoints(
  { members: [own, ...others] }: LocalCluster,
  acceptsConnections: (endpoint: string) => Promise<boolean>,
): Promise<readonly string[] | undefined> {
  const [endpoint] = own.candidate.endpoints;
  // Another cluster may have taken the port of a stopped member.
  if (endpoint !== undefined && (own.isRunning || !(await acceptsConnections(endpoint)))) {
    return undefined;
  }
  return others.filter(({ isRunning }) => isRunning).flatMap(({ candidate }) => candidate.endpoints[0] ?? []);
}

const addressTemplate = '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}';

export function explainPlaceholder(etcd: HostEtcd): readonly string[] {
  const { installation } = etcd;
  const note = `${safeText(keyOf(etcd))} has no address of its own on this host now. Once it runs, replace ${endpointPlaceholder} in the printed commands with its client URL. Without --endpoints, they may reach another cluster`;
  if (
    installation.kind !== 'container' ||
    installation.container.runtime === 'ctr' ||
    etcd.clientUrls.length > 0
  ) {
    return [note];
  }
  const { runtime, name } = installation.container;
  return [
    note,
    `  its IP address: ${renderForCaller(hostCommand(runtime, 'inspect', '-f', addressTemplate, name))}`,
  ];
}
