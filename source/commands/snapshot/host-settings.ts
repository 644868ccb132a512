/** Fits a restore to the member on this host, or warns that it does not fit. */

import { randomUUID } from 'node:crypto';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { findContainer } from '../../actions/rescue/find-container.js';
import { findConfiguredMember } from '../../actions/rescue/local-member.js';
import {
  applyOwnership,
  canGiveOwnership,
  claimForOwner,
  findOwnership,
} from '../../actions/rescue/ownership.js';
import { listDirectories } from '../../actions/rescue/swap.js';
import { safeText } from '../../base/text/safe-text.js';
import { findMember } from '../../etcd/connect/discovery/discover.js';
import type { HostEtcd } from '../../etcd/distributions/installation.js';
import type { RestoreTarget } from '../../etcd/snapshots/restore-snapshot.js';
import { type HostFiles, openHost } from '../../host/host-files.js';
import { isLoopbackUrl } from '../../host/network/address-syntax.js';
import { renderForCaller } from '../../messages/caller.js';
import { hostCommand, onThisHost } from '../../messages/typed-command.js';
import { type Invocation, parseTextFlag } from '../shared/command.js';

/** This host's etcd. */
export interface RestoreHost {
  readonly host: HostFiles;
  readonly hostEtcd: HostEtcd | undefined;
  /** Undefined unless the restore goes into its data directory. */
  readonly configured: Awaited<ReturnType<typeof findConfiguredMember>>;
}

export async function findRestoreHost({ flags, io }: Invocation): Promise<RestoreHost> {
  const host = openHost(io.env);
  const hostEtcd = await findMember(host);
  const directory = parseTextFlag(flags, 'data-dir');
  return {
    host,
    hostEtcd,
    configured: directory === undefined ? undefined : await findConfiguredMember(host, hostEtcd, directory),
  };
}

export interface FittedRestore {
  readonly target: RestoreTarget;
  readonly notes: readonly string[];
  /** Gives the restored files to the user of etcd. */
  readonly finish: () => Promise<void>;
}

/**
 * A restore into the data directory of this host's member gets that member's WAL directory and owner.
 * @param peerUrlsBefore the peer URLs of the members in the snapshot
 */
export async function fitToHost(
  given: RestoreTarget,
  { host, hostEtcd, configured }: RestoreHost,
  peerUrlsBefore: readonly string[],
  invocation: Invocation,
): Promise<FittedRestore> {
  if (configured === undefined) {
    const etcd =
      hostEtcd ??
      (given.walDirectory === undefined ? await findContainer(host, undefined, given) : undefined);
    return {
      target: given,
      notes: warnOfOtherSettings(given, etcd, peerUrlsBefore),
      finish: async () => undefined,
    };
  }
  const { etcd, directories } = configured;
  const isAlone = given.member.peerUrls.size === 1;
  // With etcd's default token, a cluster that this member has founded would get its old id, and its old members.
  const needsToken = isAlone && !invocation.flags.has('initial-cluster-token');
  const member = needsToken ? { ...given.member, clusterToken: randomUUID() } : given.member;
  const { name } = member;
  const wal = given.walDirectory ?? directories.wal;
  if (given.walDirectory === undefined && wal?.startsWith(`${directories.data}/`) === true) {
    throw new ExpectedError(
      safeText(
        `this host's etcd has its --wal-dir ${wal} inside its data directory: restore with ${renderForCaller(onThisHost('rescue', 'SNAPSHOT'))}`,
      ),
    );
  }
  const ownership = await findOwnership(host, etcd.user, directories.data);
  const log = wal === undefined ? '' : `, log in ${wal}`;
  return {
    target: { ...given, member, walDirectory: wal },
    notes: [
      safeText(
        `restoring for this host's etcd: ${name} at ${member.peerUrls.get(name)?.join()}${log}, owner ${ownership.user}`,
      ),
    ],
    finish: async () => {
      for (const directory of canGiveOwnership(ownership) ? listDirectories({ ...directories, wal }) : []) {
        await applyOwnership(directory, ownership);
        await claimForOwner(directory, ownership);
      }
    },
  };
}

function warnOfOtherSettings(
  { member, dataDirectory }: RestoreTarget,
  etcd: HostEtcd | undefined,
  peerUrlsBefore: readonly string[],
): readonly string[] {
  const urls = member.peerUrls.get(member.name) ?? [];
  const [better] = [...(etcd?.peerUrls ?? []), ...peerUrlsBefore].filter((url) => !isLoopbackUrl(url));
  const user = etcd?.user;
  return [
    ...(better !== undefined && urls.every(isLoopbackUrl)
      ? [
          `warning: the peer URL is ${urls.join()}, so no other member can join. Unless this is a trial, give --name and --initial-advertise-peer-urls, such as ${better}`,
        ]
      : []),
    ...(user === undefined || user === 'root' || user === '0'
      ? []
      : [
          `warning: this host's etcd runs as ${user}. Before it uses this directory: ${renderForCaller(hostCommand('chown', '-R', `${user}:`, dataDirectory))}`,
        ]),
    ...(etcd?.walDirectory === undefined
      ? []
      : [
          `warning: this host's etcd has --wal-dir ${etcd.walDirectory}, whose old log does not fit this directory. ${renderForCaller(onThisHost('rescue', 'SNAPSHOT'))} replaces both`,
        ]),
  ].map(safeText);
}
