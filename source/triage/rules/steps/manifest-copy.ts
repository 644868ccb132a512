import { basename } from 'node:path';
import { moveFile } from '../../../etcd/distributions/steps/operations.js';
import { parking } from '../../../host/manifests/directory.js';
import type { HostCommand } from '../../../messages/typed-command.js';

/** Moves a second manifest of a pod out of the kubelet's directory. */
export const moveCopyAside = (path: string): HostCommand =>
  moveFile(path, `${parking.directory}/${basename(path)}.copy`, '--backup=numbered');
