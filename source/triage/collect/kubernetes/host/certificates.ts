import type { X509Certificate } from 'node:crypto';
import { basename } from 'node:path';
import { listCertificates } from '../../../../../node-core/shared/trust/parse-certificates.js';
import { filterAsync, listGroups } from '../../../../base/collections.js';
import type { Installation } from '../../../../etcd/distributions/installation.js';
import { controlPlaneOf, distributionOf } from '../../../../etcd/distributions/registry.js';
import { selectInUse } from '../../../../host/credentials/bundle.js';
import { findCommonName, formatIssuer, validityOf } from '../../../../host/credentials/certificates.js';
import { findCertificateDirectory } from '../../../../host/credentials/directory.js';
import { listKubeadmCredentials } from '../../../../host/credentials/inventory.js';
import { canSignAgain } from '../../../../host/credentials/keys.js';
import { kubeconfigPath } from '../../../../host/credentials/kubeadm.js';
import { readKubeconfig } from '../../../../host/credentials/kubeconfig.js';
import { findFlagPath } from '../../../../host/host-path.js';
import type { HostReader } from '../../../../host/host-reader.js';
import { findKubeletPair, readKubeletSettings } from '../../../../host/kubelet/settings.js';
import { readManifests } from '../../../../host/manifests/directory.js';
import type { HostCertificate } from '../../../evidence/kubernetes/evidence.js';
import type { HostProgram } from './manifest-program.js';
import type { StaticPods } from './static-pods.js';

/** The part of Kubernetes that needs a certificate, by the name of its file. The first match counts. */
const users: readonly (readonly [name: RegExp, user: string])[] = [
  [/apiserver-kubelet-client/u, 'kubectl logs and exec'],
  [/kubelet-client|client-kubelet|^kubelet\.conf$/u, 'the kubelet of this host'],
  [/apiserver-etcd-client/u, 'the API server'],
  [/^(?:apiserver|serving-kube-apiserver|server)\.crt$/u, 'the API server'],
  [/front-proxy|client-auth-proxy|aggregator/u, 'aggregated APIs'],
  [/controller(?:-manager)?\b/u, 'the controller manager'],
  [/scheduler/u, 'the scheduler'],
  [/admin/u, 'kubectl of administrators'],
  [/kube-proxy/u, 'kube-proxy'],
];

function describeUser(path: string): string {
  // kops has a `server.crt` in the directory of each program.
  const name = /kube-(scheduler|controller-manager)\/server\.crt$/u.exec(path)?.[1] ?? basename(path);
  return users.find(([pattern]) => pattern.test(name))?.[1] ?? 'a control plane component';
}

export interface HostCertificates {
  readonly certificates: readonly HostCertificate[];
  /** Fingerprints of the CAs that sign for the API server. They show which cluster this host belongs to. */
  readonly authorities: readonly string[];
  readonly nodeName: string | undefined;
}

/** Reads the certificates of the control plane and the kubelet. etcd's own triage judges the certificates of etcd. */
export async function readHostCertificates(
  host: HostReader,
  installation: Installation,
  programs: StaticPods['programs'],
): Promise<HostCertificates> {
  const [directory, kubeletPair] = await Promise.all([
    findCertificateDirectory(host.files),
    findKubeletPair(host.files),
  ]);
  const { canIssueCertificates, isManaged } = distributionOf(installation);
  const apiServer = programs.get('kube-apiserver');
  const listed = await listCertificatePaths(host, installation, apiServer);
  const ofKubeadm = listKubeadmCredentials(directory);
  const usual = [...ofKubeadm.flatMap(({ path, authority }) => [path, authority]), kubeletPair];
  const kubeconfigs = usual.filter((path) => path.endsWith('.conf'));
  // Without the API server's flags, it is assumed to use kubeadm's files.
  const assumed = apiServer === undefined ? usual : ofKubeadm.map(({ authority }) => authority);
  const doubted = listed.filter((path) => !assumed.includes(path));
  const [unused, ...files] = await Promise.all([
    // Such a distribution also uses files that no configuration names.
    isManaged ? [] : findUnusedFiles(host, doubted, programs, kubeconfigs),
    ...[...listed, kubeletPair].map((path) => readCertificateFile(host, path)),
    ...kubeconfigs.map((path) => readEmbedded(host, path)),
  ]);
  const found = listDistinct(files, unused, usual);
  const areSignable = await Promise.all(
    found.map(
      ({ path, certificate }) => canIssueCertificates && certificate.ca && canSignAgain(host.files, path),
    ),
  );
  return {
    certificates: found.map(({ path, certificate, isUnused }, index) => ({
      path,
      user: certificate.ca ? 'everything that this CA signed' : describeUser(path),
      isAuthority: certificate.ca,
      issuer: formatIssuer(certificate),
      ...(areSignable[index] && { canSignAgain: true }),
      ...(isUnused && { isUnused }),
      ...(canIssueCertificates && !usual.includes(path) && { isCustom: true }),
      ...validityOf(certificate),
    })),
    authorities: found.flatMap(({ certificate, isUnused }) =>
      certificate.ca && !isUnused ? [certificate.fingerprint256] : [],
    ),
    nodeName: found
      .filter(({ path }) => path === kubeletPair || path === kubeconfigPath('kubelet'))
      .flatMap(
        ({ certificate }) => /^system:node:(.+)$/u.exec(findCommonName(certificate) ?? '')?.[1] ?? [],
      )[0],
  };
}

