/** The guide for a split brain. It has one procedure for each side, and recommends none. */

import { formatList } from '../../base/text/format-list.js';
import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { listStopCommands } from '../../etcd/distributions/printed-steps.js';
import type { ProcedureStep } from '../../etcd/distributions/procedures/script.js';
import { listRecoverySave } from '../../messages/recovery-snapshot.js';
import { comment } from '../../messages/script.js';
import { onExamined, onOtherHost } from '../../messages/typed-command.js';
import { nameSnapshot, saveSideCommand } from '../../triage/advise.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findHostEtcd, hasSeveralLocal, isManagedCluster } from '../../triage/evidence/host/own-member.js';
import type { ClusterSide } from '../../triage/evidence/split-brain/evidence.js';
import {
  describeSides,
  listNames,
  nameSide,
  type SplitBrain,
} from '../../triage/evidence/split-brain/sides.js';
import { findViewCalled, listStopLines, placeStep } from './local-steps.js';

export const beforeChoice = [
  'Stop the clients, such as API servers, on all hosts until one side is left.',
  'Follow only ONE of the ways below. The majority is not automatically right.',
  'The writes of the side that you give up stay only in its snapshot and old data.',
] as const;

/** @param hasRepair true if `repair` offers to join here. The other hosts are assumed to be alike */
export function describeSplitBrain(split: SplitBrain, evidence: ClusterEvidence, hasRepair: boolean) {
  // Every host prints the procedures in the same order.
  const sides = [split.own, ...split.rivals].sort((a, b) => nameSide(a).localeCompare(nameSide(b)));
  // A wiped member or a cluster without a quorum cannot be chosen, but must also join.
  const all = [...new Set([...sides, ...(evidence.split?.rivals ?? [])])];
  return {
    quorum: 'held',
    title: `split brain: ${sides.length} clusters accept writes`,
    members: describeSides(split),
    best: undefined,
    first: beforeChoice,
    ways: sides.map((kept) => {
      const others = all.filter((side) => side !== kept);
      return {
        title: `Keep ${nameSide(kept)}; give up the writes of ${formatList(others.flatMap(listNames))}`,
        steps: [
          ...listSaveSteps(all, evidence),
          // All other sides stop first. While another side responds, a host that has joined may not know which cluster
          // is its own.
          ...others.flatMap(listNames).map((name) => describeStop(name, evidence)),
          ...listAddressSteps(kept, evidence),
          ...listRemovalSteps(kept, evidence, others[0]?.running[0]?.peerUrl),
          ...listJoinSteps(kept, others, evidence, hasRepair),
          {
            text: 'Here: check that one cluster is left. Then start the clients',
            lines: [onExamined('triage')],
          },
        ],
      };
    }),
  } as const;
}

function listSaveSteps(sides: readonly ClusterSide[], evidence: ClusterEvidence): readonly ProcedureStep[] {
  const lines = sides.flatMap((side) => saveSideCommand(side) ?? []);
  return [
    { text: 'Here: save each side, unless you have these files already', lines },
    ...sides
      .filter((side) => saveSideCommand(side) === undefined)
      .map((side) =>
        placeStep(evidence, listNames(side)[0] ?? '', ': save its side, which this host cannot reach', [
          onOtherHost(...listRecoverySave(nameSnapshot(side))),
        ]),
      ),
  ];
}

const listAddressSteps = ({ running }: ClusterSide, evidence: ClusterEvidence): readonly ProcedureStep[] =>
  running.flatMap(({ name, peerUrl, misaddressedId: id }) =>
    id === undefined
      ? []
      : placeStep(evidence, safeText(name), ': give it a peer URL that the others can reach', [
          onOtherHost('member', 'update', hexId(id), `--peer-urls=${peerUrl}`),
        ]),
  );

/** A host with one member is taken as the model for the other hosts. */
export function describeStop(label: string, evidence: ClusterEvidence, condition = ''): ProcedureStep {
  const view = findViewCalled(evidence, label);
  if (view !== undefined) {
    return { text: `Here: stop ${label}`, lines: listStopLines(view) };
  }
  const etcd = findHostEtcd(evidence);
  // Members that share a host have containers with different names.
  const stop =
    etcd === undefined || etcd.isChosenByEndpoint || hasSeveralLocal(evidence)
      ? []
      : listStopCommands({ ...etcd, parkedManifest: undefined });
  return {
    text: `On the host of ${label}${condition}: stop etcd`,
    lines:
      stop.length > 0
        ? stop
        : [comment('Stop its service or container, or move the manifest of its static pod away.')],
  };
}

export type SideMembers = Pick<ClusterSide, 'running' | 'absent'>;

/**
 * etcd adds no member while a listed member is missing.
 * @param firstUrl the peer URL of the first member to join, whose `rejoin` removes its own entry
 */
export const listRemovalSteps = (
  kept: SideMembers,
  evidence: ClusterEvidence,
  firstUrl = '',
): readonly ProcedureStep[] =>
  kept.absent
    .filter(({ peerUrls }) => isManagedCluster(evidence) || !peerUrls.includes(firstUrl))
    .map(({ id, name, isSilent }) =>
      placeStep(
        evidence,
        listNames(kept)[0] ?? '',
        `: remove ${safeText(name)}${isSilent ? ', unless it runs or you can start it' : ''}. etcd adds no member while another member is missing`,
        [onOtherHost('member', 'remove', hexId(id))],
      ),
    );

export function listJoinSteps(
  kept: SideMembers,
  others: readonly SideMembers[],
  evidence: ClusterEvidence,
  hasRepair = false,
): readonly ProcedureStep[] {
  const silent = [...others, kept].flatMap(({ absent }) => absent.filter(({ isSilent }) => isSilent));
  const ifLeft = ', if it still exists and is not a member';
  if (isManagedCluster(evidence)) {
    const silentUrls = new Map(silent.map(({ name, peerUrls }) => [name, peerUrls.join()]));
    return [
      ...others
        .flatMap(({ running }) => running)
        .map(({ name, peerUrl }) => describeManagedJoin(kept, name, peerUrl)),
      ...[...silentUrls].map(([name, urls]) => describeManagedJoin(kept, name, urls, ifLeft)),
    ];
  }
  const hosts = [
    ...others.flatMap(listNames).map((label) => ({ label, condition: '' })),
    ...[...new Set(silent.map(({ name }) => safeText(name)))].map((label) => ({ label, condition: ifLeft })),
  ];
  const peerUrl = kept.running[0]?.peerUrl ?? '';
  const join = hasRepair
    ? [onOtherHost('repair', '--join', peerUrl)]
    : [
        onOtherHost('rejoin', peerUrl, '--accept-loss'),
        comment('Follow the steps that it prints, until the member is promoted.'),
      ];
  return hosts.map(({ label, condition }) =>
    placeStep(evidence, label, `${condition}: join ${nameSide(kept)}`, join),
  );
}

/** `member add --wait` prints the distribution's own steps. */
const describeManagedJoin = (
  kept: SideMembers,
  name: string,
  peerUrl: string,
  condition = '',
): ProcedureStep => ({
  text: `On the host of ${listNames(kept)[0]}: add ${safeText(name)}${condition}. This shows what to do on its host, and waits for it`,
  lines: [onOtherHost('member', 'add', name || 'NAME', peerUrl || 'PEER_URL', '--wait')],
});
