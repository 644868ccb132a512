/** Says how to correct a changed file in place. */

import { posix } from 'node:path';
import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import { restartKubeletCommand } from '../../../etcd/distributions/steps/pods.js';
import { message } from '../../../messages/message.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { FileFault, ManifestChange, MissingLines } from '../../evidence/changes/evidence.js';
import type { Advice, Correction } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';

/** Undefined if nothing shows how to keep the edit. */
export function findCorrection({ editFault: fault, path }: ManifestChange): Correction | undefined {
  switch (fault?.kind) {
    case undefined:
      return undefined;
    case 'wrong-line': {
      const { number, content, earlier } = fault;
      return {
        text: `correct line ${number} of ${safeText(path)}: the error is about ${content}`,
        pastes: earlier === undefined ? [] : [{ place: 'This line worked in its place', lines: [earlier] }],
      };
    }
    case 'wrong-file':
      return buildCorrection(`correct ${fault.path}, which line ${fault.number} of ${path} names`);
    case 'unmounted': {
      const names = formatList(fault.paths.map((each) => posix.basename(each)));
      const how = fault.missing.length > 0 ? '' : ', with a hostPath volume and a volumeMount';
      return buildCorrection(`mount ${names} in ${path}${how}`, fault.missing);
    }
    case 'dropped': {
      const names = formatList(
        fault.names.map((name) => (name.startsWith('--') ? name : `the mount of ${name}`)),
      );
      return buildCorrection(
        `keep the new image, and put ${names} back into ${path}. kubeadm rewrites the manifest at each upgrade, so such lines also belong in extraArgs and extraVolumes of the ClusterConfiguration`,
        fault.missing,
      );
    }
    case 'other-etcd':
      return buildCorrection(
        `bring the etcd at ${formatList(fault.urls)} back, and check that the API server can connect to it`,
      );
  }
}

const buildCorrection = (text: string, missing: readonly MissingLines[] = []): Correction => ({
  text: safeText(text),
  pastes: missing.map(({ number, below, lines }) => ({
    place: `Below line ${number} (${below}), paste`,
    lines,
  })),
});

const restartService = (unit: string): Advice =>
  unit === 'kubelet'
    ? buildStep('restart the kubelet', restartKubeletCommand)
    : buildStep(`restart ${unit}`, controlUnits('restart', [unit]));

export function adviseOnFile(path: string, fault: FileFault): Advice {
  if (fault.kind === 'wrong-settings') {
    const edit =
      fault.reverseDiff === undefined ? [] : [hostCommand('sed', '-i.bak', ...fault.reverseDiff, path)];
    return joinAdvice(
      buildStep(`undo these edits in ${safeText(path)}`, ...edit),
      restartService(fault.unit),
    );
  }
  const images = (...words: string[]) => hostCommand('ctr', '-n', 'k8s.io', 'images', ...words);
  return joinAdvice(
    buildStep(
      message`import ${fault.image} with "${images('import')}", or name a pause image of this host as the sandbox image in ${safeText(path)}`,
      images('list', '-q'),
    ),
    'restart containerd',
  );
}
