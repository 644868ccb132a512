import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { describeLackOfRaft, kineCapabilities } from '../../etcd/client/capabilities.js';

/**
 * Like `requireRaft`, for a command that also runs while the server is down. Only this host's files show what it is then.
 * @param sqlStore the store that those files or a probe have found
 * @throws ExpectedError
 */
export function refuseSqlStore(sqlStore: object | undefined, what: string): void {
  if (sqlStore !== undefined) {
    throw new ExpectedError(`${what} ${describeLackOfRaft(kineCapabilities)}`);
  }
}
