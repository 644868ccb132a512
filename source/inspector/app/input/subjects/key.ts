import { toBytes } from '../../../../base/bytes/byte-string.js';
import { explainNoPlan } from '../../../state/session.js';
import { explainNoSave, requestSave } from '../../../value/save.js';
import { type Selection, type SubjectAction, send } from './action.js';
import { findObject, openSelectedValue } from './object.js';

/** Value has its own history, edit and deletion, which act on the revision that it shows. */
const isInList = ({ pane }: Selection): boolean => pane !== 'value';

/** Marked rows take the place of the selected row, and have their own deletion and export. */
const isUnmarkedList = (selection: Selection): boolean =>
  isInList(selection) && (selection.pane !== 'keys' || selection.app.keys.marks.length === 0);

export const keyActions: readonly SubjectAction[] = [
  {
    keys: ['y', 'v'],
    action: 'selected.value',
    name: 'show-value',
    description: 'show the value; an object is shown as YAML',
    hint: (selection) => (findObject(selection) === undefined ? 'value' : 'YAML'),
    isOffered: (selection) => isInList(selection) || selection.app.value.past !== undefined,
    run: (selection) => openSelectedValue(selection, 'value'),
  },
  {
    keys: ['h', 'H'],
    action: 'selected.history',
    description: 'list the changes of an object, or show the older values of a key',
    hint: 'history',
    isOffered: isInList,
    run: (selection) =>
      openSelectedValue(selection, findObject(selection) === undefined ? 'versions' : 'history'),
  },
  {
    keys: ['e'],
    action: 'selected.edit',
    changes: 'cluster',
    description: 'edit the value in $EDITOR; shows a plan before it writes',
    isOffered: isInList,
    run: (selection) => openSelectedValue(selection, 'edit'),
  },
  {
    keys: ['ctrl+s'],
    action: 'selected.save',
    name: 'save-value',
    changes: 'this-host',
    description: 'save the value as a file; protobuf as YAML',
    isOffered: ({ pane }) => pane === 'keys' || pane === 'objects',
    run(selection) {
      const { value } = selection.app;
      const isShown = value.key === selection.subject.key && value.past === undefined;
      return isShown && explainNoSave(value) === undefined
        ? send(...requestSave(value))
        : openSelectedValue(selection, 'save');
    },
  },
  {
    keys: ['w'],
    action: 'selected.watch',
    name: 'watch-key',
    description: 'watch the changes of the key',
    hint: 'watch',
    isOffered: ({ pane }) => pane !== 'watch' && pane !== 'tail',
    run: ({ subject: { key = '' } }) =>
      send({ type: 'watch-prefix', prefix: toBytes(key) }, { type: 'focus', pane: 'watch' }),
  },
  {
    keys: ['X'],
    action: 'selected.lease',
    name: 'key-lease',
    words: ['ttl'],
    description: "show the key's lease and its TTL in the list of leases",
    isOffered: ({ pane }) => pane === 'keys' || pane === 'value',
    run: ({ subject: { key = '' } }) => [{ to: 'access', event: { type: 'lease-wanted', key } }],
  },
  {
    keys: ['T'],
    action: 'selected.tree',
    description: 'go to the key in the tree',
    hint: 'to key',
    isOffered: ({ pane }) => pane !== 'keys',
    run: ({ subject: { key = '' } }) =>
      send({ type: 'reveal-key', key: toBytes(key) }, { type: 'focus', pane: 'keys' }),
  },
];

/** A row that is both a key and a directory counts as the directory. */
const createPathAction = (
  shortcut: string,
  action: 'copy' | 'rename' | 'delete' | 'export',
  description: string,
): SubjectAction => ({
  keys: [shortcut],
  action: `selected.${action}`,
  changes: action === 'export' ? 'this-host' : 'cluster',
  description,
  disabled: ({ app }) => (action === 'export' ? undefined : explainNoPlan(app.actions)),
  run: ({ app, subject: { key = '', directory } }) =>
    send({
      type: 'change-keys',
      action,
      key: directory ?? key,
      isPrefix: directory !== undefined,
      revision: app.ui.moment?.revision,
    }),
});

const hintInKeys = (hint: string) => (selection: Selection) =>
  selection.pane === 'keys' && findObject(selection) === undefined ? hint : undefined;

export const pathActions: readonly SubjectAction[] = [
  { ...createPathAction('M', 'rename', 'rename or move the key or directory'), hint: hintInKeys('rename') },
  {
    ...createPathAction('C', 'copy', 'duplicate the key or directory under another name'),
    name: 'duplicate',
    hint: hintInKeys('duplicate'),
  },
  {
    ...createPathAction('delete', 'delete', 'delete the key or directory; shows a plan first'),
    hint: (selection) =>
      findObject(selection) === undefined && selection.subject.change === undefined ? 'delete' : undefined,
    isOffered: isUnmarkedList,
  },
  {
    ...createPathAction('E', 'export', 'export the key or directory to a file'),
    name: 'export-keys',
    isOffered: isUnmarkedList,
  },
];
