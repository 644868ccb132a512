/** Reads the kubelet's settings in the kubelet's order: flags, then `--config-dir`, then `--config`. */

import { kubeconfigPath, kubeletPairPath } from '../credentials/kubeadm.js';
import { type HostFiles, oncePerHost } from '../host-files.js';
import { type FileYaml, HostReader } from '../host-reader.js';
import { findCall } from '../program-call.js';
import { type Settings, settingsFromArguments } from '../settings.js';
import { splitWords } from '../shell-words.js';
import { listUnitFiles, loadUnit, type ReadOptional, readVariables } from '../systemd/read-unit.js';
import { findYamlValue, textOf } from '../yaml/yaml-value.js';
import { configFile, flagsFile, instanceFile } from './kubeadm-paths.js';

/** The flag of each setting, by its field in the KubeletConfiguration. Some settings have only one of the two. */
const flagNames = {
  staticPodPath: 'pod-manifest-path',
  podLogsDir: '',
  containerRuntimeEndpoint: 'container-runtime-endpoint',
  cgroupDriver: 'cgroup-driver',
  failSwapOn: 'fail-swap-on',
  rotateCertificates: 'rotate-certificates',
  healthzPort: 'healthz-port',
  healthzBindAddress: 'healthz-bind-address',
  cloudProvider: 'cloud-provider',
  hostnameOverride: 'hostname-override',
  kubeconfig: 'kubeconfig',
  bootstrapKubeconfig: 'bootstrap-kubeconfig',
  certDirectory: 'cert-dir',
  rootDirectory: 'root-dir',
  evictionHard: 'eviction-hard',
  'authentication.x509.clientCAFile': 'client-ca-file',
} as const;

export type KubeletSetting =
  /** `file` is undefined for a flag. */
  | { readonly kind: 'set'; readonly value: string; readonly file: string | undefined }
  /** Every source was read, so the kubelet uses its default. */
  | { readonly kind: 'absent'; readonly value?: undefined }
  /** The file or directory `unread` may set it, but is lost, closed to this user, or not valid. */
  | { readonly kind: 'unknown'; readonly value?: undefined; readonly unread: string };

type ConfigurationFile = FileYaml & { readonly path: string };

export interface KubeletSettings {
  /** The file of `--config`. */
  readonly configuration: ConfigurationFile | undefined;
  /** The files of `--config-dir`. Later files override earlier files. */
  readonly dropIns: readonly ConfigurationFile[];
  /** The paths of all these files. */
  readonly files: readonly string[];
  /** The unit, its drop-ins and its environment files, as far as they exist. */
  readonly flagFiles: readonly string[];
  get(name: keyof typeof flagNames): KubeletSetting;
}

export const readKubeletSettings = oncePerHost((host) => parseSettings(new HostReader(host)));

async function parseSettings(host: HostReader): Promise<KubeletSettings> {
  const unread: string[] = [];
  const flagFiles = new Set<string>();
  const flags = await readFlags(host.files, async (path) => {
    const file = await host.readText(path);
    unread.push(...(file.kind === 'text' || file.kind === 'missing' ? [] : [path]));
    if (file.kind !== 'text') {
      return undefined;
    }
    flagFiles.add(path);
    return file.text;
  });
  const readFile = async (path: string) => ({ ...(await host.readYaml(path)), path });
  const [named, directory] = [flags.get('config'), flags.get('config-dir')];
  const configuration = named ? await readFile(named) : undefined;
  const paths = directory ? (await host.walk(directory)).filter((path) => path.endsWith('.conf')) : [];
  const dropIns = await Promise.all(paths.toReversed().map(readFile));
  const files = [...dropIns, ...(configuration ? [configuration] : [])];
  // The kubelet accepts an empty drop-in, but no empty configuration.
  const isUnread = (file: ConfigurationFile) =>
    file.kind !== 'yaml' || (file === configuration && !(file.value instanceof Map));
  unread.push(...files.filter(isUnread).map(({ path }) => path), ...host.forbidden);
  const sources = named === configFile ? [...files, await readFile(instanceFile)] : files;
  return {
    configuration,
    dropIns: dropIns.toReversed(),
    files: files.map(({ path }) => path),
    flagFiles: [...flagFiles].toSorted(),
    get: (name) => findSetting(name, flags, sources, unread[0]),
  };
}

function findSetting(
  name: keyof typeof flagNames,
  flags: Settings,
  files: readonly ConfigurationFile[],
  unread: string | undefined,
): KubeletSetting {
  const flag = flags.get(flagNames[name]);
  if (flag) {
    return { kind: 'set', value: flag, file: undefined };
  }
  for (const file of files) {
    const found = file.kind === 'yaml' ? findYamlValue(file.value, ...name.split('.')) : undefined;
    const value = textOf(found);
    if (value !== undefined) {
      return { kind: 'set', value, file: file.path };
    }
  }
  return unread === undefined ? { kind: 'absent' } : { kind: 'unknown', unread };
}

/** If no unit passes a flag, the unit is lost or runs a script. The drop-in of kubeadm's packages is then assumed. */
async function readFlags(host: HostFiles, read: ReadOptional): Promise<Settings> {
  const name = 'kubelet.service';
  const path = (await listUnitFiles(host)).get(name);
  const { argv, variables } = await loadUnit(host, name, (path && (await read(path))) ?? '', read);
  // OpenShift has a wrapper of its own, which passes its arguments on.
  const flags = settingsFromArguments(findCall('kubelet', argv, variables)?.args ?? argv);
  if (flags.size > 0) {
    return flags;
  }
  const usual = await readVariables([flagsFile, '/etc/default/kubelet', '/etc/sysconfig/kubelet'], read);
  const command = `--config=${configFile} $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS`;
  return settingsFromArguments(splitWords(command, new Map([...variables, ...usual])));
}

/** Undefined unless the setting is a boolean, as a flag of Go or in YAML 1.1. */
export function parseBoolean({ value = '' }: KubeletSetting): boolean | undefined {
  if (/^(?:1|t|true|y|yes|on)$/iu.test(value)) {
    return true;
  }
  return /^(?:0|f|false|n|no|off)$/iu.test(value) ? false : undefined;
}

export const findKubeletPair = async (host: HostFiles): Promise<string> =>
  kubeletPairPath((await readKubeletSettings(host)).get('certDirectory').value);

/** Undefined while the kubelet has a bootstrap kubeconfig, with which it gets a new kubeconfig by itself. */
export async function findKubeletKubeconfig(host: HostFiles): Promise<string | undefined> {
  const { get } = await readKubeletSettings(host);
  const isJoining = await host.exists(
    get('bootstrapKubeconfig').value ?? kubeconfigPath('bootstrap-kubelet'),
  );
  return isJoining ? undefined : (get('kubeconfig').value ?? kubeconfigPath('kubelet'));
}
