import type { HostFiles } from '../../../../host/host-files.js';
import { sameOnHost } from '../../../../host/host-path.js';
import {
  type Settings,
  settingsFromArguments,
  settingsFromConfiguration,
} from '../../../../host/settings.js';
import { ConnectionError } from '../../connection-error.js';
import type { Candidate, DiscoveryPlace } from '../candidate.js';
import { createCandidate, createPair, createRemoteCandidate, splitUrls } from '../etcd-server.js';
import { createKineCandidate } from '../kine.js';
import { ignoreMissing, ignoreUnreadable } from '../optional-files.js';
import { type RancherFlags, readRancherFlags } from '../rancher-flags.js';
import { readYamlFile } from '../settings-file.js';

type Distribution = 'k3s' | 'RKE2';

/** An etcd inside k3s, or as a static pod of RKE2. Both write the same configuration file for it. */
export const k3s: DiscoveryPlace = createPlace('k3s');
export const rke2: DiscoveryPlace = createPlace('RKE2');

function nameOf(source: Distribution): 'k3s' | 'rke2' {
  return source === 'k3s' ? 'k3s' : 'rke2';
}

function createPlace(source: Distribution): DiscoveryPlace {
  return {
    source,
    searchedPaths: `/var/lib/rancher/${nameOf(source)}/server`,
    detect: (host) => detect(source, host),
    identify: async (host) =>
      describeInstallation(nameOf(source), await ignoreUnreadable(readRancherFlags(host, nameOf(source)))),
  };
}

const describeInstallation = (kind: 'k3s' | 'rke2', flags: RancherFlags | undefined) => ({
  kind,
  dataDirectory: flags?.get('data-dir') ?? `/var/lib/rancher/${kind}`,
  ...(flags && { server: flags.server }),
});

async function detect(source: Distribution, host: HostFiles): Promise<Candidate | undefined> {
  const name = nameOf(source);
  const flags = await readRancherFlags(host, name);
  const installation = describeInstallation(name, flags);
  const directory = `${installation.dataDirectory}/server`;
  // k3s ignores its datastore flags once it has the data of an embedded etcd.
  const hasEtcdData = await host.exists(`${directory}/db/etcd/member/wal`);
  const datastore = hasEtcdData ? undefined : flags.get('datastore-endpoint');
  if (datastore !== undefined) {
    return splitUrls(datastore).length > 0
      ? createExternalCandidate(source, flags, datastore)
      : findKine(source, host, flags, directory, datastore);
  }
  const path = `${directory}/db/etcd/config`;
  const configuration = await ignoreMissing(readYamlFile(host, { value: path, source }));
  const configured = settingsFromConfiguration(configuration ?? null);
  // A full disk leaves an empty file.
  const isGuess = !configured.has('listen-client-urls');
  if (isGuess && !hasEtcdData && (await host.exists(`${directory}/db/state.db`))) {
    return findKine(source, host, flags, directory, undefined);
  }
  const certificates = `${directory}/tls/etcd`;
  if (isGuess && !(await host.exists(`${certificates}/client.crt`))) {
    return undefined;
  }
  return createCandidate(isGuess ? guessSettings(directory, flags) : configured, {
    source,
    evidence: isGuess ? `${source} certificates in ${certificates}` : `${source} configuration ${path}`,
    installation,
    hostPath: sameOnHost,
    clients: [createPair(certificates, 'client')],
    isGuess,
    settingsFile: path,
  });
}

/** The server works in `directory`, and kine listens at the relative path kine.sock. */
function findKine(
  source: Distribution,
  host: HostFiles,
  flags: RancherFlags,
  directory: string,
  dataSource: string | undefined,
): Promise<Candidate> {
  const socket = `${directory}/kine.sock`;
  if (source === 'RKE2' || flags.get('kine-tls') === 'true') {
    const tls = `${directory}/tls/etcd`;
    throw new ConnectionError(
      `${source} keeps its data in a SQL database here, behind kine with TLS: give --endpoints unixs://${socket} --cacert ${tls}/server-ca.crt --cert ${tls}/client.crt --key ${tls}/client.key --tls-server-name localhost.`,
    );
  }
  const { unit } = flags.server;
  return createKineCandidate(host, { distribution: source, unit, socket, dataSource, directory });
}

/** The settings in etcd's configuration file, unless they were changed. */
function guessSettings(directory: string, flags: RancherFlags): Settings {
  const certificates = `${directory}/tls/etcd`;
  return new Map([
    ['data-dir', `${directory}/db/etcd`],
    ['listen-client-urls', 'https://127.0.0.1:2379'],
    ['trusted-ca-file', `${certificates}/server-ca.crt`],
    ['cert-file', `${certificates}/server-client.crt`],
    ['key-file', `${certificates}/server-client.key`],
    ...settingsFromArguments(flags.listValues('etcd-arg').map((flag) => `--${flag}`)),
  ]);
}

function createExternalCandidate(source: Distribution, flags: RancherFlags, datastore: string): Candidate {
  return createRemoteCandidate({
    source,
    evidence: `${source} datastore-endpoint`,
    endpoints: splitUrls(datastore),
    authority: flags.get('datastore-cafile'),
    client: {
      name: 'datastore',
      certificate: flags.get('datastore-certfile'),
      key: flags.get('datastore-keyfile'),
    },
  });
}
