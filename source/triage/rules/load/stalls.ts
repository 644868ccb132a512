import { duration, minuteMs, secondMs } from '../../../base/text/quantities.js';
import { findValue } from '../../../host/probe-result.js';
import { message } from '../../../messages/message.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { listDefragmentationSigns, waitForDefragmentation } from '../../evidence/cluster/defragmentation.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findMemberOnHost, findOwnLog } from '../../evidence/host/own-member.js';
import { nameHostOf } from '../../evidence/host/shared-host.js';
import type { Stall } from '../../evidence/load/stalls.js';
import { buildTitle } from '../../evidence/title.js';
import { adviseOnDefragmentations, defragmentationImpact } from '../logs/slow-requests.js';
import { defineRule, type Verdict } from '../rule.js';
import { commandsOf } from '../steps/member-commands.js';

/** The default timeout of etcdctl, and of etcd's own writes. */
const warningMs = 5 * secondMs;
/** etcd accepts connections while it loads its data, and responds only afterwards. */
const startMaxMs = 5 * minuteMs;
/** If etcdscope ran for a smaller part of a stall, the whole machine was starved. */
const awakeShareMin = 0.8;

export const stallsRule = defineRule({
  id: 'stalls',
  subject: 'latency',
  section: 'speed',
  codes: {
    defragmenting: {
      severities: ['warning', 'critical'],
      when: "A defragmentation blocks this host's member. Wait for its end, and do not restart etcd. `repair` does nothing meanwhile. It is critical without a quorum.",
      threshold:
        'The member leaves a request unanswered, and a running process has locked `member/snap/db.tmp*`, or the log of the present run shows a start without an end.',
      traits: ['blames-no-file', 'independent'],
    },
    'member-stalled': {
      severities: ['remark', 'warning'],
      when: 'A member did not respond for a while during this check, although it has returned its status. Time in which etcdscope itself did not run is not counted.',
      threshold:
        'Remark: 2 s. The verdict is then "a fault is too new to judge".<br>Warning: 5 s, if the member cannot have been starting, and a second witness exists: its log shows a defragmentation, other members responded meanwhile, or etcdscope kept running on the same host.',
      traits: ['follows-slowness', 'follows-restart'],
    },
  },
  judge: (evidence: ClusterEvidence) => [
    ...judgeDefragmentation(evidence),
    ...(evidence.stalls ?? []).flatMap((stall) => {
      const member = evidence.members.find(({ id }) => id === stall.id);
      return member === undefined ? [] : [judgeStall(evidence, member, stall)];
    }),
  ],
});

function judgeDefragmentation(evidence: ClusterEvidence): readonly Verdict<'defragmenting'>[] {
  const [member, signs] = [findMemberOnHost(evidence), listDefragmentationSigns(evidence)];
  if (member === undefined || signs.length === 0) {
    return [];
  }
  const name = memberLabel(member);
  return [
    {
      severity: hasQuorum(evidence) ? 'warning' : 'critical',
      code: 'defragmenting',
      link: 'member',
      subject: name,
      ...buildTitle(`${name} does not serve`, 'a defragmentation is in progress'),
      why: defragmentationImpact,
      evidence: signs,
      next: waitForDefragmentation,
      explainsSlowness: true,
    },
  ];
}

/** A warning needs a witness which shows that neither etcdscope nor its network has caused the silence. */
function judgeStall(
  evidence: ClusterEvidence,
  member: MemberEvidence,
  stall: Stall,
): Verdict<'member-stalled'> {
  const { startMs, endMs, silentMs, isOver } = stall;
  const name = memberLabel(member);
  const isOwn = member === findMemberOnHost(evidence);
  const defragmentation = (isOwn ? findOwnLog(evidence)?.defragmentations : undefined)?.find(
    (each) => Math.min(each.endMs, endMs) - Math.max(each.endMs - each.tookMs, startMs) >= silentMs / 2,
  );
  const mayBeStart = defragmentation === undefined && mayHaveRestarted(member, stall);
  const witnesses = [
    defragmentation && `its log shows a defragmentation that took ${duration(defragmentation.tookMs)}`,
    stall.haveOthersResponded && 'other members responded meanwhile',
    isOwn && silentMs >= awakeShareMin * (endMs - startMs) && 'etcdscope kept running on the same host',
  ].filter((each) => typeof each === 'string');
  const verdict = {
    code: 'member-stalled',
    subject: name,
    title: `${name} did not respond for ${duration(silentMs)} during this check`,
    evidence: [...witnesses, isOver ? 'it responds again' : 'it was still silent at the end of the check'],
  } as const;
  // The stall may have begun before the check.
  const lastedMs = Math.max(silentMs, defragmentation?.tookMs ?? 0);
  if (lastedMs < warningMs || witnesses.length === 0 || mayBeStart) {
    return {
      ...verdict,
      severity: 'ok',
      isInGrace: true,
      why: describeDoubt(mayBeStart, witnesses.length > 0),
      next: 'run triage again to see whether it repeats',
    };
  }
  if (defragmentation !== undefined) {
    const next = adviseOnDefragmentations(name, 'unless you started the defragmentation yourself, ');
    return { ...verdict, severity: 'warning', why: defragmentationImpact, next };
  }
  return {
    ...verdict,
    severity: 'warning',
    why: 'the requests of its clients waited as long, or timed out',
    next: [
      message`look for a defragmentation or slow writes in the log on ${nameHostOf(evidence, [member], 'its host')}: ${commandsOf(evidence, [member]).log}`,
      message`check the CPU, the memory and the disk of that host: top, ${hostCommand('iostat', '-x', '1')}`,
    ],
  };
}

function describeDoubt(mayBeStart: boolean, hasWitness: boolean): string {
  if (!hasWitness) {
    return 'a restart, the network or a busy machine can cause this too';
  }
  return mayBeStart ? 'it may have been starting' : 'most clients wait that long without an error';
}

function mayHaveRestarted({ metrics }: MemberEvidence, stall: Stall): boolean {
  const startedAtMs = findValue(metrics)?.readings.at(-1)?.startedAtMs ?? Infinity;
  return stall.wasRefused || startedAtMs > stall.startMs - (stall.hasRespondedBefore ? 0 : startMaxMs);
}
