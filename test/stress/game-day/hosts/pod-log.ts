/** The log files of a static pod's container, as the kubelet names them and containerd writes them. */

import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import type { Host } from './host.js';
import type { Manifest } from './static-pod.js';

/** containerd's `max_container_log_line_size`. */
const longestLine = 16_384;

/** Begins the file of the next run. Returns the function that adds a line of output. */
export function openPodLog(
  host: Host,
  { path, text, pod }: Manifest,
): (line: string, stream: string) => void {
  // The uid of a static pod is a hash of its manifest and the file's name.
  const uid = createHash('md5').update(path).update(text).digest('hex');
  const { name: container } = pod.metadata;
  const directory = host.locate(`/var/log/pods/kube-system_${container}-${host.name}_${uid}/${container}`);
  mkdirSync(directory, { recursive: true });
  const restarts = Math.max(-1, ...readdirSync(directory).map((name) => Number.parseInt(name, 10))) + 1;
  // The kubelet keeps one dead container, and removes the logs of the others.
  rmSync(`${directory}/${restarts - 2}.log`, { force: true });
  const append = (content: string) =>
    appendFileSync(`${directory}/${restarts}.log`, content, { mode: 0o640 });
  append('');
  return (line, stream) => {
    const time = new Date().toISOString().replace('Z', '000001Z');
    for (let start = 0; start < Math.max(1, line.length); start += longestLine) {
      const end = start + longestLine;
      append(`${time} ${stream} ${end < line.length ? 'P' : 'F'} ${line.slice(start, end)}\n`);
    }
  };
}
