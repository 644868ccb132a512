import { stripUrls } from '../../../base/credentials/urls.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { PlannedMount } from '../../../host/mount-tables.js';
import type { StartCause } from '../start/cause.js';

export const describeAbsentMounts = (absent: readonly PlannedMount[]): readonly string[] =>
  absent.map(({ place, device, point, volume }) =>
    safeText(
      volume === undefined
        ? `${place} plans ${stripUrls(device)} on ${point}, but it is not mounted`
        : `${place} has ${stripUrls(device)} mounted on ${point} only while a container uses it`,
    ),
  );

export const isOfContainer = ({ volume }: PlannedMount): boolean => volume !== undefined;

export function describeObsoleteMounts(absent: readonly PlannedMount[]): string {
  const ways = absent
    .filter((each) => !isOfContainer(each))
    .map(({ place, unit }) =>
      unit === undefined ? `remove or comment out the line ${place}` : `remove the unit ${unit}`,
    );
  return safeText(`If that volume is no longer used, ${ways.join(', and ')}`);
}

/** @param sign the evidence that the directory does not have the member's own data */
export const createMountCause = (absent: readonly PlannedMount[], sign: string): StartCause => ({
  id: 'unmounted-directory',
  concerns: 'host',
  title: safeText(`the disk for ${absent[0]?.point} is not mounted`),
  evidence: [...describeAbsentMounts(absent), safeText(sign)],
  details: { kind: 'absent-mounts', mounts: absent },
  ...(absent.every(isOfContainer) && {
    isNoFailure: true,
    title: 'its volume is not mounted, so its data is unknown',
    evidence: describeAbsentMounts(absent),
  }),
});
