/** The commands for which the inspector has a view. Each carries that view as data. */

import { type EtcdscopeCommand, onExamined } from '../../../messages/typed-command.js';

export const showMembers: EtcdscopeCommand = { ...onExamined('members'), opens: 'members' };
export const showUsage: EtcdscopeCommand = { ...onExamined('du'), opens: 'usage' };
export const showLargestKeys: EtcdscopeCommand = {
  ...onExamined('du', '--by', 'key'),
  opens: 'largest-keys',
};
export const showDamaged: EtcdscopeCommand = { ...onExamined('damaged'), opens: 'damaged' };

interface Selection {
  /** Selects one object, which is printed as YAML. */
  readonly name?: string;
  readonly namespace?: string | undefined;
  readonly isEverywhere?: true;
  readonly isWide?: true;
  readonly onlyUnhealthy?: true;
  readonly field?: readonly [path: string, value: string];
}

export function showObjects(
  kind: string,
  { name, namespace = '', isEverywhere, isWide, onlyUnhealthy, field }: Selection = {},
  isYaml = name !== undefined,
): EtcdscopeCommand {
  const words = [
    name === undefined ? [] : [name],
    isEverywhere ? ['-A'] : [],
    isWide ? ['-o', 'wide'] : [],
    onlyUnhealthy ? ['--unhealthy'] : [],
    namespace === '' ? [] : ['-n', namespace],
    field ? [`--field-selector=${field.join('=')}`] : [],
    isYaml ? ['-o', 'yaml'] : [],
  ];
  return {
    ...onExamined('kube', 'get', kind, ...words.flat()),
    opens: {
      kind,
      namespace,
      ...(name && { name }),
      filter: name ?? field?.[1] ?? '',
      onlyUnhealthy: onlyUnhealthy === true,
    },
  };
}
