import { bufferOf } from '../../base/bytes/buffer-of.js';
import { describeValue } from './describe.js';
import { isKubernetesProtobuf, readEnvelope } from './envelope.js';
import { textOf } from './text.js';
import { timeText } from './time.js';
import { int64, type Range, scanFields, type WireField } from './wire.js';
import { findLatestManager, findWriter, type ManagerEntry } from './writer.js';

/** Finds the writer of an object without decoding all of it. */

const fieldNumbers = {
  metadata: 1,
  managedFields: 17,
  manager: 1,
  operation: 2,
  time: 4,
  subresource: 8,
  seconds: 1,
} as const;

function fieldsIn(bytes: Buffer, ranges: readonly Range[], number: number): readonly WireField[] {
  const found: WireField[] = [];
  for (const range of ranges) {
    scanFields(bytes, range, (field) => {
      if (field.number === number) {
        found.push(field);
      }
    });
  }
  return found;
}

function textIn(bytes: Buffer, range: Range, number: number): string {
  const field = fieldsIn(bytes, [range], number).at(-1);
  return field?.wireType === 2 ? textOf(bytes, field) : '';
}

function timeIn(bytes: Buffer, entry: Range): string {
  const times = fieldsIn(bytes, [entry], fieldNumbers.time).filter(({ wireType }) => wireType === 2);
  const seconds = fieldsIn(bytes, times, fieldNumbers.seconds).at(-1);
  return seconds?.wireType === 0 ? timeText(int64(bytes, seconds)) : '';
}

/** Finds the managers of an object without decoding the rest of it. */
function managersIn(bytes: Buffer, raw: Range): readonly ManagerEntry[] {
  const isMessage = ({ wireType }: WireField): boolean => wireType === 2;
  const metadata = fieldsIn(bytes, [raw], fieldNumbers.metadata).filter(isMessage);
  const entries = fieldsIn(bytes, metadata, fieldNumbers.managedFields).filter(isMessage);
  return entries.map((entry) => ({
    manager: textIn(bytes, entry, fieldNumbers.manager),
    operation: textIn(bytes, entry, fieldNumbers.operation),
    subresource: textIn(bytes, entry, fieldNumbers.subresource),
    time: timeIn(bytes, entry),
  }));
}

/** Kinds that name their source themselves, outside their managedFields. */
const kindsWithSource: ReadonlySet<string> = new Set(['Event']);

/** Every JSON or CBOR value that names its writer contains at least one of these texts. */
const writerMarks = ['managedFields', 'Event'];

/** Finds the writer with `findWriter`, after decoding both values. */
function findDecodedWriter(before: Uint8Array | undefined, after: Uint8Array): string {
  const now = describeValue(after);
  if (now.kind !== 'object') {
    return '';
  }
  const old = before === undefined ? undefined : describeValue(before);
  return findWriter(old?.kind === 'object' ? old.tree : undefined, now.tree) ?? '';
}

/**
 * Returns the writer of `after`, as `findWriter` does, or an empty text. For protobuf, it first reads only
 * the managedFields, which is several times cheaper than decoding both values, and mostly enough.
 */
export function findWriterOfValues(before: Uint8Array | undefined, after: Uint8Array): string {
  if (!isKubernetesProtobuf(after)) {
    const bytes = bufferOf(after);
    return writerMarks.some((mark) => bytes.includes(mark)) ? findDecodedWriter(before, after) : '';
  }
  const envelope = readEnvelope(after);
  if (typeof envelope === 'string') {
    return '';
  }
  if (kindsWithSource.has(envelope.kind) || envelope.contentType.endsWith('json')) {
    return findDecodedWriter(before, after);
  }
  const old = before !== undefined && isKubernetesProtobuf(before) ? readEnvelope(before) : undefined;
  const oldManagers =
    before === undefined || old === undefined || typeof old === 'string'
      ? []
      : managersIn(bufferOf(before), old.raw);
  const managers = managersIn(bufferOf(after), envelope.raw);
  return managers.length === 0
    ? ''
    : (findLatestManager(oldManagers, managers) ?? findDecodedWriter(before, after));
}
