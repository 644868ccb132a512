/** Finds the faulty part of an edit, so that the operator can keep the rest instead of reverting the manifest. */

import { plainUrl } from '../../../etcd/connect/members/member-urls.js';
import { type HostFiles, statFile } from '../../../host/host-files.js';
import { podSchema } from '../../../host/last-run/mirror-pod.js';
import type { Manifest } from '../../../host/manifests/manifest.js';
import { findMountWithoutVolume, listContainers, listVolumes } from '../../../host/manifests/pod.js';
import { isWithin } from '../../../host/resolve-links.js';
import { nameItem } from '../../../host/yaml/differences.js';
import { parseValidYaml, parseYaml } from '../../../host/yaml/read-yaml.js';
import { formatYaml } from '../../../host/yaml/restore-text.js';
import { findYamlValue, itemsOf, textOf, type YamlValue } from '../../../host/yaml/yaml-value.js';
import { type DiffLine, listDiffLines } from '../../evidence/changes/diff-lines.js';
import type { EditFault } from '../../evidence/changes/evidence.js';
import { isReady } from '../../evidence/changes/parts.js';
import { describeProgram, type ManifestProgram } from '../kubernetes/host/manifest-program.js';
import type { Comparison, PodFile } from './context.js';
import { locateLine } from './log-errors.js';

interface FailedEdit {
  readonly lines: readonly DiffLine[];
  /** The manifest that worked. */
  readonly restored: string;
  /** The failure, in the words of the program and of the kubelet. */
  readonly error: string;
  /** True if the edit has pointed the API server at other data. */
  readonly hasOtherData: boolean;
}

/** Undefined if nothing shows how to keep the edit, or if the wrong line is the whole edit. */
export async function findEditFault(
  comparison: Comparison,
  file: PodFile,
  edit: FailedEdit,
): Promise<EditFault | undefined> {
  if (isReady(file.program, comparison)) {
    return undefined;
  }
  const present = describeProgram(file.manifest, file.program);
  const added = edit.lines.filter(({ sign }) => sign === '+');
  const named = listNamedLines(file.manifest, added, edit.error);
  const servers = edit.hasOtherData ? added.find(({ text }) => text.includes('--etcd-servers=')) : undefined;
  const [line] = named.length === 1 && named[0] !== servers ? named : [];
  const mount = await findUnmounted(comparison.host, file, present, added);
  const isAboutMount =
    line === undefined ||
    file.manifest.rejection !== undefined ||
    present?.unmountedFiles.some(({ path }) => edit.error.includes(path));
  if (mount !== undefined && isAboutMount) {
    return mount;
  }
  if (line !== undefined && edit.lines.some(({ number }) => number !== line.number)) {
    return examineLine(comparison.host, file, present, line, edit);
  }
  if (present !== undefined && named.length === 0 && !edit.hasOtherData) {
    return findDropped(file, present, edit.restored);
  }
  const urls = servers && present?.settings.get('etcd-servers')?.split(',');
  return urls && { kind: 'other-etcd', urls: urls.map(plainUrl) };
}

function listNamedLines({ path, text, problemLine }: Manifest, added: readonly DiffLine[], error: string) {
  if (problemLine !== undefined) {
    return added.filter(({ number }) => number === problemLine);
  }
  // The manifest is valid YAML, so a position in the error is in another file.
  const words = error.replaceAll(/\b(?:line|row) \d+/gu, '');
  const lines = text.split('\n');
  return added.filter(({ number }) => locateLine(path, lines[number - 1] ?? '', [words]) !== undefined);
}

async function examineLine(
  host: HostFiles,
  file: PodFile,
  present: ManifestProgram | undefined,
  line: DiffLine,
  { lines, restored, error }: FailedEdit,
): Promise<EditFault> {
  const { number } = line;
  const content = stripDash(line.text);
  const read = present?.neededFiles.find(({ namedBy }) => content.startsWith(`${namedBy}=`));
  const isAboutFile = read !== undefined && error.includes(content.slice(read.namedBy.length + 1));
  if (isAboutFile && (await host.exists(read.path))) {
    return { kind: 'wrong-file', number, path: read.path };
  }
  // A line with a masked secret is not offered for pasting: it does not occur in `restored`.
  const [earlier, ...others] = lines.filter(
    ({ sign, text }) => sign === '-' && isVariant(stripDash(text), content) && restored.includes(`${text}\n`),
  );
  const all = file.manifest.text.split('\n');
  const isReplaced =
    earlier !== undefined &&
    others.length === 0 &&
    reread(file, all.with(number - 1, earlier.text)) !== undefined;
  return { kind: 'wrong-line', number, content, earlier: isReplaced ? earlier.text : undefined };
}

