import { listNames } from '../../../etcd/connect/discovery/host-files.js';
import { manifestDirectory } from '../../../etcd/connect/discovery/static-pod.js';
import { findYamlValue, itemsOf, textOf } from '../../../etcd/connect/discovery/yaml/yaml-value.js';
import { findLastFatalLine } from '../../host/logs/last-fatal-line.js';
import type { HostKind, MissingFile, StaticPodEvidence } from '../evidence.js';
import type { HostReader } from './host-reader.js';
import { findProgram, type ManifestProgram } from './manifest.js';

export const apiServer = 'kube-apiserver';
const programs = [apiServer, 'kube-controller-manager', 'kube-scheduler'];

/** Manifests with more programs than these are not parsed. */
const manifestsMax = 50;

export interface StaticPods {
  readonly pods: readonly StaticPodEvidence[];
  /** The API server's manifest, when it could be read. */
  readonly apiServer: ManifestProgram | undefined;
}

interface Manifest {
  readonly path: string;
  readonly program: ManifestProgram | undefined;
  readonly problem: string | undefined;
}

/** Judges the manifests of the control plane that the kubelet of this host runs. */
export async function readStaticPods(host: HostReader, kind: HostKind): Promise<StaticPods> {
  const directory = await findDirectory(host, kind);
  const names = await host.list(directory);
  if (host.forbidden.has(directory)) {
    return { pods: [], apiServer: undefined };
  }
  // The kubelet runs every file whose name does not begin with a dot, whatever its ending.
  const paths = names.filter((name) => !name.startsWith('.')).slice(0, manifestsMax);
  const read = (program: string) => readManifest(host, directory, paths, program);
  const manifests = new Map(
    await Promise.all(programs.map(async (program) => [program, await read(program)] as const)),
  );
  const pods = await Promise.all(
    programs.map((program) => judgePod(host, kind, directory, program, manifests.get(program))),
  );
  return { pods: pods.flat(), apiServer: manifests.get(apiServer)?.program };
}

async function findDirectory(host: HostReader, kind: HostKind): Promise<string> {
  if (kind === 'rke2') {
    return '/var/lib/rancher/rke2/agent/pod-manifests';
  }
  const configuration = await host.readYaml('/var/lib/kubelet/config.yaml');
  const configured =
    configuration.kind === 'yaml' ? textOf(findYamlValue(configuration.value, 'staticPodPath')) : undefined;
  return configured?.replace(/\/+$/u, '') ?? manifestDirectory;
}

/** Finds the manifest that runs the program, under whatever name, or one with its name that cannot be read. */
async function readManifest(
  host: HostReader,
  directory: string,
  names: readonly string[],
  program: string,
): Promise<Manifest | undefined> {
  let broken: Manifest | undefined;
  for (const name of names.toSorted((one, other) => rank(one, program) - rank(other, program))) {
    const path = `${directory}/${name}`;
    const file = await host.readYaml(path);
    const found = file.kind === 'yaml' ? findProgram(file.value, program) : undefined;
    if (found !== undefined) {
      return { path, program: found, problem: undefined };
    }
    if (name.startsWith(program) && file.kind !== 'missing') {
      broken ??= { path, program: undefined, problem: describeProblem(file) };
    }
  }
  return broken;
}

const rank = (name: string, program: string): number => Number(!name.startsWith(program));

/** Undefined when nothing is known to be wrong: a wrapper may start the program in a way that is not understood. */
function describeProblem(file: Awaited<ReturnType<HostReader['readYaml']>>): string | undefined {
  if (file.kind === 'unreadable') {
    return file.problem;
  }
  const isPod = file.kind !== 'yaml' || itemsOf(findYamlValue(file.value, 'spec', 'containers')).length > 0;
  return isPod ? undefined : 'it is not a Pod with containers';
}

async function judgePod(
  host: HostReader,
  kind: HostKind,
  directory: string,
  program: string,
  manifest: Manifest | undefined,
): Promise<readonly StaticPodEvidence[]> {
  if (manifest === undefined) {
    return (await isExpected(host, kind, program))
      ? [await describeMissing(host, directory, program, kind)]
      : [];
  }
  const { path, program: found, problem } = manifest;
  if (problem !== undefined) {
    return [{ program, path, state: { kind: 'not-understood', problem } }];
  }
  const files = found === undefined ? [] : await findMissingFiles(host, found);
  const lastLogLine = await findLastFatalLine(host.files, program);
  return [
    {
      program,
      path,
      lastLogLine,
      state: files.length === 0 ? { kind: 'there' } : { kind: 'lacks-files', files },
    },
  ];
}

async function findMissingFiles(
  host: HostReader,
  { neededFiles }: ManifestProgram,
): Promise<readonly MissingFile[]> {
  const areMissing = await Promise.all(neededFiles.map(({ path }) => host.isMissing(path)));
  const missing = neededFiles.filter((_, index) => areMissing[index]);
  return [...new Map(missing.map((file) => [file.path, file])).values()];
}

/** kubeadm makes a kubeconfig for each part but the API server, and that one has a certificate. */
const traces: Readonly<Record<string, readonly string[]>> = {
  [apiServer]: ['/etc/kubernetes/pki/apiserver.crt', '/etc/kubernetes/ssl/apiserver.crt'],
  'kube-controller-manager': ['/etc/kubernetes/controller-manager.conf'],
  'kube-scheduler': ['/etc/kubernetes/scheduler.conf'],
};

/** True when other files show that this host runs the program. RKE2 writes its manifests again at each start. */
async function isExpected(host: HostReader, kind: HostKind, program: string): Promise<boolean> {
  if (kind === 'openshift') {
    const names = await host.list('/etc/kubernetes/static-pod-resources');
    return names.some((name) => name.startsWith(`${program}-pod-`));
  }
  const found = await Promise.all((traces[program] ?? []).map((path) => host.files.exists(path)));
  return kind === 'kubeadm' && found.some(Boolean);
}

async function describeMissing(
  host: HostReader,
  directory: string,
  program: string,
  kind: HostKind,
): Promise<StaticPodEvidence> {
  const name = kind === 'openshift' ? `${program}-pod.yaml` : `${program}.yaml`;
  const copies = await findCopies(host, directory, program);
  return { program, path: `${directory}/${name}`, state: { kind: 'missing', copies } };
}

/** Places where operators and restore scripts put manifests to stop the control plane. Backups of kubeadm come last. */
async function findCopies(host: HostReader, directory: string, program: string): Promise<readonly string[]> {
  const backups = '/etc/kubernetes/tmp';
  const places = [
    directory,
    '/etc/kubernetes',
    ...(await listNames(host.files, '/etc/kubernetes'))
      .filter((name) => /manifest|backup|bak|old|stop/iu.test(name))
      .map((name) => `/etc/kubernetes/${name}`),
    '/tmp',
    '/root',
    '/home/core/assets/manifests-stopped',
    ...(await listNames(host.files, backups)).toReversed().map((name) => `${backups}/${name}`),
  ];
  const found = await Promise.all(
    [...new Set(places)].map(async (place) =>
      (await listNames(host.files, place))
        .filter((name) => name.includes(program) && /\.ya?ml/u.test(name))
        .map((name) => `${place}/${name}`),
    ),
  );
  return found.flat();
}
