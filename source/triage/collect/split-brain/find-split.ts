/** Looks for other clusters that present or former members run. */

import type { EtcdClient } from '../../../etcd/client/api.js';
import { captureResult } from '../../../etcd/client/capture-result.js';
import { createEtcdClient } from '../../../etcd/client/client.js';
import { systemEnvironment } from '../../../etcd/client/environment.js';
import { readPeerTls } from '../../../etcd/client/peer-port.js';
import { findProbeKey } from '../../../etcd/client/probe-key.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import { readHostData } from '../../../etcd/connect/members/read-members.js';
import { type ConnectOptions, usesVerifiedTls } from '../../../etcd/connect/options.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { readClusterBeforeRescue } from '../../../etcd/files/kept-data.js';
import { readRescues } from '../../../etcd/identity/rescue-record.js';
import type { HostFiles } from '../../../host/host-files.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { buildProbeFailure, findValue, type ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { isInState } from '../../evidence/cluster/member-state.js';
import {
  changeLocal,
  findHostEtcd,
  findLocal,
  findLocalOf,
  findMemberOnHost,
} from '../../evidence/host/own-member.js';
import type { SplitEvidence } from '../../evidence/split-brain/evidence.js';
import { isClusterResponding, listSplitCandidates } from '../../evidence/split-brain/sides.js';
import { createTimeoutSignal } from '../requests.js';
import { findFormerMembers } from './former-members.js';
import {
  collectResponses,
  type MemberResponse,
  type ProbePorts,
  probeFormerMember,
  probeMember,
} from './probe-member.js';

