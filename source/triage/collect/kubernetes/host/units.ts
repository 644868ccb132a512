/** Reads the state of the programs of the control plane that run as systemd units. */

import { filterAsync } from '../../../../base/collections.js';
import {
  type FoundUnit,
  isInUse,
  listComponentUnits,
} from '../../../../etcd/connect/discovery/component-units.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { findFlagPath } from '../../../../host/host-path.js';
import { findLastFatalLine, readComponentLog } from '../../../../host/logs/component-log.js';
import { describeRunEnd } from '../../../../host/logs/run-end.js';
import { readLoadedState } from '../../../../host/systemd/loaded-state.js';
import { readUnitSources } from '../../../../host/systemd/read-unit.js';
import type { ComponentUnit } from '../../../evidence/kubernetes/evidence.js';

/**
 * Lists the units in use. A unit that was started but never enabled counts too, if the journal shows a run.
 * @param hasInstaller true if an installer such as kubeadm has set up this host, so that such a run is history
 */
export async function listUsedUnits(host: HostFiles, hasInstaller: boolean): Promise<readonly FoundUnit[]> {
  const hasRun = async ({ program, unit }: FoundUnit) =>
    (await readComponentLog(host, program, unit)).runs.length > 0;
  return filterAsync(
    await listComponentUnits(host),
    async (found) => isInUse(found) || (!hasInstaller && (await hasRun(found))),
  );
}

export async function examineUnit(host: HostFiles, found: FoundUnit): Promise<ComponentUnit> {
  const { program, unit, service, isActive, isDisabled } = found;
  const [{ paths }, loaded] = await Promise.all([readUnitSources(host, unit), readLoadedState(host, unit)]);
  const common = {
    program,
    unit,
    files: await filterAsync(paths, (path) => host.exists(path)),
    kubeconfig: findFlagPath(service, 'kubeconfig'),
    isDisabled,
    needsReload: loaded?.needsReload === true,
  };
  // The files of systemd do not show whether a restart is due.
  const state = loaded?.activity ?? (isActive === undefined ? 'unknown' : isActive ? 'active' : 'stopped');
  if (state === 'active' || state === 'unknown') {
    return { ...common, state };
  }
  const end = (await readComponentLog(host, program, unit)).runs.at(-1)?.end;
  return {
    ...common,
    state,
    end: end && { reason: end.reason, text: describeRunEnd(end) },
    lastLogLine: await findLastFatalLine(host, program, unit),
  };
}
