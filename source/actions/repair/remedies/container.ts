import {
  createRescueCommand,
  listStartCommands,
  listStopCommands,
} from '../../../etcd/distributions/printed-steps.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { findLocal } from '../../../triage/evidence/host/own-member.js';
import { formatChoices } from '../choices.js';
import type { Refusal, RemedyContext } from '../remedy.js';

/** Prints the commands that do the work of `--from` or `--new-cluster` for a container. */
export function adviseOnContainer({ etcd: evidence, choices }: RemedyContext): Refusal | undefined {
  const etcd = findLocal(evidence)?.etcd;
  const { backup, isNewCluster } = choices;
  if (
    !distributionOf(etcd?.installation).isContainer ||
    etcd?.dataDirectory === undefined ||
    !(backup ?? isNewCluster)
  ) {
    return undefined;
  }
  const flags = formatChoices({ ...choices, backup: undefined, isNewCluster: false });
  const args = [...(backup === undefined ? [] : [backup]), ...flags];
  const options = [
    {
      text: 'Stop etcd on all hosts without deleting its volumes, then replace the data here',
      commands: [...listStopCommands(etcd), createRescueCommand(etcd, ...args)],
    },
    {
      text: 'If the rescue has succeeded, start the container',
      commands: listStartCommands(etcd, 'stopped'),
    },
  ];
  return { reason: 'repair does not stop or start a container', options };
}
