/** Stops and starts a control plane that runs as systemd units. The names of the units have no `.service`. */

import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { controlUnits, findOperation } from './operations.js';
import type { RemedyStep } from './remedy-step.js';

export const formatUnits = (units: readonly string[]): string => formatList(units.map(safeText));

/** systemd must not restart a program while etcd's data is replaced, because a unit that wants etcd would start it. */
export const stopUnits = (units: readonly string[] = []): readonly RemedyStep[] =>
  units.length === 0
    ? []
    : [
        {
          text: `Stop ${formatUnits(units)}`,
          command: controlUnits('stop', units, '--no-block'),
          effects: [{ kind: 'restarts-api-server' }],
        },
        // These programs have no state.
        {
          text: 'End their processes, because an API server can take a minute to shut down',
          command: controlUnits('kill', units, '--kill-who=main', '--signal=KILL'),
          acceptedCodes: [1],
        },
      ];

/** Lists the units that the steps of `stopUnits` among these steps stop. */
export const listStoppedUnits = (steps: readonly RemedyStep[]): readonly string[] =>
  steps.flatMap(({ command }) => {
    const operation = findOperation(command, 'control-units');
    return operation?.verb === 'stop' && operation.isQueued ? operation.units : [];
  });

/** Also restarts a unit that runs, such as after a reboot in the middle of a repair. */
export const startUnits = (units: readonly string[] = []): readonly RemedyStep[] =>
  units.length === 0
    ? []
    : [
        {
          text: `Reset the start limit of ${formatUnits(units)}`,
          command: controlUnits('reset-failed', units),
          // systemd unloads a stopped unit that has not failed.
          acceptedCodes: [1],
        },
        // Without --no-block, systemctl may wait until the API server has reached etcd.
        {
          text: `Start ${formatUnits(units)}`,
          command: controlUnits('restart', units, '--no-block'),
        },
      ];
