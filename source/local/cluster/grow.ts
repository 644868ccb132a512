import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findFreePorts } from '../free-port.js';
import type { LocalCluster } from './cluster.js';
import { localUrl } from './member-process.js';
import { retryUntilAccepted, waitUntilServing } from './retry.js';

export function chooseMemberName(members: readonly { readonly name: string }[]): string {
  let number = members.length + 1;
  while (members.some(({ name }) => name === `local${number}`)) {
    number += 1;
  }
  return `local${number}`;
}

/**
 * Adds members to a temporary cluster until it has `count`.
 * @param signal stops it between two members, so that no member is left half joined
 */
export async function growCluster(
  cluster: LocalCluster,
  client: EtcdClient,
  count: number,
  signal: AbortSignal,
): Promise<void> {
  if (!cluster.isTemporary) {
    throw new ExpectedError('A drill adds no members to a cluster that keeps its data.');
  }
  const { members } = await retryUntilAccepted(() => client.cluster.memberList());
  const isOwn = ({ name }: { readonly name: string }) => cluster.members.some((each) => each.name === name);
  if (!members.every((member) => isOwn(member) && !member.isLearner)) {
    throw new ExpectedError(
      'The cluster has a learner, or a member that this program did not start. Remove it in Actions first.',
    );
  }
  await cluster.members[0]?.openPeerPort();
  while (cluster.members.length < count && !signal.aborted) {
    await addVoter(cluster, client);
  }
  // The client fails over only to members that it has seen in a member list.
  await retryUntilAccepted(() => client.cluster.memberList());
}

/** The member joins as a learner, so a failed start does not cost the quorum. */
async function addVoter(cluster: LocalCluster, client: EtcdClient): Promise<void> {
  await waitUntilServing(client, cluster.clientUrls);
  const name = chooseMemberName(cluster.members);
  const [peerPort = 0] = await findFreePorts(1);
  const peerUrl = localUrl(peerPort);
  // A request that timed out may have been applied, so each attempt reads the list first.
  const findListed = async () =>
    (await client.cluster.memberList()).members.find(({ peerURLs }) => peerURLs.includes(peerUrl));
  const { id = 0n } =
    (await retryUntilAccepted(
      async () =>
        (await findListed()) ??
        (
          await client.cluster.memberAdd({ peerURLs: [peerUrl], isLearner: true })
        ).member,
    )) ?? {};
  try {
    await cluster.add(name, peerPort);
  } catch (error) {
    // The operator needs the reason for the failed start. A learner that stays makes the next attempt refuse.
    await client.cluster.memberRemove(id).catch(() => undefined);
    throw error;
  }
  await retryUntilAccepted(async () => {
    if ((await findListed())?.isLearner === true) {
      await client.cluster.memberPromote(id);
    }
  });
}
