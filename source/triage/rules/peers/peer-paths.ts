/** Reports each kind of broken path between this host and a peer, with the table of peers as its evidence. */

import { safeText } from '../../../base/text/safe-text.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import { isListedAsNew, memberLabel, namesOf } from '../../evidence/cluster/responding-members.js';
import { listPathsOfOldAuthority } from '../../evidence/configuration/unloaded-files.js';
import { type Facts, listFacts, quoteOwnLog } from '../../evidence/facts.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { describeRepeatedError, findMemberOnHost } from '../../evidence/host/own-member.js';
import { type BrokenPath, listBrokenPaths, type PathFault } from '../../evidence/peers/broken-paths.js';
import { describeResponse, formatPeerTable } from '../../evidence/peers/describe-table.js';
import { findPeerRow, findPeerTable, isReached } from '../../evidence/peers/responses.js';
import { buildStep, joinAdvice } from '../advice.js';
import { listKeptPeers, listPeersOfOtherScheme } from '../configuration/restart-obstacles.js';
import { buildSubject, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { adviseOnPaths } from './path-advice.js';

const codeByStep = {
  'own-port': 'own-peer-port-closed',
  firewall: 'peer-port-blocked',
  loopback: 'peer-urls-outdated',
  moved: 'peer-urls-outdated',
  scheme: 'peer-urls-outdated',
  'no-peer-port': 'peer-urls-outdated',
  'other-cluster': 'peer-of-other-cluster',
  name: 'peer-name-unresolved',
  'shared-address': 'peer-name-unresolved',
  route: 'peer-without-route',
  tcp: 'peer-port-blocked',
  'large-packets': 'peer-handshake-stalls',
  source: 'peer-source-rejected',
  certificate: 'peer-certificate-refused',
  'hang-up': 'peer-source-rejected',
  dial: 'peer-dial-fails',
  'no-calls': 'own-peer-port-closed',
} as const satisfies Record<PathFault['step'], string>;
type Code = (typeof codeByStep)[PathFault['step']];

/** The faults that are on this host for certain come first, and those without a known cause last. */
const steps = Object.keys(codeByStep);

export const peerPathsRule = defineRule({
  id: 'peer-paths',
  link: 'peers',
  provesLink: true,
  scope: 'local-member',
  needsNoStatus: true,
  subject: 'members',
  section: 'peers',
  traits: ['about-path', 'may-let-start'],
  codes: {
    'peer-urls-outdated': {
      severities: ['warning', 'critical'],
      when: "A member's listed peer URL does not fit it: the member answers at another address or scheme, the URL leads to another port, or it is a loopback URL.",
      traits: ['proven-by-answer'],
    },
    'peer-name-unresolved': {
      severities: ['warning', 'critical'],
      when: 'This host cannot resolve a peer URL, or resolves it to another member.',
    },
    'peer-without-route': {
      severities: ['warning', 'critical'],
      when: 'This host has no route to a peer.',
    },
    'peer-port-blocked': {
      severities: ['warning', 'critical'],
      when: 'A peer port is silent or refuses connections, although the member runs or its host responds on another port. The finding names the client port too if it is blocked, and a rule of this host that blocks the calls.',
    },
    'peer-handshake-stalls': {
      severities: ['warning', 'critical'],
      when: 'Only small packets reach a peer, for example because the MTU is wrong.',
    },
    'peer-certificate-refused': {
      severities: ['warning', 'critical'],
      when: "One of two members refuses the other's peer certificate: its CA, dates, address, key usage or name.",
      traits: ['about-certificate', 'proven-by-answer'],
    },
    'peer-source-rejected': {
      severities: ['warning', 'critical'],
      when: "A member closes a peer's connections after the handshake, because its certificate lacks their source address, as behind NAT.",
      traits: ['proven-by-answer'],
    },
    'peer-of-other-cluster': {
      severities: ['warning', 'critical'],
      when: "Another cluster answers at a member's peer URL, and no client URL shows its data.",
    },
    'peer-dial-fails': {
      severities: ['warning', 'critical'],
      when: 'etcd cannot reach a peer although this host can, for example because etcd uses a proxy.',
      traits: ['follows-restart'],
    },
    'own-peer-port-closed': {
      severities: ['warning', 'critical'],
      when: "Other members cannot connect to this member's peer port.",
      threshold: 'Triage waits 4 s for a missing call.',
      traits: ['follows-restart'],
    },
  },
  judge: judgePeerPaths,
});

export function judgePeerPaths(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const own = findMemberOnHost(evidence);
  // The rule about this host's configuration reports its own loopback URL.
  const paths = listBrokenPaths(evidence)
    .filter(({ member, fault }) => member !== own || fault.step !== 'loopback')
    .toSorted((one, other) => steps.indexOf(one.fault.step) - steps.indexOf(other.fault.step));
  if (paths.length === 0) {
    return summarizePaths(evidence);
  }
  const isWorking = hasQuorum(evidence);
  const failsReads = evidence.memberReads?.some(({ id, result }) => id === own?.id && !result.known) === true;
  const isHarmless = (group: readonly BrokenPath[]): boolean =>
    (isWorking && !failsReads) || group.every(({ member }) => member.isLearner);
  const isStopped = findDownMember(evidence)?.isRunning === false;
  const restart = buildStep(
    'run triage again, which shows how to start this host’s member',
    onExamined('triage'),
  );
  // The rule about changed files reports these, and knows their cause.
  const ofOldAuthority = listPathsOfOldAuthority(evidence);
  const unexplained = paths.filter((path) => !ofOldAuthority.includes(path));
  return [...Map.groupBy(unexplained, identifyFault).values()].flatMap(([first, ...rest]) => {
    if (first === undefined) {
      return [];
    }
    const group = [first, ...rest] as const;
    const { title, titleParts, ...advice } = adviseOnPaths(evidence, group);
    return {
      severity: isHarmless(group) ? 'warning' : 'critical',
      code: codeByStep[first.fault.step],
      ...buildSubject(group.map(({ member }) => memberLabel(member))),
      title,
      titleParts,
      why: isWorking
        ? 'the cluster has a quorum, so no data is at risk. But each member needs a path to and from each peer'
        : 'the other members may still run and have all data, so a recovery here could create a second cluster',
      evidence: listFacts(formatPeerTable(evidence), listDetails(evidence, first)),
      ...joinAdvice(advice, isStopped ? restart : undefined),
    };
  });
}

/** Paths with the same key have one title and the same steps. */
function identifyFault({ fault }: BrokenPath): string {
  if (fault.step === 'certificate') {
    return [fault.refusal.by, fault.refusal.reason].join();
  }
  return fault.step === 'tcp'
    ? [fault.step, fault.isRefused, fault.sign?.kind === 'client-url'].join()
    : fault.step;
}

/** The facts that have no room in the table. */
function listDetails(evidence: ClusterEvidence, { member, fault }: BrokenPath): Facts {
  const { response, rejected, dialError, sign } = findPeerRow(evidence, member) ?? {};
  const isOfDial = fault.step === 'certificate' && fault.refusal === dialError?.refusal;
  const logged = (isOfDial ? dialError : rejected)?.line;
  switch (fault.step) {
    case 'certificate':
      return response?.kind === 'tls-fails'
        ? `${memberLabel(member)}: ${response.detail}`
        : quoteOwnLog(logged ?? '');
    case 'source':
      return quoteOwnLog(logged ?? '');
    case 'dial': {
      const { line, proxy } = fault.error;
      const place = proxy?.place ?? 'its process, but not in its files';
      return listFacts(proxy && `${proxy.name}=${proxy.address} is set in ${place}`, quoteOwnLog(line));
    }
    case 'firewall':
      return fault.rule.rule;
    case 'tcp':
      return sign?.kind === 'client-url'
        ? `${memberLabel(member)} serves clients at ${safeText(sign.url)}`
        : '';
    case 'no-calls': {
      const [filter] = findPeerTable(evidence)?.access?.filters ?? [];
      return filter === undefined
        ? describeRepeatedError(evidence)
        : `the firewall of this host (${filter.tool}) filters incoming packets`;
    }
    case 'hang-up':
      return describeRepeatedError(evidence);
    default:
      return '';
  }
}

/** A response that is no fault of a path is printed as it came. */
function summarizePaths(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const rows = evidence.members.flatMap((member) => {
    const row = isListedAsNew(member) ? undefined : findPeerRow(evidence, member);
    return row === undefined ? [] : [{ member, row }];
  });
  if (findPeerTable(evidence) === undefined || rows.length === 0) {
    return [];
  }
  const unproven = rows.filter(({ row }) => !isReached(row));
  const names = namesOf((unproven.length > 0 ? unproven : rows).map(({ member }) => member));
  if (unproven.length === 0) {
    return [reportOk(`peer URL of ${names} reached`)];
  }
  if (listKeptPeers(evidence).length + listPeersOfOtherScheme(evidence).length === unproven.length) {
    return [];
  }
  const responses = unproven.map(({ member, row }) =>
    [unproven.length > 1 ? memberLabel(member) : [], describeResponse(row.response)].flat().join(': '),
  );
  if (!unproven.every(({ row }) => row.hasConnection)) {
    return [reportUnknown(`the path to ${names}`, responses)];
  }
  return [
    {
      ...reportOk(`etcd is connected to ${names}, but a new connection fails`),
      why: 'if the same happens to etcd, it cannot reconnect after its next restart',
      evidence: responses,
    },
  ];
}
