/** The title and the steps if two members refuse each other's peer certificates, or the source of each other's calls. */

import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findUrlHost } from '../../../host/network/address-syntax.js';
import { markRestart, message, setting, type Text } from '../../../messages/message.js';
import { onOtherHost } from '../../../messages/typed-command.js';
import { memberLabel, namesOf } from '../../evidence/cluster/responding-members.js';
import { listBrokenPaths } from '../../evidence/peers/broken-paths.js';
import type { CertificateRefusal } from '../../evidence/peers/evidence.js';
import { findPeerTable, listReachedMembers } from '../../evidence/peers/responses.js';
import { buildTitle } from '../../evidence/title.js';
import { listSteps } from '../../result/finding.js';
import type { PathAdvice, Subject } from './path-subject.js';

const trustedCa = setting('peer-trusted-ca-file');
const certificate = setting('peer-cert-file');
const allowedNames = message`${setting('peer-cert-allowed-cn')} or ${setting('peer-cert-allowed-hostname')}`;

/** Two members that work together show that the third is the odd one. Undefined if no two are seen to work together. */
function findOddSide({
  evidence,
  group,
  hosts,
  names,
}: Subject): { readonly reason: string; readonly place: string } | undefined {
  const broken = listBrokenPaths(evidence).map(({ member }) => member);
  const working = listReachedMembers(evidence).filter((member) => !broken.includes(member));
  if (working.length > 0) {
    return { reason: `this host works with ${namesOf(working)}`, place: hosts };
  }
  return group.length > 1 && evidence.quorumRead.known
    ? { reason: `the members ${names} work with each other`, place: 'this host' }
    : undefined;
}

export function adviseOnCertificates(subject: Subject, { by, reason }: CertificateRefusal): PathAdvice {
  const { names, hosts, choose } = subject;
  const isOwn = by === 'peer';
  const refused = isOwn
    ? 'the peer certificate of this host'
    : `the peer ${choose('certificate', 'certificates')} of ${names}`;
  const has = (one: string, several: string): string => (isOwn ? one : choose(one, several));
  const refuser = (verb: string): string =>
    isOwn ? `${names} ${choose(`does not`, `do not`)} ${verb}` : `this host does not ${verb}`;
  const addresses = formatList(subject.group.map(({ url }) => safeText(findUrlHost(url))));
  const owner = isOwn ? 'this host' : hosts;
  const peers = subject.group.map(({ member }) => memberLabel(member));
  const odd = findOddSide(subject);
  const onOddSide = (step: Text): Text =>
    odd === undefined
      ? message`on each host that differs, ${step}`
      : message`${odd.reason}, so on ${odd.place}, ${step}`;
  const reissue = (need: string): Text =>
    message`on ${owner}, put a peer certificate ${need} into ${certificate}. etcd loads it without a restart`;
  // Only the host of the member that refuses can compare the time of its CA file with the start of its process.
  const unloaded = message`on ${hosts}, run ${onOtherHost('triage')}, which shows`;
  switch (reason) {
    case 'authority':
      return {
        title: `${refuser('trust')} the CA of ${refused}`,
        next: listSteps(
          isOwn
            ? message`if ${trustedCa} has this CA there already, etcd has not loaded it: ${unloaded} whether a restart is due. Otherwise continue`
            : undefined,
          onOddSide(
            message`put ${odd === undefined ? 'one CA for all members' : 'the CA of the other members'} into ${trustedCa}, and a certificate that it has signed into ${certificate}. A new CA with the old name is another CA`,
          ),
          message`restart etcd where the CA file has changed, because it reads that file only at its start${markRestart(odd?.place === hosts ? peers : undefined)}`,
        ),
      };
    case 'expired':
      return {
        title: `${refused} or ${has('its', 'their')} CA ${has('has', 'have')} expired`,
        next: ['compare the clocks of the hosts', reissue('that is valid now')],
      };
    case 'address':
      return {
        title: `${refused} ${has('lacks its address', 'lack their addresses')}`,
        next: listSteps(
          reissue(
            isOwn
              ? 'whose SANs have its address'
              : `whose SANs have its address in the member list (${addresses})`,
          ),
          odd === undefined
            ? 'check the certificates of the other members in the same way, including this host’s'
            : '',
        ),
      };
    case 'usage':
      return {
        title: `${refused} ${has('is', 'are')} not valid for both serverAuth and clientAuth`,
        next: reissue('with both key usages'),
      };
    case 'name':
      return {
        title: `${refuser('allow')} the name in ${refused}`,
        next: message`${odd?.place === hosts ? message`${odd.reason}, so ${reissue('with an allowed name')}. Or ` : ''}correct ${allowedNames} on this host, and restart etcd${markRestart()}. It must fit the certificates of all members`,
      };
    case 'missing':
      return {
        title: `${isOwn ? 'this host calls' : `${names} ${choose('calls', 'call')}`} without a peer certificate`,
        next: message`on ${owner}, set ${certificate} and ${setting('peer-key-file')}, and restart etcd${markRestart(isOwn ? undefined : peers)}`,
      };
    case 'unknown':
      return {
        title: `${refuser('accept')} ${refused}, or ${has('its', 'their')} CA`,
        next: listSteps(
          message`${unloaded} the reason from the other side. If its CA file has changed since etcd started there, a restart is due`,
          onOddSide(
            message`check ${trustedCa}, ${allowedNames}, and the CA, dates, name, SANs and key usages of ${certificate}`,
          ),
        ),
      };
  }
}

const endTranslation = (address: string): Text =>
  message`end the NAT between the members, or let them use a network without it. Or add ${address} to the SANs of the peer certificates (${certificate}), which etcd loads without a restart`;

export const adviseOnSource = ({ names, choose }: Subject, source: string): PathAdvice => ({
  title: `the calls of ${names} arrive from ${safeText(source)}, a source address that ${choose('its certificate lacks', 'their certificates lack')}`,
  next: message`etcd rejects such calls. If ${safeText(source)} is a gateway, ${endTranslation(safeText(source))}`,
});

export function adviseOnHangUp({ evidence, names, hosts, choose }: Subject): PathAdvice {
  const calls = findPeerTable(evidence)?.calls;
  const hangs = `${names} ${choose('hangs', 'hang')} up after the TLS handshake`;
  if (calls?.isRejected === true) {
    return {
      ...buildTitle(hangs, `the peer certificate of this host lacks its source address ${calls.source}`),
      next: message`add ${calls.source} to the SANs of ${certificate}, or route the calls so that they come from ${calls.advertised}`,
    };
  }
  return {
    title: `${hangs}, as etcd does if a certificate lacks the source address of the call`,
    next: [
      message`on ${hosts}, run ${onOtherHost('triage')}, which shows the source address that arrives there`,
      message`if it is another address than this host’s, ${endTranslation('that address')}`,
    ],
  };
}
