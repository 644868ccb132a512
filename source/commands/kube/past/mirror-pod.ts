import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { safeText } from '../../../base/text/safe-text.js';
import { manifestDirectory } from '../../../host/manifests/directory.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import { textAt } from '../../../kubernetes/codec/tree.js';
import { renderForCaller } from '../../../messages/caller.js';
import { onOtherHost } from '../../../messages/typed-command.js';

/** Says where the pod is defined, if it is a mirror pod. kubectl cannot change what the kubelet runs for it. */
export function describeMirrorPod({ value }: Pick<KeyValue, 'value'>): string | undefined {
  const stored = describeValue(value);
  if (
    stored.kind !== 'object' ||
    !textAt(stored.tree, 'metadata', 'annotations', 'kubernetes.io/config.mirror')
  ) {
    return undefined;
  }
  const node = textAt(stored.tree, 'spec', 'nodeName');
  const name = textAt(stored.tree, 'metadata', 'name').slice(0, -`-${node}`.length);
  return safeText(
    `This is a mirror pod, which kubectl cannot change: edit its manifest on ${node}, usually ${manifestDirectory}/${name}.yaml. If a change has broken the control plane, run ${renderForCaller(onOtherHost('repair'))} there`,
  );
}
