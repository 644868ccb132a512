/** The questions before an action on keys, such as the name of a copy. */

import { parseTtl, ttlForms } from '../../actions/edit/parse-ttl.js';
import { nameKey } from '../../actions/edit/selection.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { parseKeyText } from '../../base/text/parse-key-text.js';
import { isKubernetesProtobuf } from '../../kubernetes/codec/envelope.js';
import type { Intent } from '../state/intent.js';

export type KeysRequest = Extract<Intent, { type: 'change-keys' }>;

export type KeysField = 'key' | 'value' | 'ttl' | 'target' | 'snapshot' | 'file' | 'leases';

export interface KeysForm {
  readonly kind: 'keys-form';
  readonly request: KeysRequest;
  readonly answers: Readonly<Partial<Record<KeysField, string>>>;
  /** Undefined when there is nothing to ask. */
  readonly field: KeysField | undefined;
  readonly text: string;
  /** It is set while the cluster is read. */
  readonly progress?: string | undefined;
  /** The text above the question. */
  readonly note?: string | undefined;
  readonly problem?: string | undefined;
}

/** A deletion asks for its snapshot only after the count, and an import about leases only if it must. */
export const keysFields: Readonly<Record<KeysRequest['action'], readonly KeysField[]>> = {
  new: ['key', 'value', 'ttl'],
  copy: ['target'],
  rename: ['target'],
  delete: [],
  export: ['file'],
  import: ['file'],
  save: ['file'],
};

export const writesOnlyFile = ({ action }: KeysRequest): boolean => action === 'export' || action === 'save';

export const deletesOneRow = (request?: KeysRequest): request is KeysRequest & { action: 'delete' } =>
  request?.action === 'delete' && request.marks === undefined;

/** An encrypted object has no such envelope, so its plaintext is never saved. */
export const canSaveYaml = ({ value }: KeysRequest): boolean =>
  value !== undefined && isKubernetesProtobuf(value);

export function createKeysForm(request: KeysRequest): KeysForm {
  const [field] = keysFields[request.action];
  return { kind: 'keys-form', request, answers: {}, field, text: suggestText(request) };
}

function suggestText(request: KeysRequest): string {
  const { action, key } = request;
  if (action === 'save') {
    const name = key.match(/\w[\w.-]*/gu)?.at(-1) ?? 'value';
    return canSaveYaml(request) ? `${name}.yaml` : name;
  }
  if (action === 'export' && request.marks !== undefined) {
    return 'marked.json';
  }
  if (action === 'export') {
    return `${key.match(/\w[\w.-]*/gu)?.join('-') ?? 'keys'}.json`;
  }
  return action === 'import' ? '' : nameKey(key);
}

/** Returns what is wrong with the typed text, or undefined. */
export function checkAnswer({ field, text }: KeysForm): string | undefined {
  if (field === 'value') {
    return undefined;
  }
  if (field === 'leases') {
    return ['skip', 'write'].includes(text.trim()) ? undefined : 'Type skip or write.';
  }
  if (field === 'ttl') {
    return text === '' || parseTtl(text) !== undefined ? undefined : `Type ${ttlForms}, or nothing.`;
  }
  if (text.trim() === '') {
    return 'Type a name first.';
  }
  const isKey = field === 'key' || field === 'target';
  return isKey && parseKeyText(text) === undefined
    ? 'Write \\\\ for a backslash, and \\x00 for a byte.'
    : undefined;
}

export const readKeyAnswer = ({ answers }: KeysForm): ByteString =>
  parseKeyText(answers.key ?? answers.target ?? '') ?? '';
