import { basename } from 'node:path';
import { type HostPath, mapDirectories } from './host-path.js';
import type { Variables } from './shell-words.js';

/** The options of a `docker run` that decide what the program in the container sees. */
export interface ContainerRun {
  readonly variables: Variables;
  /** `--env-file` */
  readonly environmentFiles: readonly string[];
  readonly hostPath: HostPath;
  readonly hasHostNetwork: boolean;
  /** Lists the values of an option that has these names. */
  findValues(...names: readonly string[]): readonly string[];
}

export function isContainerRun(command: readonly string[]): boolean {
  return /^(docker|podman|nerdctl)$/u.test(basename(command[0] ?? ''));
}

/** Parses the options of a `docker run`, wherever they stand in the command. */
export function parseContainerRun(command: readonly string[]): ContainerRun {
  const findValues = (...names: readonly string[]): readonly string[] =>
    command.flatMap((argument, index) => {
      const [name = '', ...value] = argument.split('=');
      if (!names.includes(name)) {
        return [];
      }
      return value.length > 0 ? [value.join('=')] : (command[index + 1] ?? []);
    });
  const variables = findValues('-e', '--env').flatMap((text) => {
    const [name = '', ...value] = text.split('=');
    return value.length > 0 ? [[name, value.join('=')] as const] : [];
  });
  const volumes = findValues('-v', '--volume').flatMap((text) => {
    const [outside, inside] = text.split(':');
    return outside === undefined || inside === undefined ? [] : [{ inside, outside }];
  });
  return {
    variables: new Map(variables),
    environmentFiles: findValues('--env-file'),
    hostPath: mapDirectories(volumes),
    hasHostNetwork: findValues('--net', '--network').includes('host'),
    findValues,
  };
}

/**
 * Returns true for a program's own image, such as `quay.io/coreos/etcd:v3.5`, which runs the program by
 * default.
 */
export function isImageOf(program: string, image: string): boolean {
  return basename(image.replace(/@.*$/u, '')).replace(/:.*$/u, '') === program;
}
