import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { formatNumber } from '../../../base/text/quantities.js';
import { isCreation } from '../../../keyspace/history/is-creation.js';
import { toKeyRanges } from '../../../keyspace/history/replay-revisions.js';
import { revisionOf } from '../../../keyspace/history/step-revision.js';
import { formatDatedTime } from '../../../keyspace/history/timeline/time-bounds.js';
import { diffKey, exitAsDiff } from '../../read/diff.js';
import type { CommandIo, Invocation } from '../../shared/command.js';
import { withClient } from '../../shared/connection.js';
import { findRevision, parseTimeFlag } from '../../shared/moment-flags.js';
import { write } from '../../shared/output/write.js';
import { type FoundObject, findObject, parseObjectName, toKeyInvocation } from './find-object.js';
import { findLastChange } from './last-change.js';

/** `kube diff`: `diff` of an object's key. Without a moment it shows the last change. */
export function runKubeDiff(typed: Invocation): Promise<number> {
  const invocation = toKeyInvocation(typed, ['json']);
  const { operands, flags, io } = invocation;
  const name = parseObjectName(operands);
  const [from, to] = [parseTimeFlag(flags, 'from', io.now()), parseTimeFlag(flags, 'to', io.now())];
  return exitAsDiff(io, () =>
    withClient({ ...invocation, canReadFile: true }, async (client, target) => {
      const found = await findObject(name, client, target, invocation);
      const { past, key } = found;
      return past.run(async () => {
        const [older, newer] =
          from === undefined && to === undefined
            ? await chooseLastChange(found, io)
            : [
                await findRevision(from, client, io, target, { side: 'from', ranges: toKeyRanges(key) }),
                await findRevision(to, client, io, target, { side: 'to', ranges: toKeyRanges(key) }),
              ];
        const toSide = (revision: number) => ({
          past,
          client: past.decrypt(),
          revision: revision || undefined,
        });
        const sides = { from: toSide(older), to: toSide(newer), areApart: false };
        return Number(await diffKey(sides, toBytes(key), invocation));
      });
    }),
  );
}

/** Returns the revisions before and after the last change, and names that change on stderr. */
async function chooseLastChange(found: FoundObject, io: CommandIo): Promise<readonly [number, number]> {
  const { newest, change, earlier, end } = await findLastChange(found, io);
  const revision = revisionOf(change);
  if (end !== undefined && change.kind === 'written' && !isCreation(change.kv)) {
    const since = formatNumber(revision);
    throw new ExpectedError(`no change of more than the status was found since rev ${since}; ${end}`);
  }
  const afterMs = await found.past.times.dateStep(change);
  const time = afterMs === undefined ? '' : `, after ${formatDatedTime(afterMs, io.now())}`;
  const later = newest === change ? '' : `; --from ${revision} shows the status updates since`;
  await write(io.stderr, `last change: rev ${formatNumber(revision)}${time}${later}\n`);
  return [earlier === undefined ? revision - 1 : revisionOf(earlier), revision];
}
