import { formatCount } from '../../../base/text/quantities.js';
import { formatUser, formatWrites } from '../../../keyspace/history/timeline/describe-timeline.js';
import { formatBounds } from '../../../keyspace/history/timeline/time-bounds.js';
import type { Bypass, WritersCheck } from '../../../keyspace/history/timeline/timeline.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../evidence/kubernetes/names.js';
import { defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';

export const bypassRule = defineRule({
  id: 'bypass',
  subject: 'objects',
  section: 'objects',
  codes: {
    'api-server-bypassed': {
      severities: ['warning'],
      when: 'The WAL shows that a user other than the API server has written Kubernetes objects. Only `kube triage --since` checks this.',
    },
  },
  judge: judgeBypass,
});

const topic = 'whether any write bypassed the API server';

/** Reports clients that wrote to the registry directly. It returns nothing unless the WAL was read, as with `--since`. */
function judgeBypass({
  writers,
}: Pick<KubernetesEvidence, 'writers'>): readonly Verdict<'api-server-bypassed'>[] {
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

/** A client that borrows the API server's certificate has the same name, so the title speaks only of names. */
function reportNoBypass(writers: Checked): Verdict<'api-server-bypassed'> {
  const { unknownRevisions } = writers;
  const rest =
    unknownRevisions > 0 ? `; the WAL does not show ${formatCount(unknownRevisions, 'revision')}` : '';
  return reportOk(
    `all writes to the registry came from the API server’s user, ${formatServers(writers)}${rest}`,
  );
}

function reportBypass(bypass: Bypass, writers: Checked): Verdict<'api-server-bypassed'> {
  const { user, puts, deletions, keys, time, command } = bypass;
  const more = puts + deletions > keys.length && keys.length > 1 ? ', and others' : '';
  return {
    code: 'api-server-bypassed',
    severity: 'warning',
    title: `${formatUser(user)} wrote to the registry directly, bypassing the API server`,
    why: 'these writes skipped RBAC, admission and validation, and they are not in the Kubernetes audit log',
    evidence: `${formatWrites(bypass)}, ${puts + deletions > 1 ? 'the first ' : ''}${formatBounds(time, undefined)}: ${keys.join(', ')}${more}. The API server writes as ${formatServers(writers)}`,
    next: `check what was written, and find out ${user === '' ? 'how a client can reach etcd without a user name' : 'who holds that certificate or password'}`,
    commands: [onExamined(...command)],
  };
}
