/** A container keeps the flags and variables with which it was created, so no restart applies a corrected setting. */

import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { describeMountCheck, findComposeCommand } from '../../../etcd/distributions/compose-command.js';
import { type HostEtcd, hasLastingData, keyOf } from '../../../etcd/distributions/installation.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { nameRunner } from '../../../etcd/distributions/runner-name.js';
import { isSetting, listParts, mapCommands, message, type Text } from '../../../messages/message.js';
import type { TypedCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { findHostEtcd, hasSeveralLocal, listLocalViews } from '../../evidence/host/own-member.js';
import { isOfCertificate } from '../../evidence/start/cause.js';
import { type Finding, joinSteps, type Step, wholeCluster } from '../../result/finding.js';
import { listConcernedViews } from '../host/local-members.js';

/** Says where the settings of the finding's containers are, and replaces their restart. */
export function recreateContainers(
  steps: readonly Step[],
  finding: Finding,
  view: ClusterEvidence,
): readonly Step[] {
  if (findHostEtcd(view)?.container === undefined && !hasSeveralLocal(view)) {
    return steps;
  }
  const views =
    finding.subject === wholeCluster && finding.scope !== 'local-member'
      ? listLocalViews(view)
      : listConcernedViews(finding, view);
  const containers = views.flatMap((each) => findHostEtcd(each) ?? []).filter(hasFixedSettings);
  if (containers.length === 0 || !changesSetting(steps, finding, view)) {
    return steps;
  }
  const findRestarted = ({ controls }: TypedCommand): HostEtcd | undefined =>
    containers.find((etcd) => controls?.action === 'start' && controls.member === keyOf(etcd));
  const replace = (command: TypedCommand): TypedCommand | undefined => {
    const etcd = findRestarted(command);
    return etcd === undefined ? command : findComposeCommand(etcd);
  };
  const replaced = steps.map(({ text, commands }) => ({
    text: mapCommands(text, (command) => replace(command) ?? 'create its container again'),
    commands: commands.flatMap((command) => replace(command) ?? []),
  }));
  const places = describePlaces(containers);
  const last = replaced.at(-1);
  // The last step starts the member.
  return steps.some(({ commands }) => commands.some(findRestarted))
    ? replaced.toSpliced(-1, 0, { text: places, commands: [] })
    : [...replaced.slice(0, -1), { text: joinSteps(last?.text, places), commands: last?.commands ?? [] }];
}

/** etcd reads a mounted configuration file at each start, and a unit creates its container at each start. */
const hasFixedSettings = ({ installation, settingPlace, container }: HostEtcd): boolean =>
  distributionOf(installation).isContainer === true &&
  settingPlace?.form !== 'key' &&
  container?.unit === undefined;

function changesSetting(steps: readonly Step[], { cause: id }: Finding, view: ClusterEvidence): boolean {
  const cause = findDownMember(view)?.causes.find((each) => each.id === id);
  return (
    (cause?.concerns === 'configuration' && !isOfCertificate(cause) && cause.id !== 'peers-unreachable') ||
    steps.some(({ text }) => listParts(text).some(isSetting))
  );
}

function describePlaces(containers: readonly HostEtcd[]): Text {
  const byFiles = Map.groupBy(
    containers.flatMap(({ container }) => container?.compose ?? []),
    ({ files, project }) => formatList(files) || `the Compose project ${project}`,
  );
  const places = [...byFiles].map(
    ([files, all]) =>
      `the ${all.length === 1 ? 'service' : 'services'} ${formatList(all.map(({ service }) => service))} of ${files}`,
  );
  const edit = places.length === 0 ? '' : `make the change in ${safeText(formatList(places))}. Then `;
  const names = formatList(containers.flatMap((etcd) => nameRunner(etcd) ?? []));
  const loss = containers.every(hasLastingData)
    ? ''
    : '. Data that is in no volume is lost then, so copy it out first';
  const creation = `${edit}${names} must be created again, with the same volumes${containers.length > 1 ? ' and one at a time' : ''}, because a restart keeps the old settings${loss}`;
  return containers
    .flatMap((etcd) => describeMountCheck(etcd) ?? [])
    .reduce<Text>((text, check) => message`${text}. ${check}`, creation);
}
