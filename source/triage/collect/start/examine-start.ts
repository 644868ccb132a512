/** Finds out from this host's files and logs why its member does not start. */

import { setTimeout as pause } from 'node:timers/promises';
import { dropPeriod } from '../../../base/text/sentence.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { type HostFiles, machineHostFiles } from '../../../host/host-files.js';
import { findSecondWal } from '../../../host/member-data/second-wal.js';
import type { CauseId } from '../../causes/catalogue.js';
import { chainFacts, findLogLine, mapObservations } from '../../evidence/facts.js';
import {
  type Examination,
  isOfCertificate,
  needsNoRestart,
  needsReplacementData,
  type StartCause,
} from '../../evidence/start/cause.js';
import { createUnknownCause } from '../../evidence/start/last-lines.js';
import { checkWitnesses, type Dismissal, describeDismissal } from '../../evidence/start/witness.js';
import { examineConfiguration } from '../configuration/examine-configuration.js';
import type { ExaminationTask, ExaminedStart } from '../host/host-report.js';
import { findAbortedFileSystem } from '../logs/kernel-log.js';
import { examineData } from './data/examine-data.js';
import { examineDisk } from './examine-disk.js';
import { examineLogs, explainWalCreation, explainWorkingDirectory } from './examine-logs.js';
import { readFileFacts } from './file-facts.js';
import { adviceMaxMs, proveParkedManifest } from './prove-manifest.js';

/**
 * Never rejects, and changes nothing.
 * @param etcd undefined if this host's files name no member
 */
export async function examineStart(
  host: HostFiles,
  etcd: HostEtcd | undefined,
  nowMs: number,
  task: ExaminationTask,
): Promise<ExaminedStart> {
  const readMaxMs = task.isThorough ? proofMaxMs : adviceMaxMs;
  const proving = proveParkedManifest({ host, etcd, signal: task.signal, readMaxMs });
  let start = await examineOnce(host, etcd, nowMs, task);
  // A start in a crash loop locks the database and changes its times, so neither files nor log decide until it ends.
  for (let attempt = 1; attempt < retry.attempts && task.isThorough && isUndecided(start); attempt += 1) {
    task.onProgress?.('etcd is starting again: waiting for the result');
    if (!(await pause(retry.pauseMs, true, { signal: task.signal }).catch(() => false))) {
      break;
    }
    // `host` has cached the log, so the host is opened again.
    start = await examineOnce(machineHostFiles(await host.actualPath('/')), etcd, nowMs, task);
  }
  return { ...start, manifestProof: await proving };
}

/**
 * The time for comparing a parked manifest with its last run. It is long, because etcd is down anyway, and the advice
 * depends on the result.
 */
const proofMaxMs = 15_000;

const retry = { attempts: 8, pauseMs: 400 };

const isUndecided = ({ causes, lastRun }: ExaminedStart): boolean =>
  causes.length === 0 && lastRun?.isRetried === true;

