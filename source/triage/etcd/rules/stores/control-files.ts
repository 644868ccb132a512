import { shellWord } from '../../../../../node-core/shared/shell-word.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { type Verdict, wholeCluster } from '../../../finding.js';
import { hostCommand, shellCommand } from '../../../typed-command.js';
import { formatList } from '../../responding-members.js';
import type { StoreContents, StoreEvidence } from '../../store-evidence.js';

const marker = 'etcd-cluster-created';
const spec = 'etcd-cluster-spec';

/**
 * Reports the files that etcd-manager's `control/` has lost. Without the marker, it replaces the cluster by an empty one
 * as soon as it finds a spec. `kops update cluster` writes the specs of all etcd clusters, so it is advised only when
 * every store is known to have its marker.
 */
export function judgeControlFiles(stores: readonly StoreEvidence[]): Verdict {
  const damaged = stores.flatMap(({ contents }) => (contents?.lostFiles.length ? contents : []));
  const toMark = damaged.filter(({ lostFiles }) => lostFiles.includes(marker));
  const unmarked = toMark.filter(({ emptyFiles }) => !emptyFiles?.includes(marker));
  // Only etcd-manager's manifests name all of its stores, and show that a store is in use.
  const isNamedOnly = stores.some(
    ({ uploader, contents }) => uploader !== 'kops' && contents?.lostFiles.length,
  );
  const facts = {
    subject: wholeCluster,
    title: `etcd-manager's control/ has lost ${formatList([...new Set(damaged.flatMap(({ lostFiles }) => lostFiles))])}`,
    evidence: damaged
      .map(describeLoss)
      .concat(
        isNamedOnly && damaged.every(({ lostFiles }) => lostFiles.length > 1)
          ? 'that does no harm if this is only a copy of the backups'
          : [],
      )
      .join('; '),
  };
  if (unmarked.length > 0) {
    const isImminent = unmarked.some(({ lostFiles }) => !lostFiles.includes(spec));
    const when = isImminent ? 'at any moment' : `as soon as ${spec} is back, which kops update cluster does`;
    return {
      ...facts,
      severity: isImminent ? 'critical' : 'warning',
      why: `etcd-manager takes the cluster for a new one, and makes no backups. It replaces it by an empty cluster ${when}`,
      next: `do not run kops update cluster, and restart no control plane host. First write ${marker} again, with credentials for the bucket. Then run triage again`,
      commands: toMark.map(writeMarker),
    };
  }
  if (toMark.length > 0) {
    return {
      ...facts,
      severity: 'warning',
      why: `etcd-manager stops at an empty ${marker}: it makes no backups and replaces no member`,
      next: `write ${marker} again, with credentials for the bucket. Do not delete it: etcd-manager would replace the cluster by an empty one. Then run triage again`,
      commands: toMark.map(writeMarker),
    };
  }
  const unread = [
    ...stores.flatMap(({ name, uploader, state }) =>
      uploader === 'kops' && state.kind !== 'read' ? safeText(name) : [],
    ),
    ...(isNamedOnly ? ['each store next to this one, such as events/: check them with --backups'] : []),
  ];
  return {
    ...facts,
    severity: 'warning',
    why: `after its next restart, etcd-manager makes no backups and replaces no member. If ${marker} is lost, too, it replaces the cluster by an empty one when the spec is back`,
    ...(unread.length > 0
      ? {
          next: `do not run kops update cluster before control/${marker} is known to be in ${formatList(unread)}`,
        }
      : {
          next: 'have kops write it again: read the preview, then repeat it with --yes. If backups do not resume, restart etcd-manager on one host at a time',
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
const writeMarker = ({ url, server }: StoreContents) =>
  shellCommand(
    "echo '{}' | aws s3 cp -",
    shellWord(safeText(`${url}control/${marker}`)),
    ...(server === undefined ? [] : [shellWord(safeText(`--endpoint-url=${server}`))]),
  );
