import { parseGoDuration } from '../../../node-core/shared/duration.js';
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
import { writeHint } from '../shared/output/hint.js';
import { ignoreFlag } from '../shared/triage-exit-codes.js';
import { createLoadReport } from './load-report.js';
import { confirmAndRunPlan, gateFlags } from './run-maintenance.js';

/** As in `triage`, exit code 3 means that no verdict was possible. A script must not mistake it for a slow cluster. */
const couldNotTest = 3;

export const checkCommand: Command = {
  name: 'check',
  summary: 'test write speed or memory use, or check before an upgrade',
  description:
    'perf measures write throughput and latency, and finds the bottleneck. datascale measures memory use. upgrade finds what would stop an upgrade of etcd.',
  operands: 'perf | datascale | upgrade VERSION',
  flags: [
    {
      name: 'load',
      type: 'string',
      actions: ['perf', 'datascale'],
      choices: loadNames,
      synonyms: { small: 's', medium: 'm', large: 'l', xlarge: 'xl' },
      description:
        'writes per second: s 150 (default), m 1000, l 8000, xl 15000, which suit Kubernetes clusters of about 50, 250, 1000 and 3000 nodes; datascale writes 10,000, 100,000, 1 million or 3 million keys',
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
      actions: ['perf', 'datascale'],
      placeholder: 'PREFIX',
      description:
        'write below this prefix, which must have no keys (default /etcdscope-check-perf/ or /etcdscope-check-datascale/)',
    },
    {
      name: 'auto-compact',
      type: 'boolean',
      actions: ['perf', 'datascale'],
      description: 'after the test, run compact --keep 0, which shows its own plan',
    },
    {
      name: 'auto-defrag',
      type: 'boolean',
      actions: ['perf', 'datascale'],
      description: 'after the test, run defrag, which shows its own plan',
    },
    {
      name: 'all',
      type: 'boolean',
      actions: ['upgrade'],
      description: 'also list the checks that passed, one line each',
    },
    { ...ignoreFlag, actions: ['upgrade'] },
    {
      name: 'data-dir',
      type: 'string',
      placeholder: 'DIR',
      actions: ['upgrade'],
      description: "the member's data directory (default: from this host's systemd unit or manifest)",
    },
    {
      name: 'wal-dir',
      type: 'string',
      placeholder: 'DIR',
      actions: ['upgrade'],
      description: "the member's WAL directory, if it is outside --data-dir",
    },
    ...gateFlags.map((flag) =>
      flag.type === 'boolean' ? { ...flag, actions: ['perf', 'datascale'] } : flag,
    ),
  ],
  exitCodes: [
    {
      code: 0,
      meaning:
        'perf: the cluster is fast enough, or this was a dry run; upgrade: nothing on this host blocks the upgrade',
    },
    { code: 1, meaning: 'perf: the cluster is too slow; upgrade: there are warnings' },
    { code: 2, action: 'upgrade', meaning: 'something blocks the new version' },
    { code: couldNotTest, meaning: 'the check could not run, was incomplete, or was refused' },
  ],
  examples: {
    'etcdscope check perf --dry-run':
      'show what the test would write, and whether the cluster is healthy enough for it',
    'etcdscope check perf --duration 10s': 'run a short test',
    'etcdscope check upgrade 3.6':
      "find removed flags, v2 data and leftover members, without changing anything; run it as root on each member's host",
  },
  run: (invocation) => findAction(checkCommand, actions, invocation)(invocation),
};

const actions = new Map<string, Command['run']>([
  ['perf', (invocation) => runTest(testPerf, invocation)],
  [
    'datascale',
    (invocation) =>
      runTest(
        async (options) => (await import('./check-datascale.js')).runDatascale(options.load, invocation),
        invocation,
      ),
  ],
  [
    'upgrade',
    async (invocation) => (await import('../cluster/check-upgrade.js')).runCheckUpgrade(invocation),
  ],
]);

function testPerf(options: LoadOptions, invocation: Invocation): Promise<number> {
  return withClient(invocation, async (client, target) => {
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
}

/** Runs the commands of `--auto-compact` and `--auto-defrag`. stdout keeps only the result of the test. */
async function reclaimSpace(invocation: Invocation): Promise<void> {
  const { toStderr } = await import('../aliases/run-with-plan.js');
  const { flags, ...quiet } = { ...toStderr(invocation), operands: [] };
  if (flags.has('auto-compact')) {
    await (await import('./compact.js')).compactCommand.run({
      ...quiet,
      flags: new Map(flags).set('keep', '0'),
    });
  }
  if (flags.has('auto-defrag')) {
    await (await import('./defrag.js')).defragCommand.run({ ...quiet, flags });
  }
}

async function runTest(test: typeof testPerf, invocation: Invocation): Promise<number> {
  const { operands, flags } = invocation;
  if (operands.length > 1) {
    throw new UsageError(`check ${operands[0]} takes no further operand`);
  }
  const options = parseRequest(flags);
  try {
    const exitCode = await test(options, invocation);
    if (flags.has('auto-compact') || flags.has('auto-defrag')) {
      await reclaimSpace(invocation);
    }
    return exitCode;
  } catch (error) {
    if (error instanceof UsageError || invocation.io.signal.aborted) {
      throw error;
    }
    await writeHint(invocation.io, `etcdscope: ${explainError(error)}\n`);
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
