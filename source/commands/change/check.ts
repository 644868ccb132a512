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
import { write } from '../shared/output/write.js';
import { createLoadReport } from './load-report.js';
import { confirmAndRunPlan, gateFlags } from './run-maintenance.js';

/** The exit code of `triage` when it could not judge: a script must not take that for a slow cluster. */
const couldNotTest = 3;

export const checkCommand: Command = {
  name: 'check',
  summary: 'test write throughput and latency, and whether disk, network or CPU is the bottleneck',
  operands: 'perf',
  minOperands: 1,
  maxOperands: 1,
  connects: true,
  flags: [
    {
      name: 'load',
      type: 'string',
      choices: loadNames,
      description:
        'writes per second: s 150 (default), m 1000, l 8000, xl 15000; for a Kubernetes of about 50, 250, 1000 or 3000 nodes',
    },
    {
      name: 'duration',
      type: 'string',
      placeholder: 'TIME',
      description: 'duration of the test: 1s to 5m (default 60s)',
    },
    {
      name: 'prefix',
      type: 'string',
      placeholder: 'PREFIX',
      description: 'write below this prefix, which must have no keys (default /etcdscope-check-perf/)',
    },
    ...gateFlags,
  ],
  exitCodes: [
    { code: 0, meaning: 'the cluster is fast enough, or a dry run' },
    { code: 1, meaning: 'the cluster is too slow' },
    { code: couldNotTest, meaning: 'the test could not run, or was refused' },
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
  ],
  run: runCheck,
};

async function runCheck(invocation: Invocation): Promise<number> {
  const [what] = invocation.operands;
  if (what !== 'perf') {
    throw new UsageError(`check ${JSON.stringify(what)}: there is only etcdscope check perf`);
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
