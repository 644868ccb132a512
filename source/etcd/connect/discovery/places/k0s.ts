import type { HostFiles } from '../../../../host/host-files.js';
import { sameOnHost } from '../../../../host/host-path.js';
import { flattenScalars, type Settings, settingsFromArguments } from '../../../../host/settings.js';
import { findYamlValue, itemsOf, textOf, type YamlValue } from '../../../../host/yaml/yaml-value.js';
import type { Installation } from '../../../distributions/installation.js';
import { usualK0sUnit } from '../../../distributions/procedures/k0s.js';
import type { ApiServer } from '../api-server.js';
import type { Candidate, DiscoveryPlace } from '../candidate.js';
import { createCandidate, createPair, createRemoteCandidate, splitUrls } from '../etcd-server.js';
import { createKineCandidate } from '../kine.js';
import { ignoreMissing, ignoreUnreadable } from '../optional-files.js';
import { readOptionalText, readYamlFile } from '../settings-file.js';
import type { SystemService } from '../system-service.js';
import { findService } from '../system-service.js';
import { selectUnitFlags } from '../unit-flags.js';

const source = 'k0s';
const defaultDirectory = '/var/lib/k0s';

/** An etcd or a kine that the k0s controller starts as a process. */
export const k0s: DiscoveryPlace = {
  source,
  searchedPaths: `${defaultDirectory} and ${usualK0sUnit}.service`,
  detect,
  identify: async (host) => describeInstallation(await ignoreUnreadable(findControllerUnit(host))),
};

const findControllerUnit = (host: HostFiles) => findService(host, 'k0s', (args) => args[0] === 'controller');

const describeInstallation = (service: SystemService | undefined): Installation => ({
  kind: 'k0s',
  ...(service && { unit: service.unit }),
  unitFlags: selectUnitFlags([...settingsFromArguments(service?.args ?? [])]),
});

async function findController(host: HostFiles) {
  const service = await findControllerUnit(host);
  const directory = service?.settings.get('data-dir') ?? defaultDirectory;
  const hasEtcd = await host.exists(`${directory}/pki/etcd`);
  const hasOnlySqlite = !hasEtcd && (await host.exists(`${directory}/db/state.db`));
  if (service === undefined && !hasEtcd && !hasOnlySqlite) {
    return undefined;
  }
  const path = service?.settings.get('config') ?? service?.settings.get('c') ?? '/etc/k0s/k0s.yaml';
  const configuration = await ignoreMissing(readYamlFile(host, { value: path, source }));
  return { service, directory, path, configuration, hasOnlySqlite };
}

/** Reads the flags that k0s is configured to add to its API server. @throws ConnectionError */
export async function readK0sApiServer(host: HostFiles): Promise<ApiServer | undefined> {
  const controller = await findController(host);
  const settings = new Map(
    flattenScalars(findYamlValue(controller?.configuration, 'spec', 'api', 'extraArgs')),
  );
  return controller && { evidence: `k0s configuration ${controller.path}`, settings, hostPath: sameOnHost };
}

async function detect(host: HostFiles): Promise<Candidate | undefined> {
  const controller = await findController(host);
  if (controller === undefined) {
    return undefined;
  }
  const { service, directory, path, configuration, hasOnlySqlite } = controller;
  const storage = findYamlValue(configuration, 'spec', 'storage');
  const external = findYamlValue(storage, 'etcd', 'externalCluster');
  if (external instanceof Map) {
    return createExternalCandidate(external, path);
  }
  const type = textOf(findYamlValue(storage, 'type'));
  const isSingle = service?.settings.get('single') === 'true';
  if (type === 'kine' || (type === undefined && isSingle) || hasOnlySqlite) {
    // A k0s that does not run as root has its sockets below the data directory.
    const isRootless = !(await host.exists('/run/k0s')) && (await host.exists(`${directory}/run/kine`));
    return createKineCandidate(host, {
      distribution: source,
      unit: service?.unit ?? usualK0sUnit,
      socket: `${isRootless ? `${directory}/run` : '/run/k0s'}/kine/kine.sock:2379`,
      dataSource: textOf(findYamlValue(storage, 'kine', 'dataSource')),
      directory,
    });
  }
  return createCandidate(await readSettings(host, directory, storage), {
    source,
    evidence: `k0s certificates in ${directory}/pki`,
    installation: describeInstallation(service),
    hostPath: sameOnHost,
    settingsFile: path,
    clients: [createPair(`${directory}/pki`, 'apiserver-etcd-client')],
  });
}

/** The settings that k0s passes to etcd. `extraArgs` override the others. */
async function readSettings(
  host: HostFiles,
  directory: string,
  storage: YamlValue | undefined,
): Promise<Settings> {
  const certificates = `${directory}/pki/etcd`;
  const name = await readOptionalText(host, '/etc/hostname', source);
  const peerAddress = textOf(findYamlValue(storage, 'etcd', 'peerAddress'));
  return new Map([
    ['name', name?.trim() ?? ''],
    ['data-dir', `${directory}/etcd`],
    ['listen-client-urls', 'https://127.0.0.1:2379'],
    ['initial-advertise-peer-urls', peerAddress === undefined ? '' : `https://${peerAddress}:2380`],
    ['trusted-ca-file', `${certificates}/ca.crt`],
    ['peer-trusted-ca-file', `${certificates}/ca.crt`],
    ['cert-file', `${certificates}/server.crt`],
    ['key-file', `${certificates}/server.key`],
    ['peer-cert-file', `${certificates}/peer.crt`],
    ['peer-key-file', `${certificates}/peer.key`],
    ...flattenScalars(findYamlValue(storage, 'etcd', 'extraArgs')),
  ]);
}

function createExternalCandidate(cluster: YamlValue, path: string): Candidate {
  const endpoints = itemsOf(findYamlValue(cluster, 'endpoints')).flatMap((endpoint) =>
    splitUrls(textOf(endpoint) ?? ''),
  );
  const [authority, certificate, key] = ['caFile', 'clientCertFile', 'clientKeyFile'].map((field) =>
    textOf(findYamlValue(cluster, field)),
  );
  const client = { name: 'k0s', certificate, key };
  const evidence = `k0s configuration ${path}`;
  return createRemoteCandidate({ source, evidence, endpoints, authority, client });
}
