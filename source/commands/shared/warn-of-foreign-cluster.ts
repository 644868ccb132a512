import { hexId } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { describeForeignCluster, type ForeignCluster } from '../../etcd/identity/foreign-cluster.js';
import type { CommandIo } from './command.js';
import { ProgressLine } from './progress.js';

/**
 * Says on stderr when another cluster appears at the endpoints, and when the command's own cluster is back. A stream
 * would otherwise wait in silence. The command continues, so its output and its exit code do not depend on this.
 */
export function warnOfForeignCluster(client: Pick<EtcdClient, 'onConnection'>, io: CommandIo): void {
  const line = new ProgressLine(io);
  let reported: ForeignCluster | undefined;
  client.onConnection(({ kind, foreign }) => {
    if (foreign === undefined) {
      if (kind === 'ready' && reported?.isAlone === true) {
        line.announce(`cluster ${hexId(reported.ownId)} responds again`);
      }
      reported = kind === 'ready' ? undefined : reported;
    } else if (foreign.clusterId !== reported?.clusterId || foreign.isAlone !== reported.isAlone) {
      reported = foreign;
      line.announce(formatForeignWarning(foreign));
    }
  });
}

export function formatForeignWarning(foreign: ForeignCluster): string {
  const next = foreign.isAlone
    ? 'This command waits for the earlier cluster. Start it again to use the new cluster'
    : 'This command stays with the other members of the earlier cluster';
  return `warning: ${describeForeignCluster(foreign)}. ${next}.`;
}
