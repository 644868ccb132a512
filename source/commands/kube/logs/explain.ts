/** Says why this host has no logs, and what to run instead. */

import { safeText } from '../../../base/text/safe-text.js';
import type { HostFiles } from '../../../host/host-files.js';
import { listRunFiles } from '../../../host/logs/follow/container-follower.js';
import { listContainers, type PodLogRequest } from '../../../host/logs/follow/pod-follower.js';
import { findPodDirectory, listLoggedPods } from '../../../host/logs/pod-log.js';
import { formatForRoot } from '../../../messages/command-text.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { UsageError } from '../../shared/command.js';

const suggestionsMax = 12;

/** Without an API server nothing else lists the pods of this host, so an error does. */
export async function listSimilarPods(
  host: HostFiles,
  { root, pod }: PodLogRequest,
): Promise<readonly string[]> {
  const part = pod.name.split('/').at(-1) ?? '';
  const similar = (await listLoggedPods(host, root)).filter(({ name }) => name.includes(part));
  const names = [...new Set(similar.map(({ namespace, name }) => safeText(`  ${name} -n ${namespace}`)))];
  const more =
    names.length > suggestionsMax ? [`  and ${names.length - suggestionsMax} more in ${root}`] : [];
  return names.length === 0 ? [] : ['pods on this host:', ...names.slice(0, suggestionsMax), ...more];
}

/** Returns the same request for kubectl, as an indented line. */
export function formatKubectl({ pod, container, run, tail }: PodLogRequest, follows: boolean): string {
  const command = hostCommand(
    ...['kubectl', '-n', pod.namespace, 'logs', pod.name],
    ...(container === undefined ? [] : ['-c', container]),
    ...(follows ? ['-f'] : []),
    ...(run === 'ended' ? ['--previous'] : []),
    ...(tail === undefined ? [] : [`--tail=${tail}`]),
  );
  return `  ${formatForRoot(command)}`;
}

export async function explainNoPod(
  host: HostFiles,
  request: PodLogRequest,
  follows: boolean,
): Promise<string> {
  const { namespace, name } = request.pod;
  const here = await listSimilarPods(host, request);
  if (name === '') {
    throw new UsageError(['name a pod: kube logs POD -n NAMESPACE', ...here].join('\n'));
  }
  const problem = `this host has no logs of pod ${safeText(`${namespace}/${name}`)}; if it runs on another node, use:`;
  return [problem, formatKubectl(request, follows), ...here].join('\n');
}

export async function explainNoContainer(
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