async function examineOnce(
  host: HostFiles,
  etcd: HostEtcd | undefined,
  nowMs: number,
  task: ExaminationTask,
): Promise<ExaminedStart> {
  if (etcd === undefined) {
    return { ...(await examineConfiguration(host, etcd, { nowMs })), lastRun: undefined };
  }
  const readingLogs = examineLogs(host, etcd, { nowMs });
  const [logs, configuration, disk, quick] = await Promise.all([
    readingLogs,
    examineConfiguration(host, etcd, { nowMs }),
    readingLogs.then(({ causes }) =>
      examineDisk(
        host,
        etcd,
        causes.some(({ id }) => id === 'disk-full'),
      ),
    ),
    examineData(host, etcd, { isThorough: false, signal: task.signal }),
  ]);
  const { checks, hasValidPeerCertificate } = await readFileFacts(host, etcd, logs.causes, nowMs);
  const { causes: standing, dismissed } = checkWitnesses(logs.causes, checks);
  const logged = standing.map((cause) => explainWorkingDirectory(explainWalCreation(cause), etcd));
  // systemd skips a sandbox that it may not set up, as in some containers. So a run that has not failed refutes it.
  const hasRun = logs.lastRun !== undefined && logs.lastRun.fatal === undefined;
  const configured = configuration.causes.filter(
    (cause) =>
      !(hasRun && cause.id === 'unit-sandbox') &&
      (!('needsWitness' in cause) || logged.some(({ id }) => id === cause.id)),
  );
  const listCauses = (data: Examination) =>
    joinCauses([...configured, ...disk.causes, ...data.causes], logged);
  const isKnown = listCauses(quick).some(
    ({ id, concerns }) => concerns !== 'unknown' && concerns !== 'self-repair' && id !== 'start-limit',
  );
  // Only their records show which of two WALs fits the database.
  const hasTwoWals =
    listCauses(quick).some(needsReplacementData) &&
    (await findSecondWal(host, etcd.dataDirectory, etcd.walDirectory)) !== undefined;
  const data = (isKnown && !hasTwoWals) || !task.isThorough ? quick : await examineData(host, etcd, task);
  const known = await addKernelLine(host, etcd, listCauses(data));
  const causes = known.every(({ id }) => id === 'start-limit' || id === 'no-quorum')
    ? (replaceDismissed(etcd, dismissed, logs.lastRun) ?? known)
    : known;
  return {
    ...blameIgnoredKeys(causes, configuration.remarks),
    dismissed: dismissed.map(({ claim: _, ...dismissal }) => dismissal),
    hasValidPeerCertificate,
    unchecked: [logs, configuration, disk, data].flatMap(({ unchecked }) => unchecked),
    lastRun: logs.lastRun,
  };
}

/** Says what remains of a failure whose line is no cause. Undefined if only a new start can show that. */
function replaceDismissed(
  { needsReload }: HostEtcd,
  dismissed: readonly (Dismissal & { readonly claim: StartCause })[],
  lastRun: ExaminedStart['lastRun'],
): readonly StartCause[] | undefined {
  const ofOldUnit = dismissed.find(
    ({ claim }) => needsReload && claim.witness?.requires.includes('same-settings'),
  );
  if (ofOldUnit !== undefined) {
    return [
      {
        id: ofOldUnit.claim.id,
        concerns: 'configuration',
        title: 'systemd has not loaded the edit of its unit',
        evidence: describeDismissal(ofOldUnit),
        details: { kind: 'unloaded-unit' },
        ...(needsNoRestart(ofOldUnit.claim) && { needsNoRestart: true }),
      },
    ];
  }
  return dismissed.every(({ isOutdated }) => isOutdated)
    ? undefined
    : [createUnknownCause(lastRun, dismissed)];
}

/** etcd only sees that a write fails. The kernel says why, and that decides the remedy. */
async function addKernelLine(
  host: HostFiles,
  etcd: HostEtcd,
  causes: readonly StartCause[],
): Promise<readonly StartCause[]> {
  const [first, ...repeated] = causes.filter(
    ({ id, concerns }) => concerns === 'host' && (id === 'disk-error' || id === 'read-only-directory'),
  );
  const aborted = first && (await findAbortedFileSystem(host, etcd).catch(() => undefined));
  return aborted === undefined
    ? causes
    : causes
        .filter((cause) => !repeated.includes(cause))
        .map((cause) => (cause === first ? { ...cause, ...aborted, isUnconfirmed: false } : cause));
}

/**
 * Joins the causes from the files with the causes from the log. A cause from the files comes first, because it has the
 * place and the remedy. A log line is added as evidence to the cause that it confirms.
 */
function joinCauses(found: readonly StartCause[], logged: readonly StartCause[]): readonly StartCause[] {
  const findConfirmed = (line: StartCause): StartCause | undefined =>
    found.find(({ id }) => id === line.id) ?? found.find((cause) => mayExplain(cause, line));
  const byCause = Map.groupBy(logged, findConfirmed);
  const joined = found.map((cause) => {
    const [line] = byCause.get(cause) ?? [];
    if (line === undefined) {
      return cause;
    }
    const evidence = chainFacts(mapObservations(cause.evidence, dropPeriod), '. Its log: ', line.evidence);
    // etcd has tried to repair it, and has failed.
    return cause.concerns === 'self-repair' && line.concerns === 'data'
      ? { ...line, evidence }
      : { ...cause, evidence };
  });
  const all = [...joined, ...(byCause.get(undefined) ?? []).map(noteUnconfirmed)];
  // systemd gives up because of the other cause, and accepts a start again some seconds later.
  return all.length > 1 ? all.filter(({ id }) => id !== 'start-limit') : all;
}

