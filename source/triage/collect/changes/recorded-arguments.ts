/**
 * Compares the arguments of a mirror pod with a manifest. `managedFields` treats a command as one field, and an
 * argument's position proves nothing, because both kubeadm and webhooks append arguments.
 */

import { countEdits } from '../../../base/text/nearest-word.js';
import { nameItem } from '../../../host/yaml/differences.js';
import { findYamlValue, itemsOf, type YamlValue } from '../../../host/yaml/yaml-value.js';
import { omitComment } from '../../evidence/changes/diff-lines.js';

const listArguments = (pod: YamlValue): readonly string[] =>
  ['initContainers', 'containers']
    .flatMap((key) => itemsOf(findYamlValue(pod, 'spec', key)))
    .flatMap((container) => ['command', 'args'].flatMap((key) => itemsOf(findYamlValue(container, key))))
    .map(String);

export function listMissingArguments(recorded: YamlValue, manifest: YamlValue): readonly string[] {
  const present = new Set(listArguments(manifest));
  return listArguments(recorded).filter((argument) => !present.has(argument));
}

/** Returns only the flags, because a value may be a secret. */
export const nameArguments = (list: readonly string[]): readonly string[] => [
  ...new Set(list.map((each) => nameItem(each) ?? 'an argument')),
];

const typoEditsMax = 2;
/** The time to count edits is quadratic in the length. */
const typoLengthMax = 500;

const isTypo = (typed: string, meant: string): boolean =>
  meant.length <= typoLengthMax &&
  Math.abs(typed.length - meant.length) <= typoEditsMax &&
  countEdits(typed, meant) <= Math.min(typoEditsMax, meant.length / 3);

const findValue = (argument: string): string => /[=: ]+(.*)/su.exec(argument)?.[1] ?? '';

/**
 * Lists the recorded arguments that the file has neither exactly nor with a typo. The file need not be valid.
 * @param isAtFault true if the failure comes from this flag. A similar value of another flag may be a webhook's work
 */
export function listMirrorOnlyArguments(
  recorded: YamlValue,
  { document, text }: { readonly document: YamlValue; readonly text: string },
  isAtFault: (flag: string) => boolean,
): readonly string[] {
  const all = listArguments(recorded);
  const lines = text.split('\n').map((line) =>
    omitComment(line)
      .trimEnd()
      .replaceAll(/^[\s#]*(?:-\s+)?["']?|["'],?$/gu, ''),
  );
  const written = new Set([...listArguments(document), ...lines]);
  const edited = [...written].filter((each) => !all.includes(each));
  const hasTypo = (argument: string): boolean => {
    const [flag = '', value] = [nameItem(argument), findValue(argument)];
    // A webhook overrides a flag by repeating it, and one line of the file cannot stand for both values.
    const mayDiffer = isAtFault(flag) && all.filter((each) => nameItem(each) === flag).length === 1;
    return edited.some(
      (own) =>
        (findValue(own) === value || (mayDiffer && isTypo(findValue(own), value))) && isTypo(own, argument),
    );
  };
  return all.filter((argument) => !written.has(argument) && !hasTypo(argument));
}
