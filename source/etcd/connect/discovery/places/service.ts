import { basename } from 'node:path';
import { textOfYaml } from '../../../../../node-core/shared/text-file.js';
import { collectAll } from '../../../../base/collections.js';
import { type HostFiles, hasAny, listNames, readText } from '../../../../host/host-files.js';
import { sameOnHost } from '../../../../host/host-path.js';
import {
  type Settings,
  settingsFromConfiguration,
  settingsFromVariables,
} from '../../../../host/settings.js';
import type { Variables } from '../../../../host/shell-words.js';
import { parseEnvironmentFile, type Reader } from '../../../../host/systemd/environment-file.js';
import { listUnitFiles } from '../../../../host/systemd/read-unit.js';
import { isUnitEnabled, readUnitActivity } from '../../../../host/units.js';
import { ConnectionError } from '../../connection-error.js';
import { readNamedFile } from '../../pem-files.js';
import type { Candidate, DiscoveryPlace } from '../candidate.js';
import { listUnitsOfEtcd } from '../component-units.js';
import { createCandidate, type ServerContext } from '../etcd-server.js';
import { findFirst, ignoreMissing, ignoreUnreadable } from '../optional-files.js';
import { readHostText, readYamlFile, withConfigurationFile } from '../settings-file.js';
import { findService, listServices, type SystemService } from '../system-service.js';
import { findUsualClients } from '../usual-clients.js';

/**
 * An etcd that runs as a service of the host. Reads its unit, or else the files that usually hold its
 * settings.
 */
export const service: DiscoveryPlace = {
  source: 'service',
  searchedPaths: 'etcd.service, /etc/etcd/*.yml, /etc/etcd.env and /etc/default/etcd',
  detect,
};

/** A service that sets no address, as Debian installs it. It counts once it has run, and when there is no other. */
export const defaultService: DiscoveryPlace = {
  source: 'plain service',
  searchedPaths: 'the data directory of an etcd.service without addresses',
  detect: detectDefaults,
};

interface Configured extends Omit<ServerContext, 'installation' | 'clients'> {
  /** The name of the systemd unit, without `.service`. */
  readonly unit: string | undefined;
  readonly settings: Settings;
  readonly variables: Variables;
}

async function detect(host: HostFiles): Promise<Candidate | undefined> {
  const unit = await readUnit(host);
  const configured =
    unit !== undefined && isConfigured(unit.settings)
      ? unit
      : await readFiles(host, unit?.launch?.files ?? []);
  if (configured === undefined && unit !== undefined) {
    throw new ConnectionError(
      `${unit.evidence} sets no address, so etcd uses its default, 127.0.0.1:2379.`,
      'unconfigured',
    );
  }
  return configured && createServiceCandidate(host, configured);
}

async function detectDefaults(host: HostFiles): Promise<Candidate | undefined> {
  const unit = await ignoreUnreadable(readUnit(host));
  const candidate =
    unit === undefined || isConfigured(unit.settings) ? undefined : await createServiceCandidate(host, unit);
  const data = candidate?.etcd?.dataDirectory;
  return data !== undefined && (await host.exists(data)) ? candidate : undefined;
}

async function createServiceCandidate(
  host: HostFiles,
  { unit, settings, variables, ...context }: Configured,
): Promise<Candidate> {
  const clients = await findUsualClients(host, variables, settings.get('cert-file'), context.hostPath);
  const found = createCandidate(settings, { ...context, installation: { kind: 'service', unit }, clients });
  const controlPlaneUnits = await listUnitsOfEtcd(host, found.endpoints);
  return controlPlaneUnits.length === 0
    ? found
    : { ...found, etcd: found.etcd && { ...found.etcd, controlPlaneUnits } };
}

/**
 * Returns true when a service has an address or a certificate. One without may be installed but never set up.
 */
function isConfigured(settings: Settings): boolean {
  return ['listen-client-urls', 'advertise-client-urls', 'cert-file'].some((name) => settings.has(name));
}

