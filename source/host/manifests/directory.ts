/** The directory from which the kubelet runs static pods. */

import { basename } from 'node:path';
import { type HostFiles, listNames } from '../host-files.js';
import { type Manifest, readManifest } from './manifest.js';

/** The usual directory. */
export const manifestDirectory = '/etc/kubernetes/manifests';

/** The manifest of a stopped static pod waits here, where the kubelet does not look, with this ending. */
export const parking = { directory: '/etc/kubernetes', suffix: '.stopped' } as const;

export const findParkingPath = (manifest: string): string =>
  `${parking.directory}/${basename(manifest)}${parking.suffix}`;

/** No more files of the directory are parsed. */
const manifestsMax = 50;

/** The directory that the kubelet's settings name, or else the usual directory. */
export async function findManifestDirectory(host: HostFiles): Promise<string> {
  // Discovery imports this file, and rarely needs the settings.
  const { readKubeletSettings } = await import('../kubelet/settings.js');
  return (
    (await readKubeletSettings(host)).get('staticPodPath').value?.replace(/\/+$/u, '') ?? manifestDirectory
  );
}

/** The kubelet reads every file whose name does not begin with a dot, whatever its ending, in the order of the names. */
export const listManifestPaths = async (host: HostFiles, directory: string): Promise<readonly string[]> =>
  (await listNames(host, directory)).flatMap((name) => (name.startsWith('.') ? [] : `${directory}/${name}`));

/** Reads every file that the kubelet reads, valid or not, in the kubelet's order. */
export async function readManifests(host: HostFiles, directory?: string): Promise<readonly Manifest[]> {
  const paths = await listManifestPaths(host, directory ?? (await findManifestDirectory(host)));
  return Promise.all(paths.slice(0, manifestsMax).map((path) => readManifest(host, path)));
}
