import { addPlanAgain } from '../../actions/plans/plan.js';
import { findClusterToJoin, prepareRejoin } from '../../actions/rescue/prepare-rejoin.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import type { Command, FlagSpec, Invocation } from '../shared/command.js';
import { openClient } from '../shared/connection.js';
import { otherClusterFlag } from '../shared/other-cluster-flag.js';
import { withProgress } from '../shared/progress.js';
import { repeatArguments } from '../shared/repeat-arguments.js';
import { readPeerUrl } from './member.js';
import { confirmAndRunPlan, hostGateFlags } from './run-maintenance.js';
import { createRescuePorts, memberFlags, parseMemberFlags, withMemberClient } from './stopped-member.js';

const ownFlags: readonly FlagSpec[] = [
  ...memberFlags,
  {
    name: 'accept-loss',
    type: 'boolean',
    description:
      'join even if this member has writes that the cluster lacks, as after a split brain; these writes then remain only in the old data directory',
  },
  {
    name: 'allow-intact-data',
    type: 'boolean',
    description:
      'join again although the data has no damage, for example if etcd has restarted on a disk that was reverted to an earlier state',
  },
  {
    ...otherClusterFlag,
    description: "join a cluster that is unrelated to this host's data and configuration",
  },
];

export const rejoinCommand: Command = {
  name: 'rejoin',
  summary: "join this host's stopped member to the running cluster",
  description: 'Use it on the other hosts after a rescue. Shows a plan and asks for confirmation.',
  operands: '[PEER_URL]',
  flags: [...ownFlags, ...hostGateFlags],
  examples: {
    'etcdscope rejoin --dry-run': 'show which cluster the member would join, and what data each side has',
    'etcdscope rejoin':
      'add the member as a learner, and create a data directory that joins without changes to its unit or manifest; the old data is kept',
    'etcdscope rejoin https://10.0.0.1:2380':
      'join the cluster of the member at this peer URL: use it if this host knows no cluster, or to choose a side after a split brain',
  },
  run: runRejoin,
};

function runRejoin(invocation: Invocation): Promise<number> {
  const { flags, operands, io } = invocation;
  const request = {
    ...parseMemberFlags(invocation),
    peerUrl: operands[0] === undefined ? undefined : readPeerUrl(operands[0]),
    acceptsLoss: flags.has('accept-loss'),
    allowsIntactData: flags.has('allow-intact-data'),
    allowsOtherCluster: flags.has(otherClusterFlag.name),
    isDryRun: flags.has('dry-run'),
    again: repeatArguments('rejoin', ownFlags, invocation),
  };
  return withMemberClient(invocation, async (anyClient, connection) => {
    const createPorts = (client: EtcdClient, task: Task) =>
      createRescuePorts(client, connection, invocation, task);
    const findCluster = (task: Task) => findClusterToJoin(request, createPorts(anyClient, task));
    const { situation, endpoints } = await withProgress(io, findCluster);
    // The first client may have chosen this member's old cluster.
    const client = await openClient({ ...connection.options, endpoints, otherMembers: undefined });
    const checked = { fingerprint: '' };
    try {
      const planned = await withProgress(io, (task) =>
        prepareRejoin(situation, request, createPorts(client, task), checked),
      );
      const planAgain = async (task: Task) => {
        const now = await findCluster(task);
        return prepareRejoin(now.situation, request, createPorts(client, task), checked);
      };
      return await confirmAndRunPlan(client, addPlanAgain(planned, planAgain), connection, invocation);
    } finally {
      client.close();
    }
  });
}
