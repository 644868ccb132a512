import {
  datascaleKeys,
  datascaleMaxMs,
  describeLoadEffects,
  type LoadName,
  measureLoad,
} from '../../actions/plans/load/load-size.js';
import { keysLastMs } from '../../actions/plans/load/test-leases.js';
import { byteSize, formatAge, formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { runWithPlan } from '../aliases/run-with-plan.js';
import { type Invocation, parseTextFlag } from '../shared/command.js';

/** Runs etcdctl's test of memory use, if the quota has room for it. */
export function runDatascale(load: LoadName, invocation: Invocation): Promise<number> {
  const prefix = parseTextFlag(invocation.flags, 'prefix') ?? '/etcdscope-check-datascale/';
  const flags = new Map([...invocation.flags].filter(([name]) => !name.startsWith('auto-'))).set(
    'prefix',
    prefix,
  );
  const bytes = measureLoad(datascaleKeys[load]).storedBytes;
  return runWithPlan(
    'check',
    async () => ({
      action: 'check-datascale',
      title: `Memory test ${load}`,
      happens: [
        `Writes ${formatCount(datascaleKeys[load], 'key')} of 1 kB below ${safeText(prefix)}, reads the memory of the first endpoint, then removes them.`,
        'The keys have leases, which take memory too. So the result is higher than etcdctl reports.',
        `Other clients wait longer meanwhile. Each database keeps about ${byteSize(bytes)} of history until the next compaction.`,
      ],
      undo: `These keys are removed, and no others. If etcdscope is killed, they expire within ${formatAge(keysLastMs(datascaleMaxMs(load)))}.`,
      effects: describeLoadEffects(datascaleKeys[load]),
    }),
    { ...invocation, flags },
  );
}
