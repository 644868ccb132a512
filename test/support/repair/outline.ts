/** Reduces a remedy or a refusal to its commands, so that no test depends on its sentences. */

import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { convertCommand } from '../../../source/actions/repair/earlier-journals.js';
import type { Refusal, Remedy, RemedyStep } from '../../../source/actions/repair/remedy.js';
import type { TypedCommand } from '../../../source/messages/typed-command.js';

type Answer = Remedy | Refusal | undefined;

/** Also checks that each command has the operation that its arguments show, because the undo reads only the operation. */
export function toRemedy(answer: Answer): Remedy {
  const remedy =
    answer !== undefined && 'steps' in answer ? answer : assert.fail(answer?.reason ?? 'no remedy');
  const commands = remedy.steps.map(({ command }) => command).filter(({ program }) => program === 'host');
  assert.deepEqual(
    commands,
    commands.map(({ words }) => convertCommand('', { program: 'host', words })),
  );
  return remedy;
}

export const toRefusal = (answer: Answer): Refusal =>
  answer !== undefined && 'reason' in answer ? answer : assert.fail(answer?.title ?? 'no refusal');

export const classify = (answer: Answer): 'remedy' | 'refusal' | undefined =>
  answer && ('steps' in answer ? 'remedy' : 'refusal');

/** Leaves out directories, scripts and the flags of pkill. */
function shorten([program = '', ...args]: readonly string[]): string {
  if (program === 'pkill') {
    return `pkill ${args.includes('-f') ? 'etcd' : args.at(-1)}`;
  }
  const shown = args
    .filter((word) => !word.startsWith('--config='))
    .map((word) => (word.startsWith('/') ? basename(word) : word));
  return ['sh', 'sed', 'kubectl'].includes(program) ? program : [program, ...shown].join(' ');
}

/** Such as `systemctl restart kubelet, until member-serves`. */
export const outlineSteps = (steps: readonly RemedyStep[]): readonly string[] =>
  steps.map(({ command, until }) => shorten(command.words) + (until ? `, until ${until.kind}` : ''));

export const outline = (answer: Answer): readonly string[] => outlineSteps(toRemedy(answer).steps);

/** A command for the examined cluster has only its arguments. */
export const listWords = (command: TypedCommand): readonly string[] =>
  command.program === 'etcdscope' && command.target !== 'examined'
    ? ['etcdscope', ...command.words]
    : command.words;

const listCommands = (items: Remedy['afterwards'] = []): readonly string[] =>
  items.flatMap(({ commands }) => commands.map((each) => shorten(listWords(each))));

export const listOptions = (answer: Answer): readonly string[] => listCommands(toRefusal(answer).options);

export const listAfterwards = (answer: Answer): readonly string[] =>
  listCommands(toRemedy(answer).afterwards);

/** The kinds of the effects that the steps declare, sorted. */
export const listEffects = (answer: Answer): readonly string[] =>
  [
    ...new Set(toRemedy(answer).steps.flatMap(({ effects = [] }) => effects.map(({ kind }) => kind))),
  ].toSorted();
