import { ResponseHeader } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { MaintenancePlan } from '../../actions/plans/plan.js';
import type { RunResult } from '../../actions/plans/run.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { Output } from '../etcdctl/printers/output.js';
import type { Printer } from '../etcdctl/printers/printer.js';

/** Prints a run that is done as the response that etcdctl's one request would have had. */
export async function formatAsResponse(
  printer: Printer,
  client: EtcdClient,
  { action, clusterId }: MaintenancePlan,
  { steps }: RunResult,
  prevKvs: KeyValue[],
): Promise<Output> {
  const written = steps.at(-1)?.write;
  // The change is done, so a member that does not respond now must not fail the command.
  const status = await client.maintenance.status().catch(() => undefined);
  const header = ResponseHeader.create({
    clusterId,
    ...status?.header,
    ...(written && { revision: written.revision }),
  });
  if (action === 'delete' || action === 'delete-keys') {
    const deleted = steps.reduce((sum, { keys, write }) => sum + (keys?.changed ?? (write ? 1 : 0)), 0);
    return printer.del({ header, deleted, prevKvs });
  }
  return printer.put({ header, prevKv: prevKvs[0] });
}
