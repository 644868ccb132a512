/** Finds the etcd of k3s and RKE2. */

import type { RancherServer } from '../../../distributions/installation.js';
import { ConnectionError } from '../../connection-error.js';
import type { Candidate, ClientPair, Place } from '../candidate.js';
import { createCandidate, createRemoteCandidate, splitUrls } from '../etcd-server.js';
import type { HostFiles } from '../host-files.js';
import { sameOnHost } from '../host-path.js';
import { ignoreMissing } from '../optional-files.js';
import { type RancherFlags, readRancherFlags } from '../rancher-flags.js';
import {
  readYamlFile,
  type Settings,
  settingsFromArguments,
  settingsFromConfiguration,
} from '../settings.js';

type Distribution = 'k3s' | 'RKE2';

/** An etcd inside k3s, or as a static pod of RKE2. Both write the same configuration file for it. */
export const k3s: Place = createPlace('k3s');
export const rke2: Place = createPlace('RKE2');

function nameOf(source: Distribution): 'k3s' | 'rke2' {
  return source === 'k3s' ? 'k3s' : 'rke2';
}

function createPlace(source: Distribution): Place {
  return {
    source,
    searchedPaths: `/var/lib/rancher/${nameOf(source)}/server`,
    detect: (host) => detect(source, host),
  };
}

async function detect(source: Distribution, host: HostFiles): Promise<Candidate | undefined> {
  const name = nameOf(source);
  const flags = await readRancherFlags(host, name);
  const datastore = flags.get('datastore-endpoint');
  if (datastore !== undefined) {
    return createExternalCandidate(source, flags, datastore);
  }
  const dataDirectory = flags.get('data-dir') ?? `/var/lib/rancher/${name}`;
  const directory = `${dataDirectory}/server`;
  const path = `${directory}/db/etcd/config`;
  const configuration = await ignoreMissing(readYamlFile(host, { value: path, source }));
  const configured = settingsFromConfiguration(configuration ?? null);
  // A full disk leaves an empty file.
  if (configured.has('listen-client-urls')) {
    return createMemberCandidate(
      source,
      dataDirectory,
      flags.server,
      configured,
      `configuration ${path}`,
      false,
    );
  }
  if (await host.exists(`${directory}/db/state.db`)) {
    throw new ConnectionError(
      `${source} keeps its data in SQLite here (${directory}/db/state.db), not in etcd.`,
    );
  }
  const certificates = `${directory}/tls/etcd`;
  const settings = new Map([
    ['data-dir', `${directory}/db/etcd`],
    ...defaultSettings(certificates),
    ...settingsFromArguments(flags.listValues('etcd-arg').map((flag) => `--${flag}`)),
  ]);
  return (await host.exists(`${certificates}/client.crt`))
    ? createMemberCandidate(
        source,
        dataDirectory,
        flags.server,
        settings,
        `certificates in ${certificates}`,
        true,
      )
    : undefined;
}

function createMemberCandidate(
  source: Distribution,
  dataDirectory: string,
  server: RancherServer,
  settings: Settings,
  what: string,
  isGuess: boolean,
): Candidate {
  const certificates = `${dataDirectory}/server/tls/etcd`;
  const client: ClientPair = {
    name: 'client',
    certificate: `${certificates}/client.crt`,
    key: `${certificates}/client.key`,
  };
  return createCandidate(settings, {
    source,
    evidence: `${source} ${what}`,
    installation: { kind: nameOf(source), dataDirectory, server },
    hostPath: sameOnHost,
    clients: [client],
    isGuess,
    settingsFile: `${dataDirectory}/server/db/etcd/config`,
  });
}

/** The settings in etcd's configuration file, unless they were changed. */
function defaultSettings(certificates: string): Settings {
  return new Map([
    ['listen-client-urls', 'https://127.0.0.1:2379'],
    ['trusted-ca-file', `${certificates}/server-ca.crt`],
    ['cert-file', `${certificates}/server-client.crt`],
    ['key-file', `${certificates}/server-client.key`],
  ]);
}

function createExternalCandidate(source: Distribution, flags: RancherFlags, datastore: string): Candidate {
  const endpoints = splitUrls(datastore);
  if (endpoints.length === 0) {
    const [kind = 'another database'] = datastore.split(':');
    throw new ConnectionError(`${source} keeps its data in ${kind} (datastore-endpoint), not in etcd.`);
  }
  return createRemoteCandidate({
    source,
    evidence: `${source} datastore-endpoint`,
    endpoints,
    authority: flags.get('datastore-cafile'),
    certificate: flags.get('datastore-certfile'),
    key: flags.get('datastore-keyfile'),
    clientName: 'datastore',
  });
}
