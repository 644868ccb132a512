import { stat } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { findLockHolder } from '../../../node-core/shared/file-lock.js';
import { addPlanAgain, type PlanDraft, type PlanResult } from '../../actions/plans/plan.js';
import { failCheck, passCheck } from '../../actions/plans/plan-checks.js';
import { byteSize } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { localConnection } from '../../etcd/connect/options.js';
import { databasePathOf, defragmentDatabase } from '../../etcd/snapshots/defragment-database.js';
import { reasonOf } from '../../etcd/snapshots/snapshot-file.js';
import type { Invocation } from '../shared/command.js';
import { unconnectedFlags } from '../shared/command-flags.js';
import { openClient } from '../shared/connection.js';
import { withProgress } from '../shared/progress.js';
import { toReadableError } from '../snapshot/open-snapshot.js';
import { confirmAndRunPlan } from './run-maintenance.js';

/** `defrag --data-dir`: etcdutl's defragmentation of a stopped member, with a plan. */
export async function defragFile(directory: string, invocation: Invocation): Promise<number> {
  const path = resolve(databasePathOf(directory));
  const planAgain = () => planDefragFile(directory, invocation);
  const planned = addPlanAgain(await planAgain(), planAgain);
  // A run needs a client. This client has no endpoint that anything listens on, and the step sends no request.
  const client = await openClient({ ...localConnection(path), socketPath: path });
  return confirmAndRunPlan(
    client,
    planned,
    { commandFlags: unconnectedFlags(invocation.io.env) },
    invocation,
  ).finally(() => client.close());
}

async function planDefragFile(directory: string, invocation: Invocation): Promise<PlanResult<PlanDraft>> {
  const path = resolve(databasePathOf(directory));
  const name = safeText(path);
  const { size } = await stat(path).catch((error: unknown) => {
    throw new ExpectedError(`${name} cannot be read: ${reasonOf(error)}; name the data directory of an etcd`);
  });
  const holder = findLockHolder(path);
  const perform = async () => {
    const { before, after } = await withProgress(invocation.io, (task) =>
      defragmentDatabase(directory, task),
    ).catch((error: unknown) => Promise.reject(toReadableError(error, path)));
    return { outcome: 'done', message: `${name}: ${byteSize(before)} → ${byteSize(after)}` } as const;
  };
  const plan: PlanDraft = {
    action: 'defragment-file',
    title: `Defragment ${name}`,
    happens: [
      `A copy without free pages is written next to it, which needs up to ${byteSize(size)} of free space.`,
      'The copy is compared with the database, and then replaces it in one step.',
    ],
    sameAs: [{ program: 'host', words: ['etcdutl', 'defrag', `--data-dir=${directory}`] }],
    checks: [
      holder === undefined
        ? passCheck('no process is known to hold the database')
        : failCheck(`process ${holder} holds the database: stop that etcd, or leave out --data-dir`),
    ],
    undo: 'Nothing to undo: no key and no history is lost.',
    confirmation: safeText(basename(resolve(directory))) || 'defrag',
    clusterId: 0n,
    evidence: undefined,
    steps: [{ kind: 'request', action: 'defragment-file', effects: [{ kind: 'changes-host' }], perform }],
  };
  return { kind: 'plan', plan };
}
