import { resolve } from 'node:path';
import { explainError } from '../../base/errors/explain-error.js';
import { formatList } from '../../base/text/format-list.js';
import { formatCount } from '../../base/text/quantities.js';
import { refuseSqlStore } from '../../etcd/client/capabilities.js';
import { ConnectionError } from '../../etcd/connect/connection-error.js';
import { openHost } from '../../host/host-files.js';
import { buildProbeFailure, type ProbeResult } from '../../host/probe-result.js';
import { readCallerFlags, renderForCaller } from '../../messages/caller.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import { onExamined } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { parseTarget, targetVersions } from '../../triage/evidence/upgrade/evidence.js';
import { examineUpgrade } from '../../triage/examine-upgrade.js';
import { probeCluster } from '../../triage/probe.js';
import { joinUnknown } from '../../triage/result/finding.js';
import { isPassed } from '../../triage/result/passed-checks.js';
import { exitCodes, type Severity } from '../../triage/result/severity.js';
import { type Invocation, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { readIgnoredNames } from '../shared/ignored-findings.js';
import { describeFindings, findingText, formatCounts, listNotIgnored } from '../shared/output/findings.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { withProgress } from '../shared/progress.js';

export async function runCheckUpgrade(invocation: Invocation): Promise<number> {
  const { flags, io, operands } = invocation;
  const target = parseTarget(operands[1] ?? '');
  if (target === undefined) {
    throw new UsageError(
      `name the new version, as in ${renderForCaller(onExamined('check', 'upgrade', '3.6'))}; it knows ${formatList(targetVersions)}`,
    );
  }
  const [dataDirectory, walDirectory] = (['data-dir', 'wal-dir'] as const).map((name) => {
    const path = flags.get(name);
    return typeof path === 'string' ? resolve(path) : undefined;
  });
  if (walDirectory !== undefined && dataDirectory === undefined) {
    throw new UsageError('--wal-dir needs --data-dir');
  }
  const ignored = await readIgnoredNames(invocation);
  const startMs = io.now();
  const { cluster, commandFlags } = await tryCluster(invocation);
  if (cluster.known && dataDirectory === undefined) {
    refuseSqlStore(cluster.value.sqlStore, 'check upgrade');
  }
  const inputs = {
    host: openHost(io.env),
    target,
    cluster,
    directories: { dataDirectory, walDirectory },
    nowMs: startMs,
  };
  const { findings, verdict } = await withProgress(io, (task) =>
    examineUpgrade({ ...inputs, ...task }, ignored),
  );
  const passed = invocation.flags.has('all') ? [] : findings.filter(isPassed);
  const lines = [
    describeVerdict(verdict, target.text),
    formatCounts(findings, io.now() - startMs),
    ...joinUnknown(findings.filter((finding) => !passed.includes(finding))).map((finding) =>
      findingText(finding, commandFlags, io.stdout.columns),
    ),
    ...listNotIgnored(findings, ignored),
    ...(passed.length === 0 ? [] : [`● ${formatCount(passed.length, 'check')} passed (--all shows each)`]),
  ];
  await createPrinter(invocation).print({
    ...describeFindings(findings, verdict, commandFlags),
    text: () => linesText(lines),
  });
  return exitCodes[verdict];
}

/** This host's files are checked even if no connection can be made. */
async function tryCluster(
  invocation: Invocation,
): Promise<{ readonly cluster: ProbeResult<ClusterEvidence>; readonly commandFlags: CommandFlags }> {
  const { now, signal } = invocation.io;
  try {
    return await withClient(invocation, async (client, { readHost, commandFlags }) => {
      const value = await probeCluster({ client, readHost, nowMs: now, signal }, undefined, {
        split: 'always',
      });
      return { cluster: { known: true, value }, commandFlags };
    });
  } catch (error) {
    if (error instanceof UsageError || signal.aborted) {
      throw error;
    }
    const message = error instanceof ConnectionError ? error.messageWithoutAdvice : explainError(error);
    const [reason = ''] = message.split('\n', 1);
    return { cluster: buildProbeFailure('failed', reason), commandFlags: readCallerFlags() };
  }
}

const describeVerdict = (verdict: Severity, version: string): string =>
  ({
    critical: `Do not upgrade to etcd ${version} yet.`,
    unknown: `The upgrade to etcd ${version} could not be checked completely.`,
    warning: `Nothing on this host stops etcd ${version}, but read the warnings first.`,
    ok: `Nothing on this host stops etcd ${version}.`,
  })[verdict];
