import { auditPath } from '../../actions/plans/audit-file.js';
import { explainError } from '../../base/errors/explain-error.js';
import { userHome } from '../../base/files/user-home.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { isOnWorker } from '../../etcd/connect/connection-error.js';
import { buildProbeFailure } from '../../host/probe-result.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import { diagnose } from '../../triage/diagnose.js';
import { findKubernetes } from '../../triage/evidence/observations.js';
import { nameStore } from '../../triage/evidence/sql-store/store.js';
import type { ReportSubject } from '../../triage/report/report.js';
import type { ReportFiles } from '../../triage/report/save-report.js';
import type { Examined, Judgement } from '../../triage/result/diagnosis.js';
import { listUnexplainedGaps } from '../../triage/result/gaps.js';
import { isKubernetesLink } from '../../triage/result/links.js';
import { decideOutcome, type Verdicts } from '../../triage/result/outcome.js';
import { isProblem, worstSeverity } from '../../triage/result/severity.js';
import { noObjectsMessage } from '../kube/open-objects.js';
import { type Command, type CommandIo, type Invocation, UsageError } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { readIgnoredNames } from '../shared/ignored-findings.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { formatFlag } from '../shared/output/format.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter } from '../shared/output/printer.js';
import { findLostOutput } from '../shared/process-io.js';
import { ignoreFlag, triageExitCodes, uncheckedExitCode } from '../shared/triage-exit-codes.js';
import { checkData, dataFlag } from './check-data.js';
import { type Examination, examineCluster } from './examine.js';
import { askRepair, isTextWanted, type PastPorts, printDiagnosis } from './print-diagnosis.js';
import { createPastReader } from './read-past.js';

export const triageCommand: Command = {
  name: 'triage',
  summary: 'diagnose etcd and Kubernetes: what is broken, and how to fix it',
  operands: '',
  flags: [
    {
      name: 'all',
      type: 'boolean',
      description: 'list every finding with its details, also consequences, remarks and passed checks',
    },
    ignoreFlag,
    dataFlag,
    {
      name: 'kubernetes',
      type: 'boolean',
      description:
        'check Kubernetes in full: also its stored values, however long that takes. Exits with code 3 if its objects cannot be read',
    },
    {
      name: 'etcd-only',
      type: 'boolean',
      description: 'leave Kubernetes out of the findings, the verdict and the exit code',
    },
    {
      name: 'report',
      type: 'string',
      placeholder: 'FILE',
      description:
        'also write a support report without values or secrets, as FILE.md and FILE.json. If FILE ends in .md or .json, only that file is written',
    },
    {
      name: 'backups',
      type: 'string',
      placeholder: 'DIR',
      description:
        'also report the age of the last backup in this directory or at s3://BUCKET/PREFIX. The backups of snapshot save --dir, k3s and RKE2 are found without this flag',
    },
    {
      name: 'check-store',
      type: 'string',
      placeholder: 'on|off',
      choices: ['on', 'off'],
      description:
        'whether triage and the inspector ask the S3 store of k3s, RKE2 or kops for its backups. The choice is remembered. off also forgets the store of snapshot save --dir',
    },
    {
      name: 'accept-cluster',
      type: 'boolean',
      description:
        'accept a cluster that was restored or re-initialized on purpose, and compare later runs with its current state',
    },
    {
      name: 'yes',
      type: 'boolean',
      description: 'do not ask before running --data or replacing an existing report',
    },
    ...keyringFlags,
    formatFlag,
  ],
  exitCodes: triageExitCodes,
  examples: {
    'etcdscope triage':
      'list the findings about etcd and Kubernetes; exit code 0 no warnings, 1 warnings, 2 critical, 3 could not check',
    'etcdscope triage -w json || page-somebody': 'use triage as a monitoring check',
    'etcdscope triage --ignore even-member-count': 'accept a known warning',
    'etcdscope triage --kubernetes': 'also check the encryption, versions and sizes of all stored objects',
    'etcdscope triage --etcd-only': 'check etcd alone',
    'etcdscope triage --data': 'check that all members hold the same data; shows the cost and asks first',
    'etcdscope triage --report help': 'write the support report help.md and help.json',
  },
  run: runTriage,
};

async function runTriage(invocation: Invocation): Promise<number> {
  const { flags, io } = invocation;
  if (flags.has('kubernetes') && flags.has('etcd-only')) {
    throw new UsageError('use only one of --kubernetes and --etcd-only');
  }
  const name = flags.get('report');
  const ignored = await readIgnoredNames(invocation);
  try {
    const files = typeof name === 'string' ? await chooseFiles(name, flags.has('yes'), io) : undefined;
    return await withClient({ ...invocation, isDiagnosis: true }, (client, target) =>
      showTriage(client, target, invocation, files, ignored),
    ).catch(async (error: unknown) => {
      if (!isOnWorker(error) || files !== undefined || flags.has('data') || flags.has('etcd-only')) {
        throw error;
      }
      const { triageWorker } = await import('./triage-worker.js');
      return triageWorker(invocation, createPrinter(invocation), ignored, 'both');
    });
  } catch (error) {
    if (error instanceof UsageError || findLostOutput(io) !== undefined) {
      throw error;
    }
    const reason = explainError(error);
    await writeHint(io, `etcdscope: could not check the cluster: ${reason}\n`);
    return uncheckedExitCode;
  }
}

/** Loads the code of the report only when one is asked for. */
async function chooseFiles(name: string, isAgreed: boolean, io: CommandIo): Promise<ReportFiles> {
  const { chooseReportFiles } = await import('./choose-report-files.js');
  return chooseReportFiles(name, isAgreed, io);
}