async function listCertificatePaths(
  host: HostReader,
  installation: Installation,
  apiServer: HostProgram | undefined,
): Promise<readonly string[]> {
  const named = findFlagPath(apiServer, 'client-ca-file');
  const directories = await controlPlaneOf(installation).listCertificateDirectories(host, named);
  const files = await Promise.all(
    directories.map(async (directory) =>
      (await host.list(directory))
        .filter((name) => /\.(?:crt|pem)$/u.test(name) && !/key|^etcd/u.test(name))
        .map((name) => `${directory}/${name}`),
    ),
  );
  return files.flat();
}

interface CertificateFile {
  readonly path: string;
  readonly certificates: readonly X509Certificate[];
}

/** A directory may have a copy of a file, or a link to it. A certificate then gets the path that is in use, or usual. */
function listDistinct(
  files: readonly CertificateFile[],
  unused: readonly string[],
  usual: readonly string[],
) {
  const named = files.filter(({ path }) => !unused.includes(path)).map(({ certificates }) => certificates);
  const all = files.flatMap(({ path, certificates }) => {
    const inUse = unused.includes(path) ? [] : selectInUse(certificates, named);
    // The first certificate of a chain is the holder's own.
    const judged = certificates[0]?.ca ? certificates : certificates.slice(0, 1);
    return judged.map((certificate) => ({ path, certificate, isUnused: !inUse.includes(certificate) }));
  });
  return listGroups(all, ({ certificate }) => certificate.fingerprint256).map((copies) => {
    const inUse = copies.filter(({ isUnused }) => !isUnused);
    return inUse.find(({ path }) => usual.includes(path)) ?? inUse[0] ?? copies[0];
  });
}

async function readCertificateFile(host: HostReader, path: string): Promise<CertificateFile> {
  return { path, certificates: listCertificates(await host.readOrEmpty(path)) };
}

/** A kubeconfig has the certificate in it, or names a file that is read anyway. */
async function readEmbedded(host: HostReader, path: string): Promise<CertificateFile> {
  const { certificate, certPath } = await readKubeconfig(host, path);
  return { path, certificates: certificate !== undefined && certPath === path ? [certificate] : [] };
}

export const findFingerprints = (pem: string): readonly string[] =>
  listCertificates(pem).map(({ fingerprint256 }) => fingerprint256);

/** Only the names of files are compared, because a path may be relative, or inside a container. */
function omitNamed(paths: readonly string[], texts: readonly string[]): readonly string[] {
  return paths.filter((path) => {
    const name = basename(path).replaceAll(/\W/gu, '.');
    const word = new RegExp(`(?<![\\w.-])${name}(?![\\w.-])`, 'u');
    return !texts.some((text) => word.test(text));
  });
}

/**
 * Returns the paths that are named by no manifest, no file that a flag of the control plane names, no kubeconfig and no
 * file of the kubelet.
 */
async function findUnusedFiles(
  host: HostReader,
  paths: readonly string[],
  programs: StaticPods['programs'],
  kubeconfigs: readonly string[],
): Promise<readonly string[]> {
  const manifests = (await readManifests(host.files)).map(({ text }) => text);
  const unnamed = omitNamed(paths, manifests);
  if (unnamed.length === 0) {
    return [];
  }
  const { files, flagFiles } = await readKubeletSettings(host.files);
  const ofFlags = [...programs.values()]
    .flatMap((program) => program?.neededFiles ?? [])
    .flatMap(({ path, namedBy }) => (/^--(?!.*key(?:-?file)?$)/u.test(namedBy) ? path : []));
  const sources = new Set([...ofFlags, ...kubeconfigs, ...files, ...flagFiles]);
  const texts = await Promise.all([...sources].map((path) => host.readOrEmpty(path)));
  // A flag may name a link to the file.
  return filterAsync(
    omitNamed(unnamed, texts),
    async (path) => !texts.includes(await host.readOrEmpty(path)),
  );
}
