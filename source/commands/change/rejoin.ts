import { findClusterToJoin, prepareRejoin } from '../../actions/rescue/prepare-rejoin.js';
import type { Command, FlagSpec, Invocation } from '../shared/command.js';
import { openClient } from '../shared/connection.js';
import { otherClusterFlag } from '../shared/other-cluster-flag.js';
import { withProgress } from '../shared/progress.js';
import { repeatArguments } from '../shared/repeat-arguments.js';
import { readPeerUrl } from './member.js';
import { confirmAndRunPlan, gateFlags } from './run-maintenance.js';
import { createRescuePorts, memberFlags, parseMemberFlags, withMemberClient } from './stopped-member.js';

const ownFlags: readonly FlagSpec[] = [
  ...memberFlags,
  {
    name: 'accept-loss',
    type: 'boolean',
    description:
      'join although this member has writes that the cluster lacks, as after a split brain; they stay only in the old data',
  },
  {
    ...otherClusterFlag,
    description: "join a cluster that is unrelated to this host's data and configuration",
  },
];

export const rejoinCommand: Command = {
  name: 'rejoin',
  summary:
    "join this host's stopped member to the running cluster, as after a rescue; shows a plan and asks first",
  operands: '[PEER_URL]',
  minOperands: 0,
  maxOperands: 1,
  connects: true,
  flags: [...ownFlags, ...gateFlags],
  examples: [
    { line: 'etcdscope rejoin --dry-run', does: 'show which cluster it would join, and what each side has' },
    {
      line: 'etcdscope rejoin',
      does: 'add it as a learner, and give it a data directory with which its unchanged unit or manifest joins; keep the old data',
    },
    {
      line: 'etcdscope rejoin https://10.0.0.1:2380',
      does: 'join the cluster of that member: on a host that knows none, or to choose a side of a split brain',
    },
  ],
  run: runRejoin,
};

function runRejoin(invocation: Invocation): Promise<number> {
  const { flags, operands, io } = invocation;
  const request = {
    ...parseMemberFlags(invocation),
    peerUrl: operands[0] === undefined ? undefined : readPeerUrl(operands[0]),
    acceptsLoss: flags.has('accept-loss'),
    allowsOtherCluster: flags.has(otherClusterFlag.name),
    isDryRun: flags.has('dry-run'),
    again: repeatArguments('rejoin', ownFlags, invocation),
  };
  return withMemberClient(invocation, async (anyClient, connection) => {
    const { situation, endpoints } = await withProgress(io, (task) =>
      findClusterToJoin(request, createRescuePorts(anyClient, connection, invocation, task)),
    );
    // The first client may have chosen this member's old cluster.
    const client = await openClient({ ...connection.options, endpoints, otherMembers: undefined });
    try {
      const planned = await withProgress(io, (task) =>
        prepareRejoin(situation, request, createRescuePorts(client, connection, invocation, task)),
      );
      return await confirmAndRunPlan(client, planned, connection, invocation);
    } finally {
      client.close();
    }
  });
}
