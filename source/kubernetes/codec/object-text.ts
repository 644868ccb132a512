import { safeText } from '../../base/text/safe-text.js';
import type { KubeObject } from './describe.js';
import { kubernetesVersions } from './facts.js';
import { yamlText } from './print-yaml.js';

/** Returns warnings for the reader of an object, one sentence each. */
export function describeProblems({
  apiVersion,
  objectKind,
  isKnownKind,
  problems,
}: KubeObject): readonly string[] {
  const unknown = `${apiVersion} ${objectKind} is not a kind of Kubernetes ${kubernetesVersions}: its fields are shown by number, and their types are guessed.`;
  return [
    ...(isKnownKind ? [] : [unknown]),
    ...problems.map((problem) => `The stored bytes are damaged: ${problem}.`),
  ].map((warning) => safeText(warning));
}

/**
 * Prints the object as `kubectl get -o yaml` does, below its warnings as comments.
 * @throws TooLargeError
 */
export function objectYaml(object: KubeObject): string {
  return `${describeProblems(object)
    .map((remark) => `# ${remark}\n`)
    .join('')}${yamlText(object.tree)}`;
}
