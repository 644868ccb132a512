import { isAscii, isUtf8 } from 'node:buffer';
import type { Event, KeyValue } from '../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { safeJson } from '../../base/text/json-escape.js';
import { findStoredForm } from '../../kubernetes/codec/decryption-record.js';
import { findNoiseRule, noiseRules } from '../../kubernetes/codec/noise-rules.js';
import { isSecretKey, registryKey } from '../../kubernetes/codec/registry-key.js';
import { findBypassUser } from '../history/timeline/bypass-user.js';
import { factFields } from './change-json.js';
import { changeType } from './logged-change.js';
import { createPlainTest, findSpan } from './plain-changes.js';

/** True if the line of a new key with a plain value has nothing to say but the key and the value. */
const isOrdinary = (key: ByteString, kv: KeyValue): boolean =>
  !isSecretKey(key) &&
  registryKey(key) === undefined &&
  findNoiseRule({ key, type: 'created', before: undefined, after: kv.value }, noiseRules) === undefined &&
  findBypassUser(kv) === undefined &&
  findStoredForm(kv.value) === undefined;

/**
 * Returns the lines of `formatChangeLines` for replayed events without a known time, in half of its time. Returns undefined
 * unless each event creates an ordinary key with a plain text.
 */
export function formatPlainCreations(events: readonly Event[], receivedMs: number): Uint8Array | undefined {
  if (!events.every((event) => changeType(event) === 'created' && event.prevKv === undefined)) {
    return undefined;
  }
  const span = findSpan([...events.map(({ kv }) => kv?.key), ...events.map(({ kv }) => kv?.value)]);
  if (span === undefined) {
    return undefined;
  }
  // The lines have one character for each byte, so nothing is decoded and encoded again.
  const [text, offset] = [span.toString('latin1'), span.byteOffset];
  const read = ({ byteOffset, length }: Uint8Array): ByteString =>
    text.slice(byteOffset - offset, byteOffset - offset + length);
  const isPlain = createPlainTest(span);
  const start = `{"type":"put","time":"${new Date(receivedMs).toISOString()}","replayed":true,"kv":{"key":`;
  let lines = '';
  for (const { kv } of events) {
    const key = kv === undefined ? '' : read(kv.key);
    if (kv === undefined || !isPlain(kv.value) || !isOrdinary(key, kv)) {
      return undefined;
    }
    lines += `${start}${JSON.stringify(key)}${factFields(kv)},"value":${JSON.stringify(read(kv.value))}}}\n`;
  }
  const bytes = Buffer.from(lines, 'latin1');
  if (isAscii(bytes) && !bytes.includes(0x7f)) {
    return bytes;
  }
  return isUtf8(bytes) ? Buffer.from(safeJson(bytes.toString())) : undefined;
}
