import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { checkRecords } from '../../etcd/snapshots/check-records.js';
import type { SnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { type SnapshotCounts, surveySnapshot } from '../../etcd/snapshots/survey-snapshot.js';
import type { Invocation } from '../shared/command.js';
import { createPrinter } from '../shared/output/printer.js';
import { ProgressLine } from '../shared/progress.js';
import { withSnapshot } from './open-snapshot.js';

/** `snapshot verify FILE`: checks the SHA-256, then reads every page in use and decodes its records. */
export async function runVerify(invocation: Invocation, path: string): Promise<number> {
  const { flags } = invocation;
  const survey = await withSnapshot(path, invocation, (file) =>
    verifySnapshot(file, invocation, surveySnapshot),
  );
  const isHashChecked = !flags.has('skip-hash-check');
  const hash = isHashChecked ? 'its SHA-256 is right' : 'its SHA-256 was not checked';
  const contents = `${formatCount(survey.totalKey, 'key')} at revision ${formatNumber(survey.revision)}, ${byteSize(survey.totalSize)}`;
  await createPrinter(invocation).print({
    json: () => ({ path, sound: true, sha256: isHashChecked, ...survey }),
    text: () => `${safeText(path)} is sound: ${hash}, every page in use was read; ${contents}\n`,
  });
  return 0;
}

/**
 * Reads the whole file.
 * @param readPages `countSnapshot`, or `surveySnapshot` for a caller that prints the hash
 * @throws the errors of `checkHash`, `countSnapshot` and `checkRecords`
 */
export async function verifySnapshot<Counts extends SnapshotCounts>(
  file: SnapshotFile,
  { io, flags }: Invocation,
  readPages: (file: SnapshotFile, signal: AbortSignal) => Promise<Counts>,
): Promise<Counts> {
  const progress = new ProgressLine(io);
  try {
    if (!flags.has('skip-hash-check')) {
      await file.checkHash(io.signal, (bytes) => progress.showBytes('checking', bytes, file.fileBytes));
    }
    progress.show('reading every page');
    const survey = await readPages(file, io.signal);
    await checkRecords(file, io.signal);
    return survey;
  } finally {
    progress.end();
  }
}
