/** Checks whether a manifest can be reverted to its last working version, and lists the risks. */

import { isIP } from 'node:net';
import { locateWal } from '../../../../node-core/shared/wal-location.js';
import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { listNames } from '../../../host/host-files.js';
import { readLastStart } from '../../../host/last-run/last-run.js';
import { parseMirrorPod, podSchema } from '../../../host/last-run/mirror-pod.js';
import type { Run } from '../../../host/logs/runs.js';
import type { Manifest } from '../../../host/manifests/manifest.js';
import { listContainers } from '../../../host/manifests/pod.js';
import { readStoredCluster } from '../../../host/member-data/stored-cluster.js';
import { isLoopback, isWildcard } from '../../../host/network/address-syntax.js';
import { hasAddress } from '../../../host/network/local-address.js';
import { isThisMachine } from '../../../host/programs.js';
import { parseYaml } from '../../../host/yaml/read-yaml.js';
import { restoreText } from '../../../host/yaml/restore-text.js';
import type { YamlValue } from '../../../host/yaml/yaml-value.js';
import type { FinishedChange, ManifestChange } from '../../evidence/changes/evidence.js';
import { describeProgram, type ManifestProgram } from '../kubernetes/host/manifest-program.js';
import type { Comparison, PodFile } from './context.js';
import type { StoredVersion } from './object-history.js';
import { isMovedToOtherPort } from './other-port.js';

type DataRisks = Pick<ManifestChange, 'risks' | 'data' | 'finished'>;

interface RevertAssessment extends DataRisks {
  readonly isOtherMinor: boolean;
  /** Set if the API server was pointed at other data, which has the mirror pods of all later versions. */
  readonly otherData: string | undefined;
}

/**
 * Undefined if that manifest cannot work any more: it needs an address or data that this host has lost.
 * @param runs the runs since the change
 */
export async function assessRevert(
  comparison: Comparison,
  file: PodFile,
  restored: string,
  version: StoredVersion,
  runs: readonly Run[],
): Promise<RevertAssessment | undefined> {
  const { host } = comparison;
  const { program, manifest } = file;
  const document = parseYaml(restored);
  const earlier = describeProgram({ ...manifest, document, containers: listContainers(document) }, program);
  if (earlier === undefined || (await hasLostAddress(comparison, earlier))) {
    return undefined;
  }
  const present = describeProgram(manifest, program);
  const data =
    program === 'etcd' ? await compareData(comparison, file, earlier, present, version) : { risks: [] };
  if (data === undefined) {
    return undefined;
  }
  const areThere = await Promise.all(earlier.neededFiles.map(({ path }) => host.exists(path)));
  const lacked = earlier.neededFiles.filter((_, index) => !areThere[index]).map(({ path }) => path);
  const ofImage = compareImages(earlier.launch.image, manifest);
  const risks = [
    ...data.risks,
    ofImage,
    changesEncryption(earlier, present, manifest) &&
      'the edit concerns encryption, so going back can lock objects that were written since',
    lacked.length > 0 &&
      `the earlier version needs ${formatList([...new Set(lacked)])}, which this host lacks`,
  ];
  return {
    ...data,
    risks: risks.flatMap((risk) => (risk ? safeText(risk) : [])),
    isOtherMinor: ofImage !== undefined,
    otherData:
      program === 'kube-apiserver'
        ? await compareStorage(comparison, file, earlier, present, runs)
        : undefined,
  };
}

