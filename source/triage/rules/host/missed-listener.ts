/** Explains an endpoint of this host at which this host's etcd does not listen. */

import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { markControl } from '../../../etcd/distributions/printed-steps.js';
import { distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import { reloadUnits } from '../../../etcd/distributions/supervisors/unit.js';
import { isLoopback, isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { formatAddress } from '../../../host/network/flag-urls.js';
import { findValue } from '../../../host/probe-result.js';
import { joinTexts, markRestart, message, setting } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import type { MissedListener } from '../../evidence/host/evidence.js';
import { findLocal } from '../../evidence/host/own-member.js';
import { buildTitle } from '../../evidence/title.js';
import type { Advice } from '../../result/finding.js';
import { buildStep, joinAdvice, placeAdvice } from '../advice.js';
import type { Verdict } from '../rule.js';

/** Undefined unless one of the endpoints is refused for this reason. */
export function explainMissedListener(
  evidence: ClusterEvidence,
  endpoints: readonly (string | undefined)[],
): Pick<Verdict, 'title' | 'titleParts' | 'evidence' | 'next' | 'commands'> | undefined {
  const { host } = evidence;
  const missed = findValue(host?.missedListener);
  if (missed === undefined || !endpoints.includes(missed.endpoint)) {
    return undefined;
  }
  const { endpoint, address, sockets, configured } = missed;
  const etcd = configured && findLocal(evidence)?.etcd;
  const facts = [
    `${endpoint} leads to this host, where nothing listens on ${formatAddress(address)}`,
    ...(configured === undefined
      ? []
      : [
          `${configured.source}${configured.hasAddress ? ' has that address, but etcd runs without it' : ''}`,
        ]),
  ];
  return {
    ...buildTitle(
      `etcd on this host listens only on ${formatList(sockets.map(formatAddress))}, not on ${formatAddress(address)}`,
    ),
    evidence: facts.map(safeText),
    ...placeAdvice(advise(missed, etcd), etcd?.settingPlace),
  };
}

function advise(missed: MissedListener, etcd: HostEtcd | undefined): Advice {
  const { endpoint, address, sockets, configured } = missed;
  // The scheme of the listener is right, even if the endpoint has the wrong one.
  const ofPort = configured?.urls.findLast((url) => url.endsWith(`:${address.port}`)) ?? endpoint;
  const scheme = ofPort.startsWith('https:') ? 'https' : 'http';
  const toUrl = (socket: typeof address): string => `${scheme}://${formatAddress(socket)}`;
  const bound = sockets.map(toUrl);
  const check = { ...onExamined('triage'), endpoints: bound.slice(0, 1) };
  if (configured?.hasAddress) {
    return joinAdvice(buildStep('check the cluster at an address that etcd has', check), adviseRestart(etcd));
  }
  // A client on this host can use any address of this host, and a distribution writes the settings by itself.
  if (isLoopback(address.host) || distributionOf(etcd?.installation).isManaged) {
    return buildStep('connect to an address that etcd listens on', check);
  }
  const url = toUrl(address);
  const advertised = etcd?.settings?.get('advertise-client-urls')?.split(',') ?? [];
  const settings = [
    setting(
      'listen-client-urls',
      safeText([...(configured?.urls.length ? configured.urls : bound), url].join()),
    ),
    // etcd does not start with the first setting alone.
    ...(advertised.every(isLoopbackUrl) ? [setting('advertise-client-urls', url)] : []),
  ];
  const condition =
    scheme === 'https'
      ? `The server certificate must have ${address.host} among its SANs`
      : 'Without TLS and authentication, anybody who reaches that address can then read and write all keys';
  return joinAdvice(
    buildStep('check the cluster at an address that etcd has. Clients on this host can use it too', check),
    message`for clients on other hosts, set ${joinTexts(settings, ' and ')}. ${condition}`,
    adviseRestart(etcd),
  );
}

/** The kubelet restarts a pod by itself when its manifest changes. */
function adviseRestart(etcd: HostEtcd | undefined): Advice | undefined {
  const { etcdUnit, manifest, restart } = supervisorOf(etcd);
  const reload = etcdUnit === undefined ? [] : [reloadUnits.command];
  return manifest === undefined
    ? buildStep(
        message`restart etcd${markRestart()}`,
        ...reload,
        ...restart().map(({ command }) => (etcd ? markControl(command, 'start', etcd) : command)),
      )
    : undefined;
}
