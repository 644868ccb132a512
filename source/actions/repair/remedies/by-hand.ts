import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import {
  listStartCommands,
  listStopCommands,
  selectMember,
} from '../../../etcd/distributions/printed-steps.js';
import { distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import { hostCommand, onExamined, type TypedCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { findLocal } from '../../../triage/evidence/host/own-member.js';
import { nameOwn } from '../../../triage/evidence/host/shared-host.js';
import { formatChoices } from '../choices.js';
import { findMemberKey, listLocalEtcds, listOtherViews, nameOwnMember } from '../local-members.js';
import type { Refusal, RemedyContext } from '../remedy.js';

/** Prints the commands that do the work of `--from` or `--new-cluster` for members that `repair` cannot stop. */
export function adviseByHand({ etcd: evidence, choices }: RemedyContext): Refusal | undefined {
  const etcd = findLocal(evidence)?.etcd;
  const { backup, isNewCluster } = choices;
  if (
    findMemberKey(evidence) === undefined ||
    etcd?.dataDirectory === undefined ||
    supervisorOf(etcd).isRepairable ||
    !(backup ?? isNewCluster)
  ) {
    return undefined;
  }
  const flags = formatChoices({ ...choices, backup: undefined, isNewCluster: false });
  const rescue = onExamined(
    'rescue',
    ...(backup === undefined ? [] : [backup]),
    ...flags,
    ...selectMember(etcd),
  );
  const options = [
    {
      text: 'Stop etcd on all hosts without deleting its volumes, then replace the data here',
      commands: [...listLocalEtcds(evidence).flatMap(listEndCommands), rescue],
    },
    {
      text: `If the rescue has succeeded, start ${distributionOf(etcd.installation).isContainer ? 'the container' : `${nameOwn(evidence, 'etcd')} as before`}`,
      commands: listStartCommands(etcd, 'stopped'),
    },
    ...listOtherViews(evidence).flatMap((view) => describeJoin(view, etcd)),
  ];
  return { reason: `repair cannot stop or start ${describeObstacle(etcd)}`, options };
}

const listEndCommands = (etcd: HostEtcd): readonly TypedCommand[] =>
  etcd.pid === undefined ? listStopCommands(etcd) : [hostCommand('kill', String(etcd.pid))];

function describeJoin(
  view: ClusterEvidence,
  { peerUrls: [peerUrl = 'PEER_URL'] }: HostEtcd,
): Refusal['options'] {
  const [etcd, name] = [findLocal(view)?.etcd, nameOwnMember(view)];
  return etcd === undefined
    ? []
    : [
        {
          text: `Join ${name}, and then run the commands that are printed`,
          commands: [onExamined('rejoin', peerUrl, '--accept-loss', ...selectMember(etcd))],
        },
      ];
}

/** Returns the object of "cannot stop or start", for a member whose supervisor is not repairable. */
export function describeObstacle(etcd: HostEtcd): string {
  if (!distributionOf(etcd.installation).isContainer) {
    return 'an etcd without a unit or manifest';
  }
  return listStopCommands(etcd).length === 0
    ? 'a container that a stop would delete, or that an orchestrator would start again'
    : 'a container of containerd';
}