/**
 * Multiples of `--command-timeout` for the objects of Kubernetes: 8 and 3 s by default. A pipe may lead to Nagios, which
 * ends a check after 10 s. Text takes longer only if its verdict is unknown or broken.
 */
const objectsTimeouts = { terminal: 1.6, pipe: 0.6 } as const;
/** The same for all probes of Kubernetes in JSON and tables, whatever the verdict: 7 s by default. */
const monitorTimeouts = 1.4;

function examine(given: Omit<Examination, 'depth'>): Promise<Examined> {
  const { flags, io } = given.invocation;
  if (flags.has('kubernetes')) {
    return examineCluster({ ...given, depth: 'full' });
  }
  const depth = flags.has('etcd-only') ? 'none' : 'brief';
  const scale = (multiple: number): number => Math.ceil(given.client.commandTimeoutMs * multiple);
  const isTerminal = io.stdout.isTTY === true;
  const isOpen = ({ ofEtcd }: Examined, { findings }: Judgement): boolean =>
    isTerminal ||
    findings.some(({ link }) => link !== undefined) ||
    worstSeverity(ofEtcd.findings) === 'unknown';
  if (!isTextWanted(given.invocation)) {
    return examineCluster({
      ...given,
      depth,
      isBrief: true,
      objectsTimeoutMs: scale(objectsTimeouts.pipe),
      kubernetesTimeoutMs: scale(monitorTimeouts),
      listGaps: (examined) =>
        isOpen(examined, examined.ofEtcd)
          ? listUnexplainedGaps(examined).filter(({ hides }) => !isKubernetesLink(hides))
          : [],
    });
  }
  return examineCluster({
    ...given,
    depth,
    objectsTimeoutMs: scale(objectsTimeouts[isTerminal ? 'terminal' : 'pipe']),
    listGaps: (examined) =>
      isOpen(examined, examined) || !isProblem(examined.headline?.severity ?? 'unknown')
        ? listUnexplainedGaps(examined)
        : [],
  });
}

async function showTriage(
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
  files: ReportFiles | undefined,
  ignored: readonly string[],
): Promise<number> {
  const { flags, io } = invocation;
  const past = createPastReader(client, target, invocation);
  // Monitors call often, so JSON and tables read the WAL only for a full check.
  const onFirstProbe = flags.has('kubernetes') || isTextWanted(invocation) ? past.start : undefined;
  const { observations } = await examine({ client, target, invocation, ignored, onFirstProbe }).catch(
    past.cancel,
  );
  const probed = observations.etcd;
  const dataCheck = flags.has('data')
    ? await checkData(client, probed, flags.has('yes'), io).catch(past.cancel)
    : undefined;
  const evidence = { ...probed, dataCheck };
  const isMissed = flags.has('kubernetes') && observations.kubernetes.known && !observations.kubernetes.value;
  const kubernetes = isMissed ? buildProbeFailure('failed', noObjectsMessage) : observations.kubernetes;
  const examined = diagnose({ ...observations, etcd: evidence, kubernetes }, ignored);
  const { exitCode, ...verdicts } = decideOutcome(examined, flags.has('kubernetes'));
  const ports = { peek: () => past.peek(observations), finish: () => past.finish(observations) };
  await printVerdict({ ...examined, past: ports }, verdicts, target, invocation, ignored).catch(past.cancel);
  const connection = { source: target.source, endpoints: target.options.endpoints };
  const subject = {
    evidence,
    findings: examined.ofEtcd.findings,
    verdicts,
    kubernetesFindings: examined.ofKubernetes?.findings,
    commandFlags: target.commandFlags,
    connection,
  };
  if (files !== undefined && !(await writeReport(client, target, subject, files, io))) {
    return uncheckedExitCode;
  }
  return exitCode;
}

async function printVerdict(
  examined: Examined & { readonly past: PastPorts },
  { verdict, ...fields }: Verdicts,
  { commandFlags }: ConnectionTarget,
  invocation: Invocation,
  ignored: readonly string[],
): Promise<void> {
  const { observations, ofKubernetes } = examined;
  const store = nameStore(observations.etcd);
  const view = {
    diagnosis: examined,
    advice: await askRepair(examined, invocation.io),
    subjects: { store, hasKubernetes: ofKubernetes !== undefined },
    commandFlags,
    ignored,
    past: examined.past,
    work: findKubernetes(observations),
    kubernetes: invocation.flags.has('kubernetes') ? findKubernetes(observations) : undefined,
    exitNote:
      verdict === 'ok' && fields.kubernetesVerdict === 'unknown'
        ? `The exit code describes ${store} alone, because Kubernetes could not be read.`
        : undefined,
  };
  await printDiagnosis(view, { ...examined, verdict, fields }, invocation, createPrinter(invocation));
}

/** Returns false when the report could not be written, after saying why. */
async function writeReport(
  client: EtcdClient,
  { registryRoot }: ConnectionTarget,
  subject: ReportSubject,
  files: ReportFiles,
  io: CommandIo,
): Promise<boolean> {
  await writeHint(
    io,
    'For the report, keys are counted and a few thousand values are read, for 5 s at most.\n',
  );
  try {
    const [{ collectReport }, { describeReport, saveReport }] = await Promise.all([
      import('../../triage/report/report.js'),
      import('../../triage/report/save-report.js'),
    ]);
    const report = await collectReport(subject, {
      client,
      reads: createPacedReads(client, io),
      registryRoot,
      auditPath: auditPath(io.env, userHome()),
      signal: io.signal,
      nowMs: io.now,
    });
    await saveReport(report, files);
    await writeHint(io, `${describeReport(report, files.paths).join('\n')}\n`);
    return true;
  } catch (error) {
    io.signal.throwIfAborted();
    await writeHint(io, `etcdscope: ${explainError(error)}\n`);
    return false;
  }
}
