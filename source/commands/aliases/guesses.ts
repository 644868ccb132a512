/** What newcomers type first. The table is consulted only for a command line that would otherwise be refused. */

/** Either the arguments to run instead, which must never change anything, or advice to add to the error. */
export type Guess = readonly string[] | string;

const restoreChoices = `choose by what was lost:
  all data, and you have a backup      etcdscope repair --from FILE
  etcd, its quorum or the API server   etcdscope repair
  deleted keys or Kubernetes objects   etcdscope undelete
  a changed Kubernetes object          etcdscope kube rollback KIND/NAME
  a change made with etcdscope         etcdscope undo
  all data, if repair cannot help      etcdscope rescue FILE --dry-run
  the quorum, if repair cannot help    etcdscope recover
  the host of one member               etcdscope member replace MEMBER
  free space in the database           etcdscope reclaim`;

const rollbackAdvice =
  'etcdscope kube history KIND/NAME -n NAMESPACE lists the changes of an object, and the command that rolls it back';

/**
 * `NAME` matches an unknown command, or a command without operands. `NAME WORD` matches a command with that argument,
 * `NAME -o wide` a command with that format, and `NAME …` a command with any operands.
 */
export const guesses: ReadonlyMap<string, Guess> = new Map<string, Guess>([
  ['ls', ['tree']],
  ['cat', ['get']],
  ['find', ['search']],
  ['grep', ['search', '', '--value']],
  ['search', ['search', '']],
  ['doctor', ['triage']],
  ['cluster-health', ['health']],
  ['leader', ['status']],
  ['pods', ['kube', 'watch', 'pods', '--once']],
  ['logs', ['kube', 'logs']],
  ['describe', ['kube', 'describe']],
  ['tail -f', ['watch']],
  ['tail pods', ['kube', 'watch', 'pods']],
  ['watch pods', ['kube', 'watch', 'pods']],
  ['tail -A', ['kube', 'watch']],
  ['tail -l', ['kube', 'watch']],
  ['tail --exclude', ['kube', 'watch']],
  ['tail --exclude-pod', 'to leave out pods, use etcdscope kube watch pods --exclude TEXT'],
  ['get -A', ['kube', 'get']],
  ['get -n', ['kube', 'get']],
  ['get -o wide', ['kube', 'get']],
  ['events', ['kube', 'get', 'events']],
  ['member', ['members']],
  ['members list', ['members']],
  ['lease', ['lease', 'list']],
  ['user', ['user', 'list']],
  ['role', ['role', 'list']],
  ['alarm', ['alarm', 'list']],
  ['restore', restoreChoices],
  ['demo', 'for a throwaway demo cluster, use etcdscope local --demo'],
  ['backup', 'to save a backup, use etcdscope snapshot save FILE'],
  ['report', 'to write a report, use etcdscope triage --report FILE'],
  ['certs', 'etcdscope triage checks the certificates and shows when they expire'],
  ['deleted', 'etcdscope undelete lists the recent deletions'],
  ['check', 'to check the health of the cluster, use etcdscope triage'],
  ['copy …', 'to copy keys inside one cluster, use etcdscope cp KEY NEW_KEY'],
  ['members …', 'to add, remove or replace a member, use etcdscope member'],
  ['history -n', 'for a Kubernetes object, use etcdscope kube history KIND/NAME -n NAMESPACE'],
  ['diff -n', 'for a Kubernetes object, use etcdscope kube diff KIND/NAME -n NAMESPACE'],
  ['undo -n', rollbackAdvice],
  ['rollback', rollbackAdvice],
  ['rollout', rollbackAdvice],
  ['revert', rollbackAdvice],
  ['get --snapshot', 'to read a key in a snapshot, use etcdscope get KEY --file FILE'],
  ['edit', 'to edit a value, open the inspector and press e in the Value pane'],
  ['set', 'use etcdscope put KEY VALUE'],
  ['update', 'use etcdscope put KEY VALUE'],
  ['mk', 'use etcdscope put KEY VALUE --if-revision 0'],
  ['rm', 'use etcdscope del KEY'],
  ['delete', 'use etcdscope del KEY'],
  ['rmdir', 'use etcdscope del PREFIX --prefix'],
]);
