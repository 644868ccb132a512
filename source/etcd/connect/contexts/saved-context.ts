import { renderForCaller } from '../../../messages/caller.js';
import { withoutCluster } from '../../../messages/typed-command.js';
import { ConnectionError } from '../connection-error.js';
import { type ConnectionDefaults, type ConnectionFlagName, connectionFlags } from '../flags.js';

/**
 * A connection saved under a name: the values of its flags, by the names of the flags. It never holds a
 * password, only the name of a file with one. Without a file, the user is asked.
 */
export interface SavedContext {
  readonly values: ReadonlyMap<SavedFlagName, string>;
}

export type SavedFlagName = Exclude<ConnectionFlagName, 'password'>;

/** The saved contexts, and the default context. */
export interface SavedContexts {
  readonly current: string | undefined;
  readonly contexts: ReadonlyMap<string, SavedContext>;
}

export const noContexts: SavedContexts = { current: undefined, contexts: new Map() };

export function isSavedFlag(name: string): name is SavedFlagName {
  return name !== 'password' && connectionFlags.some((flag) => flag.name === name);
}

/** Valid names. Confirmations ask for the name, so it must be easy to type and impossible to confuse. */
const contextNames = /^[A-Za-z0-9][A-Za-z0-9._@-]{0,62}$/u;

/** Returns a sentence that says why a name is not valid; undefined when it is. */
export function nameProblem(name: string): string | undefined {
  return contextNames.test(name)
    ? undefined
    : `a context cannot be called ${JSON.stringify(name)}: use up to 63 of A-Z a-z 0-9 . _ @ -, and begin with a letter or digit.`;
}

/** @throws ConnectionError when there is no such context. */
export function findContext({ contexts }: SavedContexts, name: string): SavedContext {
  const context = contexts.get(name);
  if (context === undefined) {
    const saved = contexts.size === 0 ? 'none is' : `there are ${[...contexts.keys()].join(', ')}`;
    throw new ConnectionError(
      `no context ${JSON.stringify(name)} is saved (${saved}): see "${renderForCaller(withoutCluster('context', 'list'))}".`,
    );
  }
  return context;
}

/** The values of a context, for flags that neither the command line nor a variable sets. */
export function toConnectionDefaults(name: string, context: SavedContext): ConnectionDefaults {
  return { source: `context ${name}`, values: context.values };
}

export function withContext(all: SavedContexts, name: string, context: SavedContext): SavedContexts {
  return { ...all, contexts: new Map([...all.contexts, [name, context]]) };
}

/** Removes a context. If it was the current context, no context is current afterwards. */
export function withoutContext(all: SavedContexts, name: string): SavedContexts {
  findContext(all, name);
  return {
    current: all.current === name ? undefined : all.current,
    contexts: new Map([...all.contexts].filter(([each]) => each !== name)),
  };
}
