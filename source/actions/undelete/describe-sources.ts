/** Says where restored values come from, and what no source has. */

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { message, type Text } from '../../messages/message.js';
import type { Freshness } from './log/backup-values.js';
import type { ExpiringKeys } from './log/logged-past.js';
import type { LogFindings, ValueSource } from './log/value-sources.js';
import { repeatAtMoment, repeatSearch } from './repeat-search.js';
import type { FoundDeletion } from './search-result.js';

function describeSource(source: ValueSource, revision: number | undefined): string {
  switch (source.kind) {
    case 'etcd':
      return "from etcd's history";
    case 'log':
      return `from the write-ahead log${source.isLater ? ', as first written after that moment' : ''}`;
    case 'backup':
      return `from ${safeText(source.path)}, ${describeFreshness(revision === undefined ? 'since' : `up to rev ${formatNumber(revision)}`)[source.freshness]}`;
  }
}

/** A key may have changed between a chosen moment and its deletion. */
const describeFreshness = (span: string): Readonly<Record<Freshness, string>> => ({
  current: `and not changed ${span}`,
  unproven: `and not changed ${span}, unless a restore has discarded that backup`,
  older: 'and OLDER than the deleted value',
  unknown: 'and maybe older than the deleted value',
});

/** Returns the comments for the YAML. Empty unless the search went past the compaction. */
export const labelSources = ({ found, log }: FoundDeletion): ReadonlyMap<ByteString, string> =>
  new Map(Array.from(log?.sources ?? [], ([key, source]) => [key, describeSource(source, found.revision)]));

/** True if the history was searched, and it begins after the cluster did. */
export const isHistoryCut = ({ revision, since }: FoundDeletion['found']): boolean =>
  revision === undefined && since > 1;

/** Returns sentences that count the values of each source, and say where the search has ended. */
export function describeSources(deletion: FoundDeletion): readonly string[] {
  const { found, restoration, log, noLog } = deletion;
  const unsearched = `Deletions before rev ${formatNumber(found.since)} were not searched`;
  if (log === undefined) {
    return noLog === undefined ? [] : [`${unsearched}, because they are compacted. ${noLog}`];
  }
  const labels = labelSources(deletion);
  const labelled = [...restoration.objects, ...restoration.plain].filter(({ key }) => labels.has(key));
  const groups = Map.groupBy(labelled, ({ key }) => labels.get(key));
  const counts = Array.from(groups, ([label, values]) => `${formatNumber(values.length)} ${label}`);
  return [
    ...(counts.length === 0 ? [] : [`Values: ${counts.join('; ')}.`]),
    ...(isHistoryCut(found) ? [`${unsearched}, because the write-ahead log proves nothing older.`] : []),
  ];
}

/** Longer lists are cut. `--dry-run -w json` has all keys. */
const namesMax = 50;

function listKeys(title: Text, keys: readonly ByteString[]): readonly Text[] {
  const names = keys.slice(0, namesMax).map((key) => `  ${keyText(toBytes(key))}`);
  const more = keys.length - names.length;
  return keys.length === 0
    ? []
    : [title, ...names, ...(more === 0 ? [] : [`  and ${formatNumber(more)} more`])];
}

export const isDoubtful = (source: ValueSource | undefined): boolean =>
  source?.kind === 'backup' && source.freshness !== 'current';

/** Returns warnings about values that are missing or may be outdated. */
export function describeLacks({
  found,
  restoration,
  log,
  target,
  fileFlags = [],
}: FoundDeletion): readonly Text[] {
  if (log === undefined) {
    return [];
  }
  const { sources, missing, undecided, unproven, unplaced, isCut, backups, problems } = log;
  const doubtful = [...restoration.objects, ...restoration.plain]
    .map(({ key }) => key)
    .filter((key) => isDoubtful(sources.get(key)));
  const none = problems.length === 0 ? 'no backup is known' : 'no backup could be used';
  const inBackup = backups.length === 0 ? none : 'no known backup has them';
  return [
    ...problems,
    ...listKeys('Check these keys, because their backup may lack their last change:', doubtful),
    ...listKeys(
      message`Missing: ${formatCount(missing.length, 'deleted key')} whose value the WAL lacks; ${inBackup}. Run ${repeatAtMoment(target, found.revision, '--backups', 'PATH', ...fileFlags)}, or apply them again from your manifests:`,
      missing,
    ),
    ...listKeys('Missing, if they existed: the WAL does not prove the state of these keys:', undecided),
    ...(isCut
      ? [
          message`The deletion of the namespace began before the WAL does, so objects are missing: ${adviseBackup(log, target)}.`,
        ]
      : []),
    ...(unproven === 0
      ? []
      : [
          message`More may be missing: ${formatCount(unproven, 'revision')} since rev ${formatNumber(found.since)} may have deleted keys that the WAL never names, or does not prove; ${adviseBackup(log, target)}.`,
        ]),
    ...(unplaced === 0
      ? []
      : [
          message`More may be missing: the WAL has ${formatCount(unplaced, 'deletion')} up to rev ${formatNumber(found.since)} whose outcome or revision it does not prove; ${adviseBackup(log, target)}.`,
        ]),
  ];
}

const adviseBackup = (
  { backups: [newest = 'SNAPSHOT'], identity }: LogFindings,
  target: FoundDeletion['target'],
): Text =>
  message`to compare an earlier backup with the cluster, run ${repeatSearch(target, '--file', newest, ...(identity === undefined ? [] : ['--identity', identity]))}`;

/** False if deleted keys may be missing from the result. */
export const isWhole = ({ found, log, noLog }: FoundDeletion): boolean =>
  found.isComplete &&
  noLog === undefined &&
  (log === undefined ||
    (log.missing.length + log.undecided.length + log.unproven + log.unplaced === 0 && !log.isCut));

/** Returns a warning about the listed keys, or undefined if the compaction destroys none of their values. */
export function describeExpiring(
  expiring: ExpiringKeys | undefined,
  listed: readonly { readonly key: ByteString }[],
): string | undefined {
  const count = listed.filter(({ key }) => expiring?.keys.has(key)).length;
  if (count === 0) {
    return undefined;
  }
  const subject = listed.length === 1 ? 'This value' : `${formatNumber(count)} of these values`;
  const [exist, are] = count === 1 ? ['exists', 'it is'] : ['exist', 'they are'];
  return expiring?.isLogRead === true
    ? `${subject} ${exist} only until the next compaction, because ${are} older than the write-ahead log.`
    : `${subject} may exist only until the next compaction, because no write-ahead log can be read here.`;
}
