import { posix } from 'node:path';
import { safeText } from '../../base/text/safe-text.js';
import { message, type Text } from '../../messages/message.js';
import { hostCommand, type TypedCommand } from '../../messages/typed-command.js';
import { type HostEtcd, hasLastingData } from './installation.js';

const creation = ['up', '-d', '--no-deps'];

/**
 * Returns the command that creates a container again from its Compose files. Undefined if the labels do not prove the
 * files, or if the new container may lack the member's data.
 */
export const findComposeCommand = (etcd: HostEtcd): TypedCommand | undefined =>
  etcd.container?.compose?.isSelfContained === true ? callCompose(etcd, creation) : undefined;

/** Says how to check the mounts first, if variables may choose them. */
export function describeMountCheck(etcd: HostEtcd): Text | undefined {
  const [check, compose] = [callCompose(etcd, ['config']), etcd.container?.compose];
  if (check === undefined || compose === undefined || compose.isSelfContained === true) {
    return undefined;
  }
  const command = safeText([...creation, compose.service].join(' '));
  return message`Compose may take the mounts from variables of the shell, which it does not record. So check that "${check}" mounts the data in ${safeText(etcd.dataDirectory ?? '')}, and set the variables if it does not. Then run that command with "${command}" in place of "config ${safeText(compose.service)}"`;
}

/** Repeats the options that the labels record. */
function callCompose(etcd: HostEtcd, action: readonly string[]): TypedCommand | undefined {
  const { installation, container } = etcd;
  const {
    project = '',
    service = '',
    files = [],
    directory = '',
    environmentFiles = [],
  } = container?.compose ?? {};
  const isDocker = installation.kind === 'container' && installation.container.runtime === 'docker';
  if (!isDocker || !hasLastingData(etcd) || !files[0]?.startsWith('/') || !/^\w/u.test(service)) {
    return undefined;
  }
  const isDefaultDirectory = directory === '' || directory === posix.dirname(files[0]);
  const options = [
    ...files.flatMap((file) => ['-f', file]),
    ...(isDefaultDirectory ? [] : ['--project-directory', directory]),
    ...environmentFiles.flatMap((file) => ['--env-file', file]),
  ];
  return hostCommand('docker', 'compose', '-p', project, ...options, ...action, service);
}
