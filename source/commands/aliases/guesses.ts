/** Commands that newcomers try first. The table is consulted only for a command line that would otherwise be refused. */

import { message, type Text } from '../../messages/message.js';
import { onExamined, withoutCluster } from '../../messages/typed-command.js';

/** Either the arguments to run instead, which must never change anything, or advice to add to the error. */
export type Guess = readonly string[] | Text;

export const isAdvice = (guess: Guess): guess is Text => !Array.isArray(guess);

const restoreChoices = message`choose by what was lost:
  all data, and you have a backup      ${onExamined('repair', '--from', 'FILE')}
  etcd, its quorum or the API server   ${onExamined('repair')}
  deleted keys or Kubernetes objects   ${onExamined('undelete')}
  a changed Kubernetes object          ${onExamined('kube', 'rollback', 'KIND/NAME')}
  a change made with etcdscope         ${onExamined('undo')}
  all data, if repair cannot help      ${onExamined('rescue', 'FILE', '--dry-run')}
  the quorum, if repair cannot help    ${onExamined('recover')}
  the host of one member               ${onExamined('member', 'replace', 'MEMBER')}
  free space in the database           ${onExamined('reclaim', '--snapshot', 'FILE')}`;

const rollbackAdvice = message`${onExamined('kube', 'history', 'KIND/NAME', '-n', 'NAMESPACE')} lists the changes of an object, and the command that rolls it back`;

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
  [
    'tail --exclude-pod',
    message`to leave out pods, use ${onExamined('kube', 'watch', 'pods', '--exclude', 'TEXT')}`,
  ],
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
  ['backup', message`to save a backup, use ${onExamined('snapshot', 'save', 'FILE')}`],
  ['report', message`to write a report, use ${onExamined('triage', '--report', 'FILE')}`],
  ['certs', message`${onExamined('triage')} checks the certificates and shows when they expire`],
  ['deleted', message`${onExamined('undelete')} lists the recent deletions`],
  ['check', message`to check the health of the cluster, use ${onExamined('triage')}`],
  ['copy …', message`to copy keys inside one cluster, use ${onExamined('cp', 'KEY', 'NEW_KEY')}`],
  ['members …', 'to add, remove or replace a member, see etcdscope member --help'],
  [
    'history -n',
    message`for a Kubernetes object, use ${onExamined('kube', 'history', 'KIND/NAME', '-n', 'NAMESPACE')}`,
  ],
  [
    'diff -n',
    message`for a Kubernetes object, use ${onExamined('kube', 'diff', 'KIND/NAME', '-n', 'NAMESPACE')}`,
  ],
  ['undo -n', rollbackAdvice],
  ['rollback', rollbackAdvice],
  ['rollout', rollbackAdvice],
  ['revert', rollbackAdvice],
  [
    'get --snapshot',
    message`to read a key in a snapshot, use ${withoutCluster('get', 'KEY', '--file', 'FILE')}`,
  ],
  ['edit', 'to edit a value, open the inspector and press e in the Value pane'],
  ['set', message`use ${onExamined('put', 'KEY', 'VALUE')}`],
  ['update', message`use ${onExamined('put', 'KEY', 'VALUE')}`],
  ['mk', message`use ${onExamined('put', 'KEY', 'VALUE', '--if-revision', '0')}`],
  ['rm', message`use ${onExamined('del', 'KEY')}`],
  ['delete', message`use ${onExamined('del', 'KEY')}`],
  ['rmdir', message`use ${onExamined('del', 'PREFIX', '--prefix')}`],
]);
