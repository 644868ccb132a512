import { posix } from 'node:path';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { guardMemberData, type HostFiles, hungDiskCode } from '../../../../host/host-files.js';
import type { Launch } from '../../../../host/launch.js';
import type { RunningProgram } from '../../../../host/processes/running-program.js';
import { settingsFromArguments, settingsFromVariables } from '../../../../host/settings.js';
import { type HostEtcd, type Installation, keyOf } from '../../../distributions/installation.js';
import { ConnectionError } from '../../connection-error.js';
import type { Candidate, ClientPair } from '../candidate.js';
import { createCandidate } from '../etcd-server.js';
import { hasForcingFlag } from '../forced-cluster.js';
import { withConfigurationFile } from '../settings-file.js';
import { findOperatorsPair, listUsualPairs } from '../usual-clients.js';
import type { OwnNetwork } from './network.js';

/** An etcd that its process, a container runtime or one of several units describes. */
export interface Instance {
  /** Such as `docker container etcd`. */
  readonly label: string;
  readonly isRunning: boolean;
  /** The error says why it cannot be used. */
  readonly candidate: Candidate | ConnectionError;
  /** True if it is not this host's etcd, so that it does not stand in the way of another instance. */
  readonly isUnrelated?: boolean;
  /** Its process, if that runs. */
  readonly program?: Pick<RunningProgram, 'pid' | 'cgroup'> | undefined;
  /** Undefined in the host's network. */
  readonly network?: OwnNetwork | undefined;
}

/** An instance whose settings could be read. */
export interface MemberInstance extends Instance {
  readonly candidate: Candidate & { readonly etcd: HostEtcd };
}

export const isMemberInstance = (instance: Instance): instance is MemberInstance =>
  findCandidate(instance)?.etcd !== undefined;

export const keyOfInstance = ({ candidate }: MemberInstance): string => keyOf(candidate.etcd);

export const changeEtcd = (candidate: Candidate, change: Partial<HostEtcd>): Candidate => ({
  ...candidate,
  etcd: candidate.etcd && { ...candidate.etcd, ...change },
});

interface Start extends Pick<Candidate, 'source' | 'evidence'> {
  readonly installation: Installation;
  readonly launch: Pick<Launch, 'args' | 'variables' | 'image' | 'hasHostNetwork' | 'isLiteral'>;
  /** These two return the host's path, or undefined for a path that must not be used. */
  locateFile(path: string): Promise<string | undefined>;
  locateData(path: string): Promise<string | undefined>;
  /** Returns the probable path on the host, and does not touch its disk. */
  guessData(path: string): Promise<string | undefined>;
}

/** Only located paths reach the candidate, so no other credentials of this host are used. @throws ConnectionError */
export async function describeStart(host: HostFiles, start: Start): Promise<Candidate> {
  const { launch, source } = start;
  const paths = new Map<string, string | undefined>();
  const hostPath = (path: string): string => paths.get(path) ?? '';
  const locate = async (path: string) => paths.set(path, await start.locateFile(path)).get(path);
  const given = new Map([...settingsFromVariables(launch.variables), ...settingsFromArguments(launch.args)]);
  const configFile = given.get('config-file');
  if (configFile !== undefined && (await locate(configFile)) === undefined) {
    throw new ConnectionError(`its configuration file ${configFile} cannot be read from this host`);
  }
  const all = await withConfigurationFile(given, host, source, hostPath);
  const settings = new Map(all);
  for (const [name, path] of all) {
    if (name.endsWith('-file') && (path === '' || (await locate(path)) === undefined)) {
      settings.delete(name);
    }
  }
  const outputs = (all.get('log-outputs') ?? '').split(',').filter((path) => /^\/(?!dev\/)/u.test(path));
  if (outputs[0] !== undefined) {
    settings.set('log-outputs', (await locate(outputs[0])) ?? 'default');
  }
  const data = all.get('data-dir') || `${all.get('name') || 'default'}.etcd`;
  const wal = all.get('wal-dir') || data;
  const [dataOnHost, walOnHost] = await locateDirectories(host, start, data, wal);
  paths.set(data, dataOnHost).set(wal, walOnHost);
  const clients: ClientPair[] = [];
  for (const pair of [
    ...findOperatorsPair(launch.variables, posix.normalize),
    ...listUsualPairs(all.get('cert-file')),
  ]) {
    const [certificate, key] = [await locate(pair.certificate), await locate(pair.key)];
    if (certificate !== undefined && key !== undefined && (await host.exists(certificate))) {
      clients.push({ ...pair, certificate, key });
    }
  }
  const isLiteral = launch.isLiteral && settings.size === all.size;
  const candidate = createCandidate(settings, {
    ...start,
    hostPath,
    clients,
    launch: {
      ...launch,
      isLiteral,
      files: [],
      program: undefined,
      mounts: undefined,
      groups: [],
      canOverrideModes: false,
      missingFiles: [],
    },
  });
  // The file from which a process or a container got the flag is unknown.
  return hasForcingFlag(settings) ? changeEtcd(candidate, { forceNewClusterIn: [] }) : candidate;
}

/** Probes the disk first. If it hangs, the guessed paths are returned, which the host then gives to no reader. */
async function locateDirectories(
  host: HostFiles,
  start: Start,
  data: string,
  wal: string,
): Promise<readonly (string | undefined)[]> {
  const [guessedData, guessedWal] = await Promise.all([data, wal].map(start.guessData));
  if (guessedData !== undefined && guessedWal !== undefined) {
    guardMemberData(guessedData, wal === data ? undefined : guessedWal);
    if ((await host.actualPath(guessedData).then(() => undefined, errorCode)) === hungDiskCode) {
      return [guessedData, guessedWal];
    }
  }
  const located = await start.locateData(wal);
  // A data directory without its WAL would look damaged.
  return located === undefined ? [] : [await start.locateData(data), located];
}

export const findCandidate = ({ candidate }: Instance): Candidate | undefined =>
  candidate instanceof ConnectionError ? undefined : candidate;

/** True if a connection to 127.0.0.1:2379 reaches it while it runs. */
export const hasDefaultAddress = (candidate: Candidate | undefined): boolean =>
  candidate?.endpoints.some((url) => /\/(?:127\.0\.0\.1|localhost):2379$/u.test(url)) === true;
