import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { explainError } from '../../base/errors/explain-error.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { isOnWorker } from '../../etcd/connect/connection-error.js';
import { openHost } from '../../host/host-files.js';
import { findFailure } from '../../host/probe-result.js';
import { readNewestMoment } from '../../keyspace/history/find-moment.js';
import { diagnose, diagnoseObjects, focusOnKubernetes, kubernetesExitCode } from '../../triage/diagnose.js';
import { isSilent } from '../../triage/evidence/cluster/responding-members.js';
import type { KubernetesEvidence } from '../../triage/evidence/kubernetes/evidence.js';
import { findKubernetes } from '../../triage/evidence/observations.js';
import { nameStore } from '../../triage/evidence/sql-store/store.js';
import { collectKubernetesEvidence } from '../../triage/read-kubernetes.js';
import type { Diagnosis } from '../../triage/result/diagnosis.js';
import type { Finding } from '../../triage/result/finding.js';
import { isKubernetesLink } from '../../triage/result/links.js';
import { triageExitCode } from '../../triage/result/outcome.js';
import { worseSeverity, worstKubernetesSeverity } from '../../triage/result/severity.js';
import { createObjectPorts, examineCluster } from '../diagnose/examine.js';
import { askRepair, printDiagnosis } from '../diagnose/print-diagnosis.js';
import { judgeRecent } from '../diagnose/read-past.js';
import { type Invocation, UsageError } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { readIgnoredNames } from '../shared/ignored-findings.js';
import { parseMomentFlags, parseTimeFlag } from '../shared/moment-flags.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter, type Printer } from '../shared/output/printer.js';
import { findLostOutput } from '../shared/process-io.js';
import { uncheckedExitCode } from '../shared/triage-exit-codes.js';
import { noObjectsMessage, type OpenObjects, openObjects } from './open-objects.js';
import { parseWholeClusterFormat } from './whole-cluster-format.js';

interface Run {
  readonly client: EtcdClient;
  readonly target: ConnectionTarget;
  readonly invocation: Invocation;
  readonly ignored: readonly string[];
  readonly printer: Printer;
}

/** `kube triage`: why Kubernetes does not work, from what etcd and this host's files hold. */
export async function runKubeTriage(invocation: Invocation, operands: readonly string[]): Promise<number> {
  const { flags, io } = invocation;
  const printer = createPrinter(
    invocation,
    parseWholeClusterFormat('triage', ['json', 'table', 'simple'], invocation, operands),
  );
  const atMs = parseMoment(invocation);
  if (parseTimeFlag(flags, 'since', io.now()) !== undefined && flags.has('at')) {
    throw new UsageError('use only one of --since and --at');
  }
  const ignored = await readIgnoredNames(invocation);
  try {
    return await withClient(
      { ...invocation, isDiagnosis: true, canReadFile: true },
      async (client, target) => {
        const run = { client, target, invocation, ignored, printer };
        if (!flags.has('file') && atMs === undefined) {
          return showPresent(run);
        }
        // The time is needed for the judgement, even if --rev names its revision.
        const ofRevision = new Map([...flags].filter(([name]) => name !== 'at' || !flags.has('rev')));
        const objects = await openObjects(
          client,
          target,
          { ...invocation, flags: ofRevision },
          {
            nameRevision: (rev) => ({ at: new Date(atMs ?? io.now()).toISOString(), rev }),
          },
        );
        return objects.past.run(
          () => showPast(objects, run, atMs),
          (code) => code || uncheckedExitCode,
        );
      },
    ).catch(async (error: unknown) => {
      if (!isOnWorker(error) || atMs !== undefined || flags.has('since')) {
        throw error;
      }
      const { triageWorker } = await import('../diagnose/triage-worker.js');
      return triageWorker(invocation, printer, ignored, 'kubernetes');
    });
  } catch (error) {
    if (error instanceof UsageError || findLostOutput(io) !== undefined) {
      throw error;
    }
    await writeHint(io, `etcdscope: could not check Kubernetes: ${explainError(error)}\n`);
    return uncheckedExitCode;
  }
}

/** The time of `--at`. An old revision alone does not have one. */
function parseMoment({ flags, io }: Invocation): number | undefined {
  const moment = flags.has('at') ? parseTimeFlag(flags, 'at', io.now()) : parseMomentFlags(flags, io.now());
  if (moment !== undefined && moment.kind !== 'time') {
    throw new UsageError('kube triage judges a moment by its time: use --at, such as --at 10m');
  }
  return moment?.atMs;
}

