import { type ByteString, toBytes } from '../../../../base/bytes/byte-string.js';
import { isObjectPlace, registryKey } from '../../../../kubernetes/codec/registry-key.js';
import { builtInKinds } from '../../../../kubernetes/objects/built-in-kinds.js';
import { advise } from '../../../keymap/refusal.js';
import { hasPods, offerFormat } from '../../../objects/query.js';
import type { DescribedObject } from '../../../objects/state.js';
import type { Intent } from '../../../state/intent.js';
import { openValue } from '../../../state/open-value.js';
import { type AppEvent, domainEvent } from '../../reduce.js';
import { type Selection, type SubjectAction, send } from './action.js';

function findRoot({ app }: Selection, key: ByteString): ByteString | undefined {
  const { kubernetes } = app.triage;
  if (kubernetes.kind === 'judged' && kubernetes.root !== undefined && isObjectPlace(kubernetes.root, key)) {
    return kubernetes.root;
  }
  return kubernetes.kind === 'absent' ? undefined : registryKey(key)?.root;
}

export function findObject(selection: Selection): DescribedObject | undefined {
  const { key, root = key && findRoot(selection, key), kind } = selection.subject;
  if (key === undefined || root === undefined) {
    return undefined;
  }
  return {
    key,
    root,
    kind: kind ?? builtInKinds.find(({ directory }) => key.startsWith(directory, root.length)),
  };
}

export function openSelectedValue(
  selection: Selection,
  opens: Extract<Intent, { type: 'show-key' }>['opens'],
): readonly AppEvent[] {
  const object = findObject(selection);
  const options = { opens, ...(object && { format: offerFormat(object.kind) }) };
  return send(...openValue(toBytes(selection.subject.key ?? ''), options));
}

function findLogsRequest(selection: Selection): Intent | undefined {
  const { podKey } = selection.subject;
  const { key = '', root = '', kind } = findObject(selection) ?? {};
  if (podKey !== undefined || kind?.plural === 'pods') {
    return { type: 'pod-logs-wanted', key: podKey ?? key };
  }
  return kind?.isNamespaced === true && hasPods(kind)
    ? { type: 'pod-logs-wanted', key, workload: { root, kind } }
    : undefined;
}

/** The capital letters are for the panes in which the small letter has another meaning. */
export const objectActions: readonly SubjectAction[] = [
  {
    keys: ['d', 'D'],
    action: 'selected.describe',
    needs: 'registry',
    description: 'describe the object, with its events',
    hint: 'describe',
    disabled: ({ subject }) =>
      subject.change?.type === 'deleted'
        ? ['The object was deleted.', advise('h', 'for its history')]
        : undefined,
    run(selection) {
      const object = findObject(selection);
      return object === undefined ? [] : [domainEvent('objects', { type: 'description-wanted', ...object })];
    },
  },
  {
    keys: ['l', 'L'],
    action: 'selected.logs',
    words: ['log'],
    needs: 'registry',
    description: 'follow the logs of a pod, or of the pods of a workload or service, on this host',
    hint: 'logs',
    disabled: (selection) =>
      findLogsRequest(selection) === undefined ? 'Only pods and workloads have logs.' : undefined,
    run(selection) {
      const request = findLogsRequest(selection);
      return request === undefined ? [] : send(request);
    },
  },
  {
    keys: ['x'],
    action: 'selected.decode',
    needs: 'registry',
    description: 'show a Secret with its values decoded',
    hint: 'decode',
    isOffered: ({ pane }) => pane !== 'value',
    disabled: (selection) =>
      findObject(selection)?.kind?.kind === 'Secret'
        ? undefined
        : ['x decodes Secrets.', advise('ctrl+w', 'to show more columns')],
    run: (selection) => openSelectedValue(selection, 'secret'),
  },
];