/** The checks of the files and the host find these causes too, for as long as they exist. */
const lastingCauses = [
  'address-missing',
  'port-in-use',
  'data-locked',
  'wrong-owner',
  'unknown-flag',
  'disk-full',
  'read-only-directory',
  'unit-sandbox',
];

/**
 * Marks a cause that only the log shows, because the log keeps its last line after the operator has corrected the
 * cause.
 */
function noteUnconfirmed(line: StartCause): StartCause {
  return lastingCauses.includes(line.id)
    ? {
        ...line,
        evidence: chainFacts(line.evidence, '. Only the log shows it, so it may have been corrected since'),
        isUnconfirmed: true,
      }
    : line;
}

/** etcd cannot tell a denial by its unit from a fault of the file. */
const sandboxSymptoms = [
  'read-only-directory',
  'wrong-owner',
  'certificate-file',
  'config-file',
  'missing-file',
  'cannot-execute',
];

/** etcd's messages do not tell all damages apart, nor all bad certificates. A panic over a damaged page may have any text. */
const mayExplain = (cause: StartCause, line: StartCause): boolean =>
  (cause.concerns === 'data' && (line.concerns === 'data' || line.concerns === 'unknown')) ||
  (cause.id === 'duplicate-name' && line.id === 'stale-member-list') ||
  (cause.id === 'unit-sandbox' && sandboxSymptoms.includes(line.id)) ||
  (isOfCertificate(cause) && isOfCertificate(line));

/** The failures that follow if a flag, or a section of the configuration file, is not set. */
const consequences: readonly (readonly [flags: RegExp, ids: readonly CauseId[]])[] = [
  [/^(?:name|initial-cluster|initial-advertise-peer-urls)$/u, ['initial-cluster', 'member-list']],
  [/^initial-cluster$/u, ['peers-unreachable']],
  [/^(?:peer-)?(?:cert-file|key-file|auto-tls)$|-transport-security$/u, ['certificate-file']],
  [/^peer-(?:trusted-ca-file|transport-security)$/u, ['certificate-authority']],
  [/^listen-peer-urls$/u, ['no-quorum']],
];

function explains({ remark }: StartCause, { id, path, flags: cited, evidence }: StartCause): boolean {
  const flag = remark?.unsetFlag;
  if (flag === undefined) {
    return false;
  }
  // These causes concern particular settings, which a check or etcd’s own message names.
  return id === 'invalid-flag' ||
    id === 'conflicting-flags' ||
    (id === 'certificate-file' && path !== undefined)
    ? [...(cited ?? []), ...findLogLine(evidence).split(/[^\w-]|--/u)].includes(flag)
    : consequences.some(([flags, ids]) => flags.test(flag) && ids.includes(id));
}

/** Puts an ignored key in the place of the causes that it explains. The other keys stay remarks. */
export function blameIgnoredKeys(
  causes: readonly StartCause[],
  remarks: readonly StartCause[] = [],
): Pick<Examination, 'causes' | 'remarks'> {
  const blamed = remarks.flatMap((key) => {
    const cause = causes.find((each) => explains(key, each));
    return cause === undefined
      ? []
      : {
          ...key,
          evidence: chainFacts(
            key.evidence,
            `. As a result, ${cause.title}: `,
            mapObservations(cause.evidence, dropPeriod),
          ),
        };
  });
  // The cause about a directory has the same title as the remark about its key.
  const rest = remarks.filter(
    (key) => !causes.some((cause) => explains(key, cause) || cause.title === key.title),
  );
  return {
    causes: [...blamed, ...causes.filter((cause) => !remarks.some((key) => explains(key, cause)))],
    ...(rest.length > 0 && { remarks: rest }),
  };
}
