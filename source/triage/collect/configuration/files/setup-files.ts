/** Finds faults in the files that start etcd: they are missing, cannot be parsed, or exist twice. */

import { basename } from 'node:path';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { formatList } from '../../../../base/text/format-list.js';
import { ignoreUnreadable } from '../../../../etcd/connect/discovery/optional-files.js';
import { findStaticPod } from '../../../../etcd/connect/discovery/static-pod.js';
import { findService } from '../../../../etcd/connect/discovery/system-service.js';
import type { HostEtcd } from '../../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import { findCertificateDirectory } from '../../../../host/credentials/directory.js';
import { pairPath } from '../../../../host/credentials/kubeadm.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { findFlagPath } from '../../../../host/host-path.js';
import { readKubeletSettings } from '../../../../host/kubelet/settings.js';
import type { Launch } from '../../../../host/launch.js';
import {
  findManifestDirectory,
  manifestDirectory,
  readManifests,
} from '../../../../host/manifests/directory.js';
import { isValid, type Manifest } from '../../../../host/manifests/manifest.js';
import { findProgram } from '../../../../host/manifests/pod.js';
import { loadYamlFile } from '../../../../host/yaml/yaml-file.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import { configurationCause, lacksVolume, type Member, type Result, type Results } from '../member.js';
import { statOnHost } from './permissions.js';

export async function checkManifests(
  host: HostFiles,
  etcd: HostEtcd | undefined,
): Promise<Result | undefined> {
  const { manifest } = supervisorOf(etcd);
  if (etcd !== undefined && manifest === undefined) {
    return undefined;
  }
  const directory = await findManifestDirectory(host);
  const files = await readManifests(host, directory);
  const own = files.find(({ path }) => path === manifest);
  // A copy runs in place of a manifest that cannot be parsed, so that manifest is then not a cause.
  const usual = files.find(({ path }) => basename(path) === 'etcd.yaml');
  if (own !== undefined) {
    return findCopies(own, files);
  }
  if (usual !== undefined) {
    return checkSyntax(usual);
  }
  return manifest === undefined
    ? findMissingManifest(host, `${directory}/etcd.yaml`)
    : findUnreadManifest(host, manifest, directory);
}

async function findUnreadManifest(
  host: HostFiles,
  manifest: string,
  directory: string,
): Promise<StartCause | undefined> {
  const isUnread = directory !== manifestDirectory && manifest.startsWith(`${manifestDirectory}/`);
  const named = (await readKubeletSettings(host)).get('staticPodPath');
  const file = named.kind === 'set' ? named.file : undefined;
  const setting = file === undefined ? '--pod-manifest-path' : 'staticPodPath';
  return isUnread
    ? configurationCause('kubelet-config', {
        title: `the kubelet reads its manifests from ${directory}`,
        evidence: `${setting} in ${file ?? 'the kubelet’s flags'} names that directory, but the manifest is ${manifest}`,
        details: { kind: 'unread-manifest', setting },
      })
    : undefined;
}

/** kubeadm makes a peer certificate only for a member on this host, and `kubeadm reset` deletes it. */
async function findMissingManifest(host: HostFiles, path: string): Promise<StartCause | undefined> {
  const certificate = pairPath(await findCertificateDirectory(host), 'etcd-peer');
  return (await host.exists(certificate)) && (await host.exists('/var/lib/kubelet'))
    ? configurationCause('missing-file', {
        title: `its manifest ${path} is missing`,
        evidence: `${certificate} shows that kubeadm has set up a member on this host`,
        details: { kind: 'missing-manifest' },
      })
    : undefined;
}

function checkSyntax({ path, problem, rejection }: Manifest): StartCause | undefined {
  return rejection === undefined || rejection.kind === 'lacks-volume'
    ? undefined
    : configurationCause('invalid-manifest', {
        title: problem === undefined ? 'its manifest has no containers' : 'its manifest is not valid YAML',
        evidence: problem === undefined ? `${path} has no spec.containers` : `${path}, ${problem}`,
        details: { kind: 'invalid-manifest' },
      });
}

