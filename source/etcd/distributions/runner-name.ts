import { safeText } from '../../base/text/safe-text.js';
import type { HostEtcd } from './installation.js';
import { supervisorOf } from './registry.js';

/** Names what runs a member, such as `the container app-etcd1-1`. Undefined if that is not known. The text is safe. */
export function nameRunner(etcd: HostEtcd): string | undefined {
  const { installation, pid } = etcd;
  if (installation.kind === 'container') {
    return `the container ${safeText(installation.container.name)}`;
  }
  const { etcdUnit } = supervisorOf(etcd);
  if (etcdUnit !== undefined) {
    return `the unit ${safeText(etcdUnit)}`;
  }
  return pid === undefined ? undefined : `process ${pid}`;
}

/** Returns a clause with the way on, if the member's data must not be replaced where it is. */
export function explainDataInLayer(etcd: HostEtcd | undefined): string | undefined {
  const path = etcd?.container?.dataInLayer;
  return etcd === undefined || path === undefined
    ? undefined
    : `the data of ${nameRunner(etcd)} is in no volume, and only its runtime may write to the container: stop it, copy ${safeText(path)} to a volume with cp -a, and create the container again with that volume`;
}

/** Like `nameRunner`, with the state of a container: `the container app-etcd1-1 is paused`. */
export function describeRunner(etcd: HostEtcd): string | undefined {
  const [name, state] = [nameRunner(etcd), etcd.container?.state];
  if (name === undefined || state === undefined) {
    return name;
  }
  return etcd.installation.kind === 'container'
    ? `${name} is ${state}`
    : `${name}, whose container is ${state}`;
}
