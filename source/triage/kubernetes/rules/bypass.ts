import { formatCount } from '../../../base/text/quantities.js';
import { formatUser, formatWrites } from '../../../keyspace/history/timeline/describe-timeline.js';
import { formatBounds } from '../../../keyspace/history/timeline/time-bounds.js';
import type { Bypass, WritersCheck } from '../../../keyspace/history/timeline/timeline.js';
import { reportOk, reportUnknown, type Verdict, wholeCluster } from '../../finding.js';
import { etcdscopeCommand } from '../../typed-command.js';
import type { KubernetesEvidence } from '../evidence.js';
import { formatNames } from '../finding.js';

const topic = 'whether anybody wrote past the API server';

/** Says who wrote to the registry directly. It says nothing unless somebody has asked for the past. */
export function judgeBypass({ writers }: Pick<KubernetesEvidence, 'writers'>): readonly Verdict[] {
  if (writers === undefined) {
    return [];
  }
  if (writers.kind === 'unknown') {
    return [reportUnknown(topic, writers.reason)];
  }
  return writers.bypasses.length > 0
    ? writers.bypasses.map((bypass) => reportBypass(bypass, writers))
    : [reportNoBypass(writers)];
}

type Checked = Extract<WritersCheck, { kind: 'checked' }>;

const formatServers = ({ apiServers }: Checked): string => formatNames(apiServers.map(formatUser));

/** Whoever borrows the API server's certificate has its name, so this speaks of names only. */
function reportNoBypass(writers: Checked): Verdict {
  const { unknownRevisions } = writers;
  const rest =
    unknownRevisions > 0 ? `; the log does not show ${formatCount(unknownRevisions, 'revision')}` : '';
  return reportOk(`writes to the registry have only the API server’s name, ${formatServers(writers)}${rest}`);
}

function reportBypass(bypass: Bypass, writers: Checked): Verdict {
  const { user, puts, deletions, keys, time, command } = bypass;
  const more = puts + deletions > keys.length && keys.length > 1 ? ', and others' : '';
  return {
    severity: 'warning',
    subject: wholeCluster,
    title: `${formatUser(user)} wrote to the registry past the API server`,
    why: 'no RBAC, admission or validation has checked these writes, and Kubernetes’ audit log lacks them',
    evidence: `${formatWrites(bypass)}, ${puts + deletions > 1 ? 'the first ' : ''}${formatBounds(time, undefined)}: ${keys.join(', ')}${more}. The API server writes as ${formatServers(writers)}`,
    next: `see what was written, and ${user === '' ? 'how a client reaches etcd without a name' : 'who holds that certificate or password'}`,
    commands: [etcdscopeCommand(...command)],
  };
}