async function showPresent(run: Run): Promise<number> {
  const { invocation, ignored } = run;
  const examination = { ...run, depth: 'full', omitsEtcdRisks: true } as const;
  const { observations } = await examineCluster(examination);
  // A single probe leaves no idle time in which the WAL could be read.
  const peek = () => judgeRecent(observations, invocation.io.now(), 'not-read');
  const { etcd, kubernetes } = observations;
  const observed = findKubernetes(observations);
  if (observed === undefined) {
    // A wrong endpoint fails in the same way as an etcd that is down.
    const silence = isSilent(etcd) ? findFailure(etcd.membership) : undefined;
    throw new ExpectedError(kubernetes.known ? noObjectsMessage : (silence ?? kubernetes.why.message));
  }
  const evidence = { ...observed, writers: await checkWriters(run) };
  const examined = diagnose({ ...observations, kubernetes: { known: true, value: evidence } }, ignored);
  const diagnosis = focusOnKubernetes(examined);
  const ofEtcd = examined.ofEtcd.findings;
  const counted = diagnosis.findings.filter((each) => !ofEtcd.includes(each) || stopsKubernetes(each));
  const verdict = worstKubernetesSeverity(counted);
  const isEtcdWorse = worseSeverity(verdict, worstKubernetesSeverity(diagnosis.findings)) !== verdict;
  const view = {
    ...createView(run, diagnosis, evidence),
    advice: await askRepair(examined, invocation.io),
    past: { peek, finish: async () => peek() },
    exitNote: isEtcdWorse
      ? `The exit code describes Kubernetes. triage includes ${nameStore(etcd)}.`
      : undefined,
  };
  const chain = diagnosis.chain.filter(({ id, state }) => isKubernetesLink(id) || state === 'broken');
  const findings = diagnosis.findings.filter(
    (each) => !ofEtcd.includes(each) || each.severity === 'critical',
  );
  await printDiagnosis(view, { findings, chain, verdict }, invocation, run.printer);
  return isSilent(etcd) ? triageExitCode(etcd, ofEtcd) : kubernetesExitCode(evidence, counted);
}

const createView = ({ target, ignored }: Run, diagnosis: Diagnosis, evidence: KubernetesEvidence) => ({
  diagnosis,
  advice: undefined,
  subjects: { store: undefined, hasKubernetes: true },
  commandFlags: target.commandFlags,
  ignored,
  work: evidence,
  kubernetes: evidence,
});

/** The fault of a single member is not Kubernetes' while the other members serve it. */
const stopsKubernetes = ({ link, severity }: Finding): boolean =>
  severity === 'critical' && (link === 'membership' || link === 'consensus');

/** Only `--since` lets triage judge the writers in the WAL. */
async function checkWriters({ client, target, invocation: { flags, io } }: Run) {
  const since = parseTimeFlag(flags, 'since', io.now());
  return since && (await import('../shared/timeline.js')).checkWriters(since, client, target, io);
}

async function showPast(objects: OpenObjects, run: Run, atMs: number | undefined): Promise<number> {
  const { target, invocation, ignored } = run;
  const { io } = invocation;
  // A file is judged as of its newest data: at the current time, all its nodes would seem silent.
  const judgedAtMs = atMs ?? (await readNewestMoment(objects.client, io.now())).time?.atMs ?? io.now();
  const collected = await collectKubernetesEvidence({
    ...createObjectPorts(objects.client, target, objects.source, invocation),
    host: target.file === undefined ? openHost(io.env) : undefined,
    isHostOfCluster: (await target.readHost?.())?.certificateFiles !== undefined,
    nowMs: () => judgedAtMs,
    signal: io.signal,
  });
  const evidence = { ...collected, writers: await checkWriters(run) };
  const { gaps } = objects.past;
  const missing = gaps.isEmpty ? undefined : gaps.describe(3).join(' ');
  const { diagnosis, ofKubernetes } = diagnoseObjects(evidence, ignored, missing);
  const { findings } = ofKubernetes;
  const scope = { ...diagnosis, verdict: worstKubernetesSeverity(findings) };
  await printDiagnosis(createView(run, diagnosis, evidence), scope, invocation, run.printer);
  return kubernetesExitCode(evidence, findings);
}
