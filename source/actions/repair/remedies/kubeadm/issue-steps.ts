/** The steps that run kubeadm. Each names the files that kubeadm overwrites. */

import { lstat, realpath } from 'node:fs/promises';
import { filterAsync } from '../../../../base/collections.js';
import { safeText } from '../../../../base/text/safe-text.js';
import {
  configureKubeadm,
  type KubeadmSettings,
  moveAway,
  renewCertificate,
  runPhase,
} from '../../../../etcd/distributions/steps/certificate-commands.js';
import { findCertificateDirectory } from '../../../../host/credentials/directory.js';
import { findKeyPath } from '../../../../host/credentials/kubeadm.js';
import { findKubeletPair } from '../../../../host/kubelet/settings.js';
import { isThisMachine } from '../../../../host/programs.js';
import type { RemedyContext, RemedyStep } from '../../remedy.js';
import type { Credential } from './credentials.js';
import { formatProfile, limitProfile, readKubeadmMinor, readProfiles } from './profiles.js';

export interface IssueRequest {
  readonly regenerated: readonly Credential[];
  readonly renewed: readonly Credential[];
  /** All files that `kubeadm certs renew all` would overwrite, and the kubelet's kubeconfig. */
  readonly all: readonly Credential[];
  readonly settings: KubeadmSettings | undefined;
}

/**
 * A kubeadm configuration has one key type and one lifetime, so each group of files that share both gets its own
 * configuration.
 */
export async function listIssueSteps(
  { regenerated, renewed, all, settings }: IssueRequest,
  context: RemedyContext,
): Promise<readonly RemedyStep[]> {
  if (regenerated.length + renewed.length === 0) {
    return [];
  }
  const [findProfile, version, certificatesDir] = await Promise.all([
    readProfiles(all, context),
    readKubeadmMinor(context),
    findCertificateDirectory(context.host),
  ]);
  const describe = (each: Credential) => {
    const before = findProfile(each);
    return { path: each.path, before, after: limitProfile(before, version) };
  };
  const issue = (files: readonly Credential[]) => [
    { kind: 'writes-certificates', files: files.map(describe) } as const,
  ];
  const groups = Map.groupBy([...regenerated, ...renewed], (each) =>
    JSON.stringify(formatProfile(describe(each).after, version)),
  );
  const steps: RemedyStep[] = [];
  for (const [profile, group] of groups) {
    const generated = group.filter((each) => regenerated.includes(each));
    const rest = group.filter((each) => renewed.includes(each));
    // A renewal takes the names from the old certificate.
    const cluster = {
      certificatesDir,
      ...(generated.length > 0 && settings?.cluster),
      ...JSON.parse(profile),
    };
    steps.push(configureKubeadm({ ...settings, cluster }));
    for (const each of generated) {
      steps.push(...(await moveFilesAway(each, context)), {
        text: `Generate ${each.path}`,
        command: runPhase(each.config === undefined ? 'certs' : 'kubeconfig', each.name),
        changes: listFiles(each),
        effects: issue([each]),
      });
    }
    const isAll = rest.length > 2 && all.every((each) => each.name === 'kubelet' || rest.includes(each));
    for (const files of isAll ? [rest] : rest.map((each) => [each])) {
      const changes = await addLinkTargets(files.flatMap(listFiles), context);
      steps.push({ ...renew(isAll ? undefined : files[0], version), changes, effects: issue(files) });
    }
  }
  return steps;
}

const renew = (only: Credential | undefined, version: number): RemedyStep =>
  only === undefined
    ? { text: 'Renew all certificates and kubeconfigs', command: renewCertificate('all', version) }
    : {
        text: `Renew ${only.path}`,
        command: renewCertificate(only.config === undefined ? only.name : `${only.name}.conf`, version),
      };

const listFiles = ({ path, config }: Credential): readonly string[] =>
  config === undefined ? [path, findKeyPath(path)] : [path];

async function moveFilesAway(
  credential: Credential,
  { host }: RemedyContext,
): Promise<readonly RemedyStep[]> {
  const paths = [
    ...listFiles(credential),
    ...(credential.name === 'kubelet' ? [await findKubeletPair(host)] : []),
  ];
  return (await filterAsync(paths, (path) => host.exists(path))).map((path) => ({
    text: safeText(`Move ${path} away`),
    command: moveAway(path),
    changes: [path],
    doneIf: { kind: 'file-missing', path },
  }));
}

/**
 * Adds the target of each symbolic link to the paths. kubeadm and cp write through a link, so a copy of the link alone
 * would not keep the old content.
 */
export async function addLinkTargets(
  paths: readonly string[],
  { host }: RemedyContext,
): Promise<readonly string[]> {
  const findTarget = async (path: string) =>
    (await lstat(path)).isSymbolicLink() ? [await realpath(path)] : [];
  const targets = (await isThisMachine(host)) ? paths.map((path) => findTarget(path).catch(() => [])) : [];
  return [...paths, ...(await Promise.all(targets)).flat()];
}
