/** Finds the file whose change may explain a failure, among the files that the failing parts depend on. */

import { dayMs, minuteMs } from '../../../base/text/quantities.js';
import { findCertificateDirectory } from '../../../host/credentials/directory.js';
import { kubeconfigPath, pairPath } from '../../../host/credentials/kubeadm.js';
import { readFileTimes } from '../../../host/file-times.js';
import { type HostFiles, listNames, readText } from '../../../host/host-files.js';
import { configFile } from '../../../host/kubelet/kubeadm-paths.js';
import { readKubeletSettings } from '../../../host/kubelet/settings.js';
import { quoteLine } from '../../../host/logs/quote.js';
import { findProcessStart, startSlackMs } from '../../../host/process-start.js';
import { listRuntimeFiles, readContainerdFiles } from '../../../host/runtime-files.js';
import { readUnitSources } from '../../../host/systemd/read-unit.js';
import { findYamlValue } from '../../../host/yaml/yaml-value.js';
import { quoteFileLine } from '../../evidence/changes/diff-lines.js';
import type { FileChange, Part, UnloadedFile } from '../../evidence/changes/evidence.js';
import { listFacts } from '../../evidence/facts.js';
import { findUnit } from '../../evidence/kubernetes/host-state.js';
import { cniDirectory } from '../kubernetes/host/pod-network.js';
import { findRuntimeUnit } from '../services/kubelet-files.js';
import { type Comparison, isShortlyBefore, nodeKey } from './context.js';
import {
  compareKubeletConfig,
  compareKubeletVersion,
  findMissingSandbox,
  listUnread,
} from './kubelet-and-runtime.js';
import {
  type Errors,
  isAboutOther,
  isOfCriPlugin,
  isOfSystemd,
  locateLine,
  readErrors,
} from './log-errors.js';

/** A file takes effect at the next start of its program, which may be much later. */
const ageMaxMs = 30 * dayMs;

/** `kubeadm init` writes the kubelet's kubeconfig once more, after the Node exists. */
const finalizeMaxMs = 4 * minuteMs;

/**
 * @param parts the failing part, and then the parts that it depends on
 * @throws the abort reason of the search
 */
export async function findChangedFile(
  comparison: Comparison,
  parts: readonly Part[],
): Promise<FileChange | undefined> {
  const { host, own, history, node } = comparison;
  const errors = new Map(
    await Promise.all(
      parts.map(
        async (part) => [part, await readErrors(host, part, findUnit(own.evidence, part)?.unit)] as const,
      ),
    ),
  );
  // The errors of all parts are searched. Without an API server, other errors soon displace the kubelet's error about
  // the sandbox image, but containerd logs it too.
  const sandbox = await findMissingSandbox(comparison, [...errors.values()]);
  if (sandbox !== undefined) {
    return sandbox;
  }
  const found = (
    await Promise.all([...errors].map(([part, ofPart]) => listChanged(comparison, part, ofPart, errors)))
  ).flat();
  if (found.length === 0) {
    return undefined;
  }
  // The installer has written its files before the Node was created.
  const created = findYamlValue(await history.readLast(nodeKey(node)), 'metadata', 'creationTimestamp');
  const clusterCa = pairPath(await findCertificateDirectory(host), 'ca');
  const installedAtMs =
    Date.parse(String(created)) || ((await readFileTimes(host, clusterCa))?.editedAtMs ?? 0);
  const [best] = found
    .filter(({ changedAtMs = 0, path, isCause }) => {
      const isFinalized = !isCause && path === kubeconfigPath('kubelet');
      return changedAtMs > installedAtMs + (isFinalized ? finalizeMaxMs : 1_000);
    })
    .toSorted(
      (one, other) =>
        Number(other.isCause) - Number(one.isCause) || (other.changedAtMs ?? 0) - (one.changedAtMs ?? 0),
    );
  const { configuration } = await readKubeletSettings(host);
  // Only kubeadm's own file is written from the ConfigMap.
  if (best?.path === configFile && configuration?.path === configFile) {
    return compareKubeletConfig(comparison, best);
  }
  if (best?.part === 'runtime' && best.path.includes('containerd')) {
    const { unread } = await readContainerdFiles(host);
    return { ...best, detail: listFacts(best.detail, listUnread(unread)) };
  }
  return best?.part === 'kubelet' && best.path.endsWith('/kubelet')
    ? compareKubeletVersion(comparison, best)
    : best;
}

