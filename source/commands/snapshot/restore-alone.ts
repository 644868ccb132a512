import { openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { safeText } from '../../base/text/safe-text.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import { readMembership } from '../../etcd/identity/snapshot-identity.js';
import { listBumpFlags, usualBump } from '../../etcd/snapshots/revision-bump.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import type { Invocation } from '../shared/command.js';
import type { Restore } from './later-data.js';

/**
 * Without `--initial-cluster`, the same command on each member's host would make a separate cluster on each.
 * @returns a warning if the directory is not a member's, because the restore may then be a trial
 * @throws ExpectedError if it is the directory of one of the snapshot's members
 */
export async function checkRestoreAlone(
  { file, target: { member }, host, again }: Restore,
  { flags }: Invocation,
): Promise<readonly string[]> {
  const { members = [] } = flags.has('initial-cluster')
    ? {}
    : await openDatabase(file.database).then(readMembership);
  // A member that has never started has no name.
  const started = members.filter(({ name }) => name !== '');
  if (started.length < 2) {
    return [];
  }
  const risk = `the snapshot has ${started.length} members, but without --initial-cluster each host that restores it gets a separate cluster`;
  const ownUrls = member.peerUrls.get(member.name) ?? [];
  if (host.configured === undefined || !started.some(({ peerUrls }) => sharesUrl(peerUrls, ownUrls))) {
    return [`warning: ${risk}`];
  }
  const cluster = started.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`)).toSorted();
  const bump = flags.has('bump-revision') ? [] : listBumpFlags(usualBump);
  const alone = ownUrls.map((url) => `${member.name}=${url}`);
  const command = onExamined(...again, `--initial-cluster=${cluster.join()}`, ...bump);
  throw new ExpectedError(
    `nothing was restored: ${risk}. If the other members will rejoin this one, add ${safeText(shellWord(`--initial-cluster=${alone.join()}`))} on this host only. ` +
      `To restore every member, run on each host: ${renderForCaller(command)}`,
  );
}
