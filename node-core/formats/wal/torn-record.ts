import { sectorBytes } from './record.js';

/**
 * Returns whether some sector's part of `bytes` is all zeros. A power cut keeps some sectors of the last
 * write and leaves the reserved zeros in others, so a damaged record with such a sector is a torn write. etcd
 * decides in the same way.
 * @param fileOffset offset of `bytes` in the file
 */
export function hasZeroSector(bytes: Uint8Array, fileOffset: number): boolean {
  let start = 0;
  while (start < bytes.length) {
    const end = Math.min(bytes.length, start + sectorBytes - ((fileOffset + start) % sectorBytes));
    if (bytes.subarray(start, end).every((byte) => byte === 0)) {
      return true;
    }
    start = end;
  }
  return false;
}

/**
 * Returns whether the rest of the sector is zeros. The WAL ends with a zero length only if nothing follows in
 * that sector. Sectors are written whole, so any data after a zero length means damage, not a torn write.
 */
export function isRestOfSectorZero(bytes: Uint8Array, fileOffset: number): boolean {
  return bytes.subarray(0, sectorBytes - (fileOffset % sectorBytes)).every((byte) => byte === 0);
}

/**
 * Returns whether the two lengths of a record contradict each other: the length in the frame, and the length
 * that follows from the data inside. If both lie in one sector that was written, a bit has flipped and the
 * record is not torn. Without this check a flipped length in the newest segment would pass as a torn write,
 * and durable records would be dropped.
 * @param bytes the part of the record that the file holds
 */
export function lengthsDisagree(bytes: Uint8Array, fileOffset: number, recordBytes: number): boolean {
  const sector = bytes.subarray(0, sectorBytes - (fileOffset % sectorBytes));
  const type = readField(sector, 0, 0x08);
  const crc = type && readField(sector, type.end, 0x10);
  if (crc === undefined || crc.end >= sector.length) {
    return false;
  }
  if (recordBytes === crc.end) {
    return false;
  }
  const data = readField(sector, crc.end, 0x1a);
  return data !== undefined && data.end + data.value !== recordBytes;
}

/**
 * Reads a tag and its varint. Returns undefined when the tag differs, or when the bytes end within the
 * varint.
 */
function readField(
  bytes: Uint8Array,
  offset: number,
  tag: number,
): { value: number; end: number } | undefined {
  if (bytes[offset] !== tag) {
    return undefined;
  }
  let value = 0;
  let scale = 1;
  for (let at = offset + 1; at < Math.min(bytes.length, offset + 11); at += 1) {
    const byte = bytes[at] ?? 0;
    value += (byte & 0x7f) * scale;
    scale *= 0x80;
    if (byte < 0x80) {
      return { value, end: at + 1 };
    }
  }
  return undefined;
}
