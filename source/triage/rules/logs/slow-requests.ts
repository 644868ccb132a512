import { sumOf } from '../../../base/collections.js';
import {
  byteSize,
  duration,
  formatAge,
  formatCount,
  formatNumber,
  minuteMs,
  percent,
  secondMs,
} from '../../../base/text/quantities.js';
import { findValue } from '../../../host/probe-result.js';
import { message, type Text } from '../../../messages/message.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { chainFacts, type Fact } from '../../evidence/facts.js';
import { findLocal, findMemberOnHost, findServingOnHost } from '../../evidence/host/own-member.js';
import { stallMinMs } from '../../evidence/load/stalls.js';
import {
  type Delay,
  largeResponseBytes,
  type SlowGroup,
  type SlowRequests,
  slowWindowMs,
} from '../../evidence/logs/evidence.js';
import { describeUnmeasuredHosts } from '../load/culprits.js';
import { defineRule, reportOk, type Verdict } from '../rule.js';

const groupsShown = 3;
const requestsMin = 5;

const delays: Readonly<Record<Delay, { readonly name: string; readonly next: Text }>> = {
  disk: {
    name: 'the disk',
    next: message`find what else uses the disk of its data directory (${hostCommand('iostat', '-x', '1')}), or give etcd a faster, dedicated disk`,
  },
  agreement: {
    name: 'waiting for a quorum of members',
    next: 'check the disks of all members, and the network between them. The requests that waited are not the cause',
  },
  size: {
    name: 'large ranges or responses',
    next: 'make these clients read in pages or from a cache, or remove unneeded keys under these prefixes',
  },
  lease: {
    name: 'revoking leases',
    next: 'check whether a client attaches very many keys to one lease, because all writes wait while etcd deletes these keys',
  },
  authentication: {
    name: 'authentication',
    next: 'check whether a client sends its password for each request, and make it reuse its token',
  },
  unknown: {
    name: 'a step that the log does not name',
    next: message`check the CPU and the disk of this host: top, ${hostCommand('iostat', '-x', '1')}`,
  },
};

/** A single member needs no other member for its quorum. It waits only for a CPU, its disk, or earlier requests. */
const singleAgreement = { name: 'waiting for the disk or for earlier requests', next: delays.unknown.next };

/** These requests did slow work themselves, and other requests may have waited behind them. */
const costlyDelays: readonly Delay[] = ['size', 'lease', 'authentication'];

export const slowRequestsRule = defineRule({
  id: 'slow-requests',
  scope: 'local-member',
  subject: 'latency',
  section: 'host',
  traits: ['follows-slowness'],
  codes: {
    'slow-requests-logged': {
      severities: ['remark', 'warning'],
      when: "The log of this host's member shows slow requests, or repeated defragmentations that stalled it.",
      threshold:
        "Only the last 10 minutes count. Requests during an outage and in the 30 s after it get a remark of their own, unless they waited for the disk. An outage is the member's start, 10 s without a leader, or the election after the leader went down.<br>Remark: 5 requests were slow, or one request took 500 ms.<br>Warning: 200 requests took 500 ms each. If they are spread over 3 different minutes, 20 such requests are enough.<br>Warning: 3 defragmentations took 2 s each. The finding then names the defragmentations in place of the requests that waited. Find the job that defragments the member, and run it less often.",
    },
  },
  judge: (evidence: ClusterEvidence) =>
    judgeDefragmentations(evidence) ?? [...judgeSlowRequests(evidence), ...reportOutageRequests(evidence)],
});

export const defragmentationImpact =
  'a defragmentation blocks all reads and writes of its member until it has finished';

export const adviseOnDefragmentations = (name: string, condition = ''): readonly Text[] => [
  message`${condition}find the job that defragments ${name}: a systemd timer (${hostCommand('systemctl', 'list-timers')}), a cron job, a CronJob or a backup sidecar`,
  'make the job run at most once a day, and only if much of the database file is unused',
];

/** An operator may well run `reclaim` or `repair` twice in a row. */
const stallsMin = 3;

/**
 * Reports repeated defragmentations that each stalled this host's member. The requests that waited are left out,
 * because they only distract from the cause.
 */
function judgeDefragmentations(
  evidence: ClusterEvidence,
): readonly Verdict<'slow-requests-logged'>[] | undefined {
  // The member does not return its status during a defragmentation.
  const member = findMemberOnHost(evidence);
  const all = findValue(findLocal(evidence)?.log)?.defragmentations ?? [];
  const stalls = all.filter(({ tookMs }) => tookMs >= stallMinMs);
  const last = stalls.at(-1);
  if (member === undefined || last === undefined || stalls.length < stallsMin) {
    return undefined;
  }
  const name = memberLabel(member);
  const longestMs = Math.max(...stalls.map(({ tookMs }) => tookMs));
  const agoMs = evidence.probedAtMs - last.endMs;
  const end = agoMs < secondMs ? 'just now' : `${duration(agoMs)} ago`;
  return [
    {
      severity: 'warning',
      code: 'slow-requests-logged',
      subject: name,
      title: `${name} was defragmented ${formatCount(all.length, 'time')} in the last ${slowWindowMs / minuteMs} minutes, and served nothing for up to ${duration(longestMs)} each time`,
      why: defragmentationImpact,
      evidence: `the log of etcd shows stalls of ${duration(sumOf(stalls, ({ tookMs }) => tookMs))} in total. The last stall took ${duration(last.tookMs)}, and ended ${end}`,
      next: adviseOnDefragmentations(name),
      explainsSlowness: true,
    },
  ];
}

