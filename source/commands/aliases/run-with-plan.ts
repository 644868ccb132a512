import { prepareRequest, type RequestDraft } from '../../actions/prepare/prepare-request.js';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { confirmAndRunPlan } from '../change/run-maintenance.js';
import { type Invocation, UsageError } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { formatFlag } from '../shared/output/format.js';
import { runAsEtcdctl } from './run-as-etcdctl.js';

/** Shows the plan on stderr, because stdout has etcdctl's output. A dry run has only the plan, and prints it as usual. */
export async function confirmAndRunDraft(
  client: EtcdClient,
  target: ConnectionTarget,
  draft: RequestDraft,
  invocation: Invocation,
): Promise<void> {
  const { io } = invocation;
  const ports = { client, signal: io.signal, nowMs: io.now, readHost: target.readHost };
  const planned = await prepareRequest(ports, draft, target.contextName);
  await confirmAndRunPlan(
    client,
    planned,
    target,
    invocation.flags.has('dry-run') ? invocation : toStderr(invocation),
  );
}

/** Returns an invocation whose output is text on stderr. */
export const toStderr = ({ flags, io, ...others }: Invocation): Invocation => ({
  ...others,
  flags: new Map([...flags].filter(([name]) => name !== formatFlag.name)),
  io: { ...io, stdout: io.stderr },
});

/** Runs a command of the drop-in as the step of a plan. Rejects with the command's own error. */
export function runWithPlan(
  name: string,
  describe: (client: EtcdClient) => Promise<Omit<RequestDraft, 'perform'>>,
  invocation: Invocation,
): Promise<number> {
  if (invocation.flags.get(formatFlag.name) === 'table') {
    throw new UsageError(`${name} has no table; leave out --write-out`);
  }
  return withClient(invocation, async (client, target) => {
    let running = Promise.resolve(0);
    const draft = await describe(client);
    const perform: RequestDraft['perform'] = () => {
      running = runAsEtcdctl(name, invocation, target);
      return running.then(
        (code) => ({
          outcome: code === 0 ? 'done' : 'failed',
          message: `${draft.title}: ${code === 0 ? 'ended' : 'failed'}`,
        }),
        (error: unknown) => ({ outcome: 'failed', message: safeText(explainError(error)) }),
      );
    };
    await confirmAndRunDraft(client, target, { ...draft, perform }, invocation).catch(
      async (error: unknown) => {
        await running;
        throw error;
      },
    );
    return running;
  });
}
