import { listRecoverySave } from '../../../messages/recovery-snapshot.js';
import { onExamined, type TypedCommand } from '../../../messages/typed-command.js';
import type { ClusterSide } from '../../evidence/split-brain/evidence.js';

/** The name has the revision, so that a later run does not collide with the file of an earlier run. */
export const nameSnapshot = ({ running, revision }: ClusterSide): string =>
  `split-${(running[0]?.name ?? '').replaceAll(/[^\w.-]/gu, '_')}${revision === undefined ? '' : `-rev${revision}`}.db`;

/** Undefined when this host knows no client URL of the side. */
export const saveSideCommand = (side: ClusterSide): TypedCommand | undefined =>
  side.endpoint === undefined
    ? undefined
    : { ...onExamined(...listRecoverySave(nameSnapshot(side))), endpoints: [side.endpoint] };
