/** Texts about volumes that are configured but not mounted. Findings, `recover` and the checks of plans share them. */

import { stripUrls } from '../../../base/credentials/urls.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import type { PlannedMount } from '../../../host/mount-tables.js';
import { joinTexts, message, type Text } from '../../../messages/message.js';
import {
  commandUnless,
  hostCommand,
  onExamined,
  type TypedCommand,
} from '../../../messages/typed-command.js';
import { describeAbsentMounts, describeObsoleteMounts, isOfContainer } from '../../evidence/disk/mounts.js';
import { formatFacts } from '../../evidence/facts.js';
import type { Advice } from '../../result/finding.js';

function buildMountCommand({ point, unit, device, volume }: PlannedMount): TypedCommand {
  if (unit !== undefined) {
    return controlUnits('start', [unit]);
  }
  const { type = '', options = '' } = volume ?? {};
  // Docker takes an NFS server from the options, and mount(8) from the device.
  const server = device.startsWith(':') ? (/\baddr=([^,]+)/u.exec(options)?.[1] ?? '') : '';
  const source =
    volume === undefined
      ? []
      : ['-t', type || 'auto', '-o', options || 'defaults', server + stripUrls(device)];
  return commandUnless(['mountpoint', '-q', point], ['mount', ...source, point]);
}

/** The kernel refuses to mount a file system twice on the same point. */
export const adviseUnmount = (volumes: readonly PlannedMount[]): Text =>
  message`unmount the volume before the container starts: ${hostCommand('umount', ...volumes.map(({ point }) => point))}`;

/** Says why no data may be put into the member's directories. */
export const explainAbsentMounts = (absent: readonly PlannedMount[]): Text =>
  absent.every(isOfContainer)
    ? message`${formatFacts(describeAbsentMounts(absent))}. Mount the volume: ${joinTexts(absent.map(buildMountCommand), '; ')}. Then repeat this command, and ${adviseUnmount(absent)}`
    : message`${formatFacts(describeAbsentMounts(absent))}. The member’s data may be intact on that volume, and a later mount would hide the new data. Stop etcd, mount the volume, and run ${onExamined('triage')}. ${describeObsoleteMounts(absent)}`;

export const adviseMount = (absent: readonly PlannedMount[]): Advice => ({
  next: absent.every(isOfContainer)
    ? message`a start of the container mounts the volume again. To check or replace the data first, mount the volume by hand, and ${adviseUnmount(absent)}`
    : `mount the disk, which probably has the data. Do not start etcd without it, and do not replace any data. ${describeObsoleteMounts(absent)}`,
  commands: absent.map(buildMountCommand),
});
