import { dayMs, formatAge } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { dropPeriod } from '../../../../base/text/sentence.js';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import { hostCommand, shellCommand, withoutCluster } from '../../../../messages/typed-command.js';
import { describeAgeLimit, findAgeLimit } from '../../../evidence/backups/backups.js';
import {
  findSeries,
  type StoreContents,
  type StoreEvidence,
  type UploadedBackup,
  uploadMs,
} from '../../../evidence/backups/stores.js';
import type { BackupDirectory, ClusterEvidence } from '../../../evidence/cluster/evidence.js';
import type { Facts } from '../../../evidence/facts.js';
import { findHostEtcd } from '../../../evidence/host/own-member.js';
import type { Advice } from '../../../result/finding.js';
import { type Codes, reportOk, reportUnknown, type Verdict } from '../../rule.js';
import { saveCommand } from '../backups.js';

export const uploadCodes = {
  'upload-damaged': {
    severities: ['warning'],
    when: 'The last upload is not a usable backup.',
  },
  'deltas-unusable': {
    severities: ['warning'],
    when: 'The newest deltas of etcd-backup-restore cannot be restored.',
  },
  'upload-missing': {
    severities: ['warning'],
    when: 'A local backup has not arrived in the store.',
    threshold: 'The upload is more than 15 minutes overdue.',
  },
  'store-empty': {
    severities: ['warning'],
    when: 'The store has no backup of this cluster.',
  },
  'upload-too-old': {
    severities: ['warning'],
    when: 'The newest backup in the store is too old.',
    threshold: 'The limits of `backup-too-old` apply.',
  },
} satisfies Codes;
type Code = keyof typeof uploadCodes;

type Store = Pick<StoreEvidence, 'name' | 'uploader' | 'isMain'>;

/** Says how old the store's last backup is, and whether backups of this host fail to arrive there. */
export function judgeUploads(
  evidence: ClusterEvidence,
  store: Store,
  contents: StoreContents,
): Verdict<Code> {
  const url = safeText(contents.url);
  const [newest] = contents.newest;
  const describe = ({ path, savedAtMs }: UploadedBackup): string =>
    `${safeText(path)}, ${formatAge(evidence.probedAtMs - savedAtMs)} old`;
  const warn = (code: Code, title: string, facts: Facts): Verdict<Code> => ({
    code,
    severity: 'warning',
    title,
    why: 'if the hosts of the members are lost, only the backups in the store are left',
    evidence: facts,
    ...suggestLog(evidence, store, contents),
  });
  const { broken, gap } = contents;
  const good = newest === undefined ? '' : `the last backup without a known fault is ${describe(newest)}`;
  if (broken !== undefined) {
    return warn('upload-damaged', `the last upload to ${url} is not a usable backup`, [
      `${describe(broken)}: ${safeText(broken.reason)}`,
      good,
    ]);
  }
  if (gap !== undefined) {
    return {
      ...warn('deltas-unusable', `the newest deltas in ${url} cannot be restored`, [safeText(gap), good]),
      next: 'have etcd-backup-restore take a full snapshot: the deltas then continue from it',
    };
  }
  const directories = store.isMain ? (evidence.backups ?? []) : [];
  for (const directory of directories) {
    const missing = findMissingUpload(directory, store, contents);
    if (missing !== undefined) {
      const uploaded = missing.uploaded === undefined ? 'none from this node' : describe(missing.uploaded);
      return warn('upload-missing', `local backups are newer than the backups in ${url}`, [
        `local: ${describe(missing.local)}`,
        `uploaded: ${uploaded}`,
      ]);
    }
  }
  if (newest === undefined) {
    return {
      ...warn('store-empty', describeLack(contents), ''),
      ...(store.uploader === 'operator' && explainNewId(contents)),
    };
  }
  const title = `the last backup in ${url} is ${formatAge(evidence.probedAtMs - newest.savedAtMs)} old`;
  // k3s keeps so few uploads for all nodes together that only the local backups may show the interval.
  const local = directories.find((each) => isOfUploader(each, store));
  const rhythm = contents.usualGapMs === undefined ? (local ?? contents) : contents;
  if (contents.checkedAtMs > findAgeLimit(rhythm, newest.savedAtMs).atMs) {
    return warn('upload-too-old', title, [safeText(newest.path), describeAgeLimit(rhythm, newest.savedAtMs)]);
  }
  if (contents.unread !== undefined) {
    return reportUnknown(`the last backup in ${url}`, safeText(dropPeriod(contents.unread)), '');
  }
  const lifecycle = contents.threats === undefined ? "; the bucket's lifecycle rules could not be read" : '';
  const why = `${safeText(newest.path.slice(contents.url.length))}, not checked${lifecycle}`;
  return { ...reportOk(title), why: store.isMain ? why : '' };
}

