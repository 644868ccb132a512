import { readBoundedFile } from '../../../../node-core/shared/bounded-read.js';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { chooseByLease } from '../../../actions/keys/former-leases.js';
import { findLeasedKeys, prepareImport } from '../../../actions/keys/import-plan.js';
import { type KeyFile, keyFileBytesMax, parseKeyFile } from '../../../actions/keys/key-file.js';
import type { KeysPorts } from '../../../actions/keys/read-keys.js';
import type { PlanCheck, PlanResult } from '../../../actions/plans/plan.js';
import { reasonOf } from '../../../etcd/snapshots/snapshot-file.js';
import { renderForCaller } from '../../../messages/caller.js';
import type { KeysForm } from '../keys-form.js';
import type { ActionsEvent } from '../state.js';

export const readKeyFile = (path: string, signal: AbortSignal | undefined): Promise<KeyFile> =>
  readBoundedFile(path, keyFileBytesMax, signal)
    .then(parseKeyFile)
    .catch((error: unknown) => {
      throw new ExpectedError(`${path}: ${reasonOf(error)}`);
    });

/** Asks first about keys that cannot get their lease back, so that the plan is all that the operator wants. */
export async function planImport(
  ports: KeysPorts,
  path: string,
  { answers }: KeysForm,
  contextName: string,
): Promise<PlanResult | ActionsEvent> {
  const file = await readKeyFile(path, ports.signal);
  const { puts, leftOut, ended, checks } = await chooseByLease(ports, file.puts, {
    drops: answers.leases?.trim() === 'write' ? 'ended' : 'none',
    findLeased: (some) => findLeasedKeys(ports, some),
  });
  if (ended !== undefined && answers.leases === undefined) {
    return { type: 'keys-asked', field: 'leases', note: `These keys would be ${ended}.`, text: '' };
  }
  // A plan that changes a lease says so, and needs the cluster's name typed.
  const request = {
    file: { ...file, puts },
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
