/**
 * Finds faults in the files of the kubelet and of containerd that keep the kubelet from starting. They do not stop a
 * kubelet that already runs.
 */

import { formatDay } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { isExpired, validityOf } from '../../../host/credentials/certificates.js';
import { kubeconfigPath } from '../../../host/credentials/kubeadm.js';
import { readKubeconfig } from '../../../host/credentials/kubeconfig.js';
import { type HostFiles, readText } from '../../../host/host-files.js';
import { HostReader } from '../../../host/host-reader.js';
import { flagsFile } from '../../../host/kubelet/kubeadm-paths.js';
import { findKubeletKubeconfig, parseBoolean, readKubeletSettings } from '../../../host/kubelet/settings.js';
import { readContainerdFiles } from '../../../host/runtime-files.js';
import { kubeletMessages } from '../../causes/host.js';
import { buildCause, type StartCause } from '../../evidence/start/cause.js';

/** The path of the socket at which the kubelet expects the container runtime. */
export async function findRuntimeSocket(host: HostFiles): Promise<string | undefined> {
  const { value } = (await readKubeletSettings(host)).get('containerRuntimeEndpoint');
  return /^(?:unix:\/\/)?(\/.+)/u.exec(value ?? '')?.[1];
}

/** The unit of the runtime whose socket the kubelet uses. Undefined for a socket of another runtime. */
export async function findRuntimeUnit(host: HostFiles): Promise<string | undefined> {
  const endpoint = await findRuntimeSocket(host);
  const units = {
    'containerd/containerd.sock': 'containerd',
    'crio.sock': 'crio',
    'cri-dockerd.sock': 'docker',
  };
  return Object.entries(units).find(([socket]) => endpoint?.endsWith(socket))?.[1];
}

/** `isDown` is false when it is not known whether the kubelet runs. A missing file then says nothing. */
export async function findKubeletFileCauses(
  host: HostFiles,
  { nowMs, isDown }: { readonly nowMs: number; readonly isDown: boolean },
): Promise<readonly StartCause[]> {
  const found = {
    'kubelet-swap': await findSwap(host),
    'kubelet-certificate': await findExpiredCertificate(host, nowMs),
    'runtime-without-cri': await findDisabledCri(host),
    'kubelet-config': isDown ? await findMissingConfiguration(host) : undefined,
  } satisfies Partial<Record<keyof typeof kubeletMessages, string | undefined>>;
  return Object.entries(kubeletMessages).flatMap(([id, known]) => {
    const evidence = new Map(Object.entries(found)).get(id);
    return evidence === undefined ? [] : [buildCause(id, known, safeText(evidence))];
  });
}

/** Adds the files that the advice of a cause speaks of. Installers differ in them, and leave kubeadm's files unused. */
export async function nameKubeletFiles(host: HostFiles, cause: StartCause): Promise<StartCause> {
  const { files, flagFiles, get } = await readKubeletSettings(host);
  const byCause: Partial<Record<StartCause['id'], readonly string[]>> = {
    'kubelet-flag': [...flagFiles, ...files],
    'kubelet-kubeconfig': [get('kubeconfig').value ?? kubeconfigPath('kubelet')],
    'kubelet-config': files,
    'kubelet-swap': files,
    'kubelet-cgroup-v1': files,
  };
  const paths = byCause[cause.id] ?? [];
  return paths.length > 0 ? { ...cause, details: { kind: 'kubelet-files', paths } } : cause;
}

async function findSwap(host: HostFiles): Promise<string | undefined> {
  const device = /^\S{1,200}/u.exec((await readText(host, '/proc/swaps')).split('\n')[1] ?? '')?.[0];
  const { get, configuration } = await readKubeletSettings(host);
  const isRefused = get('failSwapOn').kind === 'absent' || parseBoolean(get('failSwapOn')) === true;
  return device !== undefined && isRefused && configuration !== undefined
    ? `/proc/swaps lists ${device}, and ${configuration.path} does not set failSwapOn: false`
    : undefined;
}

async function findExpiredCertificate(host: HostFiles, nowMs: number): Promise<string | undefined> {
  const path = await findKubeletKubeconfig(host);
  const config = path === undefined ? undefined : await readKubeconfig(new HostReader(host), path);
  return config?.certificate !== undefined && isExpired(config.certificate, nowMs)
    ? `the client certificate in ${config.certPath} expired on ${formatDay(validityOf(config.certificate).validToMs, nowMs)}`
    : undefined;
}

async function findDisabledCri(host: HostFiles): Promise<string | undefined> {
  const file = (await readContainerdFiles(host)).files.find(({ text }) => {
    const disabled = /^disabled_plugins *= *\[([^\]#]{0,2000})/mu.exec(text)?.[1];
    return /["'](?:io\.containerd\.grpc\.v1\.)?cri["']/u.test(disabled ?? '');
  });
  return file !== undefined && (await findRuntimeUnit(host)) === 'containerd'
    ? `${file.path} has "cri" in disabled_plugins`
    : undefined;
}

async function findMissingConfiguration(host: HostFiles): Promise<string | undefined> {
  const { configuration: file } = await readKubeletSettings(host);
  const isEmpty = file?.kind === 'yaml' && file.value === null;
  return (isEmpty || file?.kind === 'missing') && (await host.exists(flagsFile))
    ? `${file.path} ${isEmpty ? 'is empty' : 'does not exist'}`
    : undefined;
}

/**
 * Says that the kubelet and containerd have different cgroup drivers. That only explains another fault, because a
 * recent kubelet adopts the driver of the runtime.
 */
export async function describeCgroupConflict(host: HostFiles): Promise<string | undefined> {
  // A host with another runtime may have an unused file of containerd. The kubelet's default socket is containerd's.
  if ((await findRuntimeSocket(host)) !== undefined && (await findRuntimeUnit(host)) !== 'containerd') {
    return undefined;
  }
  const { value } = (await readKubeletSettings(host)).get('cgroupDriver');
  const ofKubelet = ['systemd', 'cgroupfs'].find((driver) => driver === value);
  const setting = /^\s*SystemdCgroup *= *(true|false)/mu;
  const { files, unread } = await readContainerdFiles(host);
  const { path = '', text = '' } = files.findLast((file) => setting.test(file.text)) ?? {};
  const isSystemd = setting.exec(text)?.[1];
  // A file that was not read may override the setting.
  return ofKubelet === undefined ||
    unread !== undefined ||
    isSystemd === undefined ||
    (ofKubelet === 'systemd') === (isSystemd === 'true')
    ? undefined
    : `the kubelet has the cgroup driver ${ofKubelet}, but ${safeText(path)} has SystemdCgroup = ${isSystemd}`;
}
