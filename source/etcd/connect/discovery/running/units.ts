/** Describes each of the systemd units that run etcd on this host. */

import { safeText } from '../../../../base/text/safe-text.js';
import type { ContainerRun } from '../../../../host/container-run.js';
import type { PublishedPort } from '../../../../host/containers/container.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { readUnitActivity } from '../../../../host/units.js';
import { probePlace } from '../forced-cluster.js';
import { ignoreUnreadable } from '../optional-files.js';
import { createUnitPlace, listEtcdUnits } from '../places/service.js';
import type { SystemService } from '../system-service.js';
import { reachFromHost } from './container.js';
import { changeEtcd, findCandidate, type Instance } from './instance.js';
import type { OwnNetwork } from './network.js';

export interface UnitInstance extends Instance {
  /** The process or the container that the unit runs. */
  readonly child: Instance | undefined;
}

/** @param instances the processes and containers of this host */
export async function listUnitInstances(
  host: HostFiles,
  instances: readonly Instance[],
): Promise<readonly UnitInstance[]> {
  const units = (await ignoreUnreadable(listEtcdUnits(host))) ?? [];
  const described = await Promise.all(units.map((unit) => describeUnit(host, unit, instances)));
  return described.filter((each) => each !== undefined);
}

async function describeUnit(
  host: HostFiles,
  service: SystemService,
  instances: readonly Instance[],
): Promise<UnitInstance | undefined> {
  const { unit, run } = service;
  const ofFiles = await ignoreUnreadable(probePlace(createUnitPlace(service), host));
  if (ofFiles === undefined) {
    return undefined;
  }
  const child = instances.find((each) =>
    run === undefined
      ? each.program?.cgroup.includes(`/${unit}.service`)
      : findCandidate(each)?.etcd?.container?.unit === unit,
  );
  const { container, dataDirectory } = (child && findCandidate(child)?.etcd) ?? {};
  const network = run?.hasHostNetwork === false ? (child?.network ?? parseNetwork(unit, run)) : undefined;
  const ofContainer = container && { container, dataDirectory: ofFiles.etcd?.dataDirectory ?? dataDirectory };
  return {
    label: safeText(`unit ${unit}`),
    isRunning: child?.isRunning ?? (await readUnitActivity(host, unit))?.isActive !== false,
    candidate: changeEtcd(reachFromHost(ofFiles, network), { ...ofContainer }),
    program: child?.program,
    network,
    child,
  };
}

/** A unit usually removes its container when it stops, and then only its command shows the network. */
function parseNetwork(unit: string, { findValues }: ContainerRun): OwnNetwork {
  const hosts = [
    // A later `--name` is the flag of etcd.
    ...findValues('--name').slice(0, 1),
    ...findValues('--hostname', '-h', '--network-alias', '--net-alias', '--ip'),
  ];
  const [network = 'bridge'] = findValues('--net', '--network');
  return {
    owner: unit,
    attachments: [{ network, hosts }],
    ports: findValues('-p', '--publish').flatMap(parsePort),
    extraHosts: findValues('--add-host'),
    addresses: [],
  };
}

function parsePort(text: string): readonly PublishedPort[] {
  const [, host = '', port, inside] = /^(?:\[?(.*?)\]?:)?(\d+):(\d+)(?:\/tcp)?$/u.exec(text) ?? [];
  return port === undefined ? [] : [{ host, port: Number(port), inside: Number(inside) }];
}
