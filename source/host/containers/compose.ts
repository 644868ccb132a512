import { posix } from 'node:path';
import type { ComposeService } from './container.js';
import { textAt } from './records.js';

const prefix = 'com.docker.compose';

export const composeLabels = ['project', 'service', 'project.working_dir', 'project.config_files'].map(
  (name) => `${prefix}.${name}`,
);

/** podman-compose and nerdctl set Docker's labels too. podman-compose and Compose v1 record relative paths. */
export function parseComposeLabels(labels: unknown): ComposeService | undefined {
  const [project = '', service = '', directory = '', files = ''] = composeLabels.map((name) =>
    textAt(labels, name),
  );
  const locate = (file: string): string =>
    file.startsWith('/') || file === '-' ? file : posix.join(directory, file);
  return project === '' || service === ''
    ? undefined
    : { project, service, files: files === '' ? [] : files.split(',').map(locate) };
}
