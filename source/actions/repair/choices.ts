import { selectMember } from '../../etcd/distributions/printed-steps.js';
import type { Choices } from './remedy.js';

export const noChoices: Choices = { isNewCluster: false, backup: undefined, joinUrl: undefined };

/** The flags of `repair` that make these choices. */
export const formatChoices = ({
  isNewCluster,
  backup,
  identity,
  rescueArguments = [],
  joinUrl,
  allowsOtherCluster,
  change,
}: Choices): readonly string[] => [
  ...(isNewCluster ? ['--new-cluster'] : []),
  ...(backup === undefined ? [] : ['--from', backup]),
  ...(identity === undefined ? [] : ['--identity', identity]),
  ...rescueArguments,
  ...(joinUrl === undefined ? [] : ['--join', joinUrl]),
  ...(allowsOtherCluster ? ['--allow-other-cluster'] : []),
  ...(change === undefined ? [] : [`--${change}`]),
];

/** The flags that repeat a run of `repair` with these choices. */
export const formatArguments = (choices: Choices): readonly string[] => [
  ...formatChoices(choices),
  ...selectMember(choices),
];

/** True if a flag asks to replace the data of this host's member. `--revert` and `--finish-change` do not count. */
export const hasChoice = (choices: Choices): boolean =>
  formatChoices({ ...choices, change: undefined }).length > 0;

export const isSameChoice = (one: Choices, other: Choices): boolean =>
  formatChoices(one).join() === formatChoices(other).join();