const stripDash = (line: string): string => line.replace(/^\s*(?:- +)?/u, '');

/** True if two settings have the same name, or the same distinctive value, as they do after a typo in the name. */
function isVariant(one: string, other: string): boolean {
  const [[name = '', value], [otherName = '', otherValue]] = [
    one.split(/(?:=|: )(.*)/su),
    other.split(/(?:=|: )(.*)/su),
  ];
  const isDistinctive = (value?.length ?? 0) > 'false'.length;
  return name === otherName || (isDistinctive && value === otherValue);
}

/** Parses the lines as the program's manifest. Undefined if they are not a valid pod of the program. */
function reread({ manifest, program }: PodFile, lines: readonly string[]): ManifestProgram | undefined {
  const document = parseValidYaml(lines.join('\n'));
  return document !== undefined && findMountWithoutVolume(document) === undefined
    ? describeProgram({ ...manifest, document, containers: listContainers(document) }, program)
    : undefined;
}

/**
 * A host path that the pod needs at the same path inside. `lacks` names the lists of the manifest that have no entry
 * for it.
 */
interface Mount {
  readonly name: string;
  readonly path: string;
  readonly lacks: readonly ('volumes' | 'volumeMounts')[];
}

/**
 * Lists what is missing for the flags and mounts that the edit has added. Only files that the program reads count:
 * without a mount for `--audit-log-path`, it starts and keeps the log inside the container.
 */
function listMissingMounts(
  { document }: Manifest,
  present: ManifestProgram,
  added: readonly DiffLine[],
): readonly Mount[] {
  const isAdded = (word: string): boolean => added.some(({ text }) => text.includes(word));
  const volumes = listVolumes(document);
  const mounts = itemsOf(findYamlValue(present.container.spec, 'volumeMounts')).map((each) => ({
    name: textOf(findYamlValue(each, 'name')) ?? '',
    path: textOf(findYamlValue(each, 'mountPath')) ?? '',
  }));
  const unused = volumes.filter(({ name }) => !mounts.some((mount) => mount.name === name));
  const taken = new Set([...volumes, ...mounts].map(({ name }) => name));
  const ofFlags = present.unmountedFiles
    .filter(({ namedBy }) => isAdded(`${namedBy}=`))
    .map(({ path, namedBy }): Mount => {
      const volume = unused.find((each) => each.path !== undefined && isWithin(path, each.path));
      if (volume?.name !== undefined && volume.path !== undefined) {
        return { name: volume.name, path: volume.path, lacks: ['volumeMounts'] };
      }
      let name = namedBy.slice(2);
      while (taken.has(name)) {
        name += '-2';
      }
      taken.add(name);
      return { name, path, lacks: ['volumes', 'volumeMounts'] };
    });
  // If a volume is unused, a mount without a volume is more likely a misspelled name, so no volume is suggested.
  const ofMounts = mounts
    .filter(({ name, path }) => unused.length === 0 && isAdded(path) && !volumes.some((v) => v.name === name))
    .map((mount): Mount => ({ ...mount, lacks: ['volumes'] }));
  return [...new Map([...ofFlags, ...ofMounts].map((each) => [each.path, each])).values()];
}

