/** Old guides still have the commands of etcdctl for the v2 API. */
export const v2Successors: ReadonlyMap<string, string> = new Map([
  ['ls', 'tree'],
  ['set', 'put'],
  ['mk', 'put --if-revision 0'],
  ['update', 'put'],
  ['rm', 'del'],
  ['rmdir', 'del --prefix'],
  ['cluster-health', 'health'],
  ['backup', 'snapshot save'],
]);
