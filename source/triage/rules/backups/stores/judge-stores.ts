import { formatList } from '../../../../base/text/format-list.js';
import { formatAge, hourMs, minuteMs } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { dropPeriod } from '../../../../base/text/sentence.js';
import { findValue } from '../../../../host/probe-result.js';
import { onExamined, withoutCluster } from '../../../../messages/typed-command.js';
import type { StoreEvidence } from '../../../evidence/backups/stores.js';
import type { ClusterEvidence } from '../../../evidence/cluster/evidence.js';
import { formatFacts, listFacts } from '../../../evidence/facts.js';
import { findLocal } from '../../../evidence/host/own-member.js';
import { type Codes, defineRule, reportUnknown, type Verdict } from '../../rule.js';
import { judgeControlFiles, judgeLoggedLosses } from './control-files.js';
import { judgeLifecycle } from './lifecycle.js';
import { judgeUploads, uploadCodes } from './uploads.js';

/** While a store is still being read, its previous result is used up to this age. */
const standInMs = hourMs;

const codes = {
  ...uploadCodes,
  'store-unusable': {
    severities: ['warning'],
    when: 'An error prevents uploads to the store.',
  },
  'kops-marker-missing': {
    severities: ['warning', 'critical'],
    when: "etcd-manager's `control/etcd-cluster-created` is missing. It is critical if `control/etcd-cluster-spec` still exists, because etcd-manager can then start an empty cluster at any moment.",
  },
  'kops-marker-empty': {
    severities: ['warning'],
    when: "etcd-manager's `control/etcd-cluster-created` is empty.",
  },
  'kops-spec-missing': {
    severities: ['warning'],
    when: "etcd-manager's `control/etcd-cluster-spec` is missing.",
  },
  'lifecycle-rule-on-control-files': {
    severities: ['warning'],
    when: "A lifecycle rule removes or archives etcd-manager's control files.",
  },
  'lifecycle-rule-on-backups': {
    severities: ['warning'],
    when: 'A lifecycle rule may remove or archive the newest backup before the next backup arrives.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const backupStoreRule = defineRule({
  id: 'backup-store',
  needsNoStatus: true,
  subject: 'storage',
  section: 'backups',
  codes,
  judge: judgeStores,
});

/**
 * Judges the stores off this host. A store that cannot be read now is unknown. The problems of its last
 * result still count, so that a monitor does not flap.
 */
export function judgeStores(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const { stores = [], probedAtMs } = evidence;
  const all = stores.flatMap(({ contents }) => contents ?? []);
  const current = stores.filter((store) => isCurrent(store, probedAtMs)).map(({ contents }) => contents);
  const damaged = all.find(({ lostFiles }) => lostFiles.length > 0);
  const results = [
    ...(damaged === undefined ? [] : [{ verdict: judgeControlFiles(stores), contents: damaged }]),
    ...stores.flatMap(({ contents, ...store }) =>
      contents === undefined ? [] : { verdict: judgeUploads(evidence, store, contents), contents },
    ),
    ...judgeLifecycle(all),
  ];
  const logged = findValue(findLocal(evidence)?.log)?.controlLosses ?? [];
  return [
    ...(damaged === undefined && logged.length > 0 ? [judgeLoggedLosses(logged)] : []),
    ...results
      .filter(({ verdict, contents }) => verdict.severity !== 'ok' || current.includes(contents))
      .map(({ verdict, contents }) => addAge(verdict, probedAtMs - contents.checkedAtMs)),
    ...reportSkipped(stores, 'not-asked'),
    ...reportSkipped(stores, 'unmatched'),
    ...stores
      .filter((store) => !isCurrent(store, probedAtMs))
      .flatMap((store) => reportUnread(store, probedAtMs)),
  ];
}

function isCurrent({ state, contents }: StoreEvidence, nowMs: number): boolean {
  const isRecent = contents !== undefined && nowMs - contents.checkedAtMs <= standInMs;
  return state.kind === 'read' || (state.kind === 'pending' && isRecent);
}

function addAge(verdict: Verdict<Code>, ageMs: number): Verdict<Code> {
  if (ageMs < minuteMs) {
    return verdict;
  }
  const age = `the store was read ${formatAge(ageMs)} ago`;
  return verdict.severity === 'ok'
    ? { ...verdict, why: formatFacts([verdict.why, age]) }
    : { ...verdict, evidence: listFacts(verdict.evidence, age) };
}

/** The stores that were left out for the same reason are one finding. */
function reportSkipped(
  all: readonly StoreEvidence[],
  kind: 'not-asked' | 'unmatched',
): readonly Verdict<Code>[] {
  const stores = all.filter(({ state }) => state.kind === kind);
  const names = formatList(stores.map(({ name }) => safeText(name)));
  const { reason, next, command } =
    kind === 'not-asked'
      ? {
          reason: `${names} ${stores.length === 1 ? 'was' : 'were'} not asked`,
          next: 'turn on the check of the store; the choice is remembered. The check only reads, and uses the credentials of the upload',
          command: onExamined('triage', '--check-store', 'on'),
        }
      : {
          reason: `this host uploads to ${names}, but its member is not known to belong to the cluster that you named`,
          next: 'run triage here without endpoints or a context, or name the store with --backups',
          command: withoutCluster('triage'),
        };
  return stores.length === 0
    ? []
    : [{ ...reportUnknown('backups off this host', reason, next), commands: [command] }];
}

function reportUnread(
  { name, uploader, state, contents }: StoreEvidence,
  nowMs: number,
): readonly Verdict<Code>[] {
  const title = `backups in ${safeText(contents?.url ?? name)}`;
  if (state.kind === 'not-asked' || state.kind === 'unmatched') {
    return [];
  }
  const [newest] = contents?.newest ?? [];
  const last =
    contents === undefined || newest === undefined
      ? ''
      : `. ${formatAge(nowMs - contents.checkedAtMs)} ago, its newest backup was ${newest.path}, which is ${formatAge(nowMs - newest.savedAtMs)} old now`;
  if (state.kind === 'unusable') {
    const isRancher = uploader === 'k3s' || uploader === 'rke2';
    const restart = isRancher ? `. An edit of flags or files needs a restart of ${uploader}` : '';
    return [
      {
        severity: 'warning',
        code: 'store-unusable',
        title: `no backup can be uploaded to ${safeText(contents?.url ?? name)}`,
        why: 'if the hosts of the members are lost, only the backups in a store are left',
        evidence: safeText(dropPeriod(state.reason) + last),
        next: `correct this error, and check that the next backup arrives${restart}`,
      },
    ];
  }
  const reason = state.kind === 'failed' ? dropPeriod(state.reason) : 'the store has not responded yet';
  const next =
    state.kind === 'failed' && state.isLate
      ? 'check the store, or give it more time with --command-timeout'
      : '';
  return [reportUnknown(title, safeText(reason + last), next)];
}
