/** Turns a value into lines of YAML, JSON, text, hex or base64. */

import { bufferOf } from '../../base/bytes/buffer-of.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { wrap } from '../../base/text/cells.js';
import { plainText } from '../../base/text/plain-text.js';
import { prettyJson } from '../../base/text/pretty-json.js';
import { safeText } from '../../base/text/safe-text.js';
import { isCbor } from '../../kubernetes/codec/cbor.js';
import { describeValue, type KubeObject, type KubeValue } from '../../kubernetes/codec/describe.js';
import { isKubernetesProtobuf, readEncryption } from '../../kubernetes/codec/envelope.js';
import { estimateContentBytes, recognizeValue } from '../../kubernetes/codec/formats/recognize.js';
import { isYamlText } from '../../kubernetes/codec/formats/yaml.js';
import { decodeRelease, isHelmRecord } from '../../kubernetes/codec/helm-release.js';
import { JsonError, parseJson } from '../../kubernetes/codec/json.js';
import { objectYaml } from '../../kubernetes/codec/object-text.js';
import { type Owners, ownersOf } from '../../kubernetes/codec/owners.js';
import { kubectlJson } from '../../kubernetes/codec/print-json.js';
import { printUnlessTooLarge } from '../../kubernetes/codec/print-lines.js';
import { yamlText } from '../../kubernetes/codec/print-yaml.js';
import { isRegistryKey } from '../../kubernetes/codec/registry-key.js';
import { isSecretValue } from '../../kubernetes/codec/secret-value.js';
import type { KubeTree } from '../../kubernetes/codec/tree.js';
import { decodedYaml, outlineYaml } from './secret-views.js';

/** `helm` is the release that a Secret or ConfigMap of Helm holds, and `decoded` a Secret in clear text. Both are YAML. */
export type TextFormat = 'helm' | 'decoded' | 'yaml' | 'json' | 'text';
export type ValueFormat = TextFormat | 'hex' | 'base64';

export const formatNames: Readonly<Record<ValueFormat, string>> = {
  yaml: 'YAML',
  json: 'JSON',
  text: 'text',
  helm: 'Helm release',
  decoded: 'decoded YAML',
  hex: 'hex',
  base64: 'base64',
};

export const isYaml = (format: ValueDocument['format']): boolean =>
  ['yaml', 'helm', 'decoded'].includes(format);

export type TextDocument = Extract<ValueDocument, { kind: 'text' }>;
export type BytesDocument = Extract<ValueDocument, { kind: 'bytes' }>;

/** A value in one display format. It is made once, and only visible lines are drawn. */
export type ValueDocument =
  | {
      readonly kind: 'text';
      readonly format: TextFormat | 'diff';
      readonly text: string;
      /** The index at which each line begins. */
      readonly starts: Uint32Array;
    }
  | {
      readonly kind: 'bytes';
      readonly format: 'hex' | 'base64';
      /** Lines of text above the bytes. */
      readonly about: readonly string[];
      readonly bytes: Uint8Array;
    };

/** A value in each of its text formats, the best one first. */
export type TextDocuments = ReadonlyMap<TextFormat, TextDocument>;

/** The facts that were found out about a value. */
export interface ValueNature {
  /** The value as text, when it is UTF-8 without control characters or has a recognized format. */
  readonly text: string | undefined;
  /** The recognized format, such as `gzip`. `text` is then not what is stored. */
  readonly storedAs?: string | undefined;
  /** The value as indented JSON, if it is an object or an array. */
  readonly json: TextDocument | undefined;
  /**
   * The value as an API server stored it, unless that is plain JSON: an object, an encrypted value or a
   * broken one.
   */
  readonly kube: KubeValue | undefined;
  /** For a record of Helm: a sentence that holds no secret, and the release unless it is damaged. */
  readonly helm?: { readonly summary: string; readonly release?: KubeObject } | undefined;
  /** The owners of the object. They are not known for large JSON. */
  readonly owners: Owners;
  readonly isSecret: boolean;
  /** The part of a secret object that may be shown while it is masked. */
  readonly outline?: TextDocument | undefined;
  /** Set for a Secret that has data to decode. */
  readonly secret?: KubeObject | undefined;
  /**
   * All text formats of a large value, made outside the main thread. `text`, `json` and the object's tree are
   * left out then.
   */
  readonly documents?: TextDocuments;
}

