/** Reads the cluster for an action on keys, and returns its plan. An export has none, and is written at once. */

import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { parseTtl } from '../../../actions/edit/parse-ttl.js';
import { prepareWrite } from '../../../actions/edit/prepare-write.js';
import {
  describeSelection,
  type KeySet,
  nameKey,
  selectKey,
  selectMarked,
  selectPrefix,
} from '../../../actions/edit/selection.js';
import { countDeletion, manyKeys, planDeletion } from '../../../actions/keys/delete-plan.js';
import { exportKeys } from '../../../actions/keys/export-keys.js';
import type { KeysPorts } from '../../../actions/keys/read-keys.js';
import { prepareTransfer } from '../../../actions/keys/transfer-plan.js';
import { type PlanResult, refusePlan } from '../../../actions/plans/plan.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { byteSize, formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { writeUserFile } from '../../../etcd/files/user-file.js';
import { GapTally } from '../../../keyspace/history/log/gap-tally.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import { objectYaml } from '../../../kubernetes/codec/object-text.js';
import { renderForCaller } from '../../../messages/caller.js';
import { checkPlanned } from '../../effects/check-planned.js';
import { getSessionPast } from '../../effects/past.js';
import type { Services } from '../../effects/services.js';
import { resolveSnapshotPath, resolveUserPath } from '../../effects/user-path.js';
import { noSnapshot } from '../choose.js';
import { canSaveYaml, type KeysRequest, readKeyAnswer } from '../keys-form.js';
import type { ActionsEffect, ActionsEvent } from '../state.js';
import { planImport } from './import.js';
import { createKeysPorts } from './keys-ports.js';

type PlanKeys = Extract<ActionsEffect, { type: 'plan-keys' }>;

const progressPauseMs = 250;

/** @param signal ends the reading; no event follows then */
export async function planKeys(
  effect: PlanKeys,
  services: Services,
  signal: AbortSignal,
  dispatch: (event: ActionsEvent) => void,
): Promise<void> {
  let reportedMs = services.nowMs();
  const onProgress = (text: string): void => {
    if (services.nowMs() - reportedMs >= progressPauseMs) {
      reportedMs = services.nowMs();
      dispatch({ type: 'keys-progressed', text });
    }
  };
  try {
    const planned = await checkPlanned(async () => {
      const result = await perform(effect, { ...createKeysPorts(services), signal, onProgress }, services);
      return 'type' in result ? ({ kind: 'event', event: result } as const) : result;
    }, services);
    const event = planned.kind === 'event' ? planned.event : toEvent(planned, effect.form.request);
    signal.throwIfAborted();
    dispatch(event);
  } catch (error) {
    if (!signal.aborted) {
      dispatch({ type: 'keys-refused', problem: safeText(explainError(error)) });
    }
  }
}

function toEvent(planned: PlanResult, { action, key, isPrefix, marks }: KeysRequest): ActionsEvent {
  if (planned.kind === 'plan') {
    return { type: 'keys-planned', plan: planned.plan };
  }
  if (planned.kind === 'needless') {
    return { type: 'keys-finished', text: `Nothing to do: ${renderForCaller(planned.reason)}.` };
  }
  const forRow = isPrefix ? `:bypass-delete-prefix ${nameKey(key)}` : ':bypass-delete';
  const command = marks === undefined ? forRow : ':bypass-delete-marked';
  const bypass =
    action === 'delete'
      ? ` To delete anyway, type ${command}`
      : ' Only the command line can do this anyway, with --bypass-kubernetes.';
  return {
    type: 'keys-refused',
    problem: `${renderForCaller(planned.reason)}${planned.mayBypass === true ? bypass : ''}`,
  };
}

