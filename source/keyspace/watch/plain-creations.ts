import type { Event, KeyValue } from '../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import type { JsonBytes } from '../../base/text/json-bytes.js';
import { hexLease } from '../../base/text/quantities.js';
import { findStoredForm } from '../../kubernetes/codec/decryption-record.js';
import { findNoiseRule, noiseRules } from '../../kubernetes/codec/noise-rules.js';
import { isSecretKey, registryKey } from '../../kubernetes/codec/registry-key.js';
import { findBypassUser } from '../history/timeline/bypass-user.js';
import { changeType } from './logged-change.js';
import { createPlainTest, findSpan } from './plain-changes.js';

/** True if the line of a new key with a plain value has nothing to say but the key and the value. */
const isOrdinary = (key: ByteString, kv: KeyValue): boolean =>
  Math.min(kv.createRevision, kv.modRevision, kv.version) > 0 &&
  !isSecretKey(key) &&
  registryKey(key) === undefined &&
  findNoiseRule({ key, type: 'created', before: undefined, after: kv.value }, noiseRules) === undefined &&
  findBypassUser(kv) === undefined &&
  findStoredForm(kv.value) === undefined;

const hasSameFacts = (one: KeyValue, other: KeyValue): boolean =>
  one.modRevision === other.modRevision &&
  one.createRevision === other.createRevision &&
  one.version === other.version &&
  one.lease === other.lease;

const formatFacts = ({ createRevision, modRevision, version, lease }: KeyValue): Buffer =>
  Buffer.from(
    `,"createRevision":${createRevision},"modRevision":${modRevision},"version":${version}${lease === 0n ? '' : `,"lease":"${hexLease(lease)}"`},"value":`,
    'latin1',
  );

/**
 * Returns the lines of `formatChangeLines` for replayed events without a known time, in half of its time. Returns undefined
 * unless each event creates an ordinary key with a plain text.
 */
export function formatPlainCreations(
  events: readonly Event[],
  receivedMs: number,
  json: JsonBytes,
): Uint8Array | undefined {
  if (!events.every((event) => changeType(event) === 'created' && event.prevKv === undefined)) {
    return undefined;
  }
  const span = findSpan([...events.map(({ kv }) => kv?.key), ...events.map(({ kv }) => kv?.value)]);
  if (span === undefined) {
    return undefined;
  }
  const whole = new DataView(span.buffer);
  const isPlain = createPlainTest(span);
  const start = Buffer.from(
    `{"type":"put","time":"${new Date(receivedMs).toISOString()}","replayed":true,"kv":{"key":`,
  );
  json.clear();
  // One string for all keys is faster than one for each.
  const [text, offset] = [span.toString('latin1'), span.byteOffset];
  const read = ({ byteOffset, length }: Uint8Array): ByteString =>
    text.slice(byteOffset - offset, byteOffset - offset + length);
  let facts: { readonly kv: KeyValue; readonly text: Buffer } | undefined;
  for (const { kv } of events) {
    json.writeBytes(start);
    if (
      kv === undefined ||
      !isPlain(kv.value) ||
      !isOrdinary(read(kv.key), kv) ||
      !json.writeString(kv.key, whole)
    ) {
      return undefined;
    }
    // The keys of one transaction mostly have the same facts.
    if (facts === undefined || !hasSameFacts(kv, facts.kv)) {
      facts = { kv, text: formatFacts(kv) };
    }
    json.writeBytes(facts.text);
    if (!json.writeString(kv.value, whole)) {
      return undefined;
    }
    json.writeAscii('}}\n');
  }
  return json.bytes;
}