interface SplitSearch extends Pick<ProbePorts, 'signal' | 'nowMs'> {
  readonly host: HostFiles;
  readonly options: ConnectOptions;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** Sends no request unless there are former members, or members that may run in another cluster. */
export async function findSplit(evidence: ClusterEvidence, search: SplitSearch): Promise<SplitEvidence> {
  if (!isClusterResponding(evidence)) {
    return searchFromData(evidence, search);
  }
  const { host, environment } = search;
  const etcd = findHostEtcd(evidence);
  const rescues = await readRescues(environment);
  const { former = [], earlier } =
    etcd === undefined ? {} : await findFormerMembers(evidence, { host, etcd, environment, rescues });
  const suspects = [...listSplitCandidates(evidence), ...evidence.members.filter(isUnreadable)];
  const clients: EtcdClient[] = [];
  const ports: ProbePorts = {
    ...search,
    peerTls: etcd && (await readPeerTls(host, etcd)),
    async connect(endpoint) {
      const opened = await openClient(endpoint, search, evidence);
      clients.push(...(opened.known ? [opened.value] : []));
      return opened;
    },
  };
  const probe = (member: MemberEvidence) => probeMember(addReachableUrls(member, evidence), ports);
  try {
    const found = await collectResponses([
      ...suspects.map(probe),
      ...former.map((each) => probeFormerMember(each, ports)),
    ]);
    if (found.every((each) => isListedMember(each, evidence)) && listSplitCandidates(evidence).length === 0) {
      return { rivals: [] };
    }
    const responding = evidence.members.filter(({ status }) => status.known);
    const all = [
      ...found,
      ...(await collectResponses(responding.filter((each) => !suspects.includes(each)).map(probe))),
    ];
    const { id } = responding.find((each) => each === findMemberOnHost(evidence)) ?? responding[0] ?? {};
    const own = all.find(({ asked, clusterId }) => asked.id === id && clusterId === evidence.clusterId);
    const { compareSides } = await import('./compare-sides.js');
    return own === undefined
      ? await searchFromData(evidence, search)
      : await compareSides(own, all, { ...search, rescues, earlier });
  } finally {
    for (const client of clients) {
      client.close();
    }
  }
}

/** Without a response of the own side, this host's data says which cluster is the own cluster. */
async function searchFromData(evidence: ClusterEvidence, search: SplitSearch): Promise<SplitEvidence> {
  const { host, environment } = search;
  const etcd = findHostEtcd(evidence);
  const stored = etcd && findValue(findLocal(evidence)?.stored ?? (await readHostData(host, etcd)));
  if (etcd === undefined || stored?.clusterId === undefined) {
    return { rivals: [] };
  }
  const membersBeforeRescue = (await readClusterBeforeRescue(host, etcd))?.members;
  const { former, ofBackup } = await findFormerMembers(
    changeLocal({ ...evidence, clusterId: stored.clusterId }, { membersBeforeRescue }),
    { host, etcd, environment, rescues: await readRescues(environment) },
  );
  const running = evidence.members.filter(
    (each) => each !== findMemberOnHost(evidence) && hasResponded(each),
  );
  const { findRivalsOfData } = await import('./rivals-of-data.js');
  const ports = { ...search, peerTls: await readPeerTls(host, etcd) };
  return findRivalsOfData(stored, { members: [...running, ...former], ofBackup }, ports);
}

const hasResponded = (member: MemberEvidence): boolean =>
  isInState(member, 'responding', 'not-permitted', 'other-cluster');

const isListedMember = ({ clusterId, itself, members }: MemberResponse, evidence: ClusterEvidence): boolean =>
  clusterId === evidence.clusterId &&
  members.length > 1 &&
  evidence.members.some(({ id }) => id === itself.id);

/** True for a member whose status this user cannot get. Its peer port still names its cluster. */
const isUnreadable = (member: MemberEvidence): boolean => isInState(member, 'not-asked', 'not-permitted');

/** Gives a listed member the URLs that lead to it, which may not be the listed URLs. */
function addReachableUrls(member: MemberEvidence, evidence: ClusterEvidence): KnownMember {
  const configured = findLocalOf(evidence, member)?.etcd?.peerUrls ?? [];
  const { endpoint, peerUrls } = member;
  const wasAsked = endpoint !== undefined && !isInState(member, 'not-asked');
  return {
    ...member,
    peerUrls: peerUrls.every(isLoopbackUrl) && configured.length > 0 ? configured : peerUrls,
    clientUrls: wasAsked ? [endpoint] : [],
  };
}

/** Each side needs a client of its own, because a client stays with one cluster and has one login. */
async function openClient(
  endpoint: string,
  { options, signal, nowMs }: SplitSearch,
  { members }: ClusterEvidence,
): Promise<ProbeResult<EtcdClient>> {
  const isSecure = (url: string): boolean => /^https:/iu.test(url);
  if (!isSecure(endpoint) && options.endpoints.some(isSecure)) {
    return buildProbeFailure('not-asked', `${endpoint} is not asked, because this connection uses TLS`);
  }
  // The new client counts its endpoint as named, so only a URL that has passed the first client's gate gets the password.
  // Anybody may have the address of a former member by now.
  const asked = members.filter((each) => each.isWithheld !== true && hasResponded(each));
  const trusted = [...options.endpoints, ...asked.flatMap((each) => each.endpoint ?? [])];
  const alone = { ...options, endpoints: [endpoint], otherMembers: undefined, readKnownMembers: undefined };
  if (options.user === undefined || usesVerifiedTls(endpoint, options) || sharesUrl([endpoint], trusted)) {
    return { known: true, value: createEtcdClient(alone, systemEnvironment) };
  }
  // A member that lost its data has lost the users too, so it needs no login.
  const client = createEtcdClient({ ...alone, user: undefined }, systemEnvironment);
  const read = await captureResult(findProbeKey(client, createTimeoutSignal({ client, signal, nowMs })));
  if (read.known) {
    return { known: true, value: client };
  }
  client.close();
  return read.why.reason === 'not-permitted'
    ? buildProbeFailure(
        'not-asked',
        `the password is not sent to ${endpoint} without verified TLS, so run triage on that host`,
      )
    : read;
}
