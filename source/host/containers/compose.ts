import { posix } from 'node:path';
import { type HostFiles, readText } from '../host-files.js';
import type { ComposeService } from './container.js';
import { textAt } from './records.js';

const prefix = 'com.docker.compose';

export const composeLabels = [
  'project',
  'service',
  'project.working_dir',
  'project.config_files',
  'project.environment_file',
].map((name) => `${prefix}.${name}`);

/** podman-compose and nerdctl set Docker's labels too. podman-compose and Compose v1 record relative paths. */
export function parseComposeLabels(labels: unknown): ComposeService | undefined {
  const [project = '', service = '', directory = '', files = '', environment = ''] = composeLabels.map(
    (name) => textAt(labels, name),
  );
  const locate = (file: string): string =>
    file.startsWith('/') || file === '-' ? file : posix.join(directory, file);
  const locateAll = (list: string) => (list === '' ? [] : list.split(',').map(locate));
  return project === '' || service === ''
    ? undefined
    : { project, service, directory, files: locateAll(files), environmentFiles: locateAll(environment) };
}

/** A variable, the caller's home directory, or a part of another file. */
const outsideValue = /\$[\w{]|[\s"'[]~[/:]|\b(?:include|extends)["']?\s*:/u;

/** No label records the variables of the shell, so only files without variables are sure to give the same mounts again. */
export async function readComposeFiles(host: HostFiles, service: ComposeService): Promise<ComposeService> {
  const texts = await Promise.all(
    service.files.map((file) => (file.startsWith('/') ? readText(host, file) : '')),
  );
  // `$$` is a literal dollar sign.
  const isLiteral = (text: string): boolean => !outsideValue.test(text.replaceAll(/^\s*#.*|\$\$/gmu, ''));
  return { ...service, isSelfContained: texts.every((text) => text !== '' && isLiteral(text)) };
}
