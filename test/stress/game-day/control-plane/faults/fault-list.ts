import { flagMissing, identityMissing, keyRemoved, keyReplaced, kmsPluginDown } from './encryption.js';
import type { ControlPlaneFault } from './fault.js';
import { manifestBackup, mountWithoutVolume, unmountedFile } from './manifests.js';
import { eventStorm, floodingKind, largeObject, noSpace } from './space.js';
import { builtInVersionGone, customVersionGone } from './versions.js';
import { caBundleExpired } from './webhook.js';

/** A seed plays one hand. The hands take about the same time. */
export const hands: readonly (readonly ControlPlaneFault[])[] = [
  [keyReplaced, unmountedFile, noSpace, largeObject, customVersionGone],
  [keyRemoved, mountWithoutVolume, kmsPluginDown, caBundleExpired, eventStorm],
  [identityMissing, flagMissing, manifestBackup, builtInVersionGone, floodingKind],
];

export const controlPlaneFaults = hands.flat();
