import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { machineActor, machineFiles, openAuditLog } from '../../../source/actions/plans/audit-file.js';
import type { MaintenancePorts } from '../../../source/actions/plans/run.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { collectEvidence } from '../../../source/triage/collect/cluster/read-status.js';
import { emptyFolder } from '../empty-folder.js';

/** The I/O of a run: a real cluster, and an audit log that is removed after the test. */
export async function portsFor(t: TestContext, client: EtcdClient): Promise<MaintenancePorts> {
  const directory = await emptyFolder(t);
  return {
    client,
    commandFlags: noCommandFlags,
    collect: () => collectEvidence(client, undefined, Date.now),
    audit: openAuditLog(join(directory, 'audit.log'), machineFiles),
    actor: machineActor({}),
    rememberSnapshot: async () => undefined,
    nowMs: Date.now,
    pause: (ms) => pause(ms),
  };
}
