// The `kubectl` command that prints the shown object.

import { toBytes } from '../../base/bytes/byte-string.js';
import { kubectlLine } from '../../kubernetes/codec/kubectl.js';
import { isRegistryKey, registryKey } from '../../kubernetes/codec/registry-key.js';
import { step } from '../state/step.js';
import { currentFormat, shownContent, storedValue, type ValueState, type ValueStep } from './state.js';

/** Flags that make `kubectl` print the same text. By default it omits the managed fields. */
function outputFlags(state: ValueState): readonly string[] {
  const flags = ['-o', currentFormat(state) === 'json' ? 'json' : 'yaml'];
  return state.view.showsManagedFields ? [...flags, '--show-managed-fields'] : flags;
}

/** The `kubectl` command for the shown object, or the reason why there is none. */
export function kubectlCommand(state: ValueState): { readonly line: string } | string {
  const { key, past, moment } = state;
  const content = shownContent(state);
  const text = key === undefined ? '' : Buffer.from(toBytes(key)).toString();
  const value = storedValue(state);
  if (!isRegistryKey(text, value)) {
    return 'This key does not belong to Kubernetes.';
  }
  if (past !== undefined || moment !== undefined) {
    return 'kubectl shows only current objects, not past ones.';
  }
  if (content.kind !== 'present') {
    return 'No object is shown.';
  }
  const object = registryKey(text, value);
  const { kube } = content.nature;
  const type = kube?.kind === 'object' ? kube : undefined;
  const line = object && kubectlLine('get', object, type, outputFlags(state));
  return line === undefined
    ? 'This is internal data of the API server, which kubectl cannot show.'
    : { line };
}

/** Why there is no command to copy; undefined if there is one. */
export function explainNoKubectl(state: ValueState): string | undefined {
  const kubectl = kubectlCommand(state);
  return typeof kubectl === 'string' ? kubectl : undefined;
}

export function copyKubectl(state: ValueState): ValueStep {
  const kubectl = kubectlCommand(state);
  if (typeof kubectl === 'string') {
    return step(state);
  }
  const said = 'Copied the kubectl command. Some terminals block access to the clipboard.';
  return step(
    state,
    [],
    [
      { type: 'copy', text: kubectl.line },
      { type: 'notify', tone: 'ok', text: said },
    ],
  );
}