async function readUnit(host: HostFiles): Promise<Configured | undefined> {
  const found = await findService(host, 'etcd');
  const first = found && (await describeUnit(host, found));
  if (found === undefined || isConfigured(first?.settings ?? found.settings)) {
    return first;
  }
  // A package's own unit stays installed next to the units of the members.
  const others = (await ignoreUnreadable(listEtcdUnits(host))) ?? [];
  const configured = (
    await Promise.all(others.map((each) => ignoreUnreadable(describeUnit(host, each))))
  ).filter((each) => each !== undefined && isConfigured(each.settings));
  return configured.length > 1 && !(await isInUse(host, found.unit)) ? configured[0] : first;
}

/** An enabled unit counts also while it is stopped, or the member of this host would change in the middle of its repair. */
async function isInUse(host: HostFiles, unit: string): Promise<boolean> {
  return (await readUnitActivity(host, unit))?.isActive === true || (await isUnitEnabled(host, unit));
}

/** @throws ConnectionError */
export const listEtcdUnits = (host: HostFiles): Promise<readonly SystemService[]> =>
  collectAll(listServices(host, 'etcd'));

/** One of several units. It is not detected if it sets no address. */
export const createUnitPlace = (found: SystemService): DiscoveryPlace => ({
  ...service,
  async detect(host) {
    const unit = await describeUnit(host, found);
    return isConfigured(unit.settings) ? createServiceCandidate(host, unit) : undefined;
  },
});

async function describeUnit(host: HostFiles, found: SystemService): Promise<Configured> {
  // An operator's shell may load the same file, for the variables of etcdctl that it exports.
  const texts = await Promise.all(found.launch.files.map((path) => readText(host, path)));
  return {
    ...found,
    variables: new Map([...parseEnvironmentFile(texts.join('\n'), 'shell'), ...found.variables]),
    source: 'systemd',
    evidence: `systemd unit ${found.path}`,
    settings: await withConfigurationFile(found.settings, host, 'systemd', found.hostPath),
  };
}

/** @param unitFiles the files that systemd reads. An init script or a wrapper loads any other file with a shell */
async function readFiles(host: HostFiles, unitFiles: readonly string[]): Promise<Configured | undefined> {
  const names = await listNames(host, '/etc/etcd', /\.(ya?ml|conf|env)$/u);
  const paths = [
    ...names.map((name) => `/etc/etcd/${name}`),
    '/etc/etcd.env',
    '/etc/default/etcd',
    '/etc/sysconfig/etcd',
    '/etc/conf.d/etcd',
    '/etc/etcd.conf',
    '/etc/etcd.yml',
    '/etc/etcd.yaml',
    '/var/snap/etcd/common/etcd.conf.yml',
  ];
  return findFirst(paths, async (path) => {
    const configured = await ignoreMissing(
      readConfigured(host, path, unitFiles.includes(path) ? 'systemd' : 'shell'),
    );
    return configured !== undefined && isConfigured(configured.settings) ? configured : undefined;
  });
}

/** Finds a unit whose command does not show the settings, such as a wrapper or an init script. */
async function findUsualUnit(host: HostFiles): Promise<string | undefined> {
  const isThere =
    (await listUnitFiles(host)).has('etcd.service') ||
    (await hasAny(host, ['/run/systemd/generator.late/etcd.service', '/etc/systemd/system/etcd.service.d']));
  return isThere ? 'etcd' : (await findService(host, 'etcd'))?.unit;
}

async function readConfigured(host: HostFiles, path: string, reader: Reader): Promise<Configured> {
  const source = basename(path);
  const file = { value: path, source };
  const evidence = `etcd's settings in ${path}`;
  const unit = path.startsWith('/var/snap/') ? 'snap.etcd.etcd' : await findUsualUnit(host);
  const text = await readNamedFile(file, 'file', host.read, textOfYaml);
  const isYaml = /\.ya?ml$/u.test(path) || (path.endsWith('.conf') && !/^\s*(export\s+)?ETCD_/mu.test(text));
  const variables = isYaml
    ? new Map<string, string>()
    : parseEnvironmentFile(await readHostText(host, file), reader);
  const settings = isYaml
    ? settingsFromConfiguration(await readYamlFile(host, file))
    : settingsFromVariables(variables);
  return {
    source,
    evidence,
    unit,
    settings,
    variables,
    hostPath: sameOnHost,
    settingsFile: path,
    hasVariables: !isYaml,
  };
}
