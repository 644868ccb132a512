/** Finds the directories that may have the WAL of a connection's cluster, and its backups. */

import { stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { LogSources } from '../../../../node-core/offline/history/thread/messages.js';
import type { FileContents } from '../../../../node-core/offline/open/file-contents.js';
import type { Salvage } from '../../../../node-core/offline/open/salvage.js';
import { locateWal } from '../../../../node-core/shared/wal-location.js';
import { type FoundBackups, findClusterBackups } from '../../../actions/rescue/find-backups.js';
import { findLogOptions, splitDataPath } from '../../../actions/rescue/find-log-options.js';
import type { RescuePorts } from '../../../actions/rescue/situation.js';
import { duration } from '../../../base/text/quantities.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { findMember } from '../../../etcd/connect/discovery/discover.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { findRunningMembers } from '../../../etcd/files/running-members.js';
import { isS3Url } from '../../../etcd/s3/location.js';
import { isChainPath } from '../../../etcd/snapshots/gardener/is-chain.js';
import { expandPlace } from '../../../host/expand-place.js';
import { type HostFiles, openHost } from '../../../host/host-files.js';
import { observe } from '../../../host/observe.js';
import { findValue } from '../../../host/probe-result.js';
import { findLogWithoutBase } from '../../../local/salvage/groups.js';
import { type FlagValues, parseTextFlag } from '../command.js';
import { backupsFlag } from '../salvage-flags.js';

export type LogPlace =
  | { readonly kind: 'host' }
  /** The absolute path of `--file`. */
  | { readonly kind: 'file'; readonly path: string; readonly contents: Promise<FileContents> }
  /** The served data of a stopped member, whose WAL and backups are known. */
  | {
      readonly kind: 'stopped';
      readonly walDirectory: string;
      readonly backups: FoundBackups;
      readonly salvage: Salvage | undefined;
    }
  /** Members that this program has started. */
  | { readonly kind: 'own'; readonly dataDirectories: readonly string[] };

type Ports = Pick<RescuePorts, 'environment' | 'signal' | 'fetcher'> & { readonly skipsBackups?: boolean };

/** The backups are not local files yet. Undefined for a snapshot. */
export type FoundSources = Omit<LogSources, 'backups'> & { readonly backups: FoundBackups | undefined };

const leastWaitMs = 10_000;

/** @throws RescueError if the path of `--backups` cannot be read */
export async function findSources(
  place: LogPlace,
  client: EtcdClient,
  flags: FlagValues,
  ports: Ports,
): Promise<FoundSources> {
  const named = ports.skipsBackups ? undefined : parseTextFlag(flags, backupsFlag.name);
  if (place.kind === 'stopped') {
    return refuseRenumbered(place.salvage) ?? describeServed(place.walDirectory, place.backups);
  }
  if (place.kind === 'file') {
    return refuseRenumbered((await place.contents).salvage) ?? findServedLog(place.path, named, ports);
  }
  const { hasRaft, name } = await client.readCapabilities({ signal: ports.signal });
  if (!hasRaft) {
    const absence = `this store (${name}) has no write-ahead log, so its history ends at its last compaction`;
    return { walDirectories: [], backups: undefined, isServed: false, absence };
  }
  const waitMs = Math.max(leastWaitMs, client.commandTimeoutMs);
  const host = openHost(ports.environment);
  const member = findMember(host);
  const [searches, backups] = await Promise.all([
    place.kind === 'own'
      ? [place.dataDirectories.map((data) => locateWal(data))]
      : findHostLogs(host, member, waitMs),
    ports.skipsBackups ? undefined : findClusterBackups(client, named, ports, member),
  ]);
  const user = process.geteuid?.() === 0 ? '' : ' with sudo';
  const absence = searches.some((found) => found === undefined)
    ? `the search for this cluster's write-ahead log on this host failed or took over ${duration(waitMs)}: try again with a longer --command-timeout`
    : `no write-ahead log of this cluster was found on this host: run etcdscope${user} on a member's host, or give --file with a stopped member's data directory`;
  const walDirectories = [...new Set(searches.flatMap((found) => found ?? []))];
  return { walDirectories, backups, isServed: false, absence };
}

/** The history trusts the revisions of the served keys, so renumbered revisions would make it wrong. */
function refuseRenumbered(salvage: Salvage | undefined): FoundSources | undefined {
  const absence =
    'the write-ahead log gives no history, because the salvage has renumbered the revisions: give --backups with a backup that the WAL reaches back to, or use the data directory of another member';
  return findLogWithoutBase(salvage) === undefined
    ? undefined
    : { walDirectories: [], backups: undefined, isServed: true, absence };
}

async function findServedLog(path: string, named: string | undefined, ports: Ports): Promise<FoundSources> {
  if (isS3Url(path) || (await isChainPath(path)) || !(await stat(path)).isDirectory()) {
    const absence = "a snapshot has no write-ahead log: give --file with a stopped member's data directory";
    return { walDirectories: [], backups: undefined, isServed: true, absence };
  }
  const { options, backups } = await findLogOptions(path, { named, includesGuesses: false }, ports);
  const directory = options.directory ?? (basename(path) === 'member' ? join(path, 'wal') : locateWal(path));
  return describeServed(directory, backups, splitDataPath(path).keptName);
}

function describeServed(directory: string, backups: FoundBackups, keptName?: string): FoundSources {
  const source = keptName === undefined ? 'that directory' : `its subdirectory ${keptName}`;
  const absence = `the write-ahead log in ${directory} is missing or damaged: if etcd ran with --wal-dir, copy ${source} there; otherwise use the data directory of another member`;
  return { walDirectories: [directory], backups, isServed: true, absence };
}

/**
 * A unit or manifest may name a directory that its running member does not use yet, so processes come first.
 * @returns the directories of each search, or undefined for a search that did not end
 */
function findHostLogs(
  host: HostFiles,
  member: Promise<HostEtcd | undefined>,
  waitMs: number,
): Promise<(readonly string[] | undefined)[]> {
  const findRunning = async () => {
    const { members, isComplete } = await findRunningMembers(await host.actualPath('/proc'));
    return isComplete ? members.map(({ wal }) => wal) : undefined;
  };
  const findConfigured = async () => {
    const etcd = await member;
    const paths = etcd === undefined ? [] : await listConfiguredLogs(host, etcd);
    return Promise.all(paths.map((path) => host.actualPath(path)));
  };
  return Promise.all(
    [findRunning(), findConfigured()].map((search) =>
      observe('the search for a WAL', search, waitMs).then(findValue),
    ),
  );
}

/** Some installations start etcd with flags that no file of the host has. */
async function listConfiguredLogs(host: HostFiles, etcd: HostEtcd): Promise<readonly string[]> {
  const { walDirectory, dataDirectory, installation } = etcd;
  if (walDirectory !== undefined || dataDirectory !== undefined) {
    return [locateWal(dataDirectory ?? '', walDirectory)];
  }
  const { dataPlaces = ['/var/lib/etcd'] } = distributionOf(installation);
  const found = dataPlaces.map((place) => (place.includes('*') ? expandPlace(host, place) : [place]));
  return (await Promise.all(found)).flat().map((data) => locateWal(data));
}