/** A copy that the kubelet rejects does no harm. */
function findCopies(own: Manifest, files: readonly Manifest[]): StartCause | undefined {
  const copies = files
    .filter((file) => own.id !== undefined && file.id === own.id && isValid(file) && file.text !== own.text)
    .map(({ path }) => path);
  const listData = (file: Manifest) =>
    ['data-dir', 'wal-dir'].map((flag) => findFlagPath(findProgram(file, 'etcd'), flag)).join();
  const hasSameData = files.every((file) => !copies.includes(file.path) || listData(file) === listData(own));
  return copies.length === 0
    ? undefined
    : configurationCause('duplicate-manifest', {
        title: 'the kubelet has a second, different manifest for it',
        evidence: [
          `${formatList([own.path, ...copies])} describe the same pod`,
          'the kubelet reads every name that does not begin with a dot',
        ],
        details: { kind: 'manifest-copies', own: own.path, copies, hasSameData },
      });
}

/** Checks the files that a unit or a manifest needs before etcd runs. */
export async function checkNamedFiles(member: Member): Promise<Results> {
  const { launch, view, sources } = member;
  if (launch === undefined || !view.hasAllFiles) {
    return [];
  }
  const { program } = launch;
  const { configFile } = sources;
  // Below another root, /usr is often not mounted.
  const lacksProgram =
    view.root === '/' && program !== undefined && (await statOnHost(member, program)) === undefined;
  return [
    ...findMissingEnvironment(launch),
    ...(await findMissingVolumes(member, launch)),
    lacksProgram ? reportMissingFile('its program', program, launch) : undefined,
    configFile !== undefined &&
    launch.args.some((arg) => arg.endsWith(configFile)) &&
    lacksVolume(member, configFile)
      ? configurationCause('missing-volume', {
          title: 'its configuration file is not mounted into the pod',
          evidence: `${configFile} is in no volumeMount of ${launch.files[0]}`,
          details: { kind: 'file-outside-volumes' },
        })
      : undefined,
  ];
}

async function findMissingVolumes(member: Member, launch: Launch): Promise<readonly StartCause[]> {
  const required = (launch.mounts ?? []).flatMap(({ outside, mustExist }) => (mustExist && outside) || []);
  const stats = await Promise.all(required.map((path) => statOnHost(member, path)));
  return required
    .filter((_, index) => stats[index] === undefined)
    .map((path) => reportMissingFile('the hostPath of a volume', path, launch));
}

/** Other units write the files in `/run` while the host boots. */
const findMissingEnvironment = (launch: Launch): readonly StartCause[] =>
  launch.missingFiles
    .filter((path) => !path.startsWith('/run/'))
    .map((path) => reportMissingFile('its environment file', path, launch));

const reportMissingFile = (what: string, path: string, { files }: Launch): StartCause =>
  configurationCause('missing-file', {
    title: `${what} does not exist`,
    evidence: `${files[0]} names ${path}`,
    details: { kind: 'missing-setup-file' },
  });

/** Explains why discovery found no member although a unit or manifest starts a member. */
export async function checkUnreadableSetup(host: HostFiles): Promise<readonly Result[]> {
  const found =
    (await ignoreUnreadable(findStaticPod(host, 'etcd', 'kubelet'))) ??
    (await ignoreUnreadable(findService(host, 'etcd')));
  const named = found?.settings.get('config-file');
  if (found === undefined || !named) {
    return found === undefined ? [] : findMissingEnvironment(found.launch);
  }
  const file = await loadYamlFile(host, found.hostPath(named));
  if (file.problem !== undefined) {
    return [
      configurationCause('invalid-config-file', {
        title: 'its configuration file is not valid YAML',
        evidence: `${file.path}, ${file.problem}`,
        details: { kind: 'invalid-config-file' },
      }),
    ];
  }
  return errorCode(file.readError) === 'ENOENT'
    ? [reportMissingFile('its configuration file', file.path, found.launch)]
    : [];
}
