import { safeText } from '../../base/text/safe-text.js';
import { message, type Text } from '../../messages/message.js';
import { hostCommand } from '../../messages/typed-command.js';
import type { HostEtcd } from './installation.js';
import { distributionOf, supervisorOf } from './registry.js';

/**
 * Says how to keep a removed member from starting again, as a clause that follows "disable etcd:".
 * @param etcd the member, or a member that is installed in the same way. Undefined if none is known
 */
export function describeRetirement(etcd: HostEtcd | undefined): Text {
  const { retirement, unit, kubelet, stopsApiServer, manifest } = supervisorOf(etcd);
  const service = stopsApiServer ? (unit ?? kubelet?.unit) : unit;
  if (retirement !== undefined) {
    return retirement;
  }
  if (manifest !== undefined) {
    return `move ${safeText(manifest)} out of its directory`;
  }
  if (distributionOf(etcd?.installation).isManaged && !stopsApiServer) {
    return 'remove the host with the tool that has installed it';
  }
  return service === undefined
    ? 'disable its unit, or remove its manifest or container'
    : message`run "${hostCommand('systemctl', 'disable', '--now', service)}"`;
}
