import { isTrue } from '../../../../node-core/shared/go-boolean.js';
import { formatList } from '../../../base/text/format-list.js';
import { hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { findValue } from '../../../host/probe-result.js';
import { markRestart, message, setting } from '../../../messages/message.js';
import { onExamined, onOtherHost, onThisHost } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { listRequiredUnstartedVoters } from '../../evidence/cluster/quorum.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { describeAbsentMounts, describeObsoleteMounts, isOfContainer } from '../../evidence/disk/mounts.js';
import {
  findHostEtcd,
  findLocal,
  findMemberOnHost,
  findServingOnHost,
  hasSeveralLocal,
  isManagedCluster,
  listAbsentMembers,
  listListenedUrls,
} from '../../evidence/host/own-member.js';
import { nameOwn } from '../../evidence/host/shared-host.js';
import { findSplitBrain } from '../../evidence/split-brain/sides.js';
import type { Advice } from '../../result/finding.js';
import { wholeCluster } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { findMountFault } from '../disk/mount-fault.js';
import { type Codes, defineRule, reportOk, type Verdict } from '../rule.js';
import { adviseOnCause } from '../start/correction.js';
import { locateAfterStop } from '../steps/stop-first.js';

const codes = {
  'clear-text-client-url': {
    severities: ['remark'],
    when: 'etcd requires client certificates, but it also listens on an `http://` URL, where clients need no certificate.',
  },
  'force-new-cluster-set': {
    severities: ['warning', 'critical'],
    when: 'A file that starts etcd, a container or a process has `force-new-cluster`. It is critical if there may be other members.',
  },
  'json-gateway-off': {
    severities: ['remark'],
    when: 'The JSON gateway is off, because `enable-grpc-gateway` is false. etcd 3.4 also turns it off if its configuration file lacks that key.',
  },
  'loopback-peer-url': {
    severities: ['warning'],
    when: "The member list has a loopback peer URL, although this host's files name another URL.",
    traits: ['blames-no-file'],
  },
  'members-not-rejoined': {
    severities: ['remark', 'warning'],
    when: 'Former members have not joined the cluster again since a rescue. It is a warning if `repair --from` removed them.',
    threshold: 'The warning becomes a remark after a day.',
  },
  'planned-mount-absent': {
    severities: ['warning'],
    when: 'The member serves requests, but a volume for its data is not mounted, although `/etc/fstab` or a mount unit names that volume.',
  },
  'config-keys-ignored': {
    severities: ['remark'],
    when: 'This version of etcd ignores keys of its configuration file.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const hostConfigurationRule = defineRule({
  id: 'host-configuration',
  link: 'member',
  scope: 'local-member',
  subject: 'members',
  section: 'host',
  traits: ['may-let-start'],
  codes,
  judge: judgeHostConfiguration,
});

function judgeHostConfiguration(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const judges = [
    judgeForcedCluster,
    judgeLoopbackPeer,
    judgeAbsentMembers,
    judgeAbsentMounts,
    judgeIgnoredKeys,
    judgeClearTextPort,
    judgeGateway,
  ];
  return judges.flatMap((judge) => judge(evidence) ?? []);
}

const namedKeysMax = 5;

function judgeIgnoredKeys(evidence: ClusterEvidence): Verdict<Code> | undefined {
  const { start, checks, etcd } = findLocal(evidence) ?? {};
  const keys = (start ?? checks?.setup)?.remarks ?? [];
  const [first] = keys;
  const names = keys.flatMap(({ remark }) => remark?.key ?? []).slice(0, namedKeysMax);
  const rest = keys.length > names.length ? [`${keys.length - names.length} more`] : [];
  return (
    first && {
      ...reportOk(
        keys.length === 1 ? first.title : `etcd ignores the keys ${formatList([...names, ...rest])}`,
      ),
      code: 'config-keys-ignored',
      link: 'none',
      why: 'an ignored key has no effect, and etcd logs nothing about it',
      evidence: keys.flatMap(({ evidence }) => evidence),
      next: keys.flatMap((key) => adviseOnCause(key, etcd).next),
    }
  );
}

/** This is only a warning, because nothing suggests that the member serves the wrong data. */
function judgeAbsentMounts(evidence: ClusterEvidence): Verdict<Code> | undefined {
  const [member, absent] = [findServingOnHost(evidence), findValue(findLocal(evidence)?.absentMounts) ?? []];
  // A running container has its volumes, but its runtime may mount them in a namespace of its own.
  return member === undefined || absent.every(isOfContainer) || findMountFault(evidence) !== undefined
    ? undefined
    : {
        severity: 'warning',
        code: 'planned-mount-absent',
        link: 'none',
        subject: memberLabel(member),
        title: `a volume that is planned for the data of ${memberLabel(member)} is not mounted`,
        why: 'etcd writes to the directory below the mount point, and the next mount hides that data',
        evidence: describeAbsentMounts(absent),
        next: `if the cluster lacks data, it is probably on that volume: stop etcd, mount the volume, and run triage again. Never mount it while etcd runs. ${describeObsoleteMounts(absent)}`,
      };
}

/** After a lost quorum this is only a remark, because the hosts may be gone. A restore has stopped members that worked. */
function judgeAbsentMembers(evidence: ClusterEvidence): Verdict<Code> | undefined {
  const names = listAbsentMembers(evidence).map(({ name, peerUrls }) => safeText(name || peerUrls.join()));
  if (names.length === 0 || findSplitBrain(evidence) !== undefined) {
    return undefined;
  }
  const [verb, hosts] = names.length === 1 ? ['has', 'host'] : ['have', 'hosts'];
  const absence = `${formatList(names)} ${verb} not joined since the`;
  const common = { code: 'members-not-rejoined', link: 'none' } as const;
  const [peerUrl = 'PEER_URL'] = findMemberOnHost(evidence)?.peerUrls ?? [];
  return findLocal(evidence)?.awaitedMembers?.length
    ? {
        ...common,
        severity: 'warning',
        title: `${absence} restore`,
        why: 'the cluster survives fewer failures than before, and clients that use only a removed member get no response',
        evidence: `the restore on this host has removed ${formatList(names)}`,
        next: hasSeveralLocal(evidence)
          ? `have ${formatList(names)} join this cluster`
          : `on the ${hosts} of ${formatList(names)}, one host at a time: join this cluster`,
        commands: [(hasSeveralLocal(evidence) ? onExamined : onOtherHost)('repair', '--join', peerUrl)],
      }
    : {
        ...reportOk(`${absence} rescue`),
        ...common,
        why: 'the cluster survives fewer failures than before, and old members that start together form a second cluster',
        next: 'bring back or replace each of these members. The recover command shows how',
        commands: [onExamined('recover')],
      };
}

/** A remark, because guides open such a port on purpose. A trusted CA alone makes etcd ask for client certificates. */
function judgeClearTextPort(evidence: ClusterEvidence): Verdict<Code> | undefined {
  const [etcd, member] = [findHostEtcd(evidence), findServingOnHost(evidence)];
  const urls = listListenedUrls(etcd).map((url) => url.trim());
  const open = urls.filter((url) => url.startsWith('http:'));
  const needsCertificate =
    etcd?.settings?.get('trusted-ca-file') && urls.some((url) => url.startsWith('https:'));
  if (member === undefined || open.length === 0 || !needsCertificate) {
    return undefined;
  }
  const name = memberLabel(member);
  const isLocal = open.every(isLoopbackUrl);
  return {
    ...reportOk(`${name} needs no client certificate at ${safeText(formatList(open))}`, name),
    code: 'clear-text-client-url',
    link: 'none',
    why: `${isLocal ? 'every user of this host' : 'anybody who reaches that port'} can read and write all keys, unless authentication is enabled`,
    next: message`if no client needs it, change http to https in listen-client-urls, and restart the member${markRestart()}`,
  };
}

/** A remark, because gRPC clients need no gateway. With a configuration file, etcd 3.4 turns it off by default. */
function judgeGateway(evidence: ClusterEvidence): Verdict<Code> | undefined {
  const [etcd, member] = [findHostEtcd(evidence), findServingOnHost(evidence)];
  const value = etcd?.settings?.get('enable-grpc-gateway');
  const isOffByDefault =
    etcd?.settingPlace?.form === 'key' && findValue(member?.status)?.version.startsWith('3.4.');
  if (member === undefined || isManagedCluster(evidence) || (value ? isTrue(value) : !isOffByDefault)) {
    return undefined;
  }
  const name = memberLabel(member);
  return {
    ...reportOk(`${name} is configured without the JSON gateway`, name),
    code: 'json-gateway-off',
    link: 'none',
    why: 'HTTP clients, such as Patroni and APISIX, get 404 for every request below /v3/',
    next: message`if a client needs it, set ${setting('enable-grpc-gateway', 'true')}, and restart the member${markRestart()}`,
  };
}

function judgeForcedCluster(evidence: ClusterEvidence): Verdict<Code> | undefined {
  const etcd = findHostEtcd(evidence);
  if (etcd?.forceNewClusterIn === undefined) {
    return undefined;
  }
  const member = findMemberOnHost(evidence);
  const nameFiles = (paths: readonly string[]): string => safeText(formatList(paths)) || 'its configuration';
  const toEdit = etcd.forceNewClusterIn.map((path) => locateAfterStop(path, evidence));
  const isAlone = evidence.membership.known && evidence.members.every((each) => each === member);
  const isInUnit = etcd.forceNewClusterIn.some((path) => path.includes('/systemd/'));
  return {
    code: 'force-new-cluster-set',
    severity: isAlone ? 'warning' : 'critical',
    subject: member === undefined ? wholeCluster : memberLabel(member),
    title: `force-new-cluster is set for ${nameOwn(evidence, 'the etcd of this host')}`,
    why: `each start with this flag removes all other members from this member’s cluster${isAlone ? ', including members that are added later' : ': they stop, or continue as a second cluster'}`,
    evidence: `it is set in ${nameFiles(etcd.forceNewClusterIn)}`,
    next:
      distributionOf(etcd.installation).forcedClusterAdvice ??
      message`remove ${etcd.container ? setting('force-new-cluster') : 'it'} from ${nameFiles(toEdit)} before etcd starts again${isInUnit ? message`, then reload the units: ${controlUnits('daemon-reload', [])}` : ''}`,
  };
}

/** A restore without `--initial-advertise-peer-urls` leaves this, and etcd then ignores the flag of its unit. */
function judgeLoopbackPeer(evidence: ClusterEvidence): Verdict<Code> | undefined {
  const member = findMemberOnHost(evidence);
  const configured = findHostEtcd(evidence)?.peerUrls.filter((url) => !isLoopbackUrl(url)) ?? [];
  if (
    member?.id === undefined ||
    configured.length === 0 ||
    member.peerUrls.length === 0 ||
    !member.peerUrls.every(isLoopbackUrl)
  ) {
    return undefined;
  }
  const name = memberLabel(member);
  const listed = safeText(member.peerUrls.join());
  return {
    severity: 'warning',
    code: 'loopback-peer-url',
    link: 'peers',
    traits: ['about-path'],
    subject: name,
    title: `${name} has the peer URL ${listed}, which other hosts cannot reach`,
    why: 'a new member cannot join, and adding a voting member stops the cluster',
    evidence: `the member list has ${listed}, and this host’s files have ${safeText(configured.join())}`,
    next: 'give the member the peer URL of this host. It needs no restart',
    commands: [onExamined('member', 'update', hexId(member.id), `--peer-urls=${configured.join()}`)],
    ...(listRequiredUnstartedVoters(evidence).length > 0 && continueAlone(evidence, name)),
  };
}

/** The member list changes only with a quorum, and the added member cannot join to give one. */
const continueAlone = (evidence: ClusterEvidence, name: string): Advice =>
  joinAdvice(
    buildStep(
      `the added member cannot join through that URL, so ${name} has all data. Continue with ${name} alone, which also corrects its peer URL`,
      isManagedCluster(evidence) ? onExamined('recover') : onThisHost('repair', '--new-cluster'),
    ),
    'on the host of the added member, run the join that this command prints at its end',
  );
