import { prepareReclaim, type ReclaimOptions } from '../../actions/prepare/prepare-plan.js';
import { type Command, type Invocation, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { createPlanningPorts, parseKeepFlag } from './planning.js';
import { confirmAndRunPlan, gateFlags } from './run-maintenance.js';

export const reclaimCommand: Command = {
  name: 'reclaim',
  summary: 'free space in the safe order: snapshot, compact, defragment, disarm NOSPACE; only what is needed',
  operands: '',
  minOperands: 0,
  maxOperands: 0,
  connects: true,
  flags: [
    {
      name: 'snapshot',
      type: 'string',
      placeholder: 'FILE',
      description:
        'save a snapshot in this new file first; one that an interrupted run saved less than an hour ago is kept',
    },
    { name: 'no-snapshot', type: 'boolean', description: 'save no snapshot' },
    {
      name: 'keep',
      type: 'string',
      placeholder: 'N|AGE',
      description:
        'keep the newest N revisions, or those of the last 1h or 2d (default 10000, or a tenth of a short or large history)',
    },
    ...gateFlags,
  ],
  examples: [
    { line: 'etcdscope reclaim --dry-run', does: 'show what fills the database, and what would be done' },
    {
      line: 'etcdscope reclaim --snapshot before.db',
      does: 'make a full cluster accept writes again; run it again to resume after an interruption',
    },
  ],
  run: (invocation) => {
    const options = parseRequest(invocation);
    return withClient(invocation, async (client, target) => {
      const ports = createPlanningPorts(client, target, invocation.io);
      const planned = await prepareReclaim(ports, options, target.contextName);
      return confirmAndRunPlan(client, planned, target, invocation);
    });
  },
};

function parseRequest({ flags }: Invocation): ReclaimOptions {
  const path = flags.get('snapshot');
  const isChosen = typeof path === 'string' && path !== '';
  if (isChosen === flags.has('no-snapshot') && (isChosen || !flags.has('dry-run'))) {
    throw new UsageError('give either --snapshot FILE or --no-snapshot');
  }
  return { target: parseKeepFlag(flags), snapshotPath: isChosen ? path : undefined };
}
