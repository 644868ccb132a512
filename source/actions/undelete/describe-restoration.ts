import { shellWord } from '../../../node-core/shared/shell-word.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { isBuiltInGroup } from '../../kubernetes/codec/kind-path.js';
import type { NeedlessReason } from '../../kubernetes/objects/recreated.js';
import { countKinds } from './apply-file.js';
import type { FoundKeys } from './find-lost.js';
import type { Restoration } from './restore-objects.js';

/** Says what a restoration leaves out or changes. All texts are safe for a terminal. */

const needlessTexts: Readonly<Record<NeedlessReason, string>> = {
  'made-again': 'Kubernetes recreates them',
  finished: 'they have finished, and would run a second time',
  'storage-gone': 'their storage was deleted with them',
};

/** Longer lists are cut. `-w json` has all of them. */
const namesMax = 5;

function listNames(keys: readonly ByteString[]): string {
  const names = keys.slice(0, namesMax).map((key) => keyText(toBytes(key)));
  const more = keys.length - names.length;
  return more === 0 ? names.join(', ') : `${names.join(', ')} and ${more} more`;
}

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

/** Returns what the operator should know before the objects are created again, one line each. */
export function describeRemarks({ objects, terminating }: Restoration): readonly string[] {
  const defined = new Set(objects.filter(({ kind }) => kind.kind === definitionKind).map(({ name }) => name));
  const isNewKind = objects.some(({ kind }) => defined.has(`${kind.plural}.${kind.group}`));
  return [
    ...terminating.map(
      (name) =>
        `namespace ${safeText(name)} is still being deleted, and kubectl can create nothing in it: apply when it is gone. If it stays, etcdscope kube triage says why`,
    ),
    ...describeLackingDefinitions(objects),
    ...(isNewKind
      ? [
          'a new CRD takes a moment to be established: if kubectl does not find its kind, run the command again',
        ]
      : []),
    ...objects.flatMap(({ kind, name, remarks }) =>
      remarks.map((remark) => safeText(`${kind.singular} ${name} ${remark}`)),
    ),
  ];
}

/** Deleting a CRD also deletes its objects, but the CRD is outside their namespace and their prefix. */
function describeLackingDefinitions(objects: Restoration['objects']): readonly string[] {
  const lacking = objects.flatMap(({ key, kind: { definition, group, plural, directory } }) => {
    if (definition !== undefined || isBuiltInGroup(group) || directory !== `${group}/${plural}/`) {
      return [];
    }
    const name = `${plural}.${group}`;
    const definitionKey = `${key.slice(0, key.indexOf(directory))}apiextensions.k8s.io/customresourcedefinitions/${name}`;
    return safeText(
      `the CRD ${name} was not found, and kubectl creates no such object without it: first install it, or apply the output of etcdscope undelete ${shellWord(definitionKey)}`,
    );
  });
  return [...new Set(lacking)];
}

const definitionKind = 'CustomResourceDefinition';