/**
 * Larger values are not decoded, because that takes many times their size. API servers store no larger
 * objects.
 */
const decodedMax = 4_000_000;

function kubeOf(value: Uint8Array): KubeValue | undefined {
  if (readEncryption(value) !== undefined) {
    return describeValue(value);
  }
  const isBinary = isKubernetesProtobuf(value) || isCbor(value);
  return isBinary && value.length <= decodedMax ? describeValue(value) : undefined;
}

/** Larger values are decoded outside the main thread, so that no key press waits for them. */
const atOnceMax = 200_000;

export const isLarge = (value: Uint8Array): boolean => estimateContentBytes(value) > atOnceMax;

function jsonOf(text: string | undefined): ValueNature['json'] {
  if (text === undefined || !/^[ \n\r\t]*[{[]/.test(text)) {
    return undefined;
  }
  const pretty = prettyJson(text);
  return pretty === undefined ? undefined : textDocument(pretty, 'json');
}

/** Parses a custom object, which API servers store as JSON, if it may have owners. */
function customTree(key: ByteString, value: Uint8Array, text: string | undefined): KubeTree | undefined {
  const mayHaveOwners = text?.includes('"ownerReferences"') === true && text.length <= decodedMax;
  return mayHaveOwners && isRegistryKey(key, value) ? treeOf(text) : undefined;
}

/** Returns undefined if the text is not JSON. */
function treeOf(text: string): KubeTree | undefined {
  try {
    return parseJson(text);
  } catch (error) {
    if (error instanceof JsonError) {
      return undefined;
    }
    throw error;
  }
}

function readHelm(record: KubeObject): ValueNature['helm'] {
  const release = decodeRelease(record, true);
  if (typeof release === 'string') {
    return { summary: `This ${record.objectKind} is damaged: ${release}.` };
  }
  const [revision, status, chart] = ['revision', 'status', 'chart'].map((name) => release.tree.get(name));
  const summary = `Helm release ${release.name}, revision ${revision}: ${status}, chart ${chart}.`;
  return { summary: summary.slice(0, aboutCharactersMax), release };
}

export function detectNature(key: ByteString, value: Uint8Array): ValueNature {
  const recognized = recognizeValue(value);
  const text = recognized === undefined ? plainText(value) : recognized.text;
  const kube = kubeOf(value);
  const helm = kube?.kind === 'object' && isHelmRecord(kube) ? readHelm(kube) : undefined;
  const isSecret = helm !== undefined || isSecretValue(key, value);
  const described = isSecret && value.length <= decodedMax ? (kube ?? describeValue(value)) : undefined;
  // Fields of a damaged object may hold the bytes of other fields.
  const object = described?.kind === 'object' && described.problems.length === 0 ? described : undefined;
  return {
    text,
    storedAs: recognized?.format,
    json: jsonOf(text),
    kube,
    helm,
    owners: ownersOf(kube?.kind === 'object' ? kube.tree : customTree(key, value, text)),
    isSecret,
    outline: object && buildOutline(object, helm),
    secret:
      object?.objectKind === 'Secret' && helm === undefined && object.tree.has('data') ? object : undefined,
  };
}

function buildOutline(object: KubeObject, helm: ValueNature['helm']): TextDocument | undefined {
  const head = `${helm === undefined ? '' : `# ${safeText(helm.summary)}\n`}# Masked. Press x to show the contents.\n`;
  return toTextDocument(
    printUnlessTooLarge(() => head + outlineYaml(object)),
    'yaml',
  );
}

const asBytes = ['hex', 'base64'] as const;

/** Returns the formats of a value, the best one first. */
export const listFormats = (nature: ValueNature): readonly ValueFormat[] => [
  ...(nature.secret === undefined ? [] : ['decoded' as const]),
  ...listStoredFormats(nature),
];

function listStoredFormats({ text, json, kube, helm, documents }: ValueNature): readonly ValueFormat[] {
  if (documents !== undefined) {
    return [...documents.keys(), ...asBytes];
  }
  if (kube?.kind === 'object') {
    return [...(helm?.release === undefined ? [] : ['helm' as const]), 'yaml', 'json', ...asBytes];
  }
  if (text === undefined || text === '') {
    return asBytes;
  }
  if (json === undefined) {
    return [...(isYamlText(text) ? ['yaml' as const] : []), 'text', ...asBytes];
  }
  // YAML needs the parsed tree, which takes too long for large values.
  const yaml: readonly ValueFormat[] = text.length <= decodedMax ? ['yaml'] : [];
  return ['json', ...yaml, 'text', ...asBytes];
}

/** Counts the lines first: to search twice is faster than to grow an array by a million numbers. */
function lineStarts(text: string): Uint32Array {
  let lines = 1;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) {
    lines += 1;
  }
  const starts = new Uint32Array(text.endsWith('\n') ? Math.max(1, lines - 1) : lines);
  let line = 1;
  for (let at = text.indexOf('\n'); at >= 0 && line < starts.length; at = text.indexOf('\n', at + 1)) {
    starts[line] = at + 1;
    line += 1;
  }
  return starts;
}

const tooLarge = 'This Kubernetes object is too large to decode here. Print it with: etcdscope decode';

/** Describes bytes that are not shown as text. */
function describeBytes(kube: KubeValue | undefined): readonly string[] {
  switch (kube?.kind) {
    case 'encrypted': {
      const key = kube.keyId === undefined ? kube.keyName : `${kube.keyName} (${kube.keyId})`;
      const failure = kube.failure === undefined ? [] : [`Not decrypted: ${kube.failure}.`];
      return [`Encrypted at rest by the API server: ${kube.provider}, key ${key}.`, ...failure, ''];
    }
    case 'malformed':
      return ['It begins like a Kubernetes object, but is damaged:', `${kube.reason}.`, ''];
    case 'object': {
      const { objectKind, apiVersion, namespace, name } = kube;
      return [
        `Kubernetes ${objectKind}, ${apiVersion}: ${namespace === '' ? '' : `${namespace}/`}${name}`,
        '',
      ];
    }
    default:
      return [];
  }
}

/** Says what is known about bytes that have no text. */
function describeGuesses(nature: ValueNature, value: Uint8Array): readonly string[] {
  if (listFormats(nature)[0] !== 'hex' || nature.kube !== undefined) {
    return [];
  }
  if (nature.storedAs !== undefined || value.length !== 8) {
    return nature.storedAs === undefined ? [] : [`Stored as ${nature.storedAs}.`, ''];
  }
  const bytes = bufferOf(value);
  return [`As int64: ${bytes.readBigInt64BE()} big-endian, ${bytes.readBigInt64LE()} little-endian.`, ''];
}

const objectText = (object: KubeObject, format: ValueFormat): string | undefined =>
  printUnlessTooLarge(() => (isYaml(format) ? objectYaml(object) : kubectlJson(object.tree)));

/** Returns undefined if the text is not JSON, or its YAML would be too large. */
function yamlOf(text: string): string | undefined {
  const tree = treeOf(text);
  return tree === undefined ? undefined : printUnlessTooLarge(() => yamlText(tree));
}

/** Returns undefined if the value does not have this format. */
function formatValue(
  { text, json, kube, helm, secret, documents }: ValueNature,
  format: TextFormat,
): TextDocument | undefined {
  if (documents !== undefined) {
    return documents.get(format);
  }
  if (format === 'decoded') {
    return toTextDocument(secret && printUnlessTooLarge(() => decodedYaml(secret)), format);
  }
  if (kube?.kind === 'object') {
    return toTextDocument(objectText(format === 'helm' ? (helm?.release ?? kube) : kube, format), format);
  }
  if (format === 'json') {
    return json;
  }
  if (format === 'yaml' && text !== undefined) {
    return toTextDocument(json === undefined ? text : yamlOf(text), format);
  }
  return toTextDocument(text, 'text');
}

const toTextDocument = (
  text: string | undefined,
  format: TextDocument['format'],
): TextDocument | undefined => (text === undefined ? undefined : textDocument(text, format));

export function buildDocument(nature: ValueNature, value: Uint8Array, format: ValueFormat): ValueDocument {
  const isTooLarge = nature.kube === undefined && isKubernetesProtobuf(value);
  // The thread that analyses a large value does not know why its decryption failed.
  const kube = nature.kube?.kind === 'encrypted' ? describeValue(value) : nature.kube;
  const about = isTooLarge ? [tooLarge, ''] : [...describeBytes(kube), ...describeGuesses(nature, value)];
  if (format === 'base64') {
    return { kind: 'bytes', format, about: [], bytes: value };
  }
  const text = format === 'hex' ? undefined : formatValue(nature, format);
  return text ?? { kind: 'bytes', format: 'hex', about, bytes: value };
}

export function textDocument(text: string, format: TextDocument['format']): TextDocument {
  const shown = text.replaceAll('\t', '    ');
  return { kind: 'text', format, text: shown, starts: lineStarts(shown) };
}

/** Returns how many bytes a line of a hex dump shows in this width. */
export function hexBytesPerLine(columns: number): number {
  return columns >= 76 ? 16 : columns >= 43 ? 8 : 4;
}

/**
 * Returns how many bytes a line shows. For base64 that is at most 57, which makes 76 characters, as in a
 * mail.
 */
export function bytesPerLine({ format }: BytesDocument, columns: number): number {
  if (format === 'hex') {
    return hexBytesPerLine(columns);
  }
  return Math.max(1, Math.min(19, Math.floor(columns / 4))) * 3;
}

export function lineCount(document: ValueDocument, columns: number): number {
  if (document.kind === 'text') {
    return document.starts.length;
  }
  return (
    wrapDescription(document, columns).length +
    Math.ceil(document.bytes.length / bytesPerLine(document, columns))
  );
}

/** Descriptions contain names from the value, which may be very long. */
const aboutCharactersMax = 400;

/** Returns the description above the bytes, wrapped to the width of the pane. */
export function wrapDescription({ about }: BytesDocument, columns: number): readonly string[] {
  return about.flatMap((text) => wrap(safeText(text.slice(0, aboutCharactersMax)), columns));
}

/** Returns a line without its line break. */
export function lineText(document: TextDocument, line: number): string {
  const { text, starts } = document;
  const start = starts[line];
  if (start === undefined) {
    return '';
  }
  const next = starts[line + 1] ?? text.length + (text.endsWith('\n') ? 0 : 1);
  return text.slice(start, next - 1);
}

/** Makes all text formats of a large value. This may take long, so run it outside the main thread. */
export function buildTextDocuments(nature: ValueNature): TextDocuments {
  const documents = new Map<TextFormat, TextDocument>();
  for (const format of listFormats(nature)) {
    if (format === 'hex' || format === 'base64') {
      continue;
    }
    const document = formatValue(nature, format);
    if (document !== undefined) {
      documents.set(format, document);
    }
  }
  return documents;
}

/** Drops the texts and the tree of a large value. Its documents replace them. */
export function dropTexts(nature: ValueNature): ValueNature {
  const { kube } = nature;
  const bare = kube?.kind === 'object' ? { ...kube, tree: new Map() } : kube;
  const helm = nature.helm && { summary: nature.helm.summary };
  return {
    ...nature,
    text: undefined,
    json: undefined,
    kube: bare,
    helm,
    secret: undefined,
    documents: new Map(),
  };
}

/** The nature of a value that could not be decoded. It counts as a secret, because it may be one. */
export const bytesNature: ValueNature = {
  text: undefined,
  json: undefined,
  kube: undefined,
  owners: ownersOf(undefined),
  isSecret: true,
  documents: new Map(),
};
