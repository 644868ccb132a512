/** Returns the steps that replace a member whose data cannot be used, for the end of a message. */
export const describeReplacement = (id: bigint): string =>
  `\`etcdctl member remove ${id.toString(16)}\` and \`etcdctl member add\`, both with the --endpoints of another member, then start on an empty directory with --initial-cluster-state existing`;