/** Compares the flags that decide which data the API server uses. */
async function compareStorage(
  comparison: Comparison,
  { manifest: { text }, changedAtMs = 0 }: PodFile,
  { settings }: ManifestProgram,
  present: ManifestProgram | undefined,
  runs: readonly Run[],
): Promise<string | undefined> {
  const lines = text.replaceAll(/^\s*#.*/gmu, '');
  // An invalid manifest is searched as text. A flag whose value occurs under a misspelled name counts as unchanged,
  // because the API server then does not start at all.
  const read = (flag: string): string | undefined =>
    present?.settings.get(flag) ??
    new RegExp(`--${flag}=([^\\s"']+)`, 'u').exec(lines)?.[1] ??
    (lines.trim() === '' || lines.split(/[\s"']+/u).some((word) => word.endsWith(`=${settings.get(flag)}`))
      ? settings.get(flag)
      : undefined);
  const listHosts = (urls = ''): readonly string[] =>
    urls.split(',').flatMap((url) => parseEndpointUrl(url)?.host ?? []);
  const known = [...listHosts(settings.get('etcd-servers')), settings.get('advertise-address')];
  const wasLocal = listHosts(settings.get('etcd-servers')).some(isLoopback);
  const isOther = (name: string): boolean =>
    !(wasLocal && isLoopback(name)) && !known.includes(name) && (isIP(name) !== 0 || /[a-z]/iu.test(name));
  const trimPrefix = (prefix = '/registry'): string => prefix.replaceAll(/^\/|\/$/gu, '');
  const urls = { earlier: settings.get('etcd-servers'), present: read('etcd-servers') };
  const flag = [
    (listHosts(urls.present).some(isOther) ||
      (await isMovedToOtherPort(comparison, { ...urls, changedAtMs, runs }))) &&
      'etcd-servers',
    read('etcd-servers-overrides') !== settings.get('etcd-servers-overrides') && 'etcd-servers-overrides',
    trimPrefix(read('etcd-prefix')) !== trimPrefix(settings.get('etcd-prefix')) && 'etcd-prefix',
  ].find((each) => each !== false);
  return flag && `--${flag} names other data now, and the earlier data lacks all writes since the edit`;
}

/**
 * True if the earlier version needs an address that this host has lost. The remedy for a new address handles that case.
 * The addresses of a mounted host are not known.
 */
async function hasLostAddress({ host }: Comparison, { settings }: ManifestProgram): Promise<boolean> {
  const url = settings.get('listen-peer-urls')?.split(',')[0] ?? '';
  const address = settings.get('advertise-address') ?? /^\w+:\/\/\[?(.*?)\]?:\d+$/u.exec(url)?.[1] ?? '';
  const isBound = isIP(address) !== 0 && !isWildcard(address);
  return isBound && (await isThisMachine(host)) && !(await hasAddress(address));
}

const findMinor = (image = ''): string | undefined =>
  /:v?(\d+\.\d+)[^/]*$/u.exec(image.replace(/@.*/u, ''))?.[1];

/**
 * Returns a risk if the images differ in their minor version. It searches the text, because the manifest may be
 * invalid.
 */
function compareImages(earlier: string | undefined, { text }: Manifest): string | undefined {
  const present = /^[ -]*image: *["']?([^\s"']+)/mu.exec(text)?.[1];
  const [before, after] = [findMinor(earlier), findMinor(present)];
  return before === undefined || after === undefined || before === after
    ? undefined
    : `the image goes back from version ${after} to ${before}, which may be unable to read the data of ${after}`;
}

function changesEncryption(
  earlier: ManifestProgram,
  present: ManifestProgram | undefined,
  { text }: Manifest,
): boolean {
  const flag = 'encryption-provider-config';
  if (present !== undefined) {
    return locateFlag(earlier, flag) !== locateFlag(present, flag);
  }
  return (
    text !== '' && earlier.settings.get(flag) !== /--encryption-provider-config=([^\s"']+)/u.exec(text)?.[1]
  );
}

const locateFlag = (program: ManifestProgram | undefined, flag: string): string | undefined => {
  const path = program?.settings.get(flag);
  return path && program?.hostPath(path);
};

async function compareData(
  comparison: Comparison,
  file: PodFile,
  earlier: ManifestProgram,
  present: ManifestProgram | undefined,
  { object }: StoredVersion,
): Promise<DataRisks | undefined> {
  const { host } = comparison;
  const { manifest, changedAtMs } = file;
  const directory = locateFlag(earlier, 'data-dir');
  const wal = locateWal(directory ?? '', locateFlag(earlier, 'wal-dir'));
  // Without its data, etcd would bootstrap a new cluster.
  if (directory === undefined || !(await listNames(host, wal)).some((name) => name.endsWith('.wal'))) {
    return undefined;
  }
  if (changedAtMs === undefined) {
    const start = await readLastStart(host, {
      program: 'etcd',
      manifest: { ...manifest, id: 'kube-system/etcd' },
    });
    const isLast = start?.uid === parseMirrorPod(object).uid;
    return {
      data: { earlier: directory },
      risks: isLast ? [] : [`no log shows that etcd ran last on the data in ${directory}`],
    };
  }
  const words = manifest.text.split(/[\s"',{}[\]]+/u);
  const isSame =
    // With a misspelt `command`, the pod has no flags, but the file still names the directory.
    present?.settings.get('data-dir') === undefined
      ? words.includes(directory) && words.includes(`--data-dir=${earlier.settings.get('data-dir')}`)
      : ['data-dir', 'wal-dir'].every((flag) => locateFlag(present, flag) === locateFlag(earlier, flag)) &&
        present.isMounted(present.settings.get('data-dir') ?? '');
  return isSame
    ? { risks: [], data: { earlier: directory } }
    : {
        risks: [`etcd goes back to its data in ${directory}, which lacks all writes since the edit`],
        data: { earlier: directory, present: locateFlag(present, 'data-dir') ?? '' },
        finished: present && (await finishRestore(comparison, manifest, earlier, present)),
      };
}

/**
 * A widespread recipe restores a backup into a new directory, and people then change only `--data-dir`. Returns the
 * manifest with its volume and its mount changed too.
 */
async function finishRestore(
  { host }: Comparison,
  { text, document }: Manifest,
  earlier: ManifestProgram,
  present: ManifestProgram,
): Promise<FinishedChange | undefined> {
  const [inside = '', dataDirectory = ''] = [earlier, present].map(({ settings }) =>
    settings.get('data-dir'),
  );
  const outside = earlier.hostPath(inside);
  const countMembers = async (directory: string): Promise<number | undefined> =>
    (await readStoredCluster(await host.actualPath(directory), undefined).catch(() => undefined))?.members
      .length;
  // One member of several would become a second cluster.
  if (
    inside === dataDirectory ||
    (await countMembers(outside)) !== 1 ||
    (await countMembers(dataDirectory)) !== 1
  ) {
    return undefined;
  }
  const move = (value: YamlValue, key = ''): YamlValue => {
    if (value instanceof Map) {
      return new Map([...value].map(([name, inner]) => [name, move(inner, name)]));
    }
    const isOld = (key === 'mountPath' && value === inside) || (key === 'path' && value === outside);
    return Array.isArray(value) ? value.map((item) => move(item)) : isOld ? dataDirectory : value;
  };
  const finished = restoreText(text, move(document), podSchema);
  return finished === undefined || finished === text ? undefined : { text: finished, dataDirectory };
}
