import { planDefragment } from '../../actions/plans/defragment-plan.js';
import type { PlanResult } from '../../actions/plans/plan.js';
import { collectHostEvidence } from '../../actions/prepare/prepare-plan.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { type Command, type Invocation, parseTextFlag, UsageError } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { findMember } from './find-member.js';
import { gateFlags, planAndRun } from './run-maintenance.js';

export const defragCommand: Command = {
  name: 'defrag',
  aliases: ['defragment'],
  summary: "shrink the members' database files",
  description: 'Defragments one member at a time: the followers first, and the leader last.',
  operands: '[MEMBER...]',
  flags: [
    {
      name: 'cluster',
      type: 'boolean',
      description: 'defragment all members; this is the default without MEMBER',
    },
    {
      name: 'data-dir',
      type: 'string',
      placeholder: 'DIR',
      description: 'defragment the data directory of a stopped member, as etcdutl does',
    },
    ...gateFlags,
  ],
  examples: {
    'etcdscope defrag --dry-run':
      'show the order of the members, how long each member pauses, and how much space is freed',
    'etcdscope defrag m1': 'defragment one member, by name or id',
  },
  run: async (invocation) => {
    const { operands, flags } = invocation;
    const directory = parseTextFlag(flags, 'data-dir');
    if ([operands.length > 0, flags.has('cluster'), directory !== undefined].filter(Boolean).length > 1) {
      throw new UsageError('use only one of MEMBER, --cluster and --data-dir');
    }
    return directory === undefined
      ? planAndRun(invocation, (client, target) => planMembers(client, target, invocation))
      : (await import('./defrag-file.js')).defragFile(directory, invocation);
  },
};

async function planMembers(
  client: EtcdClient,
  target: ConnectionTarget,
  { operands, io }: Invocation,
): Promise<PlanResult> {
  const [limits, evidence] = await Promise.all([
    client.auth.limits(),
    collectHostEvidence({ client, nowMs: io.now, signal: io.signal, readHost: target.readHost }),
  ]);
  const members =
    operands.length === 0
      ? 'all'
      : new Set(operands.flatMap((argument) => findMember(evidence, argument).id ?? []));
  return planDefragment({ evidence, contextName: target.contextName, limits }, members);
}