async function perform(
  effect: PlanKeys,
  ports: KeysPorts,
  services: Services,
): Promise<PlanResult | ActionsEvent> {
  const { environment } = services;
  const { form, contextName } = effect;
  const { action, key, isPrefix, revision = 0 } = form.request;
  const selection = isPrefix ? selectPrefix(key) : selectKey(key);
  const path = resolveUserPath(form.answers.file?.trim() ?? '', environment);
  switch (action) {
    case 'new':
      return planNewKey(effect, ports);
    case 'copy':
    case 'rename': {
      const change = action === 'copy' ? 'copy' : 'move';
      // The plan warns of each value that is replaced, and the operator has to read it to its end.
      const request = {
        change,
        source: selection,
        target: readKeyAnswer(form),
        overwrites: true,
        bypasses: false,
      } as const;
      return prepareTransfer(ports, request, contextName);
    }
    case 'delete':
      return planDelete(effect, ports, environment);
    case 'export': {
      const { message } = await exportKeys(ports, {
        selection: selectRequested(form.request),
        path,
        revision,
        overwrites: false,
      });
      return { type: 'keys-finished', text: message };
    }
    case 'save': {
      const { value: stored = new Uint8Array() } = form.request;
      const value = canSaveYaml(form.request) && /\.ya?ml$/iu.test(path) ? convertToYaml(stored) : stored;
      await writeUserFile(path, 'new', (file) => file.append(value));
      return { type: 'keys-finished', text: `Saved ${byteSize(value.length)} to ${safeText(path)}.` };
    }
    case 'import':
      return planImport(ports, path, form, contextName);
  }
}

function selectRequested({ key, isPrefix, marks }: KeysRequest): KeySet {
  return marks === undefined
    ? (isPrefix ? selectPrefix : selectKey)(key)
    : selectMarked(marks.map(({ path, isDirectory }) => (isDirectory ? selectPrefix : selectKey)(path)));
}

/** The reads continue in the WAL where etcd has compacted a revision. */
export function createUndoPorts(services: Services) {
  const gaps = new GapTally();
  const client = getSessionPast(services).createClient({ onGaps: (found) => gaps.add(found) });
  return { ...createKeysPorts(services, client), past: client.past, gaps };
}

function convertToYaml(stored: Uint8Array): Uint8Array {
  const object = describeValue(stored);
  if (object.kind !== 'object') {
    throw new ExpectedError('the object cannot be decoded; leave out .yaml to save its stored bytes');
  }
  return Buffer.from(objectYaml(object));
}

async function planNewKey({ form, contextName }: PlanKeys, ports: KeysPorts): Promise<PlanResult> {
  const key = readKeyAnswer(form);
  const { value = '', ttl = '' } = form.answers;
  const write = { key: toBytes(key), value: Buffer.from(value), ttlSeconds: parseTtl(ttl) };
  const planned = await prepareWrite(
    ports,
    { ...write, change: 'put', expected: 0, lease: 0n, bypasses: false },
    contextName,
  );
  return planned.kind === 'conflict'
    ? refusePlan(`${nameKey(key)} exists already. To edit it, press e in Value.`)
    : planned;
}

async function planDelete(
  { form, contextName }: PlanKeys,
  ports: KeysPorts,
  environment: Services['environment'],
): Promise<PlanResult | ActionsEvent> {
  const file = form.answers.snapshot?.trim();
  // Many keys are listed only after the question about the snapshot.
  const sampledMax = file === undefined ? manyKeys : undefined;
  const selection = selectRequested(form.request);
  const counted = await countDeletion(ports, selection, form.request.bypasses === true, sampledMax);
  if (counted.kind !== 'counted') {
    return counted;
  }
  if (file === undefined && counted.count >= manyKeys) {
    const note = `There are ${formatCount(counted.count, 'key')} ${describeSelection(counted.selection)}.`;
    return { type: 'keys-asked', field: 'snapshot', note, text: `before-${counted.revision}.db` };
  }
  const snapshotPath =
    file === undefined || file === noSnapshot ? undefined : resolveSnapshotPath(file, environment);
  const { hasUnselectedMarks = false } = form.request;
  return planDeletion(ports, counted, { snapshotPath, contextName, hasUnselectedMarks });
}
