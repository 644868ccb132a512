/** Formats the help of `etcdscope node` from its table of flags. */

import { type FlagGroup, flags } from './flags.js';

const groups: readonly FlagGroup[] = [
  'Member',
  'Clustering',
  'Peers',
  'Security',
  'Auth',
  'Logging',
  'Other',
];

/** The page for `--help`, in the format of etcd's own. */
export function helpText(): string {
  const sections = groups.map((group) => `${group}:\n${describeFlags(group)}`);
  return [
    "Usage:\n\n  etcdscope node [flags]\n    Start one etcd-compatible member. Flags are etcd's.\n",
    ...sections,
  ].join('\n');
}

function describeFlags(group: FlagGroup): string {
  return Object.entries(flags)
    .filter(([, flag]) => flag.group === group)
    .map(([name, flag]) => `  --${name} '${flag.initial}'\n    ${flag.help}\n`)
    .join('');
}
