import { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { MaintenancePlan } from '../../actions/plans/plan.js';
import type { RunResult } from '../../actions/plans/run.js';
import type { Json } from '../../base/text/json-output.js';
import { createKeyViews } from '../read/get-printer.js';
import type { Invocation } from '../shared/command.js';
import { formatFlag, hasEtcdctlFormat } from '../shared/output/format.js';
import { writeExact } from '../shared/output/write.js';

/** Returns the output of `--prev-kv`: the keys that a run has replaced or deleted, as `get` prints them. */
export function viewPreviousKeys(
  plan: MaintenancePlan,
  { steps }: RunResult,
  invocation: Invocation,
): { json(): Json; masked(): KeyValue[]; printText(): Promise<void> } {
  const kvs = steps.flatMap((result, index) => {
    const step = plan.steps[index];
    return step?.kind === 'write' && step.before !== undefined && result.write?.kind === 'written'
      ? [KeyValue.create({ key: step.key, ...step.before })]
      : (result.keys?.deleted ?? []);
  });
  const views = createKeyViews(invocation);
  return {
    json: () => kvs.map(views.json),
    masked: () => kvs.map(views.masked),
    printText: async () => {
      if (invocation.flags.get(formatFlag.name) !== 'json' && !hasEtcdctlFormat(invocation.flags)) {
        await writeExact(invocation.io.stdout, Buffer.concat(kvs.flatMap(views.text)));
      }
    },
  };
}
