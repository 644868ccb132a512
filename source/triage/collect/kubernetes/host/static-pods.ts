import type { ControlPlane } from '../../../../etcd/distributions/distribution.js';
import { collectFailedReads } from '../../../../host/failed-reads.js';
import type { HostReader } from '../../../../host/host-reader.js';
import { readKubeletSettings } from '../../../../host/kubelet/settings.js';
import { findLastFatalLine } from '../../../../host/logs/component-log.js';
import { findManifestDirectory, readManifests } from '../../../../host/manifests/directory.js';
import { listMovedManifests } from '../../../../host/manifests/moved-copies.js';
import type { StaticPodEvidence } from '../../../evidence/kubernetes/evidence.js';
import { findFault, findLine, selectManifest } from '../../../evidence/kubernetes/host/manifest-files.js';
import { describeProgram, type HostProgram } from './manifest-program.js';

const apiServer = 'kube-apiserver';
const programs = ['etcd', apiServer, 'kube-controller-manager', 'kube-scheduler'];

export interface StaticPods {
  readonly pods: readonly StaticPodEvidence[];
  readonly programs: ReadonlyMap<string, HostProgram | undefined>;
  /** True if a failed read may hide a manifest. */
  readonly isPartial?: boolean;
}

async function readDirectory(host: HostReader, layout: ControlPlane) {
  const directory = layout.manifestDirectory ?? (await findManifestDirectory(host.files));
  const all = await readManifests(host.files, directory);
  // The reader records the paths that this user may not read.
  const { files: ofKubelet } = await readKubeletSettings(host.files);
  await Promise.all([host.list(directory), ...ofKubelet.map((path) => host.readText(path))]);
  const reads = await Promise.all(all.map(({ path }) => host.readText(path)));
  return { directory, files: all.filter((_, index) => reads[index]?.kind !== 'missing') };
}

/** Judges the manifests of the control plane that the kubelet of this host runs. */
export async function readStaticPods(host: HostReader, layout: ControlPlane): Promise<StaticPods> {
  const { value, failed } = await collectFailedReads(() => readDirectory(host, layout));
  const { directory, files } = value;
  if (host.forbidden.has(directory)) {
    return { pods: [], programs: new Map() };
  }
  const described = new Map<string, HostProgram | undefined>();
  const pods = await Promise.all(
    programs.map(async (program): Promise<readonly StaticPodEvidence[]> => {
      const selected = selectManifest(files, program);
      described.set(program, selected && describeProgram(selected.manifest, program));
      // Any file that was not read may be the manifest that the kubelet runs.
      if (failed.length > 0 && (selected === undefined || findFault(selected.manifest) !== undefined)) {
        return [];
      }
      if (selected === undefined) {
        return describeMissing(host, directory, program, layout);
      }
      const { manifest, ignored } = selected;
      const fault = findFault(manifest);
      const lastLogLine =
        fault || program === 'etcd' ? undefined : await findLastFatalLine(host.files, program);
      const state = fault ?? (await checkFiles(host, described.get(program), manifest.text));
      return [
        { program, path: manifest.path, ignored: failed.length > 0 ? [] : ignored, lastLogLine, state },
      ];
    }),
  );
  return { pods: pods.flat(), programs: described, isPartial: failed.length > 0 };
}

async function checkFiles(
  host: HostReader,
  program: HostProgram | undefined,
  text: string,
): Promise<StaticPodEvidence['state']> {
  const { neededFiles = [], unmountedFiles = [] } = program ?? {};
  const areMissing = await Promise.all(neededFiles.map(({ path }) => host.isMissing(path)));
  const missing = neededFiles.filter((_, index) => areMissing[index]);
  const faulty = missing.length > 0 ? missing : unmountedFiles;
  const files = [...new Map(faulty.map((file) => [file.path, file])).values()].map((file) => ({
    ...file,
    line: findLine(text, file.namedBy.startsWith('--') ? file.namedBy : file.path),
  }));
  return files.length === 0
    ? { kind: 'there' }
    : { kind: missing.length > 0 ? 'lacks-files' : 'lacks-mounts', files };
}

/** Empty unless other files show that this host runs the program. */
async function describeMissing(
  host: HostReader,
  directory: string,
  program: string,
  layout: ControlPlane,
): Promise<readonly StaticPodEvidence[]> {
  const name = program === 'etcd' ? undefined : await layout.findExpectedManifest?.(host, program);
  if (name === undefined) {
    return [];
  }
  const copies = (await listMovedManifests(host.files, program)).map(({ path }) => path);
  return [{ program, path: `${directory}/${name}`, state: { kind: 'missing', copies } }];
}
