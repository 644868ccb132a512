/** The commands that repeat a search for deleted keys, with further flags. */

import { createKeysCommand, onExamined, type TypedCommand } from '../../messages/typed-command.js';
import type { FoundDeletion } from './search-result.js';

type Target = FoundDeletion['target'];

export function repeatAtMoment(
  target: Target,
  revision: number | undefined,
  ...flags: readonly string[]
): TypedCommand {
  if (target?.kind === 'incident') {
    return onExamined('undelete', '--incident', String(target.incident.fromRevision), ...flags);
  }
  if (target?.kind === 'deletion') {
    return repeatSearch(target, '--deleted-at', String(target.revision), ...flags);
  }
  // Once the namespace is back, its deletion no longer decides the moment.
  if (revision !== undefined) {
    return repeatSearch(target, '--rev', String(revision), ...flags);
  }
  const incident = target?.kind === 'key' ? undefined : target?.incident;
  return repeatSearch(target, ...(incident === undefined ? [] : [`--incident=${incident}`]), ...flags);
}

/** Selects the same keys, at any moment. Only the history knows the keys of an incident. */
export function repeatSearch(target: Target, ...flags: readonly string[]): TypedCommand {
  switch (target?.kind) {
    case 'namespace':
      return onExamined('undelete', '-n', target.namespace, ...flags);
    case 'key':
      return createKeysCommand('undelete', [target.key], ...flags);
    case 'prefix':
    case 'deletion':
      return createKeysCommand('undelete', [target.prefix], '--prefix', ...flags);
    default:
      return onExamined('undelete', 'PREFIX', '--prefix', ...flags);
  }
}
