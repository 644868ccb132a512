/** The flags of `kube history`, `diff`, `rollback` and `undelete`. */

import type { FlagSpec } from '../../shared/command.js';
import type { FlagName } from '../../shared/flag-name.js';

export const pastFlags: readonly FlagSpec[] = [
  {
    name: 'limit',
    type: 'string',
    placeholder: 'N',
    actions: ['history'],
    description: 'show at most N revisions (default 100)',
  },
  {
    name: 'from',
    type: 'string',
    placeholder: 'REVISION',
    actions: ['diff'],
    description:
      'the older revision, or a time such as 2h or 03:00 (default: before the last change that is not a status update)',
  },
  {
    name: 'to',
    type: 'string',
    placeholder: 'REVISION',
    actions: ['diff'],
    description: 'the newer revision or time (default: now)',
  },
  {
    name: 'incident',
    type: 'string',
    placeholder: 'REVISION',
    actions: ['undelete'],
    description: 'instead of one object, print what this incident of the list deleted',
  },
  {
    name: 'save',
    type: 'string',
    placeholder: 'FILE',
    actions: ['undelete'],
    description: 'write the YAML to this new file, which only you can read',
  },
  { name: 'dry-run', type: 'boolean', actions: ['undelete'], description: 'only list what was deleted' },
  {
    name: 'keys',
    type: 'boolean',
    actions: ['undelete'],
    description: 'write the objects directly to etcd after a confirmation, bypassing the API server',
  },
  {
    name: 'all-history',
    type: 'boolean',
    actions: ['history', 'diff', 'rollback', 'undelete'],
    description:
      "search all of etcd's history for a kind whose definition was deleted; this can delay writes",
  },
  {
    name: 'allow-other-cluster',
    type: 'boolean',
    actions: ['rollback', 'undelete'],
    description: 'accept a --file that comes from another cluster',
  },
];

const place = 'the namespace of the object (default "default")';
const json = 'json prints JSON';
const manifest = 'output format: yaml or json';
export const shortJson = '-w json means -o json';

/** The other flags of `kube` that these actions take. An empty text keeps the description of the flag. */
const sharedFlags: Partial<Record<FlagName, Readonly<Record<string, string>>>> = {
  namespace: {
    history: place,
    diff: place,
    rollback: place,
    undelete: `${place}; without a name, restore all that was deleted in this namespace`,
  },
  output: { history: json, diff: json, rollback: manifest, undelete: manifest },
  watch: { history: shortJson, diff: shortJson, rollback: shortJson, undelete: shortJson },
  'show-managed-fields': { diff: '' },
  'show-secrets': {
    history: '',
    diff: '',
    rollback: 'print a Secret or credentials on a terminal, and an encrypted Secret into a pipe',
    undelete: 'print the contents of Secrets on a terminal, and of encrypted Secrets into a pipe',
  },
  file: {
    history: '',
    diff: '',
    rollback: 'take the earlier state from this snapshot, or from the data directory of a stopped member',
    undelete: 'take the deleted objects from this snapshot, or from the data directory of a stopped member',
  },
  rev: {
    rollback:
      'print the state at this revision (default: before the last change that is not a status update)',
    undelete: 'print the state at this revision (default: the last state)',
  },
  at: { rollback: '', undelete: '' },
  all: { undelete: 'include finished jobs, and objects that Kubernetes recreates' },
  yes: { undelete: 'do not ask for confirmation; the checks still apply' },
};

export function addPastActions(flag: FlagSpec): FlagSpec {
  const added = Object.entries(sharedFlags[flag.name] ?? {});
  if (added.length === 0) {
    return flag;
  }
  const descriptions = Object.fromEntries(added.filter(([, text]) => text !== ''));
  return {
    ...flag,
    ...(flag.actions && { actions: [...flag.actions, ...added.map(([action]) => action)] }),
    actionDescriptions: { ...flag.actionDescriptions, ...descriptions },
  };
}