async function findUnmounted(
  host: HostFiles,
  file: PodFile,
  present: ManifestProgram | undefined,
  added: readonly DiffLine[],
): Promise<EditFault | undefined> {
  const { manifest } = file;
  const missing = present === undefined ? [] : listMissingMounts(manifest, present, added);
  const stats = await Promise.all(missing.map(({ path }) => statFile(host, path).catch(() => undefined)));
  // A path that the host lacks is more likely a typo.
  if (missing.length === 0 || !stats.every((each) => each?.isFile() || each?.isDirectory())) {
    return undefined;
  }
  const entries = {
    volumes: ({ name, path }: Mount, index: number) => [
      `- name: ${name}`,
      '  hostPath:',
      `    path: ${path}`,
      `    type: ${stats[index]?.isFile() ? 'File' : 'Directory'}`,
    ],
    volumeMounts: ({ name, path }: Mount, index: number) => [
      `- name: ${name}`,
      `  mountPath: ${path}`,
      // A directory may also be meant for a log.
      ...(stats[index]?.isFile() ? ['  readOnly: true'] : []),
    ],
  };
  const { placed, pasted } = placeLines(
    manifest,
    (['volumes', 'volumeMounts'] as const).map((key) => ({
      below: `${key}:`,
      lines: missing.flatMap((each, index) => (each.lacks.includes(key) ? entries[key](each, index) : [])),
    })),
  );
  const after = reread(file, pasted);
  // Only plain names and paths are offered for pasting, because other characters could have a meaning in YAML or in a
  // terminal.
  const isValid = missing.every(
    ({ name, path }) =>
      /^[a-z][a-z\d-]{0,62}$/u.test(name) && /^\/[\w./@+-]+$/u.test(path) && after?.isMounted(path),
  );
  return { kind: 'unmounted', paths: missing.map(({ path }) => path), missing: isValid ? placed : [] };
}

/** Indents list items for their places in the file. `pasted` is the file with all of them. */
function placeLines(
  { text }: Manifest,
  blocks: readonly { readonly below: string; readonly lines: readonly string[] }[],
) {
  const all = text.split('\n');
  // The lower place comes first, so that the first paste does not move the second place.
  const placed = blocks
    .filter(({ lines }) => lines.length > 0)
    .map(({ below, lines }) => {
      const at = all.findIndex((line) => new RegExp(`^[ -]*${below} *(?:#.*)?$`, 'u').test(line));
      const first = all.slice(at + 1).find((line) => !/^\s*(?:#|$)/u.test(line));
      const indent = /^ */u.exec(first ?? '')?.[0];
      return { number: at + 1, below, lines: lines.map((line) => indent + line) };
    })
    .toSorted((one, other) => other.number - one.number);
  const pasted = placed.reduce((whole, { number, lines }) => whole.toSpliced(number, 0, ...lines), all);
  return { placed, pasted };
}

/** `kubeadm upgrade` writes a new manifest, without the flags, mounts and volumes that were added by hand. */
function findDropped(file: PodFile, present: ManifestProgram, restored: string): EditFault | undefined {
  const { manifest, program } = file;
  const earlier = reread(file, restored.split('\n'));
  const { image = '' } = present.launch;
  // A file that is cut short has no image, or only the start of its name.
  const hasNewImage = /:v?\d+\.\d+\.\d/u.test(image) && image !== earlier?.launch.image;
  // kubeadm itself replaces flags of etcd from one version to the next.
  if (program === 'etcd' || earlier === undefined || !hasNewImage) {
    return undefined;
  }
  const listItems = ({ container: { spec } }: ManifestProgram, document: YamlValue) => [
    ['command', 'args'].flatMap((key) => itemsOf(findYamlValue(spec, key))),
    itemsOf(findYamlValue(spec, 'volumeMounts')),
    itemsOf(findYamlValue(document, 'spec', 'volumes')),
  ];
  const kept = listItems(present, manifest.document).map((items) => items.map(nameItem));
  const lost = listItems(earlier, parseYaml(restored)).map((items, index) =>
    items.filter((item) => nameItem(item) !== undefined && !kept[index]?.includes(nameItem(item))),
  );
  const names = lost.slice(0, 2).flatMap((items) => items.flatMap((item) => nameItem(item) ?? []));
  if (names.length === 0) {
    return undefined;
  }
  const { placed, pasted } = placeLines(
    manifest,
    [program, 'volumeMounts:', 'volumes:'].map((below, index) => ({
      below,
      lines: (lost[index] ?? []).flatMap((item) => formatYaml([item], podSchema).trimEnd().split('\n')),
    })),
  );
  const after = reread(file, pasted);
  // The lines are offered only if the diff shows them unchanged. Otherwise they hold a secret or a control character.
  const isValid =
    [...earlier.settings.keys()].every((flag) => after?.settings.has(flag)) &&
    listDiffLines(manifest.text, pasted.join('\n')).every(({ text }) => pasted.includes(text));
  return { kind: 'dropped', names, missing: isValid ? placed : [] };
}
