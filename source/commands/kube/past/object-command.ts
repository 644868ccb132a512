/** The commands that are suggested for one object. */

import { qualifiedPlural } from '../../../kubernetes/objects/kind.js';
import type { ObjectRange } from '../../../kubernetes/objects/object-source.js';
import { isOfHelm } from '../../../kubernetes/objects/tables/helm.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { commandText } from '../../../messages/command-text.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { Invocation } from '../../shared/command.js';
import { addPastFlags } from '../../shared/past.js';

export type OneObject = ObjectRange & { readonly name: string };

/** A Helm release is no single object: it has a record for each of its revisions. */
export const isOneObject = (range: ObjectRange | undefined): range is OneObject =>
  range?.name !== undefined && !isOfHelm(range.kind);

/** `etcdscope kube ACTION deploy/web -n shop`, for the caller's shell. */
export function formatObjectCommand(
  action: string,
  { kind, namespace, name }: OneObject,
  flags: CommandFlags,
  ...more: readonly string[]
): string {
  const isUnique = kind.definition === undefined && kind.earlierVersions === undefined;
  const type = isUnique ? (kind.shortNames[0] ?? kind.singular) : qualifiedPlural(kind);
  const place = namespace === undefined ? [] : ['-n', namespace];
  return commandText(onExamined('kube', action, `${type}/${name}`, ...place, ...more), flags);
}

/** A pipe needs `--show-secrets` for a Secret that etcd has encrypted. The terminal shows nothing of it. */
export function formatRollback(object: OneObject, revision: number, flags: CommandFlags): string {
  const more = ['--rev', String(revision), ...(object.kind.kind === 'Secret' ? ['--show-secrets'] : [])];
  return `${formatObjectCommand('rollback', object, flags, ...more)} | kubectl replace -f -`;
}

/** These kinds may need more than one `kubectl apply`, or should not go into a pipe. `--save` prints their command. */
const savedKinds = ['Namespace', 'Secret', 'PersistentVolumeClaim'];

export function formatUndelete(object: OneObject, flags: CommandFlags, ...more: readonly string[]): string {
  return savedKinds.includes(object.kind.kind)
    ? formatObjectCommand('undelete', object, flags, ...more, '--save', `${object.name}.yaml`)
    : `${formatObjectCommand('undelete', object, flags, ...more)} | kubectl apply -f -`;
}

/** Adds the flags without which the next command would not find the same object and the same past. */
export function addKubeFlags(commandFlags: CommandFlags, { flags }: Invocation): CommandFlags {
  const prefix = flags.has('etcd-prefix') ? [`--etcd-prefix=${flags.get('etcd-prefix')}`] : [];
  const other = (['allow-other-cluster', 'all-history'] as const)
    .filter((name) => flags.has(name))
    .map((name) => `--${name}`);
  return addPastFlags(
    { ...commandFlags, etcdscope: [...commandFlags.etcdscope, ...prefix, ...other] },
    flags,
  );
}