async function listChanged(
  comparison: Comparison,
  part: Part,
  own: Errors,
  all: ReadonlyMap<Part, Errors>,
): Promise<readonly FileChange[]> {
  const { host, nowMs } = comparison;
  // The kubelet reports what the runtime refuses.
  const ofKubelet = part === 'runtime' ? all.get('kubelet') : undefined;
  const fatal = [...own.fatal, ...(ofKubelet?.fatal ?? [])];
  const others = [...own.others, ...(ofKubelet?.others ?? [])];
  const mentions = (pattern: RegExp): boolean =>
    [...fatal, ...others].some(({ message }) => pattern.test(message));
  // cloud-init and network plugins write their files at each boot, so these count only with an error that fits.
  const paths = new Set([
    ...(await listFiles(comparison, part)),
    ...(mentions(/no such host|lookup \S+ on /u) ? ['/etc/hosts'] : []),
    ...(part === 'runtime' && mentions(/\bcni\b/iu)
      ? (await listNames(host, cniDirectory)).map((name) => `${cniDirectory}/${name}`)
      : []),
  ]);
  const changes = [...paths].map(async (path): Promise<readonly FileChange[]> => {
    const changedAtMs = (await readFileTimes(host, path))?.editedAtMs ?? 0;
    if (nowMs - changedAtMs > ageMaxMs) {
      return [];
    }
    const listSince = (entries: Errors['fatal']) =>
      entries
        .filter(({ atMs = 0 }) => atMs >= changedAtMs - 1_000)
        .map(({ message }) => message)
        .filter((message) => !isAboutOther(message, path, [...paths]));
    const text = await readText(host, path);
    const error = listSince(fatal).find(
      (message) =>
        (isOfCriPlugin(message) && path.endsWith('.toml')) || locateLine(path, text, [message]) !== undefined,
    );
    const named = locateLine(path, text, error === undefined ? [] : [error]);
    const detail =
      error !== undefined && (isOfSystemd(error) || isOfCriPlugin(error))
        ? quoteLine({ message: error })
        : undefined;
    const isCause = error !== undefined || listSince(fatal).some((message) => message.includes(path));
    const number = named ?? locateLine(path, text, listSince(others));
    const lines = number === undefined ? [] : [quoteFileLine(text, number)];
    return isCause || isShortlyBefore(changedAtMs, comparison)
      ? [{ kind: 'file', part, path, changedAtMs, lines, isCause, detail }]
      : [];
  });
  const found = (await Promise.all(changes)).flat();
  // containerd gives the position of a wrong type without the file, so only a single candidate is proven.
  const blamed = found.filter(({ path, isCause }) => isCause && path.endsWith('.toml'));
  return blamed.length > 1 && own.fatal.some(({ message }) => message.includes('unmarshal TOML'))
    ? found
        .map((each) => (blamed.includes(each) ? { ...each, lines: [], isCause: false } : each))
        .filter(({ isCause, changedAtMs = 0 }) => isCause || isShortlyBefore(changedAtMs, comparison))
    : found;
}

async function listFiles({ host, own }: Comparison, part: Part): Promise<readonly string[]> {
  switch (part) {
    case 'kubelet': {
      const { files, get } = await readKubeletSettings(host);
      return [...(await listOfUnit(host, part)), ...files, get('kubeconfig').value ?? kubeconfigPath(part)];
    }
    case 'runtime': {
      const unit = (await findRuntimeUnit(host)) ?? 'containerd';
      return [...(await listOfUnit(host, unit)), ...(await listRuntimeFiles(host, unit))];
    }
    default: {
      const unit = findUnit(own.evidence, part)?.unit;
      return [
        ...(unit === undefined ? [] : await listOfUnit(host, unit)),
        ...(own.programs.get(part)?.neededFiles.map(({ path }) => path) ?? []),
      ];
    }
  }
}

async function listOfUnit(host: HostFiles, unit: string): Promise<readonly string[]> {
  const { paths, program } = await readUnitSources(host, unit);
  return program === undefined ? paths : [...paths, program];
}

/**
 * Finds a process that fails because it still uses files that have been replaced, such as renewed certificates.
 * Undefined unless the new files are known to be valid, because a restart with invalid files would make the outage
 * worse.
 */
export async function findUnloadedFile(
  { host, own, kubernetes, nowMs }: Comparison,
  part: Part,
): Promise<UnloadedFile | undefined> {
  const kubeconfig = kubernetes?.kubeconfigs?.find(({ user }) => user === part);
  const isSound =
    kubernetes?.keyFaults?.length === 0 &&
    (part === 'kube-apiserver'
      ? kubernetes.hostApiServer?.readiness.kind === 'not-ready'
      : kubeconfig?.outcome === 'works');
  const startedAtMs = isSound ? await findProcessStart(host, part, nowMs) : undefined;
  const paths = [
    kubeconfig?.path ?? [],
    own.programs.get(part)?.neededFiles.map(({ path }) => path) ?? [],
  ].flat();
  for (const path of startedAtMs === undefined ? [] : paths) {
    const changedAtMs = (await readFileTimes(host, path))?.editedAtMs ?? 0;
    if (startedAtMs !== undefined && changedAtMs > startedAtMs + startSlackMs) {
      return { kind: 'unloaded', part, path, changedAtMs, startedAtMs, lines: [] };
    }
  }
  return undefined;
}
