import { bufferOf } from '../../base/bytes/buffer-of.js';
import { toBytes } from '../../base/bytes/byte-string.js';
import { safeJson } from '../../base/text/json-escape.js';
import { decodeUtf8, type Json, leaseField } from '../../base/text/json-output.js';
import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import { registryKey } from '../../kubernetes/codec/registry-key.js';
import { findIdentifyingValue } from './changed-object.js';
import { describeChange } from './describe-change.js';
import { findWriterOfChange } from './incremental-filter.js';
import type { KeyFacts, LoggedChange, LoggedMark } from './log-entry.js';
import { holdsSecrets } from './secrets.js';

/**
 * A change is joined from texts, because objects for `JSON.stringify` take most of the time of a replay. This returns an
 * optional field with the comma before it.
 */
const field = (name: string, value: Json | undefined): string =>
  value === undefined ? '' : `,"${name}":${JSON.stringify(value)}`;

/** The write-ahead log does not show every number, and has 0 for the others. */
const numberField = (name: string, value: number): string => (value === 0 ? '' : `,"${name}":${value}`);

/** The text form of `bytesField`. */
function formatBytes(name: string, bytes: Uint8Array): string {
  const text = decodeUtf8(bytes);
  return text === undefined
    ? `"${name}Base64":"${bufferOf(bytes).toString('base64')}"`
    : `"${name}":${JSON.stringify(text)}`;
}

/** Printable ASCII without a quote or a backslash. Such a key needs no decoding and no escapes. */
const simpleKey = /^[ !#-[\]-~]*$/;

interface ValueOf {
  readonly facts: KeyFacts | undefined;
  readonly value: Uint8Array | undefined;
  /** Size of the whole value in bytes, when it is known. */
  readonly size: number | undefined;
}

/** The stored bytes, or the reason that it is left out: it is secret, or was too large to keep. */
function valueFields({ value, size }: ValueOf, isMasked: boolean): string {
  if (value !== undefined && !isMasked) {
    return `,${formatBytes('value', storedBytesOf(value))}`;
  }
  return field(isMasked ? 'masked' : 'omitted', true) + field('valueBytes', size ?? value?.length);
}

const factFields = ({ createRevision, modRevision, version, lease }: KeyFacts): string =>
  numberField('createRevision', createRevision) +
  numberField('modRevision', modRevision) +
  numberField('version', version) +
  field('lease', leaseField(lease).lease);

const keyValue = (keyField: string, of: ValueOf, isMasked: boolean): string =>
  `{${keyField}${of.facts === undefined ? '' : factFields(of.facts)}${valueFields(of, isMasked)}}`;

/** The Kubernetes object that the key belongs to; no such fields for other keys. */
function objectFields(change: LoggedChange, key: string): string {
  const object = registryKey(key, change.notes.isPlain ? undefined : findIdentifyingValue(change));
  return object === undefined
    ? ''
    : field('resource', object.resource) + field('namespace', object.namespace) + field('name', object.name);
}

const circumstanceFields = ({ notes, hasLeft, noise, isReplayed, writtenAfterMs }: LoggedChange): string =>
  (notes.isBypass ? field('bypassUser', notes.writer ?? '') : '') +
  field('leftSelection', hasLeft) +
  field('noise', noise) +
  (isReplayed ? ',"replayed":true' : '') +
  field('writtenAfter', writtenAfterMs === undefined ? undefined : formatWriteTime(writtenAfterMs));

/** The change in words, and who made it. */
const decodedFields = (change: LoggedChange): string =>
  field('changes', describeChange(change)?.parts) + field('writer', findWriterOfChange(change) || undefined);

/** Neighbouring changes have the same time, so its text is kept. */
function createTimeFormat(): (ms: number) => string {
  let last = { ms: Number.NaN, text: '' };
  return (ms) => {
    if (ms !== last.ms) {
      last = { ms, text: new Date(ms).toISOString() };
    }
    return last.text;
  };
}

const formatReceiveTime = createTimeFormat();
const formatWriteTime = createTimeFormat();

export interface ChangeJsonOptions {
  readonly showsSecrets: boolean;
  /** Adds the change in words and its writer. Both values have to be decoded for that. */
  readonly isDecoded: boolean;
}

/**
 * Formats changes as JSON Lines. In place of a value, `masked` marks a Secret or a private key, and `omitted` a value that the log
 * did not keep.
 */
export function formatChangeLines(changes: readonly LoggedChange[], options: ChangeJsonOptions): string {
  let lines = '';
  for (const change of changes) {
    lines += formatChange(change, options);
  }
  return safeJson(lines);
}

function formatChange(change: LoggedChange, { showsSecrets, isDecoded }: ChangeJsonOptions): string {
  const { key, was, before } = change;
  const isSimple = simpleKey.test(key);
  const keyField = isSimple ? `"key":"${key}"` : formatBytes('key', toBytes(key));
  const isMasked = !showsSecrets && holdsSecrets(change);
  const time = formatReceiveTime(change.atMs);
  const details =
    objectFields(change, isSimple ? key : Buffer.from(key, 'latin1').toString()) +
    circumstanceFields(change) +
    (isDecoded ? decodedFields(change) : '');
  const old: ValueOf = { facts: was, value: before, size: before && storedBytesOf(before).length };
  const previous = was === undefined ? '' : `,"previous":${keyValue(keyField, old, isMasked)}`;
  if (change.type === 'deleted') {
    return `{"type":"delete","time":"${time}",${keyField},"modRevision":${change.revision}${details}${previous}}\n`;
  }
  const now: ValueOf = { facts: change.now, value: change.after, size: change.size };
  return `{"type":"put","time":"${time}"${details},"kv":${keyValue(keyField, now, isMasked)}${previous}}\n`;
}

/** Formats an event of the watch itself as JSON, such as an interruption. */
export function markJson(mark: LoggedMark): Json {
  const time = new Date(mark.atMs).toISOString();
  switch (mark.kind) {
    case 'started':
    case 'reconnected':
      return { type: 'created', time, revision: mark.revision, endpoint: mark.endpoint };
    case 'history':
      return { type: 'history', time, note: mark.text };
    case 'edge': {
      const limit = mark.limit === undefined ? '' : `: ${mark.limit}`;
      return { type: 'history', time, note: `the changes begin after revision ${mark.revision}${limit}` };
    }
    case 'reset': {
      const { kind: continuity, seenRevision, revision } = mark.discontinuity;
      return { type: 'reset', time, continuity, seenRevision, revision };
    }
    case 'cut':
      return { type: 'interrupted', time, error: mark.reason };
    case 'hole': {
      const { fromRevision, toRevision, reason } = mark;
      return { type: 'hole', time, fromRevision, toRevision, reason };
    }
  }
}
