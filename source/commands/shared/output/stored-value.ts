import { hasPrivateKey } from '../../../base/credentials/private-key.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { KubeObject, KubeValue } from '../../../kubernetes/codec/describe.js';
import { explainUnreadable } from '../../../kubernetes/codec/explain-unreadable.js';
import { removeManagedFields } from '../../../kubernetes/codec/managed-fields.js';
import { hasSecret, maskSecrets } from '../../../kubernetes/codec/mask.js';
import { describeProblems, objectYaml } from '../../../kubernetes/codec/object-text.js';
import { compactJson, kubectlJson } from '../../../kubernetes/codec/print-json.js';
import { yamlText } from '../../../kubernetes/codec/print-yaml.js';
import type { FlagSpec, FlagValues } from '../command.js';

export interface ValueForm {
  readonly form: 'yaml' | 'json';
  readonly showsSecrets: boolean;
  readonly showsManagedFields: boolean;
}

/** The printable form of a stored value. */
export interface PrintedValue {
  /** It has a line end, or is empty if nothing of it can be printed. */
  readonly text: string;
  /** Remarks for the reader, such as what is wrong with the value. */
  readonly sentences: readonly string[];
  readonly isSound: boolean;
}

export const managedFieldsFlag: FlagSpec = {
  name: 'show-managed-fields',
  type: 'boolean',
  description: 'also print metadata.managedFields, which record the manager of each field',
};

export const showsManagedFields = (flags: FlagValues): boolean => flags.has('show-managed-fields');

/** Printed when an output has a mask. */
export const maskedHint = 'secret values are masked; --show-secrets prints them';

/** @throws TooLargeError */
export function printValue(value: KubeValue, options: ValueForm): PrintedValue {
  if (!options.showsSecrets && holdsPlainSecret(value)) {
    return { text: '(masked)\n', sentences: [maskedHint], isSound: true };
  }
  switch (value.kind) {
    case 'object':
      return printObject(value, options);
    case 'json':
      return {
        text: (options.form === 'json' ? kubectlJson : yamlText)(value.tree),
        sentences: [],
        isSound: true,
      };
    case 'text':
      return { text: textLines(value.text), sentences: [], isSound: true };
    default:
      return { text: '', sentences: [safeText(explainUnreadable(value))], isSound: false };
  }
}

const holdsPlainSecret = (value: KubeValue): boolean =>
  value.kind === 'json'
    ? hasSecret(value.tree) || hasPrivateKey(compactJson(value.tree))
    : value.kind === 'text' && hasPrivateKey(value.text);

function printObject(
  object: KubeObject,
  { form, showsSecrets, showsManagedFields: showsManagers }: ValueForm,
): PrintedValue {
  const masked = showsSecrets ? object : maskSecrets(object);
  const isMasked = masked !== object;
  const shown = showsManagers ? masked : { ...masked, tree: removeManagedFields(masked.tree) };
  return {
    text: form === 'json' ? kubectlJson(shown.tree) : objectYaml(shown),
    sentences: [...describeProblems(object), ...(isMasked ? [maskedHint] : [])],
    isSound: object.problems.length === 0,
  };
}

/** Escapes text that is no object, such as the value of compact_rev_key, line by line. */
function textLines(text: string): string {
  const lines = text.replace(/\n$/u, '').split('\n');
  return `${lines.map((line) => safeText(line)).join('\n')}\n`;
}
