import { setTimeout as sleep } from 'node:timers/promises';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { openHost } from '../../../host/host-files.js';
import { type PodLogRequest, pollMs } from '../../../host/logs/follow/pod-follower.js';
import { describeFailure } from '../../../host/logs/log-file.js';
import { findRoot } from '../../../host/logs/pod-log.js';
import { type CommandIo, type Invocation, parseTextFlag, UsageError } from '../../shared/command.js';
import { parseCountFlag } from '../../shared/numbers.js';
import { explainNoContainer, explainNoPod } from './explain.js';
import { PodPrinter } from './pod-printer.js';

/** The logs of a pod need only the kubelet's files. The pods of a workload are read from etcd. */
export async function runLogs(invocation: Invocation, operands: readonly string[]): Promise<number> {
  const { flags, io } = invocation;
  const request = { ...parseRequest(invocation, operands), root: await findRoot(openHost(io.env)) };
  // Following waits for a container that has not started.
  const follows = flags.has('follow') && request.run === 'latest';
  try {
    if (request.pod.name.includes('/')) {
      await (await import('./workload.js')).printWorkload(invocation, request, follows);
    } else {
      await printPod(io, request, follows);
    }
    if (!follows) {
      io.signal.throwIfAborted();
    }
    return 0;
  } catch (error) {
    const isDenied = ['EACCES', 'EPERM'].includes(errorCode(error) ?? '');
    throw isDenied ? new ExpectedError(describeFailure(request.root, error)) : error;
  }
}

function parseRequest({ flags }: Invocation, operands: readonly string[]): Omit<PodLogRequest, 'root'> {
  const [word = '', container = parseTextFlag(flags, 'container'), ...others] = operands;
  if (others.length > 0 || (operands.length > 1 && flags.has('container'))) {
    throw new UsageError('name one pod, and at most one container: kube logs POD -c CONTAINER');
  }
  return {
    pod: {
      namespace: parseTextFlag(flags, 'namespace') ?? 'default',
      name: word.replace(/^(?:po|pods?)\//u, ''),
    },
    container,
    run: flags.has('previous') ? 'ended' : 'latest',
    tail: flags.has('tail') && flags.get('tail') !== '-1' ? parseCountFlag(flags, 'tail', 0) : undefined,
  };
}

async function printPod(io: CommandIo, request: PodLogRequest, follows: boolean): Promise<void> {
  const printer = new PodPrinter(io, request, false);
  const { follower } = printer;
  try {
    if (!(await printer.open())) {
      throw new ExpectedError(await explainNoPod(openHost(io.env), request, follows));
    }
    if (follower.containers.length === 0) {
      const reason = await explainNoContainer(openHost(io.env), request);
      if (!follows) {
        throw new ExpectedError(reason);
      }
      await printer.note(`${reason}; waiting`);
    }
    if (!follows) {
      return await printer.printToEnd();
    }
    let wasGone = false;
    while (!io.signal.aborted) {
      if (!(await printer.printBlock())) {
        if (follower.isGone && !wasGone) {
          await printer.note('the pod has left this host; waiting for a new pod of this name');
        }
        wasGone = follower.isGone;
        await sleep(pollMs, undefined, { signal: io.signal }).catch(() => undefined);
        await printer.refresh();
      }
    }
  } finally {
    await follower.close();
  }
}
