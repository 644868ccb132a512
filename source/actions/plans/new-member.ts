import { defaultQuotaBytes } from '../../etcd/distributions/installation.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../triage/evidence/cluster/responding-members.js';
import type { NewMember } from './plan.js';

/** Finds the member by its peer URL, because etcd does not know its name before it has started. */
export function findNewMember({ members }: ClusterEvidence, member: Addressed): MemberEvidence | undefined {
  return members.find((each) => sharePeerUrl(each, member));
}

type Addressed = Pick<NewMember, 'peerUrls'>;

export const sharePeerUrl = (one: Addressed, other: Addressed): boolean =>
  one.peerUrls.some((url) => other.peerUrls.includes(url));

/** Returns undefined for a text that is no peer URL, such as `https://10.0.0.4:2380`. */
export function parsePeerUrl(text: string): string | undefined {
  return URL.canParse(text) && /^https?:\/\/[^/]+:\d+$/iu.test(text) ? text : undefined;
}

/** Reads peer URLs that are separated by commas. Undefined if one of them is none. */
export function parsePeerUrls(text: string): readonly string[] | undefined {
  const urls = [...new Set(text.split(','))];
  return urls.every((url) => parsePeerUrl(url) !== undefined) ? urls : undefined;
}

/** A negative `--quota-backend-bytes` turns the quota off. */
const noQuotaFlag = -1;

/**
 * Returns the `--quota-backend-bytes` of a new member: the largest quota that a member reports, unless that is etcd's
 * default. A member whose quota is smaller than the database raises NOSPACE, which stops the writes of all.
 */
export function findQuotaFlag(evidence: ClusterEvidence): number | undefined {
  const quotas = findRespondingMembers(evidence).map(({ status }) => status.quota);
  if (quotas.some(({ kind }) => kind === 'none')) {
    return noQuotaFlag;
  }
  const reported = quotas.flatMap((quota) => (quota.kind === 'reported' ? quota.bytes : []));
  if (reported.length === 0) {
    return undefined;
  }
  const largest = Math.max(...reported);
  return largest === defaultQuotaBytes ? undefined : largest;
}

/** Returns the host of a URL. */
export const hostOf = (url: string): string => /^\w+:\/\/(.+?)(?::\d+)?\/?$/u.exec(url)?.[1] ?? 'ADDRESS';

/** Works out the client URL of a new member: its own host, with the scheme and the port of the others. */
export function guessClientUrls(
  { members }: ClusterEvidence,
  [peerUrl = '']: readonly string[],
): readonly string[] {
  const host = hostOf(peerUrl);
  const likely = members
    .flatMap(({ clientUrls }) => clientUrls.slice(0, 1))
    .map((url) => url.replace(hostOf(url), () => host));
  const free = likely.find((url) => !members.some(({ clientUrls }) => clientUrls.includes(url)));
  return [free ?? `${/^\w+/u.exec(likely[0] ?? peerUrl)?.[0]}://${host}:${portOf(peerUrl) - 1}`];
}

const portOf = (url: string): number => Number(/:(\d+)\/?$/u.exec(url)?.[1] ?? 2380);

/** Reads `m4 https://10.0.0.4:2380`. Undefined for another text. */
export function parseNewMember(text: string): NewMember | undefined {
  const [name = '', url = '', ...rest] = text.trim().split(/\s+/u);
  const peerUrls = parsePeerUrls(url);
  return peerUrls === undefined || rest.length > 0 || !isMemberName(name) ? undefined : { name, peerUrls };
}

/** Commas and equals signs separate the parts of `--initial-cluster`. */
export const isMemberName = (name: string): boolean => /^[^\s=,]+$/u.test(name);
