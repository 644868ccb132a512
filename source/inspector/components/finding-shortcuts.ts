/** Renders the advice of a finding for the inspector: shortcuts replace the commands that show the same. */

import { safeText } from '../../base/text/safe-text.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import { isCommand, joinTexts, listParts, message, type Part, type Text } from '../../messages/message.js';
import { isRepairCommand, nameExaminedCommand, type TypedCommand } from '../../messages/typed-command.js';
import { isDefragmenting } from '../../triage/evidence/cluster/defragmentation.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { canRepairHost } from '../../triage/evidence/host/own-member.js';
import type { Finding } from '../../triage/result/finding.js';
import {
  findFindingKey,
  findHostLog,
  findObjectKey,
  findObjectsView,
  findTableCommand,
} from '../../triage/result/finding-targets.js';
import type { KubernetesCheck } from '../../triage/result/kubernetes-check.js';
import {
  type AdviceItem,
  findOwnChoiceFlag,
  isOfOtherHosts,
  type RepairAdvice,
} from '../../triage/result/repair-advice.js';

/** The diagnosis that a pane shows. */
export interface FindingContext {
  readonly evidence: ClusterEvidence | undefined;
  readonly kubernetes: KubernetesCheck;
  readonly advice: RepairAdvice | undefined;
  readonly isFile: boolean;
  readonly commandFlags: CommandFlags;
}

/** Returns the names of the commands of etcdscope that a finding advises. */
export const listAdvisedCommands = (finding: Finding | undefined): readonly string[] =>
  (finding?.commands ?? []).flatMap((command) => nameExaminedCommand(command) ?? []);

/** Actions has a plan or a guide for each of them that needs no argument of the finding. */
const fixingCommands = ['reclaim', 'compact', 'defrag', 'disarm', 'recover'];

/** Names the command that `R` opens for a finding. Undefined if none can help. */
export function chooseRepair(context: FindingContext, finding: Finding | undefined): string | undefined {
  const { evidence, isFile, advice } = context;
  if (finding === undefined || evidence === undefined || isFile || isDefragmenting(evidence)) {
    return undefined;
  }
  const isRepairable =
    finding.link !== undefined ||
    finding.rule === 'repair' ||
    finding.code === advice?.finding.code ||
    finding.commands?.some(isRepairCommand);
  const action = listAdvisedCommands(finding).find((name) => fixingCommands.includes(name));
  const prefersAction =
    action !== undefined &&
    (context.commandFlags.programAsRoot !== undefined || isOfOtherHosts(finding, evidence));
  return isRepairable && canRepairHost(evidence) && !prefersAction ? 'repair' : action;
}

const viewShortcuts = {
  members: '4 shows the members',
  usage: ':du shows what fills the database',
  'largest-keys': ':du key shows the largest keys',
  damaged: ':damaged finds the damaged values',
};

function describeObjects(
  command: TypedCommand,
  finding: Finding,
  { kubernetes }: FindingContext,
): string | undefined {
  const request = findObjectsView(command);
  if (request === undefined || kubernetes.kind !== 'judged' || kubernetes.root === undefined) {
    return undefined;
  }
  const { kind, namespace, filter } = request;
  const key = findObjectKey(request, kubernetes);
  if (key !== undefined && key === findFindingKey(finding, kubernetes)) {
    return `y shows the YAML of ${filter}`;
  }
  return command === findTableCommand(finding, kubernetes)
    ? `o lists the ${kind}`
    : [`:${kind}`, namespace, filter && `/${filter}`].filter((word) => word !== '').join(' ');
}

export function createShortcutAdapter(
  context: FindingContext,
  finding: Finding,
): (item: AdviceItem) => AdviceItem {
  const { evidence, kubernetes, isFile, advice } = context;
  const log = isFile ? undefined : evidence && findHostLog(finding, evidence, kubernetes);
  const repair = chooseRepair(context, finding);
  const hasWays =
    repair === 'repair' &&
    advice !== undefined &&
    'options' in advice &&
    advice.options.some(findOwnChoiceFlag);
  const describe = (command: TypedCommand, item: AdviceItem): string | undefined => {
    if (
      hasWays &&
      (nameExaminedCommand(command) === 'recover' || findOwnChoiceFlag({ commands: [command] }))
    ) {
      return 'R lists the ways to repair it';
    }
    const isRepair =
      item.remedy !== undefined ||
      (finding.commands?.includes(command) && (finding.rule === 'repair' || isRepairCommand(command)));
    if (isRepair && repair === 'repair') {
      return 'R shows the plan of the repair';
    }
    if (command.log === 'of-object' && !isFile) {
      return 'l looks for its log on this host';
    }
    if (log !== undefined && command.log === log) {
      return `l shows the log of ${log.name}`;
    }
    return command.program === 'etcdscope' && typeof command.opens === 'string'
      ? viewShortcuts[command.opens]
      : describeObjects(command, finding, context);
  };
  // With several members, a sentence about etcd's log may mean the other hosts.
  const isOnlyHere = evidence?.members.length === 1 || finding.cause !== undefined;
  const renderPart = (part: Part): Text | Part => {
    if (!isCommand(part) || typeof part.log !== 'object' || part.log.name !== log?.name) {
      return part;
    }
    return isOnlyHere ? 'press l' : message`${part} (here: press l)`;
  };
  return (item) => {
    const shortcuts = item.commands.map((command) => describe(command, item));
    const text = item.remedy ?? item.text;
    const isPlanned =
      repair !== 'repair' && repair !== undefined && item.commands.map(nameExaminedCommand).includes(repair);
    return {
      ...item,
      text: joinTexts(listParts(text).map(renderPart)),
      commands: item.commands.filter((_, index) => shortcuts[index] === undefined),
      shortcuts: [
        ...shortcuts.flatMap((each) => (each === undefined ? [] : safeText(each))),
        ...(isPlanned ? ['R opens it here'] : []),
      ],
    };
  };
}
