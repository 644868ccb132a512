/** Sorts the files that name an old address into the files that a repair edits, and the files that it leaves. */

import { filterAsync } from '../../../../base/collections.js';
import { formatList } from '../../../../base/text/format-list.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import { kubeadmConfiguration } from '../../../../etcd/distributions/steps/certificate-commands.js';
import { controlPlane } from '../../../../etcd/distributions/steps/pods.js';
import { reloadUnits } from '../../../../etcd/distributions/supervisors/unit.js';
import { findCallerKubeconfig } from '../../../../host/credentials/caller-kubeconfig.js';
import { readKubeletSettings } from '../../../../host/kubelet/settings.js';
import { findManifestDirectory, findParkingPath } from '../../../../host/manifests/directory.js';
import { includesFile } from '../../../../host/resolve-links.js';
import { findMentions, listEtcdFiles, type Member } from '../../../../triage/probe-host.js';
import { type Refusal, type Remedy, type RemedyContext, type RemedyStep, refuse } from '../../remedy.js';
import { endPod, findDependentPods } from '../kubeadm/dependent-pods.js';
import { type Replacement, replaceCredentials } from '../kubeadm/replace-credentials.js';
import type { Moves } from './find-moves.js';
import { editFiles, editManifest } from './sed-steps.js';

const controlPlaneManifest = /^\/kube-(?:apiserver|controller-manager|scheduler)\.yaml$/u;
const kubeconfig = /^\/etc\/kubernetes\/(?:admin|super-admin|kubelet|controller-manager|scheduler)\.conf$/u;

async function listMentions(member: Member | undefined, moves: Moves, { host, environment }: RemedyContext) {
  const { sources = [], certificates = [] } = member ? listEtcdFiles(member) : {};
  const caller = (await findCallerKubeconfig(host, environment))?.path;
  const named = { sources: caller === undefined ? sources : [...sources, caller], certificates };
  const all = await Promise.all([...moves.keys()].map((old) => findMentions(host, named, old)));
  const paths = [...new Set(all.flatMap(({ places }) => places.map(({ path }) => path)))];
  return {
    paths: paths.filter((path) => path !== kubeadmConfiguration),
    ofEtcd: paths.filter((path) => sources.includes(path)),
    kubeconfigs: paths.filter((path) => kubeconfig.test(path) || path === caller),
    certificates: [...new Set(all.flatMap((each) => each.certificates))],
    certificatesOfEtcd: certificates,
  };
}

const describeManualEdits = (paths: readonly string[]): NonNullable<Remedy['afterwards']> =>
  paths.length === 0
    ? []
    : [{ text: `Here: change the old address yourself in ${safeText(formatList(paths))}`, commands: [] }];

/** Points the kubeconfigs of a master that has kept its address to the master that has moved. */
export async function planKubeconfigUpdates(
  moves: Moves,
  context: RemedyContext,
): Promise<readonly RemedyStep[]> {
  return editFiles((await listMentions(undefined, moves, context)).kubeconfigs, moves);
}

/**
 * Plans new certificates, and the edits of the files that name an old address. The steps need a stopped etcd, and do
 * not start it.
 */
export async function planFileUpdates(
  member: Member | undefined,
  moves: Moves,
  context: RemedyContext,
): Promise<Omit<Replacement, 'replaced'> | Refusal> {
  const mentions = await listMentions(member, moves, context);
  const replacement = await replaceCredentials(context, moves);
  if ('reason' in replacement) {
    return replacement;
  }
  const replaced = replacement.replaced.map(({ path }) => path);
  const stale = await filterAsync(
    mentions.certificates,
    async (path) => !(await includesFile(context.host, replaced, path)),
  );
  const needed = stale.filter(
    (path) => mentions.certificatesOfEtcd.includes(path) || path.endsWith('/apiserver.crt'),
  );
  if (needed.length > 0) {
    return refuse(
      safeText(
        `the old address is among the SANs of ${formatList(needed)}, which kubeadm does not manage here`,
      ),
      `Issue the certificates again for ${formatList([...moves.values()])} and without the old address, with the tool that created them. Then run`,
    );
  }
  const isKubeadm = context.kubernetes?.host?.node !== undefined;
  const directory = await findManifestDirectory(context.host);
  const manifests = mentions.paths.filter(
    (path) => isKubeadm && controlPlaneManifest.test(path.replace(directory, '')),
  );
  const { flagFiles, files } = await readKubeletSettings(context.host);
  const ofKubernetes = isKubeadm
    ? [...mentions.kubeconfigs, ...mentions.paths.filter((path) => [...flagFiles, ...files].includes(path))]
    : [];
  const edited = [...mentions.ofEtcd.map((path) => findStoppedPath(path, member)), ...ofKubernetes];
  const hasUnits =
    supervisorOf(member?.etcd).etcdUnit !== undefined ||
    edited.some((path) => path.includes('/systemd/system/'));
  const handled = [...mentions.ofEtcd, ...ofKubernetes, ...manifests];
  const written = [...replacement.steps, ...editFiles(edited, moves)];
  const pods = await findDependentPods(written, controlPlane, context);
  return {
    ...replacement,
    steps: [
      ...written,
      ...pods.map((pod) => endPod(pod, replacement.nodeName)),
      ...manifests.flatMap((path) => editManifest(path, moves)),
      ...(hasUnits ? [reloadUnits] : []),
    ],
    afterwards: [
      ...replacement.afterwards,
      ...describeManualEdits([...mentions.paths.filter((path) => !handled.includes(path)), ...stale]),
    ],
  };
}

/** The manifest of a stopped etcd is outside the kubelet's directory. */
function findStoppedPath(path: string, member: Member | undefined): string {
  return supervisorOf(member?.etcd).manifest === path
    ? (member?.etcd.parkedManifest ?? findParkingPath(path))
    : path;
}
