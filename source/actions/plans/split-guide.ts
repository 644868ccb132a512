/** The guide for a split brain. It has one way for each side, and recommends none. */

import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import {
  isManagedByDistribution,
  type ProcedureStep,
} from '../../etcd/distributions/procedures/procedure.js';
import type { ClusterEvidence } from '../../triage/etcd/evidence.js';
import { findHostEtcd } from '../../triage/etcd/host.js';
import { formatList } from '../../triage/etcd/responding-members.js';
import {
  describeSides,
  listNames,
  nameSide,
  nameSnapshot,
  type SplitBrain,
  saveSideCommand,
} from '../../triage/etcd/split-brain.js';
import type { ClusterSide } from '../../triage/etcd/split-evidence.js';
import { type CommandFlags, commandText, etcdscopeCommand } from '../../triage/etcd/typed-command.js';
import { commandElsewhere } from './recovery-steps.js';

export function describeSplitBrain(split: SplitBrain, evidence: ClusterEvidence, flags: CommandFlags) {
  // Every host prints the ways in the same order.
  const sides = [split.own, ...split.rivals].sort((a, b) => nameSide(a).localeCompare(nameSide(b)));
  return {
    quorum: 'held',
    title: `split brain: ${sides.length} clusters accept writes`,
    members: describeSides(split),
    best: undefined,
    first: [
      'Stop the clients, such as API servers, on all hosts until one side is left.',
      'Follow only ONE of the ways below. The majority is not automatically right.',
      'The writes of the side that you give up stay only in its snapshot and old data.',
    ],
    ways: sides.map((kept) => {
      const others = sides.filter((side) => side !== kept);
      return {
        title: `Keep ${nameSide(kept)}; give up the writes of ${formatList(others.flatMap(listNames))}`,
        steps: [
          ...listSaveSteps(sides, flags),
          ...listAddressSteps(kept),
          ...listJoinSteps(kept, others, evidence),
          {
            text: 'Here: check that one cluster is left. Then start the clients',
            lines: [commandText(etcdscopeCommand('triage'), flags)],
          },
        ],
      };
    }),
  } as const;
}

function listSaveSteps(sides: readonly ClusterSide[], flags: CommandFlags): readonly ProcedureStep[] {
  const lines = sides.flatMap((side) => saveSideCommand(side) ?? []).map((each) => commandText(each, flags));
  return [
    { text: 'Here: save each side, unless you have these files already', lines },
    ...sides
      .filter((side) => saveSideCommand(side) === undefined)
      .map((side) => ({
        text: `On the host of ${listNames(side)[0]}: save its side, which this host cannot reach`,
        lines: [commandElsewhere('snapshot', 'save', nameSnapshot(side))],
      })),
  ];
}

const listAddressSteps = ({ running }: ClusterSide): readonly ProcedureStep[] =>
  running.flatMap(({ name, peerUrl, misaddressedId: id }) =>
    id === undefined
      ? []
      : {
          text: `On the host of ${safeText(name)}: give it a peer URL that the others can reach`,
          lines: [commandElsewhere('member', 'update', hexId(id), `--peer-urls=${peerUrl}`)],
        },
  );

function listJoinSteps(
  kept: ClusterSide,
  others: readonly ClusterSide[],
  evidence: ClusterEvidence,
): readonly ProcedureStep[] {
  const installation = findHostEtcd(evidence)?.installation;
  const hosts = [
    ...others.flatMap(listNames),
    ...others.flatMap(({ silentNames }) =>
      silentNames.map((name) => `${safeText(name)}, if it still exists`),
    ),
  ];
  return hosts.map((host) => ({
    text: `On the host of ${host}: join ${nameSide(kept)}`,
    lines: [
      installation !== undefined && isManagedByDistribution(installation)
        ? `# Stop it, move its etcd data away, and join it as the manual of ${installation.kind} says.`
        : commandElsewhere('rejoin', kept.running[0]?.peerUrl ?? '', '--accept-loss'),
    ],
  }));
}
