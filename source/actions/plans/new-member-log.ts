import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { NewMember, Replacement } from './plan.js';

/**
 * The audit log remembers the names of new members, and which lost members they replace. After an
 * interruption the cluster does not show that: the lost member is removed, and the new member has no name
 * before it starts.
 */

/** A new member in the audit log. */
export interface RememberedMember {
  readonly member: NewMember;
  /** The member that it replaces. Undefined for a member that was only added. */
  readonly old: Replacement['old'] | undefined;
  /** Empty when they are not in the audit log. */
  readonly clientUrls: readonly string[];
}

export function replacementDetails({
  old,
  member,
  clientUrls,
}: Replacement): Readonly<Record<string, string>> {
  return {
    replaced: safeText(old.name),
    replaced_id: hexId(old.id),
    name: safeText(member.name),
    peer_url: safeText(member.peerUrls.join()),
    client_urls: safeText(clientUrls.join()),
  };
}

/** Returns the new members of a cluster that are in the audit log, the newest first. */
export function findRememberedMembers(log: string, clusterId: bigint): readonly RememberedMember[] {
  const cluster = `"cluster":"${hexId(clusterId)}"`;
  return log
    .split('\n')
    .filter((line) => line.includes(cluster) && line.includes('"peer_url"'))
    .flatMap(parseLine)
    .toReversed();
}

/** Returns nothing for a line that was cut. */
function parseLine(line: string): readonly RememberedMember[] {
  let entry: Readonly<Record<string, unknown>>;
  try {
    entry = JSON.parse(line) as typeof entry;
  } catch {
    return [];
  }
  const text = (name: string): string => {
    const value = entry[name];
    return typeof value === 'string' ? value : '';
  };
  if (text('name') === '') {
    return [];
  }
  const id = text('replaced_id');
  return [
    {
      member: { name: text('name'), peerUrls: text('peer_url').split(',') },
      old: /^[\da-f]+$/u.test(id) ? { id: BigInt(`0x${id}`), name: text('replaced') } : undefined,
      clientUrls: text('client_urls').split(',').filter(Boolean),
    },
  ];
}
