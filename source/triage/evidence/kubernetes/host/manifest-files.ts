/** Distinguishes the manifest of a program from its copies in the kubelet's directory. */

import { basename } from 'node:path';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { errorMessage } from '../../../../../node-core/shared/error-message.js';
import { type Manifest, selectRunning } from '../../../../host/manifests/manifest.js';
import { findProgram } from '../../../../host/manifests/pod.js';
import type { IgnoredManifest, StaticPodEvidence } from '../evidence.js';

type Fault = Extract<StaticPodEvidence['state'], { kind: 'not-understood' | 'lacks-volume' }>;

/** Finds the manifest that the kubelet runs, or else the manifest that it should run. */
export function selectManifest(
  all: readonly Manifest[],
  name: string,
): { readonly manifest: Manifest; readonly ignored: readonly IgnoredManifest[] } | undefined {
  const isNamed = ({ path }: Manifest): boolean => basename(path).startsWith(name);
  const running = all.filter((each) => findProgram(each, name) !== undefined);
  const first = running.find(isNamed) ?? running[0] ?? all.find(isNamed);
  if (first === undefined) {
    return undefined;
  }
  const same = all.filter((each) => each === first || (first.id !== undefined && each.id === first.id));
  const winner = selectRunning(same);
  // A copy that the kubelet rejects does no harm.
  const ignored = all.filter((each) =>
    findFault(each) === undefined ? same.includes(each) : hasUsualName(each.path, name),
  );
  return {
    manifest: winner ?? first,
    ignored:
      winner === undefined
        ? []
        : ignored.filter((each) => each !== winner).map((each) => compare(each, winner, name)),
  };
}

export const hasUsualName = (path: string, program: string): boolean =>
  ['.yaml', '-pod.yaml', '.manifest'].some((ending) => basename(path) === program + ending);

/** The reason why the kubelet does not run the file. The kubelet may read a file that this user may not. */
export function findFault({ rejection, readError, text }: Manifest): Fault | undefined {
  switch (rejection?.kind) {
    case undefined:
      return readError === undefined || ['EACCES', 'EPERM'].includes(errorCode(readError) ?? '')
        ? undefined
        : { kind: 'not-understood', problem: errorMessage(readError) };
    case 'invalid-yaml':
      return { kind: 'not-understood', problem: `it is not valid YAML, ${rejection.problem}` };
    case 'no-containers':
      return { kind: 'not-understood', problem: 'it is not a Pod with containers' };
    case 'lacks-volume':
      return {
        kind: 'lacks-volume',
        mount: { name: rejection.mount, line: findLine(text, rejection.mount, 'volumeMounts') },
      };
  }
}

/** The number of the first line that has the word, from the line with `after` on. Comments do not count. */
export function findLine(text: string, word: string, after = ''): number | undefined {
  const lines = text.split('\n').map((line) => line.replace(/(?:^|\s)#.*/su, ''));
  const from = lines.findIndex((line) => line.includes(after));
  const index = lines.findIndex((line, at) => at >= from && line.split(/[\s"'=,:[\]{}]+/u).includes(word));
  return index < 0 ? undefined : index + 1;
}

function compare(manifest: Manifest, winner: Manifest, program: string): IgnoredManifest {
  const [own, other] = [manifest, winner].map((each) => findProgram(each, program)?.settings);
  const names = own && other ? [...new Set([...own.keys(), ...other.keys()])] : [];
  const fault = findFault(manifest);
  return {
    path: manifest.path,
    problem: fault?.kind === 'lacks-volume' ? `the mount ${fault.mount.name} has no volume` : fault?.problem,
    flags: names.filter((flag) => own?.get(flag) !== other?.get(flag)),
    isEqual: manifest.text === winner.text,
  };
}
