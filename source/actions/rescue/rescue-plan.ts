import { join } from 'node:path';
import { formatAge, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { selectMember } from '../../etcd/distributions/printed-steps.js';
import type { ProcedureStep } from '../../etcd/distributions/procedures/script.js';
import { isAhead } from '../../etcd/identity/choose-side.js';
import { warnOfEarlierRevision } from '../../etcd/snapshots/revision-bump.js';
import { message } from '../../messages/message.js';
import { onExamined, onOtherHost } from '../../messages/typed-command.js';
import { quorumSize } from '../../triage/evidence/cluster/responding-members.js';
import {
  type DataStep,
  failedChecks,
  listAcceptingFlags,
  type PlanCheck,
  type PlanDraft,
} from '../plans/plan.js';
import { cautionCheck, doubtCheck, failCheck } from '../plans/plan-checks.js';
import { describeRejoining, formatSteps, runWhileStopped, startLines } from '../recovery/steps.js';
import { checkStopped, forcesNewCluster } from './host-checks.js';
import type { LocalMember } from './local-member.js';
import { factsOf, isDamaged } from './own-data.js';
import { describeDiscarded, describeMoment, nameMoment } from './past-moment.js';
import type { RescueFacts } from './plan-facts.js';
import { checkOthers, countVoters, describeOthers, namesOf } from './rescue-checks.js';
import { checkSalvage, planSalvage } from './salvage-plan.js';
import type { Situation } from './situation.js';
import { type DataFacts, describeData } from './source-data.js';
import { hasIdFile, idFileName, keptDirectories, listDirectories } from './swap.js';

const noDamage =
  'No damage was found, but files cannot show writes that never reached the disk, or a changed byte in a record older than the WAL, which has no checksum.';

/** Each write is on a quorum, so only a member that is in every quorum has all of them. */
export function mayLackWrites(situation: Situation, isSnapshot: boolean, source?: DataFacts): boolean {
  const voters = countVoters(situation);
  return (
    isSnapshot ||
    source?.salvage?.isComplete === false ||
    situation.own.member.isLearner ||
    quorumSize(voters) < voters
  );
}

export function planRescue(facts: RescueFacts, step: DataStep): PlanDraft {
  const { situation, obstacle, keptName } = facts;
  const { member, own } = situation;
  const salvage = obstacle === undefined ? facts.source?.salvage : undefined;
  const hasNoDamage =
    obstacle === undefined && !facts.goesBack && facts.source !== undefined && salvage === undefined;
  const origin = facts.origin === undefined ? [] : [facts.origin.check];
  const checks =
    obstacle === undefined
      ? [
          checkStopped(situation, facts.isDryRun),
          ...origin,
          ...checkOthers(situation),
          ...checkSource(facts),
          ...(facts.sourceChecks ?? []),
          ...checkSalvage(facts),
          ...checkRevision(facts),
          ...facts.diskChecks,
        ]
      : [...failedChecks(origin), failCheck(obstacle.text)];
  return {
    action: 'rescue',
    title: `Rescue ${own.label} as a new cluster of one`,
    found: [...describeSources(facts), ...(hasNoDamage ? [noDamage] : []), ...describeOthers(situation)],
    ...(salvage && { salvage: planSalvage(salvage, facts) }),
    ...(hasNoDamage && { noDamage }),
    happens: describeEffects(facts),
    sameAs: [],
    checks,
    undo: describeUndo(member, keptName),
    confirmation: own.label,
    clusterId: member.stored?.clusterId ?? 0n,
    evidence: undefined,
    steps: [step],
    next: formatSteps(
      failedChecks(checks).length === 0
        ? describeAfterwards(facts)
        : describeInstead(facts, listAcceptingFlags(checks)),
    ),
  };
}

function describeSources(facts: RescueFacts): readonly string[] {
  const { situation, snapshot, rebuilt, source, ownData, nowMs } = facts;
  const { member, own } = situation;
  const describe = (name: string, data: DataFacts | undefined): readonly string[] =>
    data === undefined
      ? []
      : [
          `${safeText(name)} ${data.salvage === undefined ? 'has' : 'is damaged. A salvage gives'} ${describeData(data)}, written ${formatAge(nowMs - data.writtenMs)} ago.`,
        ];
  return [
    ...(rebuilt === undefined ? [] : describeMoment(rebuilt, nowMs)),
    ...(snapshot === undefined || rebuilt !== undefined ? [] : describe(snapshot, source)),
    ...describe(member.directories.data, factsOf(ownData)),
    ...(ownData.kind === 'unreadable' && !situation.isInUse
      ? [`${safeText(member.directories.data)} cannot be read: ${dropPeriod(ownData.reason)}.`]
      : []),
    ...(own.revision === undefined ? [] : [`${own.label} runs at revision ${formatNumber(own.revision)}.`]),
  ];
}

function describeEffects(facts: RescueFacts): readonly string[] {
  const { situation, keptName } = facts;
  const { member, own, others } = situation;
  const joining = others.every(({ local }) => local)
    ? 'afterwards'
    : 'with the command that is printed at the end';
  return [
    `Builds a new data directory from ${nameSource(facts)}, ${describeSettings(member)}.`,
    'Verifies it: its checksum, revision and keys must match the source.',
    `Probes the other members again, then swaps the directories. The old data stays in ${describeKept(member, keptName)}.`,
    others.length === 0
      ? `${own.label} then starts with a new cluster id.`
      : `${own.label} then starts as a cluster of one with a new id. Do this on one host only. ${namesOf(others)} must not start on the old data: they join ${joining}.`,
    ...describeLoss(facts),
    ...describeBump(facts),
  ];
}

function describeBump(facts: RescueFacts): readonly string[] {
  const bump = `Bumps the revision by ${formatNumber(facts.bumpRevision)} and drops the history`;
  if (checkRevision(facts).length > 0) {
    return [facts.bumpRevision === 0 ? 'Keeps the history, and does not raise the revision.' : `${bump}.`];
  }
  return facts.bumpRevision === 0
    ? []
    : [
        `${bump}, so that watchers list everything again. To keep the history, add --bump-revision 0, and restart every client afterwards.`,
      ];
}

function checkRevision(facts: RescueFacts): readonly PlanCheck[] {
  const { situation, goesBack, source, ownData, seenRevision, bumpRevision } = facts;
  // If this host's data has every write, its revision shows whether a snapshot is behind.
  const newest = goesBack ? factsOf(ownData) : source;
  const warning = warnOfEarlierRevision(
    {
      source: source?.revision,
      seen: seenRevision,
      mayLackWrites: mayLackWrites(situation, goesBack && newest === undefined, newest),
      isRenumbered: source?.salvage?.isRenumbered,
    },
    bumpRevision,
  );
  return warning === undefined ? [] : [cautionCheck(warning)];
}

function nameSource({ snapshot, goesBack, rebuilt, source }: RescueFacts): string {
  if (rebuilt !== undefined) {
    return nameMoment(rebuilt);
  }
  if (goesBack) {
    return snapshot === undefined ? 'the data of that moment' : safeText(snapshot);
  }
  return source?.salvage === undefined ? 'the database and the whole WAL of this member' : 'the salvage';
}

function describeLoss({ situation, snapshot, goesBack, rebuilt, source, ownData }: RescueFacts): string[] {
  if (rebuilt !== undefined) {
    return [describeDiscarded(rebuilt, factsOf(ownData))];
  }
  if (goesBack && snapshot === undefined) {
    return ['Throws away every write after that moment.'];
  }
  const after =
    source === undefined ? 'of the last moment' : `after revision ${formatNumber(source.revision)}`;
  return mayLackWrites(situation, goesBack, source)
    ? [`Writes ${after} may be missing, even if clients were told that they succeeded.`]
    : [];
}

export function describeSettings({ name, peerUrls, directories: { wal }, ownership }: LocalMember): string {
  const log = wal === undefined ? '' : `, with its WAL in ${wal}`;
  return safeText(`for ${name} at ${peerUrls.join()}${log}, owned by ${ownership.user}`);
}

export const describeKept = ({ directories }: LocalMember, keptName: string): string =>
  safeText(listDirectories(keptDirectories(directories, keptName)).join(' and '));

function describeUndo({ directories, stored, damage }: LocalMember, keptName: string): string {
  const { data, wal } = directories;
  if (stored === undefined && damage === undefined) {
    return 'There is no old data to go back to.';
  }
  const log = wal === undefined ? '' : `, and the .wal files of ${wal} with those of ${join(wal, keptName)}`;
  const idFile = hasIdFile(directories) ? ` Copy ${join(data, keptName, idFileName)} to ${data} too.` : '';
  return safeText(
    `Stop etcd, and exchange ${join(data, 'member')} with ${join(data, keptName, 'member')}${log}.${idFile} Writes to the new cluster are lost then.`,
  );
}

function checkSource({
  situation,
  origin,
  goesBack,
  rebuilt,
  source,
  ownData,
}: RescueFacts): readonly PlanCheck[] {
  const { member, others } = situation;
  const soundRevision = isDamaged(ownData) ? 0 : (factsOf(ownData)?.revision ?? 0);
  const isOlder =
    goesBack && origin?.isOtherCluster !== true && source !== undefined && soundRevision > source.revision;
  const newer = others.filter(
    ({ local, revision }) => local && !goesBack && source && isAhead(revision, source.revision),
  );
  return [
    ...newer.map(({ label, revision = 0 }) =>
      doubtCheck(
        'newer-data',
        `${label} on this host has data up to revision ${formatNumber(revision)}, which the new cluster would lack`,
      ),
    ),
    ...(isOlder
      ? [
          cautionCheck(
            rebuilt === undefined
              ? `this host has newer data than the snapshot, up to revision ${formatNumber(soundRevision)}: without a snapshot, rescue continues with that`
              : message`all keys go back: to bring back only deleted keys, start etcd and use ${onExamined('undelete')}`,
          ),
        ]
      : []),
    ...(!goesBack && ownData.kind === 'in-use' && situation.own.revision === undefined
      ? [cautionCheck('the data was not read, because etcd uses it: if it is damaged, keys may be lost')]
      : []),
    ...(source?.keys === 0
      ? [cautionCheck('this data has no keys: look for another member with data, or a backup')]
      : []),
    ...(!goesBack && others.length === 0 && !isDamaged(ownData)
      ? [cautionCheck('a single member needs no quorum: unless etcd fails on this data, just start it')]
      : []),
    ...(forcesNewCluster(member)
      ? [
          (others.length === 0 ? cautionCheck : failCheck)(
            'force-new-cluster is set for this member: remove it, or each restart removes the other members',
          ),
        ]
      : []),
  ];
}

function describeAfterwards({
  situation: { member, others },
  goesBack,
  origin,
}: RescueFacts): readonly ProcedureStep[] {
  // The operator has confirmed here what the other members give up.
  const flags = [
    ...(goesBack ? ['--accept-loss'] : []),
    ...(origin?.isOtherCluster === true ? ['--allow-other-cluster'] : []),
  ];
  return [
    { text: 'Here: start etcd, unless it runs by now', lines: startLines(member.etcd) },
    ...others.map(({ label, member: other, local }) => {
      if (local === undefined) {
        return describeRejoining({ ...other, label }, member.peerUrls, flags);
      }
      const command = onExamined('rejoin', ...member.peerUrls.slice(0, 1), ...flags, ...selectMember(local));
      const afterStart = onExamined('member', 'promote', local.peerUrls[0] ?? '', '--wait');
      const lines = runWhileStopped(local, { command, isGuarded: false, afterStart });
      return { text: `Here: have ${label} join the new cluster`, lines };
    }),
  ];
}

function describeInstead(
  { situation, obstacle, origin, again }: RescueFacts,
  accepting: readonly string[],
): readonly ProcedureStep[] {
  if (origin?.check.result === 'failed') {
    return [];
  }
  if (obstacle?.on !== undefined && obstacle.on.local === undefined) {
    return [
      {
        text: `On the host of ${obstacle.on.label}: continue there`,
        lines: [onOtherHost(obstacle.command)],
      },
    ];
  }
  if (obstacle !== undefined) {
    return [
      {
        text: 'Here: in place of a rescue',
        lines: [onExamined(obstacle.command)],
      },
    ];
  }
  const command = onExamined(...again, ...accepting);
  const here = accepting.length === 0 ? 'Here' : 'Here, only if you accept that loss';
  if (situation.isInUse) {
    const lines = runWhileStopped(situation.member.etcd, { command, isGuarded: true });
    return [{ text: `${here}: stop etcd, rescue, and start it`, lines }];
  }
  return accepting.length === 0 ? [] : [{ text: `${here}: rescue`, lines: [command] }];
}
