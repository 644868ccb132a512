import type { StartCause } from '../../evidence/start/cause.js';
import type { CauseId } from '../../evidence/start/cause-ids.js';
import { kernelMessages, kubeletMessages } from '../../evidence/start/messages/host.js';
import type { LinkId } from '../../result/links.js';

/** The causes that would keep any program from starting on this host. All others concern the member or its cluster. */
const hostCauseIds: readonly CauseId[] = [
  ...(Object.keys({ ...kubeletMessages, ...kernelMessages }) as CauseId[]),
  ...(['disk-full', 'read-only-directory', 'disk-error', 'out-of-memory', 'unmounted-directory'] as const),
  ...(['kubelet-down', 'image-missing', 'pod-not-created', 'stopped-repeatedly'] as const),
  ...(['unit-dependency', 'start-limit', 'cgroup-frozen', 'disk-hung'] as const),
];

export function findCauseLink({ id }: StartCause): LinkId {
  if (id === 'removed-member' || id === 'other-cluster' || id === 'not-a-member') {
    return 'membership';
  }
  if (id === 'peers-unreachable') {
    return 'peers';
  }
  return hostCauseIds.includes(id) ? 'host' : 'member';
}
