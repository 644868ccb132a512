import { stripUrls } from '../../../base/credentials/urls.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { PlannedMount } from '../../../host/mount-tables.js';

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
