import { type ByteString, keyAfter, prefixEnd } from '../../../base/bytes/byte-string.js';
import type { KeyRanges } from '../../../keyspace/history/replay-revisions.js';
import { findCommonPrefix } from '../../../keyspace/history/timeline/key-commands.js';
import { commandText } from '../../../messages/command-text.js';
import { createKeysCommand, onExamined } from '../../../messages/typed-command.js';
import type { CommandIo } from '../command.js';
import type { CommandPast } from '../past.js';
import { repeatCommandLine } from '../repeat-command-line.js';
import { type MomentReader, replaceAt } from './candidates.js';

/**
 * Says how to find the revision of a time that no clock dates, and how to use it.
 * @param oldest the oldest revision that can be read
 */
export function describeRevisionSearch(
  oldest: number,
  { commandFlags }: CommandPast,
  { env }: CommandIo,
  { ranges = { prefixes: [''], keys: [] }, nameRevision = replaceAt }: MomentReader,
): string {
  const key = findOnlyKey(ranges);
  const watch = createKeysCommand('watch', [findSharedPrefix(ranges)], '--prefix', `--rev=${oldest + 1}`);
  const searches =
    key === undefined
      ? [
          'To find a revision, list the deletions and other events:',
          `  ${commandText(onExamined('timeline'), commandFlags)}`,
          'Or list every change, and end the list with Ctrl-C:',
          `  ${commandText(watch, commandFlags)}`,
        ]
      : [
          'To find a revision, list the changes of the key:',
          `  ${commandText(createKeysCommand('history', [key]), commandFlags)}`,
        ];
  return [
    ...searches,
    'Then use that revision in place of the time:',
    `  ${repeatCommandLine(nameRevision('REVISION'), env)}`,
  ].join('\n');
}

function findOnlyKey({ prefixes, keys, spans = [] }: KeyRanges): ByteString | undefined {
  if (prefixes.length + keys.length + spans.length > 1) {
    return undefined;
  }
  return keys[0] ?? spans.find(({ from, to }) => to === keyAfter(from))?.from;
}

function findSharedPrefix({ prefixes, keys, spans = [] }: KeyRanges): ByteString {
  const ofSpans = spans.map(({ from, to }) => (to === prefixEnd(from) ? from : findCommonPrefix(from, to)));
  const all = [...prefixes, ...keys, ...ofSpans];
  return all.reduce(findCommonPrefix, all[0] ?? '');
}
