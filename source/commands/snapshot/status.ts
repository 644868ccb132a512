/** Runs `etcdscope snapshot status`. */

import { jsonText } from '../../base/text/json-output.js';
import { byteSize, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { type SnapshotSurvey, surveySnapshot } from '../../etcd/snapshots/survey-snapshot.js';
import type { Invocation } from '../shared/command.js';
import { parseOutputFormat } from '../shared/output/format.js';
import { tableText } from '../shared/output/table.js';
import { write } from '../shared/output/write.js';
import { withSnapshot } from './open-snapshot.js';

/** `snapshot status FILE`: etcdutl's numbers and field names. */
export async function runStatus({ io, flags }: Invocation, path: string): Promise<number> {
  const { survey, hasHash } = await withSnapshot(path, io, async (file) => ({
    survey: await surveySnapshot(file, io.signal),
    hasHash: file.hasHash,
  }));
  switch (parseOutputFormat(flags, 'table')) {
    case 'json':
      await write(io.stdout, `${jsonText({ ...survey, hasSha256: hasHash })}\n`);
      break;
    case 'simple':
      await write(io.stdout, `${simpleText(survey)}\n`);
      break;
    case 'table':
      await write(io.stdout, statusTable(survey));
      break;
  }
  if (!hasHash) {
    await write(
      io.stderr,
      'the file has no SHA-256 at its end: it is cut off, or was copied from a data directory\n',
    );
  }
  return 0;
}

function simpleText({ hash, revision, totalKey, totalSize, version }: SnapshotSurvey): string {
  return [hash.toString(16), revision, totalKey, byteSize(totalSize), safeText(version)].join(', ');
}

function statusTable({ hash, revision, totalKey, totalSize, version }: SnapshotSurvey): string {
  const row = [
    hash.toString(16),
    formatNumber(revision),
    formatNumber(totalKey),
    byteSize(totalSize),
    safeText(version),
  ];
  return tableText(
    [
      { title: 'HASH' },
      { title: 'REVISION', align: 'right' },
      { title: 'TOTAL KEYS', align: 'right' },
      { title: 'TOTAL SIZE', align: 'right' },
      { title: 'STORAGE VERSION' },
    ],
    [row],
  );
}
