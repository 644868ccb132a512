/** The commands that open an action of the Actions pane. Each of them still shows its plan, and asks. */

import { defaultLoadOptions } from '../../../../../actions/plans/load/load-options.js';
import { loadNames } from '../../../../../actions/plans/load/load-size.js';
import { findMembersCalled, memberLabel } from '../../../../../triage/evidence/cluster/responding-members.js';
import { noSnapshot } from '../../../../actions/choose.js';
import { type ActionId, findActionIndex } from '../../../../actions/list.js';
import type { AppEvent, AppState } from '../../../reduce.js';
import { ArgumentError, type Flag, refuseTogether } from '../parse-arguments.js';
import { answerDialog, createTwin, focusPane } from './twin.js';

const selectAction = ({ actions }: AppState, id: ActionId): readonly AppEvent[] => [
  focusPane('actions'),
  { to: 'actions', event: { type: 'cursor-moved', by: findActionIndex(id) - actions.cursor } },
];

/** Chooses an action, as return does in the Actions pane, and answers its first question. */
export const chooseAction = (state: AppState, id: ActionId, answer = ''): readonly AppEvent[] => [
  ...selectAction(state, id),
  { to: 'actions', event: { type: 'action-chosen' } },
  ...answerDialog(answer),
];

export const reclaimTwin = createTwin(
  { twins: ['reclaim'], operands: '', flags: [{ name: 'snapshot', value: 'FILE' }, { name: 'no-snapshot' }] },
  (state, typed) => {
    refuseTogether(typed, 'snapshot', 'no-snapshot');
    const file = typed.flags.get('snapshot');
    const answer = file === noSnapshot ? `./${file}` : file;
    return chooseAction(state, 'reclaim', typed.flags.has('no-snapshot') ? noSnapshot : answer);
  },
);

export const compactTwin = createTwin(
  {
    twins: ['compact'],
    operands: '[REVISION | keep N|AGE]',
    flags: [{ name: 'keep', value: 'N|AGE' }, { name: 'physical' }],
  },
  (state, { text, flags }) => {
    const kept = flags.get('keep');
    if (kept !== undefined && text !== '') {
      throw new ArgumentError('Use only one of REVISION and --keep.');
    }
    return chooseAction(state, 'compact', kept === undefined ? text : `keep ${kept}`);
  },
);

function findMemberId({ actions: { evidence } }: AppState, name: string): bigint {
  const members = evidence?.members ?? [];
  const [member, other] = findMembersCalled(members, name);
  if (other !== undefined) {
    throw new ArgumentError(`Several members are called ${name}. Use an id instead.`);
  }
  if (member?.id === undefined) {
    throw new ArgumentError(
      `No member is called ${name}. The members are ${members.map(memberLabel).join(', ')}.`,
    );
  }
  return member.id;
}

export const defragmentTwin = createTwin(
  { twins: ['defrag'], operands: '[MEMBER...]', flags: [{ name: 'cluster' }] },
  (state, { operands, flags }) => {
    if (operands.length === 0) {
      return chooseAction(state, 'defragment');
    }
    if (flags.has('cluster')) {
      throw new ArgumentError('Use only one of MEMBER and --cluster.');
    }
    const members = new Set(operands.map((name) => findMemberId(state, name)));
    return [
      ...selectAction(state, 'defragment'),
      { to: 'actions', event: { type: 'action-chosen', members } },
    ];
  },
);

export const disarmTwin = createTwin(
  { twins: ['disarm'], operands: '[NOSPACE|CORRUPT]', flags: [] },
  (state, { text }) => {
    const alarm = (['NOSPACE', 'CORRUPT'] as const).find((each) => each === text.toUpperCase());
    if (text !== '' && alarm === undefined) {
      throw new ArgumentError(`There is no alarm ${text}.`);
    }
    return [...selectAction(state, 'disarm'), { to: 'actions', event: { type: 'action-chosen', alarm } }];
  },
);

export const loadTwin = createTwin(
  {
    twins: ['check perf'],
    operands: '[LOAD [TIME]]',
    flags: [
      { name: 'load', value: loadNames.join('|'), choices: loadNames },
      { name: 'duration', value: 'TIME' },
    ],
  },
  (state, { text, flags }) => {
    if (flags.size > 0 && text !== '') {
      throw new ArgumentError('Give the load and the time either with flags, or without.');
    }
    const ofFlags = `${flags.get('load') ?? defaultLoadOptions.load} ${flags.get('duration') ?? ''}`;
    return chooseAction(state, 'check-perf', flags.size === 0 ? text : ofFlags);
  },
);

/** The other actions of `snapshot`, which must not become the name of a file. */
const otherSnapshotActions = ['list', 'status', 'verify', 'drill', 'restore'];

export const snapshotTwin = createTwin(
  { twins: ['snapshot save'], operands: '[save] [FILE]', flags: [] },
  (state, { operands: [action = ''], text }) => {
    if (otherSnapshotActions.includes(action)) {
      throw new ArgumentError(
        `The inspector only saves a snapshot. Run snapshot ${action} on the command line.`,
      );
    }
    return chooseAction(state, 'snapshot', action === 'save' ? text.slice(action.length).trim() : text);
  },
);

export const reportTwin = createTwin({ twins: [], operands: '[FILE]', flags: [] }, (state, { text }) =>
  chooseAction(state, 'report', text),
);

/** The flags that choose a way of repair. Other flags could skip the confirmation, or name another cluster. */
const repairFlags: readonly Flag[] = [
  { name: 'new-cluster' },
  { name: 'from', value: 'BACKUP' },
  { name: 'join', value: 'PEER_URL' },
  { name: 'revert' },
  { name: 'finish-change' },
  { name: 'data-dir', value: 'DIR' },
  { name: 'identity', value: 'FILE' },
  { name: 'allow-other-cluster' },
  { name: 'backups', value: 'PATH' },
  { name: 'bump-revision', value: 'N' },
  { name: 'skip-hash-check' },
  { name: 'include-guessed' },
  { name: 'drop-auth' },
  { name: 'drop-v2-keys' },
];

export const repairTwin = createTwin(
  { twins: ['repair'], operands: '', flags: repairFlags },
  (state, typed) => {
    const flags = Array.from(typed.flags, ([name, value]) =>
      value === '' ? `--${name}` : `--${name}=${value}`,
    );
    return flags.length === 0
      ? chooseAction(state, 'repair')
      : [focusPane('actions'), { to: 'actions', event: { type: 'repair-typed', flags } }];
  },
);
