import { readBoundedFile } from '../../../../node-core/shared/bounded-read.js';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { chooseByLease } from '../../../actions/keys/former-leases.js';
import { findLeasedKeys, prepareImport } from '../../../actions/keys/import-plan.js';
import { type KeyFile, keyFileBytesMax, parseKeyFile } from '../../../actions/keys/key-file.js';
import { LargeFile } from '../../../actions/keys/large-file.js';
import type { KeysPorts } from '../../../actions/keys/read-keys.js';
import type { PlanCheck, PlanResult } from '../../../actions/plans/plan.js';
import { reasonOf } from '../../../etcd/snapshots/snapshot-file.js';
import { renderForCaller } from '../../../messages/caller.js';
import type { KeysForm } from '../keys-form.js';
import type { ActionsEvent } from '../state.js';

export async function readKeyFile(
  path: string,
  task: Pick<KeysPorts, 'signal' | 'onProgress'>,
): Promise<KeyFile> {
  try {
    const large = await LargeFile.open(path, keyFileBytesMax, task.signal);
    return await parseKeyFile(large ?? (await readBoundedFile(path, keyFileBytesMax, task.signal)), task);
  } catch (error) {
    throw new ExpectedError(`${path}: ${reasonOf(error)}`);
  }
}

/** Asks first about keys that cannot get their lease back, so that the plan is all that the operator wants. */
export async function planImport(
  ports: KeysPorts,
  path: string,
  { answers }: KeysForm,
  contextName: string,
): Promise<PlanResult | ActionsEvent> {
  const file = await readKeyFile(path, ports);
  const { puts, leftOut, ended, checks } = await chooseByLease(ports, file.keys, {
    drops: answers.leases?.trim() === 'write' ? 'ended' : 'none',
    findLeased: (some) => findLeasedKeys(ports, some),
  });
  if (ended !== undefined && answers.leases === undefined) {
    return { type: 'keys-asked', field: 'leases', note: `These keys would be ${ended}.`, text: '' };
  }
  // A plan that changes a lease says so, and needs the cluster's name typed.
  const request = {
    file: { ...file, keys: puts },
    name: path,
    drops: 'none',
    overwrites: true,
    bypasses: false,
  } as const;
  const planned = await prepareImport(ports, request, contextName);
  return leftOut !== undefined && (puts.length === 0 || planned.kind === 'needless')
    ? { kind: 'needless', reason: `the file changes only keys that are ${renderForCaller(leftOut)}` }
    : addChecks(planned, checks);
}

const addChecks = (planned: PlanResult, checks: readonly PlanCheck[]): PlanResult =>
  planned.kind === 'plan'
    ? { ...planned, plan: { ...planned.plan, checks: [...checks, ...planned.plan.checks] } }
    : planned;
