/** Saves what a search has found, before a compaction destroys it. */

import { resolve } from 'node:path';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { formatFileEnd, formatFileKeys, formatFileStart } from '../../../actions/keys/key-file.js';
import { describeExpiring } from '../../../actions/undelete/describe-sources.js';
import type { StoredKey } from '../../../actions/undelete/past-keys.js';
import type { FoundDeletion } from '../../../actions/undelete/search-result.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { writeCallerFile } from '../../../etcd/files/caller-file.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { commandText } from '../../../messages/command-text.js';
import { onExamined } from '../../../messages/typed-command.js';
import { requireYes } from '../../shared/ask-line.js';
import type { FlagSpec, Invocation } from '../../shared/command.js';
import { keyringFlags } from '../../shared/keyring-flags.js';
import { linesText, write } from '../../shared/output/write.js';
import { repeatArguments } from '../../shared/repeat-arguments.js';
import { gateFlags } from '../run-maintenance.js';
import { listKeyOperands } from './key-operand.js';

/** Writes the stored bytes to the file of `--save`, in the format of `export`. */
export async function saveKeys(
  keys: readonly StoredKey[],
  { found }: FoundDeletion,
  commandFlags: CommandFlags,
  { flags, io }: Invocation,
): Promise<void> {
  if (keys.length === 0) {
    return write(io.stderr, 'no file was written: no deleted key was found\n');
  }
  const file = String(flags.get('save'));
  const entries = keys.map((stored, index) =>
    formatFileKeys([KeyValue.create({ ...stored, key: toBytes(stored.key) })], index === 0),
  );
  const pieces = [formatFileStart(findLastRevision(found)), ...entries, formatFileEnd(keys.length)];
  await writeCallerFile(resolve(file), 'new', pieces, commandFlags.sudo);
  const command = commandText(onExamined('import', file), commandFlags);
  const saved = `saved ${formatCount(keys.length, 'key')} to ${safeText(file)}`;
  await write(io.stderr, `${saved}; to write them back: ${command}\n`);
}

const findLastRevision = ({ lost, revision, revisionOf }: FoundDeletion['found']): number =>
  lost.reduce((last, { key }) => Math.max(last, revisionOf(key)), revision ?? 0);

interface Offer {
  /** The keys that the dry run has listed. */
  readonly listed: readonly { readonly key: ByteString }[];
  readonly extension: 'yaml' | 'json';
  /** The flags of `undelete`. */
  readonly specs: readonly FlagSpec[];
  readonly commandFlags: CommandFlags;
}

/** `commandText` adds the flags of the keyring. */
const unrepeated: ReadonlySet<string> = new Set([
  'at',
  ...[...gateFlags, ...keyringFlags].map(({ name }) => name),
]);

/**
 * Warns of values that the next compaction destroys, and prints the command that saves them. On a terminal it also
 * asks, because the values are in memory now, and may be gone when that command runs.
 * @returns the invocation that saves them, if the operator wants that now
 */
export async function offerToSave(
  { found, expiring, target }: FoundDeletion,
  { listed, extension, specs, commandFlags }: Offer,
  invocation: Invocation,
): Promise<Invocation | undefined> {
  const { io } = invocation;
  const warning = describeExpiring(expiring, listed);
  if (warning === undefined) {
    return undefined;
  }
  const file = `deleted-${findLastRevision(found) + 1}.${extension}`;
  const flags = new Map([...invocation.flags].filter(([name]) => !unrepeated.has(name))).set('save', file);
  if (invocation.flags.has('at') && found.revision !== undefined) {
    // A time such as 10m would mean a later revision.
    flags.set('rev', String(found.revision));
  }
  const saving = { ...invocation, flags, operands: listKeyOperands(invocation, target) };
  const command = onExamined(...repeatArguments('undelete', specs, saving));
  await write(
    io.stderr,
    linesText([`▲ ${warning} To save now:`, `    ${commandText(command, commandFlags)}`]),
  );
  const isAttended = io.stdin.isTTY === true && io.stdout.isTTY === true && !invocation.flags.has('yes');
  if (!isAttended || expiring?.isLogRead !== true) {
    return undefined;
  }
  return requireYes({ question: `Save to ${file} now?`, declined: 'nothing was saved' }, io).then(
    () => saving,
    (error: unknown) =>
      error instanceof ExpectedError && !io.signal.aborted ? undefined : Promise.reject(error),
  );
}
