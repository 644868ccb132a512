/** Reads all files of the log in a directory, and verifies their checksums. */

import { join } from 'node:path';
import { findSegments } from '../../../node-core/formats/wal/segment-name.js';
import { readSegment } from '../../../node-core/formats/wal/segment-reader.js';
import { realDisk } from '../../../node-core/ports/real-disk.js';

const [directory = ''] = process.argv.slice(2);
const segments = findSegments(await realDisk.list(directory));
let crc: number | undefined;
for (const segment of segments) {
  const path = join(directory, segment.file);
  const file = await realDisk.open(path, 'read');
  ({ crc } = await readSegment({ file, path, newest: segment === segments.at(-1) }, crc, () => undefined));
  await file.close();
}
