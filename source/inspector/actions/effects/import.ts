import { readBoundedFile } from '../../../../node-core/shared/bounded-read.js';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { chooseByLease } from '../../../actions/keys/former-leases.js';
import { prepareImport } from '../../../actions/keys/import-plan.js';
import { type KeyFile, keyFileBytesMax, parseKeyFile } from '../../../actions/keys/key-file.js';
import type { KeysPorts } from '../../../actions/keys/read-keys.js';
import type { PlanCheck, PlanResult } from '../../../actions/plans/plan.js';
import { cautionCheck } from '../../../actions/plans/plan-checks.js';
import { formatCount } from '../../../base/text/quantities.js';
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
  const prepare = (puts: typeof file.puts) =>
    prepareImport(
      ports,
      { file: { ...file, puts }, name: path, dropsLeases: false, bypasses: false },
      contextName,
    );
  const chosen = await chooseByLease(ports, file.puts, { dropsLeases: false });
  if (chosen.leftOut === undefined) {
    return prepare(file.puts);
  }
  const reason = renderForCaller(chosen.leftOut);
  if (answers.leases === undefined) {
    return { type: 'keys-asked', field: 'leases', note: `These keys would be ${reason}.`, text: '' };
  }
  if (answers.leases.trim() === 'skip') {
    const planned = chosen.puts.length === 0 ? undefined : await prepare(chosen.puts);
    return planned === undefined || planned.kind === 'needless'
      ? { kind: 'needless', reason: `the file changes only keys that are ${reason}` }
      : addChecks(planned, chosen.checks);
  }
  const kept = new Set(chosen.puts);
  const others = file.puts.filter((put) => !kept.has(put));
  const { checks } = await chooseByLease(ports, others, { dropsLeases: true });
  const planned = await prepare(file.puts.map((put) => (kept.has(put) ? put : { ...put, lease: 0n })));
  const caution = cautionCheck(
    `written without a lease, and so permanently: ${formatCount(others.length, 'key')}`,
  );
  return addChecks(planned, [caution, ...checks]);
}

const addChecks = (planned: PlanResult, checks: readonly PlanCheck[]): PlanResult =>
  planned.kind === 'plan'
    ? { ...planned, plan: { ...planned.plan, checks: [...checks, ...planned.plan.checks] } }
    : planned;
