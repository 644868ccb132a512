import { hexId } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isRunning } from '../../triage/evidence/cluster/member-state.js';
import { formatFacts } from '../../triage/evidence/facts.js';
import { omitOtherSides } from '../../triage/evidence/split-brain/sides.js';
import { MetricsReader, probeCluster, type ReadHost, skipUnrelatedHost } from '../../triage/probe.js';
import { LocalEvidence } from '../../triage/probe-backups.js';
import { listStatusColumns, memberJson, statusRow } from '../../triage/report/member-status.js';
import {
  judgeEndpoints,
  judgeSameCluster,
  judgeSplitBrain,
  type Verdict,
} from '../../triage/single-rules.js';
import type { Command, Invocation } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { formatFlag } from '../shared/output/format.js';
import { createPrinter, type Result } from '../shared/output/printer.js';
import { linesText, write } from '../shared/output/write.js';

export const statusCommand: Command = {
  name: 'status',
  summary: "show each member's role, version, size, quota, index and lag",
  operands: '',
  flags: [formatFlag],
  exitCodes: [
    {
      code: 0,
      meaning: 'every member responds, or is unreachable from here but connected to a member that responds',
    },
    {
      code: 1,
      meaning:
        'a member does not respond, an endpoint is not a member, the cluster was replaced, or the command failed',
    },
  ],
  examples: {
    'etcdscope status': 'show the whole cluster in one table',
    'etcdscope status -w json': 'print the status as JSON; ids are hexadecimal strings',
  },
  run: (invocation) =>
    withClient(invocation, (client, { readHost }) => showStatus(client, invocation, readHost)),
};

/**
 * @returns 1 when a member did not respond, when a given endpoint does not lead to a member, or when another cluster was
 * there before
 */
export async function showStatus(
  client: EtcdClient,
  { flags, io }: Invocation,
  readHost: ReadHost | undefined,
): Promise<number> {
  const ports = {
    client,
    readHost: readHost && skipUnrelatedHost(readHost),
    signal: io.signal,
    nowMs: io.now,
  };
  const metrics = new MetricsReader(ports);
  // The members produce their metrics while this host is examined.
  let readingMetrics: Promise<unknown> | undefined;
  const onClusterProbed = (probed: ClusterEvidence): void => {
    readingMetrics = metrics.addMetrics(probed).catch(() => undefined);
  };
  const withHost = await probeCluster({ ...ports, onClusterProbed }, undefined, { split: 'always' });
  const recalled =
    readHost === undefined
      ? withHost
      : await new LocalEvidence({ environment: io.env, endpoints: client.endpoints }).add(withHost);
  await readingMetrics;
  const evidence = await metrics.addMetrics(recalled);
  // A cancelled probe says nothing about its member.
  io.signal.throwIfAborted();
  await createPrinter({ flags, io }, 'table').print(describeStatus(evidence));
  const stray = (evidence.sqlStore === undefined ? [judgeSplitBrain, judgeSameCluster, judgeEndpoints] : [])
    .flatMap((judge): readonly Verdict[] => judge(omitOtherSides(evidence)))
    .filter(({ severity }) => severity !== 'ok' && severity !== 'unknown');
  await write(
    io.stderr,
    stray.map(({ title, evidence: seen }) => `${title}: ${formatFacts(seen)}\n`).join(''),
  );
  return evidence.members.every(isRunning) && stray.length === 0 ? 0 : 1;
}

function describeStatus(evidence: ClusterEvidence): Result {
  const { clusterId, members } = evidence;
  const rows = members.map((member) => statusRow(evidence, member));
  return {
    json: () => ({
      clusterId: clusterId === undefined ? undefined : hexId(clusterId),
      members: members.map((member) => memberJson(evidence, member)),
    }),
    text: () => linesText(rows.map((row) => row.join(', '))),
    table: () => ({ columns: listStatusColumns(evidence), rows }),
  };
}
