import { formatList } from '../../base/text/format-list.js';
import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';

/** Another cluster that has appeared at the endpoints of a client. Only a new client can use it. */
export interface ForeignCluster {
  readonly clusterId: bigint;
  /** The cluster that the client stays with. */
  readonly ownId: bigint;
  /** The endpoints at which it responds. */
  readonly endpoints: readonly string[];
  /** True if the client has no connection to its own cluster that it can use. */
  readonly isAlone: boolean;
}

/** Returns a text without a full stop, in lower case. */
export const describeForeignCluster = ({ clusterId, ownId, endpoints }: ForeignCluster): string =>
  `another cluster responds at ${formatList(endpoints.map((each) => safeText(each)))}: its id is ${hexId(clusterId)}, not ${hexId(ownId)}`;
