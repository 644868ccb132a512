import { nameKey } from '../../../actions/edit/selection.js';
import { formatCount } from '../../../base/text/quantities.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { DialogModel } from '../../components/pane-model.js';
import { labelledRows, paragraph } from '../../components/plan-rows.js';
import { noSnapshot } from '../choose.js';
import {
  canSaveYaml,
  type KeysField,
  type KeysForm,
  type KeysRequest,
  keysFields,
  writesOnlyFile,
} from '../keys-form.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { cancel, close, createEnterBinding } from './bindings.js';
import { fieldView } from './fields.js';

const labels: Readonly<Record<KeysField, string>> = {
  key: 'Key',
  value: 'Value',
  ttl: 'TTL',
  target: 'To',
  snapshot: 'Snapshot',
  file: 'File',
  leases: 'skip or write',
};

function describeTitle({ action, key, isPrefix, marks }: KeysRequest): string {
  const named = key === '' ? 'all keys' : `${isPrefix ? 'the prefix ' : ''}${nameKey(key)}`;
  const subject = marks === undefined ? named : formatCount(marks.length, 'marked row');
  const titles = {
    new: 'New key',
    copy: `Copy ${subject}`,
    rename: `Rename or move ${subject}`,
    delete: `Delete ${subject}`,
    undelete: `Undo the deletion of ${subject}`,
    export: `Export ${subject}`,
    import: 'Import keys',
    save: `Save the value of ${subject}`,
  };
  return titles[action];
}

function describeField(field: KeysField, request: KeysRequest): string {
  const { action, isPrefix } = request;
  switch (field) {
    case 'key':
      return 'Type the whole name of the key.';
    case 'value':
      return 'Type its value, or paste several lines. To edit it later in your editor, press e in Value.';
    case 'ttl':
      return 'Type a TTL, such as 60 (seconds), 10m or 2h. Leave it empty for a key that does not expire.';
    case 'target':
      return isPrefix ? 'Type the new prefix of the keys.' : 'Type the whole new name.';
    case 'snapshot':
      return `Type a file on this host to save a snapshot first, or ${noSnapshot} to skip the snapshot.`;
    case 'leases':
      return 'Type skip to import only the other keys, or write to import these too. Without a lease, they never expire.';
    case 'file':
      if (action === 'save') {
        return canSaveYaml(request)
          ? 'Type a new file on this host, which only you can read. A .yaml file gets the object as YAML, and any other file gets the stored bytes.'
          : 'Type a new file on this host. It gets the bytes that etcd stores, neither decoded nor decrypted, and only you can read it.';
      }
      return action === 'export'
        ? 'Type a new file on this host. It gets the stored values of one revision, secrets too, and only you can read it.'
        : 'Type a file on this host, from an export or from etcdctl get -w json. The plan shows what would change.';
  }
}

const shownMax = 300;

/** A pasted value may be a whole file. */
const showEnd = (text: string): string =>
  safeText(text.length > shownMax ? `…${text.slice(-shownMax).toWellFormed()}` : text);

export function keysFormView(form: KeysForm, width: number): DialogModel<ActionsState, ActionsEvent> {
  const { request, answers, field, progress, note, problem } = form;
  const title = [span(describeTitle(request))];
  if (progress !== undefined) {
    return { title, tone: 'plain', lines: [[span(`${progress} …`)]], bindings: [cancel] };
  }
  const problemRows = problem === undefined ? [] : paragraph(problem, width, 'warning');
  if (field === undefined) {
    return {
      title,
      tone: 'warning',
      lines: [...problemRows, [], [span('Nothing was done.', 'dim')]],
      bindings: [close],
    };
  }
  const fields = keysFields[request.action];
  const earlier = fields.slice(0, fields.indexOf(field));
  const last = writesOnlyFile(request) ? 'write' : 'plan';
  const lines = [
    ...earlier.flatMap((each) => labelledRows(labels[each], [showEnd(answers[each] ?? '')], width)),
    ...(note === undefined ? [] : paragraph(note, width)),
    ...paragraph(describeField(field, request), width),
  ];
  const enter = createEnterBinding(earlier.length + 1 < fields.length ? 'next' : last, 'accept the answer');
  return {
    ...fieldView(
      describeTitle(request),
      `${labels[field]}:`,
      { text: showEnd(form.text), problem },
      lines,
      width,
    ),
    bindings: [enter, cancel],
  };
}
