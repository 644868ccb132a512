import { findLineEdits } from '../../../keyspace/history/line-edits.js';

/**
 * Gives a text the byte-order mark and the line ends of the file that it replaces. A new line ends as the first line does.
 * @param file the file's content as it is stored
 * @param text has `\n` as its line ends, and no byte-order mark
 */
export function keepLineEnds(file: string, text: string): string {
  const mark = file.startsWith('\uFEFF') ? '\uFEFF' : '';
  const before = file.slice(mark.length).split(/\r\n?|\n/u);
  const ends: string[] = file.match(/\r\n?|\n/gu) ?? [];
  const [usual = '\n'] = ends;
  const after = (before.at(-1) === '' ? text : text.replace(/\n$/u, '')).split('\n');
  for (const { beforeFrom, beforeTo, afterFrom, afterTo } of findLineEdits(before, after).toReversed()) {
    ends.splice(beforeFrom, beforeTo - beforeFrom, ...after.slice(afterFrom, afterTo).map(() => usual));
  }
  return (
    mark + after.map((line, at) => (at === after.length - 1 ? line : line + (ends[at] ?? usual))).join('')
  );
}
