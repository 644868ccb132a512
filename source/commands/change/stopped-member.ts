/** The flags and the connection that `rescue` and `rejoin` share. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { onMember } from '../../actions/repair/local-members.js';
import { findConfiguredMember, type MemberOptions } from '../../actions/rescue/local-member.js';
import { findNamedMember } from '../../actions/rescue/named-member.js';
import { locateMember, type RescuePorts } from '../../actions/rescue/situation.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { refuseSqlStore } from '../../etcd/client/capabilities.js';
import { ConnectionError } from '../../etcd/connect/connection-error.js';
import { findChosenKey } from '../../etcd/connect/discovery/chosen-member.js';
import { explainPlaceholder } from '../../etcd/connect/discovery/running/typed-endpoints.js';
import { localConnection } from '../../etcd/connect/options.js';
import { type HostEtcd, keyOf } from '../../etcd/distributions/installation.js';
import { selectMember } from '../../etcd/distributions/printed-steps.js';
import { openHost } from '../../host/host-files.js';
import { setCallerFlags } from '../../messages/caller.js';
import { type CommandFlags, endpointPlaceholder } from '../../messages/command-flags.js';
import { fetcherOf } from '../shared/backup-fetcher.js';
import { type FlagSpec, type Invocation, parseTextFlag } from '../shared/command.js';
import { nameChosenCluster, unconnectedFlags } from '../shared/command-flags.js';
import { type ConnectionTarget, findCluster, openClient } from '../shared/connection.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { parsePeerUrlsFlag } from '../snapshot/initial-cluster.js';

export const memberFlags: readonly FlagSpec[] = [
  {
    name: 'data-dir',
    type: 'string',
    placeholder: 'DIR',
    description: "the member's data directory (default: from this host's etcd configuration)",
  },
  {
    name: 'wal-dir',
    type: 'string',
    placeholder: 'DIR',
    description: "the member's WAL directory (default: from this host's etcd configuration)",
  },
  {
    name: 'name',
    type: 'string',
    placeholder: 'NAME',
    description: "the member's name (default: from this host's files, or from the member's data)",
  },
  {
    name: 'initial-advertise-peer-urls',
    type: 'string',
    placeholder: 'URLS',
    description: "the member's peer URLs (default: from this host's files, or from the member's data)",
  },
];

export const parseMemberFlags = ({ flags }: Invocation): MemberOptions => ({
  dataDirectory: parseTextFlag(flags, 'data-dir'),
  walDirectory: parseTextFlag(flags, 'wal-dir'),
  name: parseTextFlag(flags, 'name'),
  peerUrls: parsePeerUrlsFlag(flags),
});

export type MemberConnection = Pick<
  ConnectionTarget,
  'options' | 'commandFlags' | 'readHost' | 'registryRoot'
>;

/** Runs `use` with the member of `--data-dir` as this host's member. */
export async function withMemberClient<T>(
  invocation: Invocation,
  use: (client: EtcdClient, connection: MemberConnection) => Promise<T>,
): Promise<T> {
  const directory = parseTextFlag(invocation.flags, 'data-dir');
  // A repair has chosen the member already.
  if (findChosenKey() !== undefined) {
    return connectAndUse(invocation, use);
  }
  if (directory !== undefined) {
    const named = await findNamedMember(openHost(invocation.io.env), directory);
    return onMember(named?.key, () => connectAndUse(invocation, use));
  }
  return connectAndUse(invocation, async (client, connection) => {
    refuseSeveralMembers((await connection.readHost?.())?.installations ?? []);
    return use(client, connection);
  });
}

/** @throws ExpectedError, because the first member that discovery finds is usually a healthy member */
function refuseSeveralMembers(members: readonly HostEtcd[]): void {
  if (members.length > 1) {
    const lines = members.map((etcd) =>
      safeText(
        `  ${etcd.name ?? 'default'} (${keyOf(etcd)}): ${selectMember(etcd).map(shellWord).join(' ') || 'its data is in no volume or directory of this host'}`,
      ),
    );
    throw new ExpectedError(['this host runs several members, so name one:', ...lines].join('\n'));
  }
}

/**
 * Connects as other commands do. Where this host offers no connection, as when its client certificates have expired, the
 * members in the data are probed without one.
 */
async function connectAndUse<T>(
  invocation: Invocation,
  use: (client: EtcdClient, connection: MemberConnection) => Promise<T>,
): Promise<T> {
  const connection = await findEtcdCluster(invocation).catch(
    async (error: unknown): Promise<MemberConnection> => {
      const isNamed = invocation.flags.has('endpoints') || invocation.flags.has('context');
      if (!(error instanceof ConnectionError) || isNamed) {
        throw error;
      }
      const { etcd, stored } = await locateMember(
        { environment: invocation.io.env },
        parseMemberFlags(invocation),
      );
      const urls = etcd?.clientUrls ?? stored?.members.flatMap(({ clientUrls }) => clientUrls) ?? [];
      return {
        options: localConnection(urls[0] ?? 'http://127.0.0.1:2379'),
        commandFlags: await chooseUnconnectedFlags(invocation, etcd),
      };
    },
  );
  const client = await openClient(connection.options);
  try {
    return await use(client, connection);
  } finally {
    client.close();
  }
}

/** A container without an address gives no connection if another server has the default address. */
export async function chooseUnconnectedFlags(
  invocation: Invocation,
  etcd: HostEtcd | undefined,
): Promise<CommandFlags> {
  const unconnected = unconnectedFlags(invocation.io.env);
  if (etcd?.container === undefined || etcd.clientUrls.length > 0) {
    return unconnected;
  }
  const flags = nameChosenCluster(
    { ...unconnected, implied: [`--endpoints=${endpointPlaceholder}`] },
    { typedEndpoints: [], ownMember: etcd },
  );
  setCallerFlags(flags);
  await createPrinter(invocation).hint(linesText(explainPlaceholder(etcd)));
  return flags;
}

/** A kine, or a process or container with other data, says nothing about the data of an etcd that `--data-dir` names. */
async function findEtcdCluster(invocation: Invocation): Promise<MemberConnection> {
  const target = await findCluster(invocation);
  const named = parseTextFlag(invocation.flags, 'data-dir');
  const hasOtherData = async () =>
    (await findConfiguredMember(openHost(invocation.io.env), (await target.readHost?.())?.etcd, named)) ===
    undefined;
  if (
    named !== undefined &&
    (target.sqlStore !== undefined || (target.isOfInstance && (await hasOtherData())))
  ) {
    throw new ConnectionError('this host has no etcd');
  }
  refuseSqlStore(target.sqlStore, 'the repair of an etcd member');
  return target;
}

export const createRescuePorts = (
  client: EtcdClient,
  { readHost }: MemberConnection,
  { io, flags, plannedAtMs, repairEnd }: Invocation,
  { signal, onProgress }: Pick<RescuePorts, 'signal' | 'onProgress'>,
): RescuePorts => ({
  client,
  readHost,
  environment: io.env,
  nowMs: io.now,
  plannedAtMs,
  repairEnd,
  fetcher: fetcherOf({ io, flags }),
  signal,
  onProgress,
});
