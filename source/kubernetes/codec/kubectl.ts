import { shellWord } from '../../../node-core/shared/shell-word.js';
import { invisible } from '../../base/text/safe-text.js';
import type { KubeObject } from './describe.js';
import { kubectlKind } from './kind-path.js';
import { isInternalDirectory } from './registry-children.js';
import type { RegistryKey } from './registry-key.js';

export type KubectlVerb = 'get' | 'edit' | 'patch' | 'delete';

/**
 * True for names that no API server accepts. They would be read as a flag, or control the terminal into which
 * they are pasted.
 */
function isUnsafeName(name: string): boolean {
  return name === '' || name.startsWith('-') || invisible.test(name);
}

export type ObjectType = Pick<KubeObject, 'apiVersion' | 'objectKind'>;

/**
 * Returns kubectl's name for the kind. It comes from the object if that is known, because the path can have
 * another name.
 */
function resourceWord({ resource }: RegistryKey, object: ObjectType | undefined): string {
  const isBuiltIn = !resource.includes('.');
  return object !== undefined && isBuiltIn ? kubectlKind(object.apiVersion, object.objectKind) : resource;
}

/**
 * Returns the command that does the same through the API server, such as `kubectl -n default edit pod web-1`.
 * Undefined when there is none.
 */
export function kubectlLine(
  verb: KubectlVerb,
  key: RegistryKey,
  object: ObjectType | undefined,
  flags: readonly string[] = [],
): string | undefined {
  const resource = resourceWord(key, object);
  const names = [resource, key.name, ...(key.namespace === undefined ? [] : [key.namespace])];
  if (isInternalDirectory(key.resource) || names.some(isUnsafeName)) {
    return undefined;
  }
  const namespace = key.namespace === undefined ? [] : ['-n', shellWord(key.namespace)];
  return ['kubectl', ...namespace, verb, shellWord(resource), shellWord(key.name), ...flags].join(' ');
}
