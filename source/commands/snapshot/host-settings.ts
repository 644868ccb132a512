/** Fits a restore to the member on this host, or warns that it does not fit. */

import { randomUUID } from 'node:crypto';
import { shellWord } from '../../../node-core/ports/shell-word.js';
import type { RestoreTarget } from '../../archive/restore-snapshot.js';
import { findMember } from '../../connect/discovery/discover.js';
import { machineHostFiles } from '../../connect/discovery/host-files.js';
import { isLoopbackUrl } from '../../connect/endpoint.js';
import type { HostEtcd } from '../../installation/installation.js';
import { safeText } from '../../presentation/safe-text.js';
import { findConfiguredMember } from '../../rescue/local-member.js';
import { applyOwnership, canGiveOwnership, claimForOwner, findOwnership } from '../../rescue/ownership.js';
import { namesOf } from '../../rescue/rescue-checks.js';
import { listKnownMembers, locateMember, probeSituation } from '../../rescue/situation.js';
import { listDirectories } from '../../rescue/swap.js';
import { createRescuePorts, withMemberClient } from '../change/stopped-member.js';
import type { Invocation } from '../shared/command.js';
import { withProgress } from '../shared/progress.js';

export interface FittedRestore {
  readonly target: RestoreTarget;
  /** Sentences of safe text. */
  readonly notes: readonly string[];
  /** Gives the restored files to the user of etcd. */
  readonly finish: () => Promise<void>;
}

/**
 * A restore into the data directory of this host's member gets that member's settings, where no flag gives others.
 * @param peerUrlsBefore the peer URLs of the members in the snapshot
 * @throws Error if it would begin a second cluster next to one that works
 */
export async function fitToHost(
  given: RestoreTarget,
  peerUrlsBefore: readonly string[],
  invocation: Invocation,
): Promise<FittedRestore> {
  const { flags, io } = invocation;
  const host = machineHostFiles(io.env['ETCDSCOPE_ROOT'] || '/');
  const hostEtcd = await findMember(host);
  const configured = await findConfiguredMember(host, hostEtcd, given.dataDirectory);
  if (configured === undefined) {
    return {
      target: given,
      notes: warnOfOtherSettings(given, hostEtcd, peerUrlsBefore),
      finish: async () => undefined,
    };
  }
  const { etcd, directories } = configured;
  const isAlone = !flags.has('initial-cluster');
  if (isAlone) {
    await requireNoQuorum(invocation);
  }
  const name = isAlone && !flags.has('name') ? (etcd.name ?? given.member.name) : given.member.name;
  const urls =
    flags.has('initial-advertise-peer-urls') || etcd.peerUrls.length === 0
      ? [...given.member.peerUrls.values()].flat()
      : etcd.peerUrls;
  // With etcd's default token, a cluster that this member has founded would get its old id, and its old members.
  const clusterToken = flags.has('initial-cluster-token') ? given.member.clusterToken : randomUUID();
  const member = isAlone ? { name, peerUrls: new Map([[name, urls]]), clusterToken } : given.member;
  const wal = given.walDirectory ?? directories.wal;
  if (given.walDirectory === undefined && wal?.startsWith(`${directories.data}/`) === true) {
    throw new Error(
      safeText(
        `this host's etcd has its --wal-dir ${wal} inside its data directory: restore with etcdscope rescue SNAPSHOT`,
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
      ...(etcd.installation.kind === 'kubeadm' && given.bumpRevision === 0
        ? [
            'warning: the revision goes back, which Kubernetes does not notice: restore with --bump-revision 1000000000 --mark-compacted, or restart all its components',
          ]
        : []),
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
          `warning: this host's etcd runs as ${user}. Before it uses this directory: chown -R ${shellWord(`${user}:`)} ${shellWord(dataDirectory)}`,
        ]),
    ...(etcd?.walDirectory === undefined
      ? []
      : [
          `warning: this host's etcd has --wal-dir ${etcd.walDirectory}, whose old log does not fit this directory. etcdscope rescue SNAPSHOT replaces both`,
        ]),
  ].map(safeText);
}

function requireNoQuorum(invocation: Invocation): Promise<void> {
  return withMemberClient(invocation, (client, connection) =>
    withProgress(invocation.io, async (task) => {
      const ports = createRescuePorts(client, connection, invocation, task);
      const member = await locateMember(ports, {});
      const { others } = await probeSituation(member, await listKnownMembers(member, ports), ports);
      const led = others.filter(({ hasLeader }) => hasLeader);
      if (led.length > 0) {
        throw new Error(
          `the cluster works (a leader is seen by ${namesOf(led)}), and this would begin a second one: have this member join with etcdscope rejoin, or stop the others first`,
        );
      }
    }),
  );
}
