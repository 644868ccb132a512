import { type CompactTarget, parseCompactTarget } from '../../actions/plans/compact-target.js';
import type { HistoryPorts } from '../../actions/prepare/prepare-plan.js';
import { explainAmbiguousAge } from '../../base/text/parse-age.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { LocalEvidence } from '../../triage/probe-backups.js';
import { type CommandIo, type FlagValues, UsageError } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';

/** The I/O of a plan that drops history. */
export function createPlanningPorts(
  client: EtcdClient,
  { readHost, registryRoot }: ConnectionTarget,
  io: CommandIo,
): HistoryPorts {
  return {
    client,
    signal: io.signal,
    nowMs: io.now,
    readHost,
    clock: [],
    addBackups: (evidence) =>
      new LocalEvidence({ environment: io.env, endpoints: client.endpoints }).add(evidence),
    registryRoots: likelyRoots(registryRoot),
    reads: createPacedReads(client, io),
  };
}

/** Reads `--keep 10000` or `--keep 1h`. Undefined without the flag. @throws UsageError */
export function parseKeepFlag(flags: FlagValues): CompactTarget | undefined {
  const text = flags.get('keep');
  if (typeof text !== 'string') {
    return undefined;
  }
  const parsed = parseCompactTarget(`keep ${text}`);
  if (parsed.kind === 'refused') {
    throw new UsageError(
      `--keep ${JSON.stringify(text)}: ${explainAmbiguousAge(text) ?? 'give a number of revisions or a time, such as 10000 or 1h'}`,
    );
  }
  return parsed.target;
}
