import { type CompactTarget, parseCompactTarget } from '../../actions/plans/compact-target.js';
import { prepareCompact } from '../../actions/prepare/prepare-plan.js';
import { type Command, type Invocation, UsageError } from '../shared/command.js';
import { createPlanningPorts, parseKeepFlag } from './planning.js';
import { gateFlags, planAndRun } from './run-maintenance.js';

export const compactCommand: Command = {
  name: 'compact',
  aliases: ['compaction'],
  summary: 'remove the history before a revision',
  description: 'Shows a plan and asks for confirmation.',
  operands: '[REVISION]',
  flags: [
    {
      name: 'keep',
      type: 'string',
      placeholder: 'N|AGE',
      description:
        'instead of REVISION: keep the newest N revisions, or a period such as 1h or 2d; times are estimated from Kubernetes Leases and Events',
    },
    {
      name: 'physical',
      type: 'boolean',
      description:
        'wait until the history is removed; accepted for compatibility with etcdctl, and always on',
    },
    ...gateFlags,
  ],
  examples: {
    'etcdscope compact --keep 10000 --dry-run': 'show what would be removed',
    'etcdscope compact --keep 1h': 'remove the history that is older than an hour',
    'etcdscope compact 29253000': 'remove the history before revision 29,253,000',
  },
  run: (invocation) => {
    const target = parseTarget(invocation);
    return planAndRun(invocation, (client, cluster) =>
      prepareCompact(createPlanningPorts(client, cluster, invocation.io), target, cluster.contextName),
    );
  },
};

function parseTarget({ operands, flags }: Invocation): CompactTarget {
  const [operand] = operands;
  if (flags.has('keep') === (operand !== undefined)) {
    throw new UsageError('give either REVISION or --keep N');
  }
  if (operand === undefined) {
    return parseKeepFlag(flags) ?? { kind: 'keep', revisions: 0 };
  }
  const parsed = parseCompactTarget(operand);
  if (parsed.kind === 'refused') {
    throw new UsageError(parsed.reason);
  }
  return parsed.target;
}
