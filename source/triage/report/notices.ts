import { type ByteString, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { readEnd } from '../../base/files/read-end.js';
import { duration, formatCount, hexId, hourMs } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { selectFields } from '../../kubernetes/codec/field-selection.js';
import { type KubeMap, textAt } from '../../kubernetes/codec/tree.js';
import { readEventTimes } from '../../kubernetes/objects/tables/events.js';
import type { ClusterEvidence, MemberChange } from '../evidence/cluster/evidence.js';
import { labelOf } from '../evidence/cluster/responding-members.js';

/** Something that happened in the last hour. It holds no message of a program, because messages may quote secrets. */
export interface Notice {
  readonly atMs: number;
  readonly from: 'etcd' | 'etcdscope' | 'Kubernetes';
  readonly text: string;
}

/** The newest notices of each source are kept, up to this number. */
const noticesMax = 50;

const keepNewest = (notices: readonly Notice[], nowMs: number): readonly Notice[] =>
  notices
    .filter(({ atMs }) => atMs >= nowMs - hourMs)
    .toSorted((one, other) => one.atMs - other.atMs)
    .slice(-noticesMax);

const memberChanges: Readonly<Record<MemberChange['what'], string>> = {
  lost: 'stopped responding',
  strayed: 'responds for another cluster',
  back: 'responds again',
  added: 'was added',
  started: 'has started',
  removed: 'was removed',
};

/** The changes that triage saw while it ran. */
export function listSeenChanges(evidence: ClusterEvidence): readonly Notice[] {
  const { leaderChanges, memberChanges: changes } = evidence.history;
  return [
    ...leaderChanges.map(({ atMs, from, to }) => ({
      atMs,
      from: 'etcd' as const,
      text: `leadership moved from ${labelOf(evidence, from)} to ${labelOf(evidence, to)}`,
    })),
    ...changes.map(({ atMs, id, name, what }) => ({
      atMs,
      from: 'etcd' as const,
      text: `${name === '' ? hexId(id) : safeText(name)} ${memberChanges[what]}`,
    })),
  ];
}

/** The end of the audit log that is read: more than a thousand lines. */
const auditBytesMax = 512 * 1024;

/** The changes that etcdscope made to this cluster from this host. Empty when there is no audit log. */
export async function readAuditNotices(
  path: string,
  clusterId: bigint | undefined,
  nowMs: number,
): Promise<readonly Notice[]> {
  const lines = (await readEnd(path, auditBytesMax)).split('\n');
  const notices = lines.flatMap((line) => describeAuditLine(line, clusterId) ?? []);
  return keepNewest(notices, nowMs);
}

/** Takes only fields that cannot hold a key or a value. */
function describeAuditLine(line: string, clusterId: bigint | undefined): Notice | undefined {
  const entry = parseEntry(line);
  const field = (name: string): string => {
    const value = entry[name];
    return typeof value === 'string' ? safeText(value) : '';
  };
  const action = field('action');
  if (action === '' || action === 'confirm' || field('cluster') !== hexId(clusterId ?? 0n)) {
    return undefined;
  }
  const tookMs = entry['duration_ms'];
  const what = [action, field('member')].filter((part) => part !== '').join(' ');
  const took = typeof tookMs === 'number' ? ` after ${duration(tookMs)}` : '';
  return { atMs: Date.parse(field('time')), from: 'etcdscope', text: `${what}: ${field('outcome')}${took}` };
}

function parseEntry(line: string): Readonly<Record<string, unknown>> {
  try {
    const parsed: unknown = JSON.parse(line);
    return typeof parsed === 'object' && parsed !== null ? { ...parsed } : {};
  } catch {
    // The first line may be cut.
    return {};
  }
}

/** Kubernetes keeps events for an hour. This many are read, about a megabyte. */
const eventsMax = 1_000;

const eventFields = selectFields([
  'involvedObject',
  'type',
  'reason',
  'firstTimestamp',
  'lastTimestamp',
  'eventTime',
  'count',
  'series',
]);

/** Warnings about the parts of Kubernetes. Rejects with an EtcdError. */
export async function readEventNotices(
  { kv }: Pick<EtcdClient, 'kv'>,
  registryRoot: ByteString,
  signal: AbortSignal,
  nowMs: number,
): Promise<readonly Notice[]> {
  const prefix = `${registryRoot}events/kube-system/`;
  const range = { key: rangeStart(prefix), rangeEnd: rangeEnd(prefixEnd(prefix)) };
  const { kvs } = await kv.range({ ...range, limit: eventsMax, serializable: true }, { signal });
  const notices = kvs.flatMap(({ value }) => {
    const described = describeValue(value, eventFields);
    return described.kind === 'object' ? (describeEvent(described.tree) ?? []) : [];
  });
  return keepNewest(notices, nowMs);
}

function describeEvent(event: KubeMap): Notice | undefined {
  if (textAt(event, 'type') !== 'Warning') {
    return undefined;
  }
  const { last, count } = readEventTimes(event);
  const [kind, name] = [textAt(event, 'involvedObject', 'kind'), textAt(event, 'involvedObject', 'name')];
  const times = count > 1 ? `, ${formatCount(count, 'time')}` : '';
  return {
    atMs: Date.parse(last),
    from: 'Kubernetes',
    text: safeText(`${kind} ${name}: ${textAt(event, 'reason')}${times}`),
  };
}
