/** Stops and starts a control plane that runs as systemd units. The names of the units have no `.service`. */

import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { RemedyStep } from './remedy-step.js';

export const formatUnits = (units: readonly string[]): string => formatList(units.map(safeText));

const stopWords = ['systemctl', 'stop', '--no-block'] as const;

/** systemd must not restart a program while etcd's data is replaced, because a unit that wants etcd would start it. */
export const stopUnits = (units: readonly string[] = []): readonly RemedyStep[] =>
  units.length === 0
    ? []
    : [
        {
          text: `Stop ${formatUnits(units)}`,
          command: hostCommand(...stopWords, ...units),
          effects: [{ kind: 'restarts-api-server' }],
        },
        // These programs have no state.
        {
          text: 'End their processes, because an API server can take a minute to shut down',
          command: hostCommand('systemctl', 'kill', '--kill-who=main', '--signal=KILL', ...units),
          acceptedCodes: [1],
        },
      ];

/** Lists the units that the steps of `stopUnits` among these steps stop. */
export const listStoppedUnits = (steps: readonly RemedyStep[]): readonly string[] =>
  steps.flatMap(({ command: { words } }) =>
    words.slice(0, stopWords.length).join() === stopWords.join() ? words.slice(stopWords.length) : [],
  );

/** Also restarts a unit that runs, such as after a reboot in the middle of a repair. */
export const startUnits = (units: readonly string[] = []): readonly RemedyStep[] =>
  units.length === 0
    ? []
    : [
        {
          text: `Reset the start limit of ${formatUnits(units)}`,
          command: hostCommand('systemctl', 'reset-failed', ...units),
          // systemd unloads a stopped unit that has not failed.
          acceptedCodes: [1],
        },
        // Without --no-block, systemctl may wait until the API server has reached etcd.
        {
          text: `Start ${formatUnits(units)}`,
          command: hostCommand('systemctl', 'restart', '--no-block', ...units),
        },
      ];
