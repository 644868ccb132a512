import { formatList } from '../../../../base/text/format-list.js';
import { safeText } from '../../../../base/text/safe-text.js';
import {
  formatStoreCopy,
  locateInStore,
  type ManagerStore,
} from '../../../../etcd/distributions/manager-store.js';
import { hostCommand, shellCommand } from '../../../../messages/typed-command.js';
import type { StoreContents, StoreEvidence } from '../../../evidence/backups/stores.js';
import type { LoggedLoss } from '../../../evidence/logs/evidence.js';
import { buildStep, joinAdvice } from '../../advice.js';
import type { Verdict } from '../../rule.js';

const marker = 'etcd-cluster-created';
const spec = 'etcd-cluster-spec';

/**
 * Reports the files that etcd-manager's `control/` has lost. Without the marker, it replaces the cluster with
 * an empty cluster as soon as it finds a spec. `kops update cluster` writes the specs of all etcd clusters,
 * so it is advised only when every store is known to have its marker.
 */
export function judgeControlFiles(
  stores: readonly StoreEvidence[],
): Verdict<'kops-marker-missing' | 'kops-marker-empty' | 'kops-spec-missing'> {
  const damaged = stores.flatMap(({ contents }) => (contents?.lostFiles.length ? contents : []));
  const toMark = damaged.filter(({ lostFiles }) => lostFiles.includes(marker));
  const unmarked = toMark.filter(({ emptyFiles }) => !emptyFiles?.includes(marker));
  // Only etcd-manager's manifests name all of its stores, and show that a store is in use.
  const isNamedOnly = stores.some(
    ({ uploader, contents }) => uploader !== 'kops' && contents?.lostFiles.length,
  );
  const facts = {
    title: `etcd-manager's control/ has lost ${formatList([...new Set(damaged.flatMap(({ lostFiles }) => lostFiles))])}`,
    evidence: damaged
      .map(describeLoss)
      .concat(
        isNamedOnly && damaged.every(({ lostFiles }) => lostFiles.length > 1)
          ? 'that does no harm if this is only a copy of the backups'
          : [],
      ),
  };
  if (unmarked.length > 0) {
    const isImminent = unmarked.some(({ lostFiles }) => !lostFiles.includes(spec));
    const when = isImminent ? 'at any moment' : `as soon as ${spec} is back, which kops update cluster does`;
    return {
      ...facts,
      code: 'kops-marker-missing',
      severity: isImminent ? 'critical' : 'warning',
      why: `etcd-manager treats the cluster as new, and makes no backups. It replaces the cluster with an empty cluster ${when}`,
      ...joinAdvice(
        buildStep(
          `do not run kops update cluster, and do not restart any control plane host. First write ${marker} again, with credentials for the bucket`,
          ...toMark.flatMap(writeMarker),
        ),
        'run triage again',
      ),
    };
  }
  if (toMark.length > 0) {
    return {
      ...facts,
      severity: 'warning',
      code: 'kops-marker-empty',
      why: `etcd-manager stops at an empty ${marker}: it makes no backups and replaces no member`,
      ...joinAdvice(
        buildStep(
          `write ${marker} again, with credentials for the bucket. Do not delete it: etcd-manager would replace the cluster with an empty cluster`,
          ...toMark.flatMap(writeMarker),
        ),
        'run triage again',
      ),
    };
  }
  const unread = [
    ...stores.flatMap(({ name, uploader, state }) =>
      uploader === 'kops' && state.kind !== 'read' ? safeText(name) : [],
    ),
    ...(isNamedOnly ? ['the other stores of this cluster, such as events/: check them with --backups'] : []),
  ];
  return {
    ...facts,
    severity: 'warning',
    code: 'kops-spec-missing',
    why: `after its next restart, etcd-manager makes no backups and replaces no member. If ${marker} is lost, too, etcd-manager replaces the cluster with an empty cluster when the spec is back`,
    ...(unread.length > 0
      ? {
          next: `do not run kops update cluster before control/${marker} is known to be in ${formatList(unread)}`,
        }
      : {
          next: 'let kops write the file again: read the preview of kops update cluster, then repeat it with --yes. If backups do not resume, restart etcd-manager on one host at a time',
          commands: [hostCommand('kops', 'update', 'cluster')],
        }),
  };
}

function describeLoss({ url, lostFiles, emptyFiles = [] }: StoreContents): string {
  const missing = lostFiles.filter((name) => !emptyFiles.includes(name));
  const losses = [
    ...(missing.length === 0 ? [] : [`lacks ${formatList(missing)}`]),
    ...emptyFiles.map((name) => `has an empty ${name}`),
  ];
  return `${safeText(url)}control/ ${losses.join(', and ')}`;
}

/** etcd-manager asks only whether the file exists and is not empty. */
function writeMarker({ url, server }: ManagerStore) {
  const copy = formatStoreCopy({ url: url.replace(/\/$/u, ''), server }, `control/${marker}`);
  return copy === undefined ? [] : [shellCommand(`echo '{}' | ${copy}`)];
}

/** Only the leading etcd-manager of a cluster logs the loss, so this host's logs prove nothing about the other stores. */
export function judgeLoggedLosses(
  losses: readonly LoggedLoss[],
): Verdict<'kops-marker-missing' | 'kops-spec-missing'> {
  const unmarked = losses.filter(({ lacksMarker }) => lacksMarker);
  const isMarked = unmarked.length === 0;
  const wait = 'do not run kops update cluster yet, and do not restart any control plane host';
  return {
    code: isMarked ? 'kops-spec-missing' : 'kops-marker-missing',
    severity: 'warning',
    title: `etcd-manager does not find ${isMarked ? spec : `${marker} and ${spec}`}`,
    why: `etcd-manager makes no backups. Without ${marker}, it replaces the cluster with an empty cluster as soon as kops update cluster writes the spec`,
    evidence: losses.map(
      ({ log, store }) =>
        `${log} says "no cluster spec set" for ${safeText(locateInStore(store, 'control/'))}`,
    ),
    ...joinAdvice(
      isMarked
        ? wait
        : buildStep(
            `${wait}. First write ${marker} again, with the content {}`,
            ...unmarked.flatMap(({ store }) => writeMarker(store)),
          ),
      `check that the store of each etcd cluster, such as main and events, has control/${marker}`,
      'only then run kops update cluster --yes, and restart etcd-manager on one host at a time',
    ),
  };
}
