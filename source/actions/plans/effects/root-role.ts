import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { EtcdError, isAccessRefusal } from '../../../etcd/client/errors.js';
import type { PlanCheck } from '../plan.js';
import { cautionCheck, failCheck } from '../plan-checks.js';

interface Ports {
  readonly client: Pick<EtcdClient, 'maintenance'>;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Fails if etcd denies this client the requests of an administrator. The probe is the hash of a future revision: etcd
 * checks the role first, and then neither reads keys nor writes to its WAL.
 */
export function checkRootRole({ client, signal }: Ports): Promise<readonly PlanCheck[]> {
  return client.maintenance.hashKv(Number.MAX_SAFE_INTEGER, { signal }).then(
    () => [],
    (error: unknown) => {
      if (!(error instanceof EtcdError) || ['future-revision', 'unimplemented'].includes(error.kind)) {
        return [];
      }
      const reason = dropPeriod(safeText(error.message));
      return isAccessRefusal(error)
        ? [failCheck(`this needs the role root (choose a user with --user), but ${reason}`)]
        : [cautionCheck(`it is unknown whether this client has the rights for this change: ${reason}`)];
    },
  );
}
