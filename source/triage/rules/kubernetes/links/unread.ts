import { formatNumber } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { findClusterTime } from '../../../evidence/kubernetes/cluster-time.js';
import { isEtcdOut } from '../../../evidence/kubernetes/etcd-outage.js';
import type { KubernetesEvidence, ReadObjects } from '../../../evidence/kubernetes/evidence.js';
import { isHostApiServerDown } from '../../../evidence/kubernetes/host-state.js';
import type { Proof } from '../../../result/chain.js';
import { unchecked } from '../../link.js';
import { hasOtherApiServer } from '../host/api-server.js';

type Reading = Omit<ReadObjects<unknown>, 'items'>;

/**
 * Undefined if all these objects were read and decoded. Any other object may have a fault.
 * @param readings by the plural name of their objects
 */
export function explainUnread(readings: Readonly<Record<string, Reading | undefined>>): Proof | undefined {
  const problem = Object.entries(readings)
    .map(([what, reading]) => (reading ? describeUnread(what, reading) : 'the objects were not read yet'))
    .find((each) => each !== undefined);
  return problem === undefined ? undefined : unchecked(safeText(problem));
}

function describeUnread(what: string, { read, total, undecoded = 0, problem }: Reading): string | undefined {
  const known = read - undecoded;
  return (
    problem ??
    (known < total ? `only ${formatNumber(known)} of ${formatNumber(total)} ${what} were read` : undefined)
  );
}

/** Without an API server, the objects show only the past. */
export function explainStale(evidence: KubernetesEvidence): Proof | undefined {
  const isDown = isHostApiServerDown(evidence) && !hasOtherApiServer(evidence);
  return isDown || isEtcdOut(evidence) || findClusterTime(evidence).halt !== undefined
    ? unchecked('no API server writes the objects')
    : undefined;
}
