import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { listSome } from '../../base/text/list-some.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { definitionsDirectory } from '../../kubernetes/codec/owners.js';
import { isCustomKind, qualifiedPlural } from '../../kubernetes/objects/kind.js';
import type { NeedlessReason } from '../../kubernetes/objects/recreated.js';
import { message, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { countKinds, describeFurtherSteps, describeHelmFields, listDefinitionNames } from './apply-file.js';
import type { FoundKeys } from './find-lost.js';
import type { Restoration } from './restore-objects.js';

/** Says what a restoration leaves out or changes. */

const needlessTexts: Readonly<Record<NeedlessReason, string>> = {
  'made-again': 'Kubernetes recreates them',
  'controller-gone':
    'their controller is gone too, and creates new objects when it is back (--all includes them)',
  finished: 'they have finished, and would run a second time',
};

/** Longer lists are cut. `-w json` has all of them. */
const namesMax = 5;

const listNames = (keys: readonly ByteString[]): string =>
  listSome(keys, (key) => keyText(toBytes(key)), namesMax);

/** Returns one sentence for each group of objects that is left out. */
export function describeLeftOut({ needless, again, unreadable }: Restoration): readonly string[] {
  const reasons = [...new Set(needless.map(({ reason }) => reason))];
  const different = again.filter(({ differs }) => differs === true).map(({ key }) => key);
  const uncompared = again.filter(({ differs }) => differs === undefined).map(({ key }) => key);
  const same = again.length - different.length - uncompared.length;
  const problems = [...new Set(unreadable.map(({ problem }) => problem))];
  return [
    ...reasons.map((reason) => {
      const kinds = needless.filter((each) => each.reason === reason).map(({ kind }) => kind);
      return `Left out: ${countKinds(kinds)}; ${needlessTexts[reason]}.`;
    }),
    ...(different.length === 0
      ? []
      : [`Not touched, but now different from what was deleted: ${listNames(different)}.`]),
    ...(uncompared.length === 0
      ? []
      : [`Not touched, and not compared with what was deleted: ${listNames(uncompared)}.`]),
    ...(same === 0
      ? []
      : [`${same === 1 ? 'Exists' : 'Exist'} again as before: ${formatCount(same, 'key')}.`]),
    ...problems.map((problem) => {
      const keys = unreadable.filter((each) => each.problem === problem).map(({ key }) => key);
      return `${formatCount(keys.length, 'object')} could not be read, so there is no YAML for ${listNames(keys)}: ${safeText(problem)}.`;
    }),
  ];
}

/** Says that deletions may be missing. Empty when all of the history was read. */
export function describeGap({ isComplete, since }: Extract<FoundKeys, { kind: 'found' }>): readonly string[] {
  return isComplete
    ? []
    : [
        `Deletions may be missing: etcd did not confirm that it has sent all deletions since rev ${formatNumber(since)}. Name a moment before the deletion to be sure.`,
      ];
}

/**
 * Returns what the operator should know before the objects are created again, one line each.
 * @param hasCommand true if the operator gets the command for a saved file, which has all further steps
 */
export function describeRemarks(
  { root, objects, terminating, pending = [] }: Restoration,
  hasCommand = false,
): readonly Text[] {
  return [
    ...terminating.map(
      (name) =>
        message`namespace ${safeText(name)} is still being deleted, and kubectl can create nothing in it: apply when it is gone. All that is left in it is deleted too, so save it before you remove any finalizer: ${onExamined('undelete', '-n', name, '--save', 'FILE')}. If it stays, ${onExamined('kube', 'triage')} says why`,
    ),
    ...describeDefinitions(root, objects),
    ...describeHelmFields(objects),
    ...(hasCommand ? [] : describeFurtherSteps(objects)),
    ...objects.flatMap(({ kind, name, remarks }) =>
      remarks.map((remark) => safeText(`${kind.singular} ${name} ${remark}`)),
    ),
    ...pending,
  ];
}

/** Deleting a CRD also deletes its objects, and kubectl creates no object without its CRD. */
function describeDefinitions(root: ByteString, objects: Restoration['objects']): readonly Text[] {
  const kinds = new Map(objects.map(({ kind }) => [qualifiedPlural(kind), kind]));
  const returning = listDefinitionNames(objects);
  const lacking = [...kinds]
    .filter(
      ([name, kind]) => isCustomKind(kind) && kind.definition === undefined && !returning.includes(name),
    )
    .map(
      ([name]) =>
        message`the CRD ${safeText(name)} was not found, and kubectl creates no such object without it: first install it, or take it from a backup: ${onExamined('undelete', root + definitionsDirectory + name, '--file', 'SNAPSHOT')}`,
    );
  const empty = returning
    .filter((name) => !kinds.has(name))
    .map(
      (name) =>
        message`the CRD ${safeText(name)} comes back without objects. If it had any, run ${onExamined('undelete')}, and restore its incident`,
    );
  return [...lacking, ...empty];
}
