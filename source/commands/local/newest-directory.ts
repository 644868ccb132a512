import type { DirectorySurvey } from '../../../node-core/offline/open/survey.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { renderForCaller } from '../../messages/caller.js';
import { withoutCluster } from '../../messages/typed-command.js';
import { type Invocation, UsageError } from '../shared/command.js';
import { createPrinter } from '../shared/output/printer.js';
import { rightAligned } from '../shared/output/table.js';

/** Says which of several stopped members has the newest data. */
export async function showNewest({ operands, flags, io }: Invocation): Promise<number> {
  if (operands.some(isS3Url)) {
    throw new UsageError(
      `open takes one backup, or several data directories; ${renderForCaller(withoutCluster('snapshot', 'list', 'DIR'))} compares backups`,
    );
  }
  const { compareAge, surveyDirectory } = await import('../../../node-core/offline/open/survey.js');
  const surveys = await Promise.all(operands.map(surveyDirectory));
  const sorted = surveys.toSorted((one, other) => compareAge(other, one));
  if (new Set(sorted.map(({ clusterId }) => clusterId)).size > 1) {
    throw new ExpectedError(describeStrangers(sorted));
  }
  const [newest] = sorted;
  const isNewest = (survey: DirectorySurvey): boolean =>
    newest !== undefined && compareAge(survey, newest) === 0;
  const rows = sorted.map((survey) => [
    safeText(survey.path),
    safeText(survey.name),
    formatNumber(survey.last.term),
    formatNumber(survey.last.index),
    formatNumber(survey.acceptedIndex),
    isNewest(survey) ? 'newest' : describeLag((newest?.last.index ?? 0) - survey.last.index),
  ]);
  await createPrinter({ flags, io }).print({
    json: () => sorted.map((survey) => surveyJson(survey, isNewest(survey))),
    table: () => ({ columns, rows }),
  });
  return 0;
}

/** A WAL of an earlier term is older even if it is longer. */
const describeLag = (entries: number): string =>
  entries > 0 ? `${formatCount(entries, 'entry', 'entries')} behind` : 'older';

const columns = ['DIRECTORY', 'MEMBER', ...['TERM', 'LAST ENTRY', 'ACCEPTED'].map(rightAligned), 'DATA'];

const describeStrangers = (surveys: readonly DirectorySurvey[]): string =>
  `these directories belong to different clusters, so none is the newest: ${surveys
    .map(({ path, clusterId }) => `${safeText(path)} to ${hexId(clusterId)}`)
    .join(', ')}`;

function surveyJson(
  { path, name, memberId, clusterId, last, acceptedIndex }: DirectorySurvey,
  newest: boolean,
) {
  return {
    path,
    name,
    memberId: hexId(memberId),
    clusterId: hexId(clusterId),
    lastTerm: last.term,
    lastIndex: last.index,
    acceptedIndex,
    newest,
  };
}
