import { shellWord } from '../../../node-core/shared/shell-word.js';
import { safeText } from '../../base/text/safe-text.js';
import { readCallerFlags } from '../../messages/caller.js';
import { describeKubectlTarget } from '../../messages/kubectl.js';
import { textAt } from '../codec/tree.js';
import type { DescribedPart } from './describe-object.js';
import type { ObjectSource, StoredObject } from './object-source.js';
import { readStoredObject } from './read-stored-object.js';
import { helmRevisions, helmTable } from './tables/helm.js';

/** The status and the driver are empty if the record cannot be read. */
type Revision = Readonly<Record<'number' | 'status' | 'driver' | 'text', string>>;

type Release = Pick<StoredObject, 'namespace' | 'name'>;

/** The revisions of a release, the latest last, and the way out if it is stuck. They take the place of its events. */
export async function describeHelmHistory(
  source: ObjectSource,
  { namespace, name }: Release,
  signal: AbortSignal,
): Promise<readonly DescribedPart[]> {
  const revisions: Revision[] = [];
  for await (const { objects } of source.readPages({ kind: helmRevisions, namespace, name }, { signal })) {
    for (const stored of objects) {
      const reading = readStoredObject(helmRevisions, stored, helmTable.selection);
      const [updated, status = '', chart, description, driver = ''] = [
        'updated',
        'status',
        'chart',
        'description',
        'driver',
      ].map((each) => textAt(reading.object?.tree, each));
      const text =
        reading.object === undefined ? reading.problem : `${status}, ${chart}, ${updated}: ${description}`;
      revisions.push({ number: stored.key.slice(stored.key.lastIndexOf('v') + 1), status, driver, text });
    }
  }
  const advice = source.revision === undefined ? adviseOnRelease({ namespace, name }, revisions) : [];
  return [
    { title: 'Revisions', rows: revisions.map(({ number, text }) => [number, text]) },
    ...(advice.length === 0 ? [] : [{ title: 'Next', rows: advice.map((line) => ['', line] as const) }]),
  ];
}

const isStuck = ({ status }: Revision): boolean => status === 'failed' || status.startsWith('pending-');

function adviseOnRelease({ namespace, name }: Release, all: readonly Revision[]): readonly string[] {
  const latest = all.at(-1);
  if (latest === undefined || !isStuck(latest)) {
    return [];
  }
  const revisions = all.filter(({ driver }) => driver === latest.driver || driver === '');
  const program = latest.driver === 'configmap' ? 'HELM_DRIVER=configmap helm' : 'helm';
  const helm = (...words: readonly string[]): string =>
    `  ${program} ${[...words, '-n', namespace].map((word) => shellWord(safeText(word))).join(' ')}`;
  const cautions = [
    'Helm may still be running, also in a pipeline or a controller: check that first.',
    latest.status === 'failed'
      ? 'Repair the cause, and run helm upgrade again. Or give up this revision.'
      : 'If it was interrupted, Helm refuses every upgrade of this release.',
    describeKubectlTarget(readCallerFlags(), 'helm'),
  ];
  const deployed = revisions.findLast(({ status }) => status === 'deployed');
  if (deployed !== undefined) {
    return [...cautions, 'Go back to the last deployed revision:', helm('rollback', name, deployed.number)];
  }
  // A revision that was pruned, or that cannot be read, may have been deployed.
  const isFirstInstall = revisions.every((each, at) => isStuck(each) && each.number === String(at + 1));
  return isFirstInstall
    ? [
        ...cautions,
        'No revision was deployed. Uninstall it, and install it again. That deletes its',
        'history and its objects, also PersistentVolumeClaims and with them their data:',
        helm('uninstall', name),
      ]
    : [
        ...cautions,
        'No revision is known to be deployed. Choose one for helm rollback:',
        helm('history', name),
      ];
}
