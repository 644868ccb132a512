/** Finds the programs of the control plane that systemd runs, as in Kubernetes The Hard Way. */

import { type HostFiles, oncePerHost } from '../../../host/host-files.js';
import { listUnitFiles, readUnitSources } from '../../../host/systemd/read-unit.js';
import { isUnitDisabled, readUnitActivity } from '../../../host/units.js';
import { controlPlane } from '../../distributions/steps/pods.js';
import { parseEndpointUrl } from '../endpoint.js';
import { splitUrls } from './etcd-server.js';
import { ignoreUnreadable } from './optional-files.js';
import { findStaticPod } from './static-pod.js';
import { findService, type SystemService } from './system-service.js';

export interface FoundUnit {
  readonly program: string;
  /** Its name, without `.service`. */
  readonly unit: string;
  /** Undefined if a script starts the program, or this user may not read its settings. */
  readonly service: SystemService | undefined;
  /** Undefined unless systemd runs. */
  readonly isActive: boolean | undefined;
  readonly isDisabled: boolean;
}

/** Leaves out a program that has a manifest, because the unit is then left over from an earlier installation. */
export const listComponentUnits = oncePerHost(async (host): Promise<readonly FoundUnit[]> => {
  const names = [...(await listUnitFiles(host)).keys()];
  const named = controlPlane.filter((program) => names.some((name) => name.startsWith(program)));
  return (await Promise.all(named.map((program) => findUnit(host, program)))).flat();
});

async function findUnit(host: HostFiles, program: string): Promise<readonly FoundUnit[]> {
  const service = await ignoreUnreadable(findService(host, program));
  // A masked unit runs no program.
  const unit = service?.unit ?? ((await readUnitSources(host, program)).program && program);
  if (!unit || (await ignoreUnreadable(findStaticPod(host, program, 'static pod'))) !== undefined) {
    return [];
  }
  const [activity, isDisabled] = await Promise.all([
    readUnitActivity(host, unit),
    isUnitDisabled(host, unit),
  ]);
  return [{ program, unit, service, isActive: activity?.isActive, isDisabled }];
}

/** A package may install a unit that never runs, and an operator may have retired one. */
export const isInUse = ({ isActive, isDisabled }: FoundUnit): boolean => isActive === true || !isDisabled;

/**
 * Lists the units of the control plane that are in use, if the API server names a port of these client URLs.
 * A host may have a second etcd, such as one for events.
 */
export async function listUnitsOfEtcd(host: HostFiles, urls: readonly string[]): Promise<readonly string[]> {
  const units = (await listComponentUnits(host)).filter(isInUse);
  const apiServer = units.find(({ program }) => program === 'kube-apiserver');
  const ports = urls.map((url) => parseEndpointUrl(url)?.port);
  const isUsed = splitUrls(apiServer?.service?.settings.get('etcd-servers') ?? '').some((url) =>
    ports.includes(parseEndpointUrl(url)?.port),
  );
  return isUsed ? units.map(({ unit }) => unit) : [];
}
