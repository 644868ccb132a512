/** Replaces the shell commands of a finding by the shortcuts that show the same. */

import { safeText } from '../../base/text/safe-text.js';
import { isRepairCommand, type TypedCommand } from '../../etcd/distributions/typed-command.js';
import type { ClusterEvidence } from '../../triage/etcd/evidence.js';
import { commandsOf } from '../../triage/etcd/host.js';
import { canRepairHost } from '../../triage/etcd/rules/repair.js';
import type { Finding } from '../../triage/finding.js';
import {
  findFindingKey,
  findHostLog,
  findObjectKey,
  findTableCommand,
  readObjectsRequest,
} from '../../triage/finding-targets.js';
import type { KubernetesCheck } from '../../triage/kubernetes/check.js';
import type { AdviceItem, RepairAdvice } from '../../triage/repair-advice.js';

/** The diagnosis that a pane shows. */
export interface FindingContext {
  readonly evidence: ClusterEvidence | undefined;
  readonly kubernetes: KubernetesCheck;
  readonly advice: RepairAdvice | undefined;
  readonly isFile: boolean;
}

/** Returns the names of the commands of etcdscope that a finding advises. */
export const listAdvisedCommands = (finding: Finding | undefined): readonly string[] =>
  (finding?.commands ?? []).flatMap(({ program, words: [name = ''] }) =>
    program === 'etcdscope' ? [name] : [],
  );

/** Actions has a plan or a guide for each of them that needs no argument of the finding. */
const fixingCommands = ['reclaim', 'compact', 'defrag', 'disarm', 'recover'];

/** Names the command that `R` opens for a finding. Undefined if none can help. */
export function chooseRepair(context: FindingContext, finding: Finding | undefined): string | undefined {
  const { evidence, isFile, advice } = context;
  if (finding === undefined || evidence === undefined || isFile) {
    return undefined;
  }
  const isRepairable =
    finding.link !== undefined ||
    finding.rule === 'repair' ||
    finding.code === advice?.finding.code ||
    finding.commands?.some(isRepairCommand);
  return isRepairable && canRepairHost(evidence)
    ? 'repair'
    : listAdvisedCommands(finding).find((name) => fixingCommands.includes(name));
}

/** By the arguments of a command of etcdscope. */
const views: ReadonlyMap<string, string> = new Map([
  ['members', '4 shows the members'],
  ['du', ':du shows what fills the database'],
  ['du --by key', ':du key shows the largest keys'],
  ['damaged', ':damaged finds the damaged values'],
]);

function describeObjects(
  command: TypedCommand,
  finding: Finding,
  { kubernetes }: FindingContext,
): string | undefined {
  const request = readObjectsRequest(command);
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
  const { evidence, kubernetes, isFile } = context;
  const log = isFile ? undefined : evidence && findHostLog(finding, evidence, kubernetes);
  const repair = chooseRepair(context, finding);
  const describe = (command: TypedCommand, item: AdviceItem): string | undefined => {
    const { program, words } = command;
    const isRepair =
      item.remedy !== undefined ||
      (finding.commands?.includes(command) && (finding.rule === 'repair' || isRepairCommand(command)));
    if (isRepair && repair === 'repair') {
      return 'R shows the plan of etcdscope repair';
    }
    if (command.log === 'of-object' && !isFile) {
      return 'l looks for its log on this host';
    }
    if (log !== undefined && command.log === log) {
      return `l shows the log of ${log.name}`;
    }
    return (
      describeObjects(command, finding, context) ??
      (program === 'etcdscope' ? views.get(words.join(' ')) : undefined)
    );
  };
  // Sentences name the command for etcd's log. With several members, they may mean the other hosts.
  const logCommand = log?.name === 'etcd' && evidence !== undefined ? commandsOf(evidence).log : undefined;
  const logShortcut =
    evidence?.members.length === 1 || finding.cause !== undefined
      ? 'press l'
      : `${logCommand} (here: press l)`;
  return (item) => {
    const shortcuts = item.commands.map((command) => describe(command, item));
    const text = item.remedy ?? item.text;
    const isPlanned =
      repair !== 'repair' &&
      item.commands.some(({ program, words }) => program === 'etcdscope' && words[0] === repair);
    return {
      ...item,
      text: logCommand === undefined ? text : text.replaceAll(logCommand, () => logShortcut),
      commands: item.commands.filter((_, index) => shortcuts[index] === undefined),
      shortcuts: [
        ...shortcuts.flatMap((each) => (each === undefined ? [] : safeText(each))),
        ...(isPlanned ? ['R opens it here'] : []),
      ],
    };
  };
}
