import { setTimeout as pause } from 'node:timers/promises';
import type { KeysPorts } from '../../actions/keys/read-keys.js';
import { auditPath, readAuditLog } from '../../actions/plans/audit-file.js';
import { userHome } from '../../base/files/user-home.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import type { CommandIo, FlagSpec } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { withProgress } from '../shared/progress.js';

export const bypassFlag: FlagSpec = {
  name: 'bypass-kubernetes',
  type: 'boolean',
  description: 'allow changing keys that belong to Kubernetes; this bypasses the API server and its checks',
};

/** Runs the reads of an action on many keys, and shows their progress. */
export function withKeysPorts<T>(
  client: EtcdClient,
  { readHost, registryRoot, commandFlags }: ConnectionTarget,
  io: CommandIo,
  use: (ports: KeysPorts) => Promise<T>,
): Promise<T> {
  const reads = createPacedReads(client, io);
  const ports = {
    client,
    readHost,
    commandFlags,
    reads,
    nowMs: io.now,
    registryRoots: likelyRoots(registryRoot),
  };
  const readLog = () => readAuditLog(auditPath(io.env, userHome()));
  return withProgress(io, (task) =>
    use({ ...ports, ...task, pause: (ms) => pause(ms), readAuditLog: readLog }),
  );
}
