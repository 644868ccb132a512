// Effects of a change: opens the editor, reads the value to restore, and plans the write.

import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { prepareWrite } from '../../../actions/edit/prepare-write.js';
import { findWriteLimit } from '../../../actions/edit/write-limit.js';
import { refuseWrite, type WriteRequest } from '../../../actions/edit/write-plan.js';
import { checkStillDeleted } from '../../../actions/keys/check-deleted.js';
import { chooseByLease } from '../../../actions/keys/former-leases.js';
import { readAuditLog } from '../../../actions/plans/audit-file.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { layOutJson } from '../../../base/text/one-line-json.js';
import { plainText } from '../../../base/text/plain-text.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { StoredValue } from '../../../keyspace/values/content.js';
import { renderForCaller } from '../../../messages/caller.js';
import { createKeysCommand } from '../../../messages/typed-command.js';
import { checkPlanned } from '../../effects/check-planned.js';
import { findAuditLog } from '../../effects/find-audit-log.js';
import { getSessionPast } from '../../effects/past.js';
import type { Services } from '../../effects/services.js';
import type { EditEffect, EditEvent, Edited } from '../edit-state.js';
import { editText } from './editor.js';

type Dispatch = (event: EditEvent) => void;

export async function runEditEffect(
  effect: EditEffect,
  services: Services,
  dispatch: Dispatch,
): Promise<void> {
  switch (effect.type) {
    case 'open-editor': {
      const { findBrokenSyntax } = await import('../../../actions/edit/syntax.js');
      const { describeRepeat } = await import('../../../actions/edit/repeated-fields.js');
      const edited = await editValue(effect, services);
      const text = Buffer.from(edited.kind === 'text' ? edited.text : effect.text).toString();
      const problem =
        findBrokenSyntax(plainText(effect.base) ?? '', text) ??
        (effect.givenRepeats && describeRepeat(text, effect.givenRepeats));
      dispatch({ type: 'edited', edited, problem });
      return;
    }
    case 'merge-values': {
      const { mergeValues } = await import('../../../actions/edit/merge-values.js');
      const { conflict } = effect;
      const merged = mergeValues(conflict.draft.base, conflict.draft.request.value, conflict.theirs?.value);
      dispatch({ type: 'values-merged', conflict: { ...conflict, merged } });
      return;
    }
    case 'plan-write': {
      const { request, contextName } = effect;
      dispatch({
        type: 'write-planned',
        request,
        planned: await checkPlanned(() => prepareWrite(services, request, contextName), services),
      });
      return;
    }
    case 'plan-undo':
      return planUndo(effect, services, dispatch);
  }
}

async function editValue(
  { key, text, base }: Extract<EditEffect, { type: 'open-editor' }>,
  services: Services,
): Promise<Edited> {
  const limit = await findWriteLimit(services.client, toBytes(key));
  if (limit !== undefined) {
    return { kind: 'failed', reason: limit };
  }
  const ofText = layOutJson(plainText(text) ?? '');
  // A text that an earlier edit has broken is still laid out, and returns to one line once it is valid.
  const laidOut = ofText ?? layOutJson(plainText(base) ?? '');
  if (laidOut === undefined) {
    return editText(text, suffixOf(text), services);
  }
  const changed = await editText(ofText === undefined ? text : Buffer.from(ofText.text), '.json', services);
  // The editor may have saved another encoding. Its bytes stay as they are, and the plan names the change.
  if (changed.kind !== 'text' || plainText(changed.text) === undefined) {
    return changed;
  }
  const restored = Buffer.from(laidOut.restore(Buffer.from(changed.text).toString()));
  return Buffer.compare(restored, text) === 0 ? { kind: 'unchanged' } : { kind: 'text', text: restored };
}

const isOpeningBracket = (byte: number | undefined): boolean => byte === 0x7b || byte === 0x5b;

function suffixOf(text: Uint8Array): string {
  return isOpeningBracket(text.find((byte) => byte > 0x20)) ? '.json' : '.txt';
}

type UndoEffect = Extract<EditEffect, { type: 'plan-undo' }>;

type Prior = Pick<StoredValue, 'value' | 'lease'>;

/** Undefined if the key did not exist. */
async function readPrior({ key, target }: UndoEffect, services: Services): Promise<Prior | undefined> {
  if (target.kind === 'value') {
    return target.stored;
  }
  const { kvs } = await getSessionPast(services)
    .createClient()
    .kv.range({ key: toBytes(key), revision: target.revision }, { signal: services.signal });
  return kvs[0];
}

async function planUndo(effect: UndoEffect, services: Services, dispatch: Dispatch): Promise<void> {
  try {
    const request = await buildUndoRequest(effect, await readPrior(effect, services), services);
    const planned = await checkPlanned(async () => {
      const { key, target, contextName } = effect;
      const write = await prepareWrite(services, request, contextName);
      const { past } = getSessionPast(services).createClient();
      const ports = { ...services, past, readAuditLog: () => readAuditLog(findAuditLog(services)) };
      return checkStillDeleted(
        ports,
        write,
        key,
        target.kind === 'revision' ? target.revision + 1 : undefined,
      );
    }, services);
    dispatch({ type: 'write-planned', request, planned });
  } catch (error) {
    const reason = `The earlier value cannot be restored: ${explainError(error)}`;
    dispatch({ type: 'write-planned', request: undefined, planned: refuseWrite(safeText(reason)) });
  }
}

async function buildUndoRequest(
  { key, expected, formerLease, bypasses, target }: UndoEffect,
  prior: Prior | undefined,
  services: Services,
): Promise<WriteRequest> {
  const from = target.kind === 'value' ? target.stored.modRevision : target.revision;
  const shared = {
    change: 'restore',
    key: toBytes(key),
    expected,
    formerLease,
    bypasses,
    restoredRevision: from,
  } as const;
  if (prior === undefined) {
    const remarks = [`The key did not exist at rev ${formatNumber(from)}.`];
    return { ...shared, value: undefined, lease: 'keep', remarks };
  }
  const was = `This restores the value of rev ${formatNumber(from)}, ${formatCount(prior.value.length, 'byte')}.`;
  if (expected !== 0 || prior.lease === 0n) {
    return { ...shared, value: prior.value, lease: 'keep', remarks: [was] };
  }
  const override = createKeysCommand('undelete', [key], '--drop-ended-leases');
  const { leftOut } = await chooseByLease(services, [{ ...prior, key }], { drops: 'none', override });
  if (leftOut !== undefined) {
    throw new ExpectedError(renderForCaller(leftOut));
  }
  return { ...shared, value: prior.value, lease: prior.lease, remarks: [was] };
}
