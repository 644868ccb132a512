import type { Json } from '../../base/text/json-output.js';
import { toCommand } from '../../etcd/distributions/steps/remedy-step.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import { commandText } from '../../messages/command-text.js';
import { renderText } from '../../messages/render.js';
import { onExamined } from '../../messages/typed-command.js';
import { formatFacts } from '../evidence/facts.js';
import type { Chain } from '../result/chain.js';
import { type Finding, type FindingChange, nextText } from '../result/finding.js';
import type { AdviceItem, RepairAdvice } from '../result/repair-advice.js';

export const chainJson = (chain: Chain): Json =>
  chain.map(({ id, state, detail }) => ({ link: id, state, detail }));

/** `next` repeats the commands, for programs that read only this field. */
export function findingJson(
  {
    commands = [],
    members: _members,
    group: _group,
    scope: _scope,
    titleParts: _titleParts,
    shortTitle: _shortTitle,
    explainsSlowness: _explainsSlowness,
    raisedBy: _raisedBy,
    traits: _traits,
    program: _program,
    path: _path,
    object: _object,
    objectNames: _objectNames,
    isInGrace: _isInGrace,
    isNeutral: _isNeutral,
    awaitsOperator: _awaitsOperator,
    suspects: _suspects,
    followsUpgrade: _followsUpgrade,
    installation: _installation,
    change,
    link,
    ...finding
  }: Finding,
  flags: CommandFlags,
): Json {
  return {
    ...finding,
    evidence: formatFacts(finding.evidence),
    ...(link && { link }),
    ...(change && { change: changeJson(change) }),
    next: nextText({ ...finding, commands }, flags),
    commands: commands.map((command) => commandText(command, flags)),
  };
}

export const optionJson = ({ text, commands }: Omit<AdviceItem, 'label'>, flags: CommandFlags) => ({
  text: renderText(text, flags),
  commands: commands.map((command) => commandText(command, flags)),
});

const changeJson = ({ path, basis, changedAtMs, lines }: FindingChange): Json => ({
  path,
  basis,
  changedAt: changedAtMs === undefined ? undefined : new Date(changedAtMs).toISOString(),
  lines: lines.map(({ number, sign, text }) => ({ number, sign, text })),
});

export function adviceJson(advice: RepairAdvice, flags: CommandFlags): Json {
  const { code } = advice.finding;
  const { note } = advice;
  if ('reason' in advice) {
    return {
      code,
      note,
      reason: renderText(advice.reason, flags),
      choices: advice.options.map((each) => optionJson(each, flags)),
    };
  }
  const steps = advice.steps.map((step) => ({
    text: step.text,
    command: commandText(toCommand(step), flags),
  }));
  const command = commandText(onExamined('repair', ...(advice.flags ?? [])), flags);
  return {
    code,
    note,
    title: advice.title,
    command,
    steps,
    doubts: advice.doubts.map((each) => renderText(each, flags)),
  };
}
