import { MaintenanceService, type SnapshotResponse } from '../../../proto/generated/etcdserverpb.js';
import type { CallOptions } from './api.js';
import { localReadPolicy } from './call-policy.js';
import type { Caller } from './caller.js';
import { openChunks, streamChunks } from './chunk-stream.js';

const policy = { ...localReadPolicy('snapshot'), isAnonymous: true };

/** Streams the backend file. */
export function streamSnapshot(
  caller: Caller,
  options: CallOptions = {},
): AsyncGenerator<SnapshotResponse, void, void> {
  return streamChunks(caller, policy, options, (attempt) =>
    openChunks(MaintenanceService.snapshot, {}, attempt, options),
  );
}