/** Judges the slow requests in the log of this host's member. One burst, as in an election, is only a remark. */
function judgeSlowRequests(evidence: ClusterEvidence): readonly Verdict<'slow-requests-logged'>[] {
  const [member, slow] = [findServingOnHost(evidence), findValue(findLocal(evidence)?.log)?.slowRequests];
  if (member === undefined || slow === undefined) {
    return [];
  }
  const { groups, verySlow } = slow;
  const count = sumOf(groups, (group) => group.count);
  if (count < requestsMin && verySlow.count === 0) {
    return [];
  }
  const timeOf = (delay: Delay): number =>
    sumOf(groups, (group) => (group.delay === delay ? group.totalMs : 0));
  const [main = 'unknown'] = (Object.keys(delays) as Delay[]).toSorted(
    (one, other) => timeOf(other) - timeOf(one),
  );
  const share = percent(timeOf(main) / sumOf(groups, ({ totalMs }) => totalMs));
  const delay = main === 'agreement' && evidence.members.length === 1 ? singleAgreement : delays[main];
  const longestMs = Math.max(...groups.map((group) => group.longestMs));
  // The requests that waited are many more, and would hide their cause.
  const costly = groups.find((group) => costlyDelays.includes(group.delay) && group.totalMs >= longestMs / 2);
  const ranked = costly === undefined ? groups : [costly, ...groups.filter((group) => group !== costly)];
  const name = memberLabel(member);
  return [
    {
      severity: (verySlow.count >= 20 && verySlow.minutes >= 3) || verySlow.count >= 200 ? 'warning' : 'ok',
      code: 'slow-requests-logged',
      subject: name,
      title: `${name} logged ${formatCount(count, 'slow request')} in the last ${slowWindowMs / minuteMs} minutes`,
      why: `${share} of the time of these requests was spent on ${delay.name}`,
      evidence: [
        ...describeRequests({ ...slow, groups: ranked }),
        ...describeUnmeasuredHosts(evidence, [member]),
      ],
      next:
        costly === undefined || costly.delay === main
          ? delay.next
          : message`${delays[costly.delay].next}. If that does not help, ${delay.next}`,
    },
  ];
}

/** The remark has no code, so that no cause of slowness is taken for its cause. */
function reportOutageRequests(evidence: ClusterEvidence): readonly Verdict<'slow-requests-logged'>[] {
  const member = findServingOnHost(evidence);
  const { count = 0, times = [] } = findValue(findLocal(evidence)?.log)?.slowRequests?.inOutages ?? {};
  if (member === undefined || count < requestsMin) {
    return [];
  }
  const name = memberLabel(member);
  return [
    {
      ...reportOk(`${formatCount(count, 'request')} on ${name} waited because of an outage`, name),
      why: 'requests wait while a member has no leader, and while it catches up afterwards',
      // Raft's lines of etcd 3.4 have whole seconds, so a short time can be negative.
      evidence: times
        .slice(-groupsShown)
        .map(
          ({ fromMs, toMs }) =>
            `${name} had no leader for ${duration(Math.max(secondMs, toMs - fromMs))}, from ${formatAge(Math.max(0, evidence.probedAtMs - fromMs))} ago`,
        ),
    },
  ];
}

function describeRequests({ groups, syncsMs, source }: SlowRequests): readonly Fact[] {
  const others = sumOf(groups.slice(groupsShown), ({ count }) => count);
  const parts = [
    ...groups.slice(0, groupsShown).map(describeGroup),
    ...(others === 0 ? [] : [formatCount(others, 'other')]),
    ...(syncsMs.length === 0
      ? []
      : [`${formatCount(syncsMs.length, 'slow fdatasync')}, up to ${duration(Math.max(...syncsMs))}`]),
  ];
  return chainFacts(parts, ` (${source})`);
}

/** `12 × range /registry/pods/ from 10.0.0.5, up to 1.2 s (size: 63.0 MB)` */
function describeGroup({ request, delay, count, longestMs, largestBytes, clients }: SlowGroup): string {
  const more = clients.length > 2 ? ` and ${clients.length - 2} more` : '';
  const from = clients.length === 0 ? '' : ` from ${clients.slice(0, 2).join(', ')}${more}`;
  const size = largestBytes >= largeResponseBytes ? `size: ${byteSize(largestBytes)}` : 'a large range';
  const wording: Partial<Record<Delay, string>> = { size, agreement: 'waited for Raft' };
  const reason = delay === 'unknown' ? '' : ` (${wording[delay] ?? delay})`;
  return `${formatNumber(count)} × ${request}${from}, up to ${duration(longestMs)}${reason}`;
}
