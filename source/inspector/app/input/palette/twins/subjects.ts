/** The actions on the selection that also take their key or object as the command line does: `:history /config/a`. */

import type { ByteString } from '../../../../../base/bytes/byte-string.js';
import { parseKeyText } from '../../../../../base/text/parse-key-text.js';
import { formatRefusal } from '../../../../keymap/refusal.js';
import type { Subject } from '../../../../keymap/subject.js';
import type { AppEvent, AppState } from '../../../reduce.js';
import { findRegistryRoot } from '../../../registry-root.js';
import { type SubjectAction, send } from '../../subjects/action.js';
import type { Command } from '../command.js';
import { ArgumentError, type Arguments, type Flag, parseArguments, type Syntax } from '../parse-arguments.js';
import { findKind } from './selection.js';
import { answerDialog, createTwin, focusPane, prefixFlag, revisionFlag } from './twin.js';

interface SubjectTwin extends Syntax {
  /** @throws ArgumentError */
  readonly read: (state: AppState, typed: Arguments) => Subject;
  /** True if the second operand answers the first question of the action. */
  readonly hasTarget?: boolean;
}

function readKey(text: string): ByteString {
  const key = parseKeyText(text);
  if (key === undefined) {
    throw new ArgumentError('Write \\\\ for a backslash, and \\x00 for a byte.');
  }
  if (key === '') {
    throw new ArgumentError('Type a key before the flags.');
  }
  return key;
}

const readPath = (text: string, { flags }: Arguments): Subject =>
  flags.has('prefix') ? { directory: readKey(text) } : { key: readKey(text) };

const createKeyTwin = (twin: string, operands: string, flags: readonly Flag[] = []): SubjectTwin => ({
  twins: [twin],
  operands,
  flags,
  takesText: true,
  read: (_, typed) => readPath(typed.text, typed),
});

const createTransferTwin = (twin: string): SubjectTwin => ({
  ...createKeyTwin(twin, '[KEY [TARGET]]', [prefixFlag]),
  hasTarget: true,
  read(_, typed) {
    if (typed.operands.length > 2) {
      throw new ArgumentError('Type a key and its target. Put a key with blanks in quotes.');
    }
    return readPath(typed.operands[0] ?? '', typed);
  },
});

const oneNamespaceFlag: Flag = { name: 'namespace', short: 'n', value: 'NAMESPACE' };

/** Reads `pod web-1` and `deploy/web`. With `usualKind`, a name alone is enough. */
const createObjectTwin = (twin: string, operands: string, usualKind?: string): SubjectTwin => ({
  twins: [twin],
  operands,
  flags: [oneNamespaceFlag, ...(usualKind === undefined ? [] : [{ name: 'follow', short: 'f' } as const])],
  read(state, typed) {
    const words = typed.operands.flatMap((word) => word.split('/'));
    const [word = '', name = '', ...rest] = words.length === 1 ? [usualKind, ...words] : words;
    if (word === '' || !/^[!-~]+$/u.test(name) || rest.length > 0) {
      throw new ArgumentError('Name one object, such as pod/web-1.');
    }
    const kind = findKind(state, word);
    if (kind === undefined) {
      throw new ArgumentError(`This cluster has no kind ${word}.`);
    }
    const root = findRegistryRoot(state) ?? '';
    const namespace = kind.isNamespaced ? `${typed.flags.get('namespace') ?? 'default'}/` : '';
    return { root, kind, key: `${root}${kind.directory}${namespace}${name}` };
  },
});

const subjectTwins: Readonly<Record<string, SubjectTwin>> = {
  'show-value': createKeyTwin('get', '[KEY]'),
  history: createKeyTwin('history', '[KEY]'),
  tree: createKeyTwin('tree', '[PREFIX]'),
  delete: createKeyTwin('del', '[KEY]', [prefixFlag]),
  rename: createTransferTwin('mv'),
  duplicate: createTransferTwin('cp'),
  describe: createObjectTwin('kube describe', '[KIND NAME | KIND/NAME]'),
  logs: createObjectTwin('kube logs', '[POD | KIND/NAME]', 'pod'),
};

function actOnTyped(
  app: AppState,
  action: SubjectAction,
  twin: SubjectTwin,
  text: string,
): readonly AppEvent[] {
  const typed = parseArguments(text, twin);
  const selection = { app, pane: app.ui.focus, subject: twin.read(app, typed) };
  const refusal = action.disabled?.(selection);
  if (refusal !== undefined) {
    throw new ArgumentError(formatRefusal(refusal));
  }
  return [
    ...action.run(selection),
    ...answerDialog(twin.hasTarget === true ? (typed.operands[1] ?? '') : ''),
  ];
}

/** With arguments, the command needs no selection, and so works in every pane. */
export function takeSubject(command: Command, action: SubjectAction): Command {
  const twin = subjectTwins[command.name];
  if (twin === undefined) {
    return command;
  }
  return {
    ...command,
    syntax: twin,
    isOffered: (state) =>
      /\S\s+\S/u.test(state.ui.palette?.text ?? '') || command.isOffered?.(state) !== false,
    disabled: (state, text = '') => (text === '' ? command.disabled?.(state) : undefined),
    run: (state, text) => (text === '' ? command.run(state, text) : actOnTyped(state, action, twin, text)),
  };
}

function readRevision({ flags }: Arguments, name: 'rev' | 'deleted-at'): number | undefined {
  const text = flags.get(name);
  if (text !== undefined && !/^[1-9]\d{0,14}$/u.test(text)) {
    throw new ArgumentError(`--${name} takes a revision, not ${text}.`);
  }
  return text === undefined ? undefined : Number(text);
}

export const undeleteTwin = createTwin(
  {
    twins: ['undelete'],
    operands: '[KEY]',
    flags: [prefixFlag, oneNamespaceFlag, revisionFlag, { name: 'deleted-at', value: 'REVISION' }],
    takesText: true,
  },
  (state, typed) => {
    const { text, flags } = typed;
    if (text === '' && flags.size === 0) {
      return [focusPane('value'), { to: 'value', event: { type: 'undelete-wanted' } }];
    }
    const namespace = flags.get('namespace');
    if (namespace !== undefined && (text !== '' || flags.has('prefix'))) {
      throw new ArgumentError('Use only one of KEY and --namespace.');
    }
    const path =
      namespace === undefined ? text : `${findRegistryRoot(state) ?? '/registry/'}namespaces/${namespace}`;
    return send({
      type: 'undelete-wanted',
      key: path === '' ? '' : readKey(path),
      isDirectory: flags.has('prefix') || path === '',
      deletedAt: readRevision(typed, 'deleted-at'),
      revision: readRevision(typed, 'rev') ?? state.ui.moment?.revision,
      value: undefined,
    });
  },
);
