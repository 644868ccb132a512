import { hostCommand, type TypedCommand } from '../../messages/typed-command.js';
import { type HostEtcd, hasLastingData } from './installation.js';

/**
 * Returns the command that creates a container again from its Compose files. Undefined if the labels do not prove the
 * files, or if the new container would lack the member's data.
 */
export function findComposeCommand(etcd: HostEtcd): TypedCommand | undefined {
  const { installation, container } = etcd;
  const { project = '', service = '', files = [] } = container?.compose ?? {};
  const isDocker = installation.kind === 'container' && installation.container.runtime === 'docker';
  if (!isDocker || !hasLastingData(etcd) || !files[0]?.startsWith('/') || !/^\w/u.test(service)) {
    return undefined;
  }
  const options = ['-p', project, ...files.flatMap((file) => ['-f', file])];
  return hostCommand('docker', 'compose', ...options, 'up', '-d', '--no-deps', service);
}
