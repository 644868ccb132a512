/** Turns a backup or an older data directory into a plain snapshot, which every distribution can restore. */

import { posix } from 'node:path';
import { safeText } from '../../../base/text/safe-text.js';
import { message } from '../../../messages/message.js';
import { comment, type Script } from '../../../messages/script.js';
import { withoutCluster } from '../../../messages/typed-command.js';
import { chain, type LostQuorum, type ProcedureStep, requireThat, toWord } from './script.js';

/** Stands for the source if no backup is known. */
export const unknownBackup = 'BACKUP';

export const restoreDirectory = '/root/etcd-restore';

export const nameRestore = ({ source, salvage, survivor }: LostQuorum): string =>
  source === undefined || salvage !== undefined
    ? `Restore the ${salvage ? 'salvaged ' : ''}data of ${safeText(survivor.name)}`
    : `Restore ${source === unknownBackup ? 'a backup' : safeText(source)}. Later writes are lost`;

export const explainSource = ({ source, hasQuorum, others }: LostQuorum): Script => [
  ...(hasQuorum || others.length === 0
    ? []
    : [comment('If another member has intact data, recover from that member instead.')]),
  ...(source === unknownBackup
    ? [comment(`Replace ${unknownBackup} with the path or the s3:// URL of a backup.`)]
    : []),
];

export const listBaseFlags = ({ salvage }: LostQuorum): readonly string[] =>
  salvage?.base === undefined ? [] : ['--backups', salvage.base];

/**
 * Returns no step without a source. The snapshot exists afterwards only if all commands succeeded.
 * @param before commands that add other files to the snapshot's directory
 */
export const prepareSource = (
  lost: LostQuorum,
  snapshot: string,
  before: readonly string[] = [],
): readonly ProcedureStep[] =>
  lost.source === undefined
    ? []
    : [
        {
          text: 'Here: save the data to restore as a checked snapshot. Continue only if this succeeds',
          lines: [
            ...explainSource(lost),
            ...chain(
              `mkdir -p -m 700 ${posix.dirname(snapshot)}`,
              `rm -f ${snapshot}`,
              ...before,
              ...(lost.salvage?.stop ?? []),
              message`${withoutCluster('snapshot', 'save')} ${snapshot} --file ${[lost.source, ...listBaseFlags(lost)].map(toWord).join(' ')}`,
            ),
          ],
        },
      ];

export const requireSnapshot = (snapshot: string): readonly string[] =>
  requireThat(`test -s ${snapshot}`, 'The snapshot was not saved on this host, or is already restored.');

/** A step that requires the snapshot then does nothing when it is typed again. */
export const markRestored = (snapshot: string): string => `mv ${snapshot} ${snapshot}.restored`;