const describeLack = ({ url, isPartial }: StoreContents): string =>
  isPartial
    ? `none of the newest uploads to ${safeText(url)} is a backup of this cluster`
    : `there is no backup of this cluster in ${safeText(url)}`;

function explainNewId({
  url,
  ofOtherCluster,
}: StoreContents): Pick<Verdict, 'evidence' | 'next' | 'commands'> | undefined {
  return (
    ofOtherCluster && {
      evidence: `the newest backup there has another cluster id: ${safeText(ofOtherCluster.path)}`,
      next: 'a rescue or a restore gives the cluster a new id: run the backup job now',
      // The command would lack the job's keys, and store the Secrets in plaintext.
      commands: ofOtherCluster.path.endsWith('.age') ? [] : [saveCommand({ path: url })],
    }
  );
}

/** True for the directory whose every snapshot k3s or RKE2 uploads. */
const isOfUploader = ({ newest }: BackupDirectory, { uploader }: Store): boolean =>
  (uploader === 'k3s' || uploader === 'rke2') && findSeries(newest?.path ?? '') !== undefined;

function findMissingUpload(
  directory: BackupDirectory,
  store: Store,
  { newest, checkedAtMs, oldestAtMs = 0, usualGapMs }: StoreContents,
): { readonly local: UploadedBackup; readonly uploaded: UploadedBackup | undefined } | undefined {
  const local = directory.newest;
  if (local === undefined) {
    return undefined;
  }
  // The result may be older than the local backup. With frequent backups, the previous backup is overdue.
  const isOverdue = checkedAtMs - local.savedAtMs > uploadMs;
  const dueAtMs = isOverdue
    ? local.savedAtMs
    : checkedAtMs - uploadMs - (directory.usualGapMs ?? Number.POSITIVE_INFINITY);
  if (isOfUploader(directory, store)) {
    const uploaded = newest.find(({ path }) => findSeries(path) === findSeries(local.path));
    // Retention counts the uploads of all nodes together, so the others may have displaced this node's.
    const isMissing = dueAtMs - (uploaded?.savedAtMs ?? oldestAtMs) > uploadMs;
    return isMissing && newest.length > 0 ? { local, uploaded } : undefined;
  }
  // The operator may upload only some of the local backups.
  const [uploaded] = newest;
  const isMissing =
    uploaded !== undefined && dueAtMs - uploaded.savedAtMs > (usualGapMs ?? dayMs) * 1.5 + uploadMs;
  return isMissing && store.uploader === 'operator' ? { local, uploaded } : undefined;
}

function suggestLog(evidence: ClusterEvidence, { name, uploader }: Store, { url }: StoreContents): Advice {
  // `snapshot list` is advised only for a plain URL, because it does not read a store's settings from a Secret.
  const list = name === url ? [withoutCluster('snapshot', 'list', url)] : [];
  if (uploader === 'operator') {
    return { next: 'find out why no good backup arrives: read the log of the backup job', commands: list };
  }
  if (uploader === 'kops') {
    return {
      next: 'find out why no good backup arrives: read the log of etcd-manager on each control plane host. Only its leader uploads',
      commands: [shellCommand('grep -i backup /var/log/etcd*.log | tail -n 20'), ...list],
    };
  }
  const supervisor = supervisorOf(findHostEtcd(evidence));
  const unit = supervisor.unit ?? supervisor.kubelet?.unit ?? uploader;
  return {
    next: `find out why no good backup arrives: read the log of ${safeText(unit)}`,
    commands: [hostCommand('journalctl', '-u', unit, '--grep', 's3', '-n', '20'), ...list],
  };
}
