/** Finds the key of an object by kubectl's name for it, also if the object or its definition is deleted. */

import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import { formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { KindCatalog } from '../../../kubernetes/objects/catalog.js';
import { EtcdObjects, keysOf } from '../../../kubernetes/objects/etcd-objects.js';
import { findNamespacesOf } from '../../../kubernetes/objects/guess-keys.js';
import { readCatalog } from '../../../kubernetes/objects/read-catalog.js';
import { renderForCaller } from '../../../messages/caller.js';
import { onExamined } from '../../../messages/typed-command.js';
import { type Invocation, parseTextFlag, UsageError } from '../../shared/command.js';
import type { ConnectionTarget } from '../../shared/connection.js';
import { CommandPast } from '../../shared/past.js';
import { repeatCommandLine } from '../../shared/repeat-command-line.js';
import { parseNamespace } from '../get-request.js';
import { searchRoot } from '../open-objects.js';
import {
  areOfNetworkPlugins,
  explainUnknownKind,
  parseTargets,
  resolveTargets,
  type Targets,
} from '../targets.js';
import { findDeletedKind } from './deleted-definitions.js';
import { isOneObject, type OneObject } from './object-command.js';

export interface FoundObject {
  readonly object: OneObject;
  readonly root: ByteString;
  readonly key: ByteString;
  readonly past: CommandPast;
}

/** @throws ExpectedError for a kind that the cluster neither has nor had */
export async function findObject(
  name: ObjectName,
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
): Promise<FoundObject> {
  const { flags, io } = invocation;
  const past = new CommandPast(client, target, io);
  // Nothing is left to find when the whole registry was deleted.
  const [usual = ''] = likelyRoots(target.registryRoot);
  const root = (await searchRoot(client, target, undefined, invocation)) ?? usual;
  const catalog = await findCatalog(name.type, past, root, invocation);
  const [object, ...others] = resolveTargets(name, catalog, parseNamespace(flags));
  if (others.length > 0) {
    throw new ExpectedError(`${safeText(name.type)} stands for several kinds; name one kind, such as deploy`);
  }
  if (!isOneObject(object)) {
    throw new ExpectedError(
      `a Helm release is not one object: use helm history and helm rollback on this cluster, or ${renderForCaller(onExamined('undelete'))} after an uninstall`,
    );
  }
  return { object, root, key: keysOf(root, object).from, past };
}

/** Reads no more than the type needs: nothing, the present definitions, or also the history of all definitions. */
async function findCatalog(
  type: string,
  past: CommandPast,
  root: ByteString,
  { flags, io }: Invocation,
): Promise<KindCatalog> {
  const objects = new EtcdObjects(past.decrypt(past.probes), root);
  const builtIn = new KindCatalog();
  const present = builtIn.find(type) ? builtIn : await readCatalog(objects, io.signal);
  if (present.find(type) !== undefined || present.listCategory(type).length > 0) {
    return present;
  }
  const deleted = await findDeletedKind(
    { type, root, isExhaustive: flags.has('all-history') },
    past,
    io.signal,
  );
  switch (deleted.kind) {
    case 'found':
      return deleted.catalog;
    case 'absent':
      return present;
    case 'stopped': {
      const lines = [
        `${explainUnknownKind(type, present)}.`,
        `The search for a deleted kind stopped at rev ${formatNumber(deleted.after)}, because a longer replay may delay writes. To search all of the history:`,
        `  ${repeatCommandLine({ 'all-history': true }, io.env)}`,
      ];
      throw new ExpectedError(lines.join('\n'));
    }
  }
}

/** Names the other namespaces that have an object of this name. Undefined if there are none. */
export async function suggestNamespace(
  { object, root, past }: FoundObject,
  signal: AbortSignal,
): Promise<string | undefined> {
  const namespaces = object.kind.isNamespaced
    ? await findNamespacesOf(past.probes, root, object, signal)
    : [];
  return namespaces.length === 0 || namespaces.includes(object.namespace ?? '')
    ? undefined
    : safeText(`it exists in ${namespaces.join(' and in ')}: add -n ${namespaces[0]}`);
}

/**
 * Returns the command line as the command for keys takes it: without the action, and with `-o` as `--write-out`.
 * @param formats the values that `-o` may have
 * @throws UsageError
 */
export function toKeyInvocation(invocation: Invocation, formats: readonly string[]): Invocation {
  const [action, ...words] = invocation.operands;
  // `kube get` has the switch -w, so the parser finds the format of `-w json` among the operands.
  const short = invocation.flags.has('watch')
    ? (words.findLast((word) => formats.includes(word)) ?? '')
    : undefined;
  const format = short ?? parseTextFlag(invocation.flags, 'output');
  if (format !== undefined && !formats.includes(format)) {
    throw new UsageError(`kube ${action} takes only -o ${formats.join(' or -o ')}`);
  }
  const flags = new Map([...invocation.flags].filter(([name]) => name !== 'watch' && name !== 'output'));
  return {
    ...invocation,
    operands: short === undefined ? words : words.toSpliced(words.lastIndexOf(short), 1),
    flags: format === undefined ? flags : flags.set('write-out', format),
  };
}

type ObjectName = Extract<Targets, { form: 'objects' }> & {
  readonly type: string;
  readonly name: string;
};

/** Parses `deploy/web` or `deploy web`. @throws UsageError */
export function parseObjectName(words: readonly string[]): ObjectName {
  if (words[0]?.startsWith('/') === true) {
    throw new UsageError('kube takes a name such as deploy/web; for a key, leave out "kube"');
  }
  const [type = '', name = '', ...others] = words.flatMap((word) => word.split('/'));
  if (type === '' || type.includes(',') || name === '' || others.length > 0) {
    throw new UsageError('name one object, such as deploy/web or deploy web');
  }
  if (areOfNetworkPlugins(parseTargets([type]))) {
    throw new UsageError(`${type} is not stored by the API server; leave out "kube", and give the key`);
  }
  return { form: 'objects', objects: [[type, name]], type, name };
}
