/** The members side by side: the settings that their ports show, and the settings in which they differ. */

import { compareVersions } from '../../../../node-core/shared/etcd-version.js';
import { cacheLast } from '../../../base/cache-last.js';
import { type Group, listGroups } from '../../../base/collections.js';
import { byteSize } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { findValue } from '../../../host/probe-result.js';
import { findLocal, findMemberOnHost } from '../host/own-member.js';
import type { PeerSettings } from '../peers/evidence.js';
import { findPeerRow, findPeerTable } from '../peers/responses.js';
import type { CertificateEvidence } from './certificate.js';
import type { ClusterEvidence, MemberEvidence } from './evidence.js';
import { listStatuses } from './responding-members.js';
import { findOwnQuota } from './storage.js';

export type SettingId = keyof typeof readers;

/** A safe text for each member, in the order of the evidence. Undefined where the setting is unknown or does not apply. */
type Column = readonly (string | undefined)[];

const readers = {
  version: (evidence) => evidence.members.map((member) => findVersion(evidence, member)),
  quota: ({ members }) => describeQuotas(members),
  'client-scheme': ({ members }) => members.map(({ clientUrls }) => describeSchemes(clientUrls)),
  'peer-scheme': ({ members }) => members.map(({ peerUrls }) => describeSchemes(peerUrls)),
  'client-issuer': ({ members }) => describeIssuers(members.map(({ certificate }) => findValue(certificate))),
  'peer-issuer': (evidence) =>
    describeIssuers(evidence.members.map((member) => findPeerSettings(evidence, member)?.certificate)),
} as const satisfies Record<string, (evidence: ClusterEvidence) => Column>;

export interface Difference {
  readonly setting: SettingId;
  /** The members that share a value. The largest group comes last. */
  readonly groups: readonly { readonly value: string; readonly members: Group<MemberEvidence> }[];
}

/** Empty behind a proxy, where each status may come from another member. */
export const listDifferences = cacheLast((evidence: ClusterEvidence): readonly Difference[] => {
  const settings = evidence.isProxied === true ? [] : (Object.keys(readers) as SettingId[]);
  return settings.flatMap((setting) => {
    const column: Column = readers[setting](evidence);
    const findCell = (member: MemberEvidence) => column[evidence.members.indexOf(member)];
    const groups = listGroups(evidence.members.filter(findCell), findCell)
      .map((members) => ({ value: findCell(members[0]) ?? '', members }))
      .toSorted((one, other) => one.members.length - other.members.length);
    return groups.length > 1 ? [{ setting, groups }] : [];
  });
});

export const findDifference = (evidence: ClusterEvidence, id: SettingId): Difference | undefined =>
  listDifferences(evidence).find(({ setting }) => setting === id);

/** Undefined if that setting of the member is unknown. */
export const findSettingValue = ({ groups }: Difference, { id }: MemberEvidence): string | undefined =>
  groups.find(({ members }) => members.some((each) => each.id === id))?.value;

const findPeerSettings = (evidence: ClusterEvidence, member: MemberEvidence): PeerSettings | undefined =>
  member === findMemberOnHost(evidence) ? findPeerTable(evidence)?.own : findPeerRow(evidence, member);

/** The version that a member runs, from its status or else from its peer port. */
export function findVersion(evidence: ClusterEvidence, member: MemberEvidence): string | undefined {
  const version = findValue(member.status)?.version ?? findPeerSettings(evidence, member)?.versions?.server;
  return version && safeText(version);
}

/** The newest minor version on which the members have agreed, such as `3.5`. */
export const findClusterVersion = (evidence: ClusterEvidence): string | undefined =>
  evidence.members
    .flatMap(
      (member) =>
        findValue(member.metrics)?.readings.at(-1)?.clusterVersion ??
        findPeerSettings(evidence, member)?.versions?.cluster ??
        [],
    )
    .toSorted(compareVersions)
    .at(-1);

/** The target of the downgrade that is enabled, such as `3.5.0`. With etcd 3.5, only a member's host shows it. */
export const findDowngradeTarget = (evidence: ClusterEvidence): string | undefined =>
  listStatuses(evidence).find(({ downgradeTo }) => downgradeTo !== undefined)?.downgradeTo ??
  findLocal(evidence)?.storedDowngradeTo;

/** Rounds the sizes, so that 8 GB and 8 GiB differ, but two numbers that mean the same size do not. */
const describeQuotas = (members: readonly MemberEvidence[]): Column =>
  members.map(({ status }) => {
    const quota = status.known ? findOwnQuota(status.value) : undefined;
    return typeof quota === 'number' ? byteSize(quota) : quota;
  });

/** A loopback URL next to other URLs serves only the tools on that host. */
function describeSchemes(urls: readonly string[]): string | undefined {
  const reachable = urls.every(isLoopbackUrl) ? urls : urls.filter((url) => !isLoopbackUrl(url));
  const schemes = ['http', 'https'].filter((scheme) => reachable.some((url) => url.startsWith(`${scheme}:`)));
  return schemes.length === 0 ? undefined : schemes.join('+');
}

/** Adds the start of the key id if two CAs have the same name, as each CA of kubeadm has. */
export function describeIssuers(certificates: readonly (CertificateEvidence | undefined)[]): Column {
  return certificates.map((certificate) => {
    const { subject, issuer, issuerKey } = certificate ?? {};
    if (issuer === undefined) {
      return undefined;
    }
    if (issuer === subject) {
      return 'self-signed';
    }
    const keys = certificates.filter((each) => each?.issuer === issuer).map((each) => each?.issuerKey);
    const isAmbiguous = !keys.includes(undefined) && new Set(keys).size > 1;
    return safeText(isAmbiguous ? `${issuer} (key ${issuerKey?.slice(0, 8)})` : issuer);
  });
}
