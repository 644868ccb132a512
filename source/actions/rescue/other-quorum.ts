/** Finds a cluster that the other members run. It asks their peer ports, which need no login. */

import { filterAsync } from '../../base/collections.js';
import { safeText } from '../../base/text/safe-text.js';
import { openHost } from '../../host/host-files.js';
import { scaleTimeout } from '../../host/probe-budget.js';
import { sharesUrl } from '../../triage/etcd/host.js';
import { quorumSize } from '../../triage/etcd/responding-members.js';
import { readClusterBeforeRescue } from '../../triage/host-probes/data-directories/kept-data.js';
import { readPeerCluster, readPeerTls } from '../../triage/host-probes/peers/peer-port.js';
import type { LocalMember } from './local-member.js';
import { listHostMembers, type RescuePorts } from './situation.js';

const timeoutMs = 3_000;

export const describeOtherQuorum = (rival: string): string =>
  `${safeText(rival)} runs in another cluster, and there must never be two; join that cluster with etcdscope rejoin, or stop it and run the command again`;

/**
 * Returns the name of a former member whose cluster has enough running voters for a quorum. The name is hostile text.
 * @param allowsOtherCluster true to ask only the members that the replaced data lists, as the rescue did
 */
export async function findOtherQuorum(
  member: LocalMember,
  allowsOtherCluster: boolean,
  { environment, signal }: Pick<RescuePorts, 'environment' | 'signal'>,
): Promise<string | undefined> {
  const { etcd } = member;
  const host = openHost(environment);
  const known = allowsOtherCluster
    ? ((etcd && (await readClusterBeforeRescue(host, etcd)))?.members ?? [])
    : await listHostMembers(member, { environment });
  return findQuorumAmong(known, member, { environment, signal });
}

/** Like `findOtherQuorum`, but asks only the given members. */
export async function findQuorumAmong(
  known: readonly Pick<LocalMember, 'name' | 'peerUrls'>[],
  member: Pick<LocalMember, 'etcd' | 'stored' | 'peerUrls'>,
  { environment, signal }: Pick<RescuePorts, 'environment' | 'signal'>,
): Promise<string | undefined> {
  const { etcd, stored } = member;
  const host = openHost(environment);
  const options = { tls: await readPeerTls(host, etcd), timeoutMs: scaleTimeout(timeoutMs), signal };
  const readCluster = async (urls: readonly string[]) =>
    (await Promise.all(urls.map((url) => readPeerCluster(url, options)))).find(Boolean);
  const others = known.filter(({ peerUrls }) => !sharesUrl(peerUrls, member.peerUrls));
  const names = others.map(async ({ name, peerUrls }) => {
    const { clusterId, members = [] } = (await readCluster(peerUrls)) ?? {};
    const itself =
      members.length === 1 ? members[0] : members.find((each) => sharesUrl(each.peerUrls, peerUrls));
    const isOwn =
      clusterId === stored?.clusterId && members.some((each) => sharesUrl(each.peerUrls, member.peerUrls));
    // An unrelated cluster may use the address by now.
    if (itself === undefined || isOwn || (name !== '' && itself.name !== name)) {
      return undefined;
    }
    const voters = members.filter(({ isLearner }) => !isLearner);
    const running = await filterAsync(
      voters,
      async (each) => each === itself || (await readCluster(each.peerUrls))?.clusterId === clusterId,
    );
    return running.length >= quorumSize(voters.length) ? itself.name : undefined;
  });
  const found = (await Promise.all(names)).find((name) => name !== undefined);
  signal.throwIfAborted();
  return found;
}
