/** Compares `--etcd-servers` of this host's API server with the URLs at which etcd serves clients. */

import { safeText } from '../../../../base/text/safe-text.js';
import { parseEndpointUrl } from '../../../../etcd/connect/endpoint.js';
import { plainUrl } from '../../../../etcd/connect/members/member-urls.js';
import { isLoopback } from '../../../../host/network/address-syntax.js';
import { findRespondingMembers } from '../../../evidence/cluster/responding-members.js';
import { findHostEtcd, listListenedUrls, mayLeadTo } from '../../../evidence/host/own-member.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../../evidence/kubernetes/names.js';
import { type KubernetesVerdict, reportUnknown, type Verdict } from '../../rule.js';

export interface WrongEtcdServers extends Pick<Verdict, 'evidence' | 'next'> {
  /** Another port may belong to a proxy, but a peer port never serves an API server. */
  readonly isPeerPort: boolean;
}

const listPorts = (urls: readonly string[]): readonly number[] => [
  ...new Set(urls.flatMap((url) => parseEndpointUrl(url)?.port ?? [])),
];

const findHost = (url: string): string => parseEndpointUrl(url)?.host ?? '';

/** Undefined while the API server is ready, because its `--etcd-servers` then works. */
export const findWrongEtcdServers = (evidence: KubernetesEvidence): WrongEtcdServers | undefined =>
  evidence.hostApiServer?.readiness.kind === 'ready' ? undefined : compareEtcdServers(evidence);

/** Undefined unless etcd responds, and no URL of the flag can be one of its client URLs. */
export function compareEtcdServers({
  etcd,
  hostApiServer,
}: KubernetesEvidence): WrongEtcdServers | undefined {
  const flag = hostApiServer?.etcdServers;
  if (flag === undefined || etcd?.membership.known !== true || findRespondingMembers(etcd).length === 0) {
    return undefined;
  }
  const own = findHostEtcd(etcd);
  const advertised = etcd.members.flatMap(({ clientUrls }) => clientUrls);
  const responded = etcd.members.flatMap(({ endpoint, status }) => (status.known && endpoint) || []);
  const served = [...advertised, ...responded, ...(own?.clientUrls ?? []), ...listListenedUrls(own)];
  const ports = listPorts(served);
  const isNamed = (url: string): boolean => !/^[\d.]+$|:/u.test(parseEndpointUrl(url)?.host ?? '');
  const hasClientPort = (url: string): boolean => listPorts([url]).every((port) => ports.includes(port));
  // A name may resolve to any address.
  const mayBeRight = (url: string): boolean =>
    mayLeadTo(url, served) || (hasClientPort(url) && [url, ...served].some(isNamed));
  if (flag.urls.some(mayBeRight)) {
    return undefined;
  }
  const right = flag.urls.some(hasClientPort) ? advertised.map(plainUrl) : ports.map(String);
  const peerPorts = listPorts(etcd.members.flatMap(({ peerUrls }) => peerUrls));
  const isElsewhere = (url: string): boolean =>
    !isLoopback(findHost(url)) && !served.map(findHost).includes(findHost(url));
  return {
    evidence: safeText(
      `--etcd-servers names ${formatNames(flag.urls.map(plainUrl))}, but etcd serves clients on ${formatNames(right)}`,
    ),
    // After a move to another etcd, the etcd that responds has the old data.
    next: flag.urls.every(isElsewhere)
      ? safeText(
          `bring the etcd at ${formatNames(flag.urls.map(plainUrl))} back. Change --etcd-servers in ${flag.path} only if the cluster has never used that etcd`,
        )
      : `correct ${flag.line === undefined ? '--etcd-servers in' : `line ${flag.line} of`} ${safeText(flag.path)}`,
    isPeerPort: listPorts(flag.urls).every((port) => peerPorts.includes(port)),
  };
}

/** Finds the etcd of `--etcd-servers-overrides` that a line of the API server's log names. */
export function findOtherEtcd({ hostApiServer: server }: KubernetesEvidence, line: string) {
  const named: readonly string[] = line.toLowerCase().match(/[\w.:[\]-]+:\d+/gu) ?? [];
  const main = server?.etcdServers?.urls.map(plainUrl) ?? [];
  return server?.otherEtcds
    ?.flatMap(({ resource, endpoints }) =>
      endpoints.map((url) => ({ resource: safeText(resource), address: safeText(plainUrl(url)) })),
    )
    .find(({ address }) => named.includes(address) && !main.includes(address));
}

/** An API server that was started before the other etcd went down is still ready. */
export function judgeOtherEtcds({
  hostApiServer: server,
}: KubernetesEvidence): readonly KubernetesVerdict<'api-server-etcd-unreachable'>[] {
  const down = server?.otherEtcds?.filter(({ failure }) => failure !== undefined) ?? [];
  return down.map(({ resource, endpoints, failure }) => {
    const subject = safeText(resource);
    const evidence = safeText(
      `a connection to ${formatNames(endpoints.map(plainUrl))} fails with ${failure}`,
    );
    if (failure === 'timeout' || failure === 'EAI_AGAIN') {
      const next = 'check that etcd before you restart the API server, which cannot start without it';
      return reportUnknown(`whether the etcd for ${subject} responds`, evidence, next, subject);
    }
    return {
      code: 'api-server-etcd-unreachable',
      severity: 'warning',
      subject,
      title: `the etcd for ${subject} does not respond`,
      why: `requests for ${subject} hang, and the API server cannot start again without that etcd`,
      evidence,
      next: 'start that etcd, or correct --etcd-servers-overrides. Do not restart the API server before that',
    };
  });
}
