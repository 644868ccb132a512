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
    json.writeInteger(',"createRevision":', kv.createRevision);
    json.writeInteger(',"modRevision":', kv.modRevision);
    json.writeInteger(',"version":', kv.version);
    json.writeAscii(kv.lease === 0n ? ',"value":' : `,"lease":"${hexLease(kv.lease)}","value":`);
    if (!json.writeString(kv.value, whole)) {
      return undefined;
    }
    json.writeAscii('}}\n');
  }
  return json.bytes;
}
