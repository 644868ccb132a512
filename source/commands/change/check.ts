import { parseGoDuration } from '../../../node-core/ports/duration.js';
import {
  defaultLoadOptions,
  isTestDuration,
  type LoadOptions,
} from '../../actions/plans/load/load-options.js';
import { loadNames } from '../../actions/plans/load/load-size.js';
import { prepareLoad } from '../../actions/prepare/prepare-load.js';
import { explainError } from '../../base/errors/explain-error.js';
import { type Command, type FlagValues, type Invocation, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { findAction } from '../shared/find-action.js';
import { write } from '../shared/output/write.js';
import { createLoadReport } from './load-report.js';
import { confirmAndRunPlan, gateFlags } from './run-maintenance.js';

/** The exit code of `triage` when it could not judge: a script must not take that for a slow cluster. */
const couldNotTest = 3;

export const checkCommand: Command = {
  name: 'check',
  summary:
    'test write throughput and latency, and find the bottleneck; or find what would stop an upgrade of etcd',
  operands: 'perf | upgrade VERSION',
  minOperands: 1,
  maxOperands: 2,
  connects: true,
  flags: [
    {
      name: 'load',
      type: 'string',
      actions: ['perf'],
      choices: loadNames,
      description:
        'writes per second: s 150 (default), m 1000, l 8000, xl 15000; for a Kubernetes of about 50, 250, 1000 or 3000 nodes',
    },
    {
      name: 'duration',
      type: 'string',
      actions: ['perf'],
      placeholder: 'TIME',
      description: 'duration of the test: 1s to 5m (default 60s)',
    },
    {
      name: 'prefix',
      type: 'string',
      actions: ['perf'],
      placeholder: 'PREFIX',
      description: 'write below this prefix, which must have no keys (default /etcdscope-check-perf/)',
    },
    {
      name: 'all',
      type: 'boolean',
      actions: ['upgrade'],
      description: 'also list the checks that passed, one line each',
    },
    {
      name: 'data-dir',
      type: 'string',
      placeholder: 'DIR',
      actions: ['upgrade'],
      description: "the member's data directory (default: the one in this host's unit or manifest)",
    },
    {
      name: 'wal-dir',
      type: 'string',
      placeholder: 'DIR',
      actions: ['upgrade'],
      description: 'the WAL of --data-dir, if it is elsewhere',
    },
    ...gateFlags.map((flag) => (flag.type === 'boolean' ? { ...flag, actions: ['perf'] } : flag)),
  ],
  exitCodes: [
    {
      code: 0,
      meaning: 'perf: the cluster is fast enough, or a dry run; upgrade: nothing on this host stops it',
    },
    { code: 1, meaning: 'perf: the cluster is too slow; upgrade: warnings' },
    { code: 2, action: 'upgrade', meaning: 'something stops the new version' },
    { code: couldNotTest, meaning: 'the check could not run, was incomplete, or was refused' },
  ],
  examples: [
    {
      line: 'etcdscope check perf --dry-run',
      does: 'show what it writes, and whether the cluster is healthy enough',
    },
    {
      line: 'etcdscope check perf --duration 10s',
      does: 'run a short test',
    },
    {
      line: 'etcdscope check upgrade 3.6',
      does: "as root on each member's host: find removed flags, v2 data and left-over members; only reads",
    },
  ],
  run: (invocation) => findAction(checkCommand, actions, invocation)(invocation),
};

const actions = new Map<string, Command['run']>([
  ['perf', runPerf],
  [
    'upgrade',
    async (invocation) => (await import('../cluster/check-upgrade.js')).runCheckUpgrade(invocation),
  ],
]);

async function runPerf(invocation: Invocation): Promise<number> {
  if (invocation.operands.length > 1) {
    throw new UsageError('check perf takes no further operand');
  }
  const options = parseRequest(invocation.flags);
  try {
    return await withClient(invocation, async (client, target) => {
      const { io } = invocation;
      const ports = { client, signal: io.signal, readHost: target.readHost, nowMs: io.now };
      const planned = await prepareLoad(ports, options, target.contextName);
      return confirmAndRunPlan(
        client,
        planned,
        target,
        invocation,
        createLoadReport(client, target, invocation),
      );
    });
  } catch (error) {
    if (error instanceof UsageError || invocation.io.signal.aborted) {
      throw error;
    }
    await write(invocation.io.stderr, `etcdscope: ${explainError(error)}\n`);
    return couldNotTest;
  }
}

function parseRequest(flags: FlagValues): LoadOptions {
  const load = loadNames.find((name) => name === flags.get('load')) ?? defaultLoadOptions.load;
  const duration = flags.get('duration');
  const durationMs =
    typeof duration === 'string' ? (parseGoDuration(duration) ?? Number.NaN) : defaultLoadOptions.durationMs;
  if (!isTestDuration(durationMs)) {
    throw new UsageError(`--duration ${JSON.stringify(duration)}: give a time from 1s to 5m`);
  }
  const prefix = flags.get('prefix') ?? defaultLoadOptions.prefix;
  if (typeof prefix !== 'string' || prefix === '') {
    throw new UsageError('--prefix must not be empty');
  }
  return { load, durationMs, prefix };
}
