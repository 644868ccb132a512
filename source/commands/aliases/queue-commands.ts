/** `lock` and `elect`, which wait in one queue with Go's clients. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { createKeys } from '../../actions/plans/effects/effect.js';
import { measureWrite } from '../../actions/plans/effects/write-volume.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { safeText } from '../../base/text/safe-text.js';
import { RegistryProbe } from '../../kubernetes/objects/registry-probe.js';
import { gateFlags } from '../change/run-maintenance.js';
import { ExitError } from '../etcdctl/exit-error.js';
import { type Command, type Invocation, UsageError } from '../shared/command.js';
import { parseCountFlag } from '../shared/numbers.js';
import { etcdctlFormatFlag } from '../shared/output/format.js';
import { writeWithoutWaiting } from '../shared/output/write.js';
import { describeEntry, runAsEtcdctl } from './run-as-etcdctl.js';
import { runWithPlan } from './run-with-plan.js';

const sharedFlags = [...gateFlags.filter(({ type }) => type === 'boolean'), etcdctlFormatFlag];
const [lock, elect] = [describeEntry('lock'), describeEntry('elect')];

export const lockCommand: Command = {
  ...lock,
  isOpenEnded: () => true,
  flags: [...lock.flags, ...sharedFlags],
  exitCodes: [
    { code: 0, meaning: 'the lock was released; with COMMAND, etcdscope exits with the code of COMMAND' },
    {
      code: 1,
      meaning:
        'an error, or the lock was lost; COMMAND and its children then get SIGTERM, and SIGKILL after 5 s',
    },
  ],
  examples: { 'etcdscope lock /locks/backup --yes -- echo mine': 'run a command while holding the lock' },
  run: async (invocation) => {
    const [, program] = invocation.operands;
    const ttl = parseCountFlag(invocation.flags, 'ttl', 10, 1);
    const until = program === undefined ? 'this command is stopped' : `${safeText(program)} has ended`;
    const happens = `The command waits for the lock, and holds it until ${until}.`;
    return joinQueue('lock', 'Lock', happens, ttl, invocation).catch((error: unknown) => {
      if (error instanceof ExitError && !invocation.io.signal.aborted) {
        writeWithoutWaiting(invocation.io.stderr, `etcdscope: ${safeText(error.message)}\n`);
        return error.exitCode;
      }
      throw error;
    });
  },
};

export const electCommand: Command = {
  ...elect,
  isOpenEnded: () => true,
  flags: [...elect.flags, ...sharedFlags],
  examples: {
    'etcdscope elect /election/app host-1 --dry-run': 'show the plan of a campaign',
    'etcdscope elect /election/app --listen': 'print each new leader, without changing anything',
  },
  run: (invocation) => {
    const isListening = invocation.flags.has('listen');
    if (isListening === invocation.operands.length > 1) {
      throw new UsageError('give either a proposal, to campaign, or --listen, to observe');
    }
    const happens =
      'The command waits for its turn, and leads until it is stopped. No other client leads meanwhile.';
    return isListening
      ? runAsEtcdctl('elect', invocation)
      : joinQueue('elect', 'Campaign in', happens, 60, invocation);
  },
};

function joinQueue(
  action: 'lock' | 'elect',
  verb: string,
  happens: string,
  ttl: number,
  invocation: Invocation,
) {
  const [name = '', proposal = ''] = invocation.operands;
  const { signal } = invocation.io;
  return runWithPlan(
    action,
    async ({ kv }) => {
      const probe = new RegistryProbe({ range: (request) => kv.range(request, { signal }) });
      if (await probe.isKept(fromBytes(Buffer.from(`${name}/0`)), undefined)) {
        throw new ExpectedError(`Kubernetes manages the keys below ${safeText(name)}/: choose another name`);
      }
      return {
        action,
        title: `${verb} ${safeText(name)}`,
        happens: [`A key with a lease of ${ttl} s is written below ${safeText(name)}/.`, happens],
        undo: `The key is deleted at the end, or within ${ttl} s if etcdscope is killed.`,
        effects: [
          createKeys(measureWrite(Buffer.from(name), action === 'elect' ? Buffer.byteLength(proposal) : 0)),
        ],
      };
    },
    invocation,
  );
}
