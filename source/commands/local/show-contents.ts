import type { FileContents } from '../../../node-core/offline/open/file-contents.js';
import { jsonText } from '../../base/text/json-output.js';
import { calendarDay, clockTime, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Invocation } from '../shared/command.js';
import { parseOutputFormat } from '../shared/output/format.js';
import { write } from '../shared/output/write.js';

/** Says what a file holds, where the inspector cannot be drawn. */
export async function showContents(
  name: string,
  { revision, firstRevision, writtenMs, members, replayed, uncertain, damage }: FileContents,
  { flags, io }: Invocation,
): Promise<number> {
  if (parseOutputFormat(flags, 'simple') === 'json') {
    const facts = {
      revision,
      firstRevision,
      writtenAt: new Date(writtenMs).toISOString(),
      members: members.map(({ name: member, peerUrls }) => ({ name: member, peerUrls })),
      replayedEntries: replayed,
      uncertainEntries: uncertain,
      ...(damage === undefined ? {} : { damage }),
    };
    await write(io.stdout, `${jsonText(facts)}\n`);
    return 0;
  }
  const names = members.map((member) => safeText(member.name)).join(', ');
  const lines = [
    `${name}: revision ${formatNumber(revision)}, written ${calendarDay(writtenMs)} ${clockTime(writtenMs)}`,
    `history from revision ${formatNumber(Math.min(firstRevision, revision))} on`,
    ...(names === '' ? [] : [`members ${names}`]),
  ];
  await write(io.stdout, lines.map((line) => `${line}\n`).join(''));
  return 0;
}
