import type { MemberData } from '../../../host/member-data/member-data.js';
import type { ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { findRespondingMembers, type RespondingMember } from '../cluster/responding-members.js';
import type { ConfiguredMember } from '../configuration/member.js';

/** The version to which the operator wants to go. */
export interface Target {
  readonly minor: number;
  /** As in `3.6` or `3.6.4`. Without a patch number it means the newest patch release. */
  readonly text: string;
}

/** Everything that `check upgrade` judges. */
export interface UpgradeEvidence {
  readonly target: Target;
  /** Not known when no connection could be tried. */
  readonly cluster: ProbeResult<ClusterEvidence>;
  /** The files that start this host's member. */
  readonly setup: ProbeResult<ConfiguredMember>;
  /** The version of the program or the image that those files name. */
  readonly installedVersion: string | undefined;
  readonly data: ProbeResult<UpgradeData>;
}

export interface UpgradeData extends MemberData {
  readonly directory: string;
  /** The number of v2 requests after the snapshot on which etcd 3.6 panics, by method. */
  readonly v2Requests: ReadonlyMap<string, number>;
}

export const listResponding = ({ cluster }: Pick<UpgradeEvidence, 'cluster'>): readonly RespondingMember[] =>
  cluster.known ? findRespondingMembers(cluster.value) : [];

export const targetVersions = ['3.5', '3.6', '3.7'] as const;

/** Reads `3.6`, `v3.6.4` or an image's tag such as `3.6.4-0`. Undefined for a version that this check does not know. */
export function parseTarget(argument: string): Target | undefined {
  const [, text, minor] = /^v?(3\.(\d)(?:\.\d{1,3})?)(?:-[\w.]+)?$/u.exec(argument) ?? [];
  return text !== undefined && targetVersions.some((version) => version === `3.${minor}`)
    ? { minor: Number(minor), text }
    : undefined;
}
