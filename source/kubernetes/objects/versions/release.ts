import { describeValue } from '../../codec/describe.js';
import { selectFields } from '../../codec/field-selection.js';
import { listAt, textAt } from '../../codec/tree.js';
import { findLifetime } from './lifetime.js';

export interface Release {
  readonly minor: number;
  /** False when the API server may be newer. */
  readonly isExact: boolean;
}

/** Reads the first values below a prefix of the registry, decrypted as far as that is possible. */
export type ReadFirstValues = (prefix: string, limit: number) => Promise<readonly Uint8Array[]>;

/** etcd has no key with the version. Every API server creates the last two kinds, in a version of its time. */
const tellingPrefixes = ['pods/kube-system/kube-apiserver-', 'minions/', 'flowschemas/', 'servicecidrs/'];
const valuesEach = 5;
const versionFields = selectFields([
  'spec.containers.name',
  'spec.containers.image',
  'status.nodeInfo.kubeletVersion',
]);

const oldestMinor = 16;

/** Reads the minor version from `v1.34.3+k3s1`, or from the tag of an image. */
export function parseMinor(text: string): number | undefined {
  const minor = /(?:^|:)v?1\.(\d{1,3})\.\d/u.exec(text)?.[1];
  return minor === undefined ? undefined : Number(minor);
}

/** @param image the API server's image in this host's manifest, which is the only exact source */
export async function readRelease(read: ReadFirstValues, image: string | undefined): Promise<Release> {
  const exact = parseMinor(image ?? '');
  if (exact !== undefined) {
    return { minor: exact, isExact: true };
  }
  const values = await Promise.all(tellingPrefixes.map((prefix) => read(prefix, valuesEach)));
  return { minor: Math.max(oldestMinor, ...values.flat().flatMap(listLowerBounds)), isExact: false };
}

/** A kubelet is never newer than the API server, and a mirror pod may lag behind its manifest. */
function listLowerBounds(value: Uint8Array): readonly number[] {
  const object = describeValue(value, versionFields);
  if (object.kind !== 'object') {
    return [];
  }
  const { apiVersion, objectKind, tree } = object;
  const images = listAt(tree, 'spec', 'containers')
    .filter((container) => textAt(container, 'name') === 'kube-apiserver')
    .map((container) => textAt(container, 'image'));
  return [
    findLifetime({ apiVersion, kind: objectKind })?.first,
    ...[textAt(tree, 'status', 'nodeInfo', 'kubeletVersion'), ...images].map(parseMinor),
  ].filter((minor) => minor !== undefined);
}

/** `Kubernetes 1.34`, `Kubernetes 1.33 or newer`. */
export const describeRelease = ({ minor, isExact }: Release): string =>
  `Kubernetes 1.${minor}${isExact ? '' : ' or newer'}`;
