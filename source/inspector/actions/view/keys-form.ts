import { nameKey } from '../../../actions/keys/selection.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { DialogModel } from '../../components/pane-model.js';
import { labelledRows, paragraph } from '../../components/plan-rows.js';
import { noSnapshot } from '../choose.js';
import { type KeysField, type KeysForm, type KeysRequest, keysFields } from '../keys-form.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { cancel, close, createEnterBinding } from './bindings.js';

const labels: Readonly<Record<KeysField, string>> = {
  key: 'Key',
  value: 'Value',
  ttl: 'TTL',
  target: 'To',
  snapshot: 'Snapshot',
  file: 'File',
};

function describeTitle({ action, key, isPrefix }: KeysRequest): string {
  const subject = key === '' ? 'all keys' : `${isPrefix ? 'the prefix ' : ''}${nameKey(key)}`;
  const titles = {
    new: 'New key',
    copy: `Copy ${subject}`,
    rename: `Rename or move ${subject}`,
    delete: `Delete ${subject}`,
    export: `Export ${subject}`,
    import: 'Import keys',
  };
  return titles[action];
}

function describeField(field: KeysField, { action, isPrefix }: KeysRequest): string {
  switch (field) {
    case 'key':
      return 'Type the whole name of the key.';
    case 'value':
      return 'Type its value, as one line. Afterwards, e in the value pane opens it in your editor.';
    case 'ttl':
      return 'Type after which time the key is deleted, such as 60 (seconds), 10m or 2h. Without a time it stays.';
    case 'target':
      return isPrefix
        ? 'Type the prefix that the keys get in place of this one.'
        : 'Type the whole new name.';
    case 'snapshot':
      return `Type a file on this host to save a snapshot first, or ${noSnapshot} to save none.`;
    case 'file':
      return action === 'export'
        ? 'Type a new file on this host. It gets the stored values of one revision, secrets too, and only you can read it.'
        : 'Type a file on this host, from an export or from etcdctl get -w json. The plan shows what would change.';
  }
}

export function keysFormView(form: KeysForm, width: number): DialogModel<ActionsState, ActionsEvent> {
  const { request, answers, field, text, progress, note, problem } = form;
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
  const last = request.action === 'export' ? 'write' : 'plan';
  return {
    title,
    tone: problem === undefined ? 'plain' : 'warning',
    lines: [
      ...earlier.flatMap((each) => labelledRows(labels[each], [safeText(answers[each] ?? '')], width)),
      ...(note === undefined ? [] : paragraph(note, width)),
      ...paragraph(describeField(field, request), width),
      ...(problem === undefined ? [] : [[], ...problemRows]),
    ],
    prompt: { label: `${labels[field]}:`, text },
    bindings: [
      createEnterBinding(earlier.length + 1 < fields.length ? 'next' : last, 'take the answer'),
      cancel,
    ],
  };
}
