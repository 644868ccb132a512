import { maskArgument } from '../../base/credentials/arguments.js';
import { type Command, type Invocation, UsageError } from './command.js';

/**
 * Returns the action that the first operand names, such as `restore` of `snapshot`.
 * @throws UsageError for an unknown action, and for a flag of another action
 */
export function findAction<Action>(
  command: Command,
  actions: ReadonlyMap<string, Action>,
  { operands: [name = ''], flags, rest }: Invocation,
): Action {
  const action = actions.get(name);
  if (action === undefined) {
    throw new UsageError(
      `unknown action ${JSON.stringify(maskArgument(name, rest))}; usage: etcdscope ${command.name} ${command.operands}`,
    );
  }
  const wrong = command.flags.find((flag) => flags.has(flag.name) && flag.actions?.includes(name) === false);
  if (wrong !== undefined) {
    throw new UsageError(`${command.name} ${name} does not take --${wrong.name}; leave it out`);
  }
  return action;
}
