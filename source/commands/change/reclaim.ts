import { prepareReclaim, type ReclaimOptions } from '../../actions/prepare/prepare-plan.js';
import { type Command, type Invocation, UsageError } from '../shared/command.js';
import { createPlanningPorts, parseKeepFlag } from './planning.js';
import { gateFlags, planAndRun } from './run-maintenance.js';

export const reclaimCommand: Command = {
  name: 'reclaim',
  summary: 'free space in a full or bloated database',
  description:
    'Saves a snapshot, compacts, defragments and disarms the NOSPACE alarm, in this safe order. Skips the steps that are not needed.',
  operands: '',
  flags: [
    {
      name: 'snapshot',
      type: 'string',
      placeholder: 'FILE',
      description:
        'first save a snapshot in this new file; if an interrupted run saved the file less than an hour ago, it is kept',
    },
    { name: 'no-snapshot', type: 'boolean', description: 'do not save a snapshot' },
    {
      name: 'keep',
      type: 'string',
      placeholder: 'N|AGE',
      description:
        'keep the newest N revisions, or a period such as 1h or 2d (default: 10000 revisions, or a tenth of the history if it is short or takes much space)',
    },
    ...gateFlags,
  ],
  examples: {
    'etcdscope reclaim --dry-run': 'show what fills the database, and what would be done',
    'etcdscope reclaim --snapshot before.db':
      'make a full cluster accept writes again; run it again to resume after an interruption',
  },
  run: (invocation) => {
    const options = parseRequest(invocation);
    return planAndRun(invocation, (client, target) =>
      prepareReclaim(createPlanningPorts(client, target, invocation.io), options, target.contextName),
    );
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
