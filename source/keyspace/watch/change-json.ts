import { toBytes } from '../../base/bytes/byte-string.js';
import { bytesField, type Json, leaseField, versionFields } from '../../base/text/json-output.js';
import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import { registryKey } from '../../kubernetes/codec/registry-key.js';
import { findIdentifyingValue } from './changed-object.js';
import { describeChange } from './describe-change.js';
import { findWriterOfChange } from './incremental-filter.js';
import type { KeyFacts, LoggedChange, LoggedMark } from './log-entry.js';
import { holdsSecrets } from './secrets.js';

interface ValueOf {
  readonly facts: KeyFacts | undefined;
  readonly value: Uint8Array | undefined;
  /** Size of the whole value in bytes, when it is known. */
  readonly size: number | undefined;
}

/** The stored bytes, or the reason that it is left out: it is secret, or was too large to keep. */
function valueFields({ value, size }: ValueOf, isMasked: boolean): { readonly [name: string]: Json } {
  if (value !== undefined && !isMasked) {
    return bytesField('value', storedBytesOf(value));
  }
  const bytes = size ?? value?.length;
  return {
    ...(isMasked ? { masked: true } : { omitted: true }),
    ...(bytes === undefined ? {} : { valueBytes: bytes }),
  };
}

function keyValue(key: Uint8Array, of: ValueOf, isMasked: boolean): Json {
  const { facts } = of;
  return {
    ...bytesField('key', key),
    ...(facts && { ...versionFields(facts), ...leaseField(facts.lease) }),
    ...valueFields(of, isMasked),
  };
}

/** The Kubernetes object that the key belongs to; no such fields for other keys. */
function objectFields(change: LoggedChange): { readonly [name: string]: Json } {
  const { key, noise, isReplayed, writtenAfterMs } = change;
  const object = registryKey(Buffer.from(key, 'latin1').toString(), findIdentifyingValue(change));
  return {
    ...(object === undefined
      ? {}
      : {
          resource: object.resource,
          ...(object.namespace === undefined ? {} : { namespace: object.namespace }),
          name: object.name,
        }),
    ...(change.notes.isBypass ? { bypassUser: change.notes.writer ?? '' } : {}),
    ...(change.hasLeft ? { leftSelection: true } : {}),
    ...(noise === undefined ? {} : { noise }),
    ...(isReplayed === true ? { replayed: true } : {}),
    ...(writtenAfterMs === undefined ? {} : { writtenAfter: new Date(writtenAfterMs).toISOString() }),
  };
}

/** The change in words, and who made it. */
function decodedFields(change: LoggedChange): { readonly [name: string]: Json } {
  const words = describeChange(change)?.parts;
  const writer = findWriterOfChange(change);
  return {
    ...(words === undefined ? {} : { changes: words }),
    ...(writer === '' ? {} : { writer }),
  };
}

export interface ChangeJsonOptions {
  readonly showsSecrets: boolean;
  /** Adds the change in words and its writer. Both values have to be decoded for that. */
  readonly isDecoded: boolean;
}

/**
 * Formats one change as JSON. In place of a value, `masked` marks a Secret or a private key, and `omitted` a value that the log
 * did not keep.
 */
export function changeJson(change: LoggedChange, { showsSecrets, isDecoded }: ChangeJsonOptions): Json {
  const key = toBytes(change.key);
  const isMasked = !showsSecrets && holdsSecrets(change);
  const time = new Date(change.atMs).toISOString();
  const was: ValueOf = {
    facts: change.was,
    value: change.before,
    size: change.before && storedBytesOf(change.before).length,
  };
  const previous = change.was === undefined ? {} : { previous: keyValue(key, was, isMasked) };
  const decoded = { ...objectFields(change), ...(isDecoded ? decodedFields(change) : {}) };
  if (change.type === 'deleted') {
    return {
      type: 'delete',
      time,
      ...bytesField('key', key),
      modRevision: change.revision,
      ...decoded,
      ...previous,
    };
  }
  const now: ValueOf = { facts: change.now, value: change.after, size: change.size };
  return { type: 'put', time, ...decoded, kv: keyValue(key, now, isMasked), ...previous };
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
