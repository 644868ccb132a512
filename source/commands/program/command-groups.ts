import type { Command } from '../shared/command.js';

/** `--help` gives each of the `main` commands a line, and only names the others. */
const commandGroups: readonly { title: string; main: string; others?: string }[] = [
  {
    title: 'Diagnose and repair',
    main: 'triage repair status du top',
    others: 'members health check timeline damaged',
  },
  { title: 'Read', main: 'kube get tree search watch', others: 'history diff open decode export' },
  { title: 'Change keys', main: 'put del undo undelete', others: 'cp mv import copy' },
  { title: 'Maintain', main: 'snapshot reclaim member', others: 'compact defrag disarm move-leader' },
  { title: 'After a lost quorum: run repair first. By hand, in this order', main: 'recover rescue rejoin' },
  { title: 'Access', main: '', others: 'lease user role auth' },
  { title: 'Run etcd', main: '', others: 'local node' },
  {
    title: 'etcdctl',
    main: '',
    others: 'ctl utl txn endpoint alarm downgrade hashkv lock elect make-mirror',
  },
  { title: 'Program', main: '', others: 'context completion manual version' },
];

/** Sorts commands into the groups of the help, the manual page and the reference. */
export function groupCommands(commands: readonly Command[]) {
  const pick = (names = '') =>
    names.split(' ').flatMap((name) => commands.filter((each) => each.name === name));
  return commandGroups.map(({ title, main, others }) => ({
    title,
    main: pick(main),
    others: pick(others),
    all: [...pick(main), ...pick(others)],
  }));
}
