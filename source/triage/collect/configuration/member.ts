/** The input and the result of every check in this folder. */

import type { ClusterMember } from '../../../../node-core/formats/membership/member-json.js';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { isTrue } from '../../../../node-core/shared/go-boolean.js';
import { locateWal } from '../../../../node-core/shared/wal-location.js';
import { findMemberSetup } from '../../../etcd/connect/discovery/discover.js';
import { readHostData } from '../../../etcd/connect/members/read-members.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import type { HostFiles } from '../../../host/host-files.js';
import { sameOnHost } from '../../../host/host-path.js';
import { type HostView, readHostView } from '../../../host/host-view.js';
import type { MemberSetup, VolumeMount } from '../../../host/launch.js';
import type { StoredCluster } from '../../../host/member-data/stored-cluster.js';
import { type FlagUrl, parseUrls } from '../../../host/network/flag-urls.js';
import { findValue } from '../../../host/probe-result.js';
import { readVersion } from '../../../host/program-version.js';
import { isWithin, resolveLinks } from '../../../host/resolve-links.js';
import { readSources } from '../../../host/setting-sources.js';
import type { ConfiguredMember } from '../../evidence/configuration/member.js';
import type { StartCause } from '../../evidence/start/cause.js';

/** The configuration of this host's member. */
export interface Member extends ConfiguredMember {
  readonly host: HostFiles;
  readonly nowMs: number;
  readonly view: HostView;
  /** True if it responds. A fault then counts even if it only keeps some clients out. */
  readonly isServing?: boolean;
  /** Peer URLs that only the member list has. */
  readonly outdatedPeerUrls?: readonly string[];
  /** True when the values in `settings` are exactly what etcd gets. */
  readonly isLiteral: boolean;
  /** True when etcd also gets no other settings. */
  readonly isComplete: boolean;
  readonly walDirectory: string | undefined;
  /** etcd takes a member for new unless it has a WAL. Undefined when that cannot be read. */
  readonly hasWal: boolean | undefined;
  /** These two functions read large files, so they run only when a check needs them, and only once. */
  readonly readVersion: () => Promise<string | undefined>;
  readonly readStored: () => Promise<StoredCluster | undefined>;
}

/** @throws ExpectedError when the files say nothing about etcd's start */
export async function readMember(host: HostFiles, etcd: HostEtcd, nowMs: number): Promise<Member> {
  const { installation, dataDirectory } = etcd;
  const found = await findMemberSetup(host, etcd);
  if (found === undefined && dataDirectory === undefined) {
    throw new ExpectedError(`no file of this host has the flags that ${installation.kind} gives etcd`);
  }
  const setup: MemberSetup = found ?? { settings: new Map(), hostPath: sameOnHost };
  const sources = await readSources(host, setup);
  const { isManaged } = distributionOf(installation);
  const isLiteral =
    !isManaged &&
    found !== undefined &&
    (sources.configFile !== undefined || (setup.launch?.isLiteral ?? true));
  const walDirectory = etcd.walDirectory ?? (dataDirectory && locateWal(dataDirectory));
  const view = await readHostView(host, dataDirectory);
  return {
    ...setup,
    host,
    etcd,
    nowMs,
    sources,
    isManaged,
    isLiteral,
    isComplete:
      isLiteral &&
      view.hasAllFiles &&
      (setup.launch !== undefined || sources.configFile !== undefined) &&
      !setup.launch?.missingFiles.length,
    walDirectory,
    view,
    hasWal: walDirectory === undefined ? undefined : await hasName(host, walDirectory, /\.wal$/u),
    readVersion: once(() => readVersion(host, setup.launch)),
    readStored: once(() => readHostData(host, etcd).then(findValue)),
  };
}

/** Undefined when the directory exists, but cannot be read. */
export function hasName(host: HostFiles, directory: string, pattern: RegExp): Promise<boolean | undefined> {
  return host.list(directory).then(
    (names) => names.some((name) => pattern.test(name)),
    (error: unknown) => (errorCode(error) === 'ENOENT' ? false : undefined),
  );
}

function once<T>(read: () => Promise<T>): () => Promise<T> {
  let reading: Promise<T> | undefined;
  return () => {
    reading ??= read();
    return reading;
  };
}

/** The member's entry in the member list of its own data. */
export async function readOwnEntry({ readStored }: Member): Promise<ClusterMember | undefined> {
  const stored = await readStored();
  return stored?.members.find(({ id }) => id === stored.memberId);
}

/** True when the cluster has other members: by the data, or else by `--initial-cluster`. */
export async function hasPeers({ readStored, settings }: Member): Promise<boolean> {
  const names = (settings.get('initial-cluster') ?? '').split(',').map((entry) => entry.split('=')[0]);
  return ((await readStored())?.members.length || new Set(names).size) > 1;
}

export const isEnabled = ({ settings }: Member, flag: string): boolean => isTrue(settings.get(flag));

export const listUrls = ({ settings }: Member, flag: string): readonly FlagUrl[] =>
  parseUrls(flag, settings.get(flag) ?? '');

const listenDefaults = {
  'listen-peer-urls': 'http://localhost:2380',
  'listen-client-urls': 'http://localhost:2379',
  'listen-client-http-urls': '',
  'listen-metrics-urls': '',
};

/** The TCP addresses on which etcd listens. */
export function listListeners(member: Member): readonly FlagUrl[] {
  const { settings, isComplete, etcd } = member;
  // k0s listens for peers on the address that it advertises.
  const derived = distributionOf(etcd.installation).derivesSettings
    ? listUrls(member, 'initial-advertise-peer-urls')
    : [];
  const given = Object.entries(listenDefaults).flatMap(([flag, fallback]) =>
    parseUrls(flag, settings.get(flag) || (isComplete ? fallback : '')),
  );
  return [...given, ...(settings.has('listen-peer-urls') ? [] : derived)];
}

/** A cause, or a text that says what was not checked and why. */
export type Result = StartCause | string;

/** Undefined stands for a part of a check that has found nothing. */
export type Results = readonly (Result | undefined)[];

export const isResult = (value: Result | object | undefined): value is Result =>
  typeof value === 'string' || (value !== undefined && 'concerns' in value);

const defineCause =
  (concerns: StartCause['concerns']) =>
  (id: StartCause['id'], parts: Omit<StartCause, 'id' | 'concerns'>): StartCause => ({
    id,
    concerns,
    ...parts,
  });

export const configurationCause = defineCause('configuration');
export const hostCause = defineCause('host');

/** The innermost volume that holds a path of the container. */
export function findVolume({ launch }: Member, inside: string): VolumeMount | undefined {
  const holding = launch?.mounts?.filter((mount) => isWithin(inside, mount.inside));
  return holding?.toSorted((one, other) => other.inside.length - one.inside.length)[0];
}

/** True for a path that a pod with volumes does not get from any of them. */
export const lacksVolume = (member: Member, inside: string): boolean =>
  inside.startsWith('/') &&
  (member.launch?.mounts?.length ?? 0) > 0 &&
  findVolume(member, inside) === undefined;

/** Resolves the symbolic links in each path of the host that is known. */
export const resolvePaths = (
  { host }: Member,
  paths: readonly (string | undefined)[],
): Promise<readonly string[]> =>
  Promise.all(paths.flatMap((path) => (path === undefined ? [] : resolveLinks(host, path))));
