/** `kube logs` reads only the kubelet's files, so it needs neither the API server nor etcd. */

import { setTimeout as sleep } from 'node:timers/promises';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { formatForRoot, hostCommand } from '../../etcd/distributions/typed-command.js';
import { type HostFiles, openHost } from '../../host/host-files.js';
import { listRunFiles, unlessGone } from '../../host/logs/follow/container-follower.js';
import {
  listContainers,
  PodFollower,
  type PodLine,
  type PodLogRequest,
  pollMs,
  safeLogText,
} from '../../host/logs/follow/pod-follower.js';
import { describeFailure } from '../../host/logs/log-file.js';
import { findPodDirectory, findRoot, listLoggedPods } from '../../host/logs/pod-log.js';
import { type CommandIo, type Invocation, UsageError } from '../shared/command.js';
import { parseCountFlag } from '../shared/numbers.js';
import { linesText, write } from '../shared/output/write.js';
import { parseTextFlag } from '../shared/text-flag.js';

const latestInsteadNote =
  'printing the latest run: the kubelet has removed the run before it, as it does in a CrashLoopBackOff';

export async function runLogs(invocation: Invocation, operands: readonly string[]): Promise<number> {
  const { flags, io } = invocation;
  const open = (): HostFiles => openHost(io.env);
  const request = { ...parseRequest(invocation, operands), root: await findRoot(open()) };
  const follower = new PodFollower(open, request);
  // Following waits for a container that has not started.
  const follows = flags.has('follow') && request.run === 'latest';
  try {
    if (!(await follower.open())) {
      throw new ExpectedError(await explainNoPod(open(), request, follows));
    }
    if (follower.containers.length === 0) {
      const reason = await explainNoContainer(open(), request);
      if (!follows) {
        throw new ExpectedError(reason);
      }
      await write(io.stderr, `etcdscope: ${reason}; waiting\n`);
    }
    if (follower.isLatestInstead) {
      await write(io.stderr, `etcdscope: ${latestInsteadNote}\n`);
    }
    if (request.tail === undefined) {
      await noteCompressed(open(), follower, io);
    }
    await printLines(follower, follows, io);
    return 0;
  } catch (error) {
    const isDenied = ['EACCES', 'EPERM'].includes(errorCode(error) ?? '');
    throw isDenied ? new ExpectedError(describeFailure(request.root, error)) : error;
  } finally {
    await follower.close();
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

/** Like kubectl, this command does not read the files that the kubelet has compressed. */
async function noteCompressed(
  host: HostFiles,
  { directory, containers }: PodFollower,
  io: CommandIo,
): Promise<void> {
  for (const path of containers.map((name) => `${directory}/${name}`)) {
    if ((await unlessGone(host.list(path)))?.some((name) => name.endsWith('.gz'))) {
      await write(
        io.stderr,
        `etcdscope: older lines are compressed, and are not printed: ${safeText(path)}/*.gz\n`,
      );
    }
  }
}

async function printLines(follower: PodFollower, follows: boolean, io: CommandIo): Promise<void> {
  const print = async (lines: readonly PodLine[]): Promise<void> => {
    const hasPrefix = follower.containers.length > 1;
    const format = ({ container, text }: PodLine): string =>
      safeLogText(hasPrefix && container !== '' ? `[${container}] ${text}` : text);
    await write(io.stdout, linesText(lines.filter(({ isRemark }) => !isRemark).map(format)));
    const remarks = lines.filter(({ isRemark }) => isRemark).map((line) => `etcdscope: ${format(line)}`);
    await write(io.stderr, linesText(remarks));
  };
  let wasGone = false;
  while (!io.signal.aborted) {
    const lines = await follower.read();
    if (lines !== undefined) {
      await print(lines);
    } else if (follows) {
      if (follower.isGone && !wasGone) {
        await write(io.stderr, 'etcdscope: the pod has left this host; waiting for a new pod of this name\n');
      }
      wasGone = follower.isGone;
      await sleep(pollMs, undefined, { signal: io.signal }).catch(() => undefined);
      await print(await follower.refresh());
    } else {
      return print(follower.flush());
    }
  }
  if (!follows) {
    io.signal.throwIfAborted();
  }
}

const suggestionsMax = 12;

/** Without an API server nothing else lists the pods of this host, so the error does. */
async function explainNoPod(host: HostFiles, request: PodLogRequest, follows: boolean): Promise<string> {
  const { root, pod, container, run, tail } = request;
  const part = pod.name.split('/').at(-1) ?? '';
  const similar = (await listLoggedPods(host, root)).filter(({ name }) => name.includes(part));
  const names = [...new Set(similar.map(({ namespace, name }) => safeText(`  ${name} -n ${namespace}`)))];
  const more =
    names.length > suggestionsMax ? [`  and ${names.length - suggestionsMax} more in ${root}`] : [];
  const here = names.length === 0 ? [] : ['pods on this host:', ...names.slice(0, suggestionsMax), ...more];
  if (pod.name === '') {
    throw new UsageError(['name a pod: kube logs POD -n NAMESPACE', ...here].join('\n'));
  }
  const kubectl = hostCommand(
    ...['kubectl', '-n', pod.namespace, 'logs', pod.name],
    ...(container === undefined ? [] : ['-c', container]),
    ...(follows ? ['-f'] : []),
    ...(run === 'ended' ? ['--previous'] : []),
    ...(tail === undefined ? [] : [`--tail=${tail}`]),
  );
  const problem = pod.name.includes('/')
    ? 'kube logs takes only pods; for a workload, use:'
    : `this host has no logs of pod ${safeText(`${pod.namespace}/${pod.name}`)}; if it runs on another node, use:`;
  return [problem, `  ${formatForRoot(kubectl)}`, ...here].join('\n');
}

async function explainNoContainer(
  host: HostFiles,
  { root, pod, container, run }: PodLogRequest,
): Promise<string> {
  const directory = await findPodDirectory(host, root, pod);
  const names = directory === undefined ? [] : await listContainers(host, directory);
  if (container !== undefined && names.length > 0 && !names.includes(container)) {
    return safeText(`the pod has no log of a container ${container}, only of ${names.join(', ')}`);
  }
  const wanted = names.filter((name) => name === (container ?? name));
  const runs = await Promise.all(wanted.map((name) => listRunFiles(host, `${directory}/${name}`)));
  return run === 'ended' && runs.flat().length > 0
    ? 'the container has not restarted, so it has no previous run: leave out --previous'
    : 'the pod has no log files: no container has started, or the kubelet has removed them';
}
