import type { FileContents } from '../../../node-core/offline/open/file-contents.js';
import { calendarDay, clockTime, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { salvageJson } from '../../local/salvage/json.js';
import { formatSections, listSalvage } from '../../local/salvage/text.js';
import type { Invocation } from '../shared/command.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';

/** Says what a file holds, where the inspector cannot be drawn. */
export async function showContents(
  name: string,
  { revision, firstRevision, writtenMs, members, replayed, uncertain, salvage }: FileContents,
  invocation: Invocation,
): Promise<number> {
  const names = members.map((member) => safeText(member.name)).join(', ');
  const lines = [
    `${name}: revision ${formatNumber(revision)}, written ${calendarDay(writtenMs)} ${clockTime(writtenMs)}`,
    `history from revision ${formatNumber(Math.min(firstRevision, revision))} on`,
    ...(names === '' ? [] : [`members ${names}`]),
    ...(salvage === undefined ? [] : formatSections(listSalvage(salvage))),
  ];
  await createPrinter(invocation).print({
    json: () => ({
      revision,
      firstRevision,
      writtenAt: new Date(writtenMs).toISOString(),
      members: members.map(({ name: member, peerUrls }) => ({ name: member, peerUrls })),
      replayedEntries: replayed,
      uncertainEntries: uncertain,
      damage: salvage?.damage.join(' '),
      salvage: salvage && salvageJson(salvage),
    }),
    text: () => linesText(lines),
  });
  return 0;
}
