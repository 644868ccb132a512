import { errorMessage } from '../../../../node-core/shared/error-message.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { collectFailedReads, dropIfUnread, shareRead } from '../../../host/failed-reads.js';
import type { HostFiles } from '../../../host/host-files.js';
import { observeOrDefault } from '../../../host/observe.js';
import { noteFailure, scaleTimeout } from '../../../host/probe-budget.js';
import { mapObservations } from '../../evidence/facts.js';
import type { SetupUrls } from '../../evidence/host/evidence.js';
import { type Examination, isFailingDisk, type StartCause } from '../../evidence/start/cause.js';
import { checkCertificates } from './certificates/check-certificates.js';
import { checkMounts, checkVolumes } from './files/mounts.js';
import { checkOwner } from './files/permissions.js';
import { checkSandbox } from './files/sandbox.js';
import { checkManifests, checkNamedFiles, checkUnreadableSetup } from './files/setup-files.js';
import { checkArguments } from './flags/arguments.js';
import { checkConflicts } from './flags/conflicts.js';
import { checkDiscoveredName, checkInitialCluster, checkPeerNames } from './flags/first-start.js';
import { checkIgnoredDirectories, checkIgnoredKeys } from './flags/ignored-settings.js';
import { checkValues } from './flags/values.js';
import { type Member, type Result, type Results, readMember } from './member.js';
import { checkAddresses } from './network/lost-addresses.js';
import { checkOwnPorts } from './network/own-ports.js';
import { checkFrozen, checkHolders, checkPaused } from './process/holders.js';
import { checkOpenFiles } from './process/open-files.js';

type Outcome = Results | Result | undefined;
type Check = (member: Member) => Outcome | Promise<Outcome>;

type Checks = readonly (readonly [subject: string, check: Check])[];

function inHostNetwork(check: Check): Check {
  return (member) => {
    if (member.launch?.hasHostNetwork === false) {
      // Its response has proven the published port, and the host's other addresses do not apply to it.
      return member.isServing && distributionOf(member.etcd.installation).isContainer
        ? undefined
        : "addresses and ports: etcd's container does not use the host's network";
    }
    return member.view.hasNetwork
      ? check(member)
      : "addresses and ports: this process may not be in the host's network namespace";
  };
}

const directories = ['the settings of its directories', checkIgnoredDirectories] as const;
const keys = ['the keys of the configuration file', checkIgnoredKeys] as const;

/**
 * The most decisive first. A disk that is not mounted makes a member look new, so it precedes the checks of a
 * new member.
 */
const startChecks: Checks = [
  ['the files that start etcd', checkNamedFiles],
  directories,
  keys,
  ['flags', checkArguments],
  ['values of flags', checkValues],
  ['conflicts between flags', checkConflicts],
  ['mounts', checkMounts],
  ['the sandbox of its unit', checkSandbox],
  ['addresses', inHostNetwork(checkAddresses)],
  ['ports', inHostNetwork(checkHolders)],
  ['the process', (member) => checkPaused(member) ?? inHostNetwork(checkFrozen)(member)],
  ['the firewall', inHostNetwork(checkOwnPorts)],
  ['owner of the data', checkOwner],
  ['certificates', checkCertificates],
  ['--initial-cluster', checkInitialCluster],
  ['its discovered name', checkDiscoveredName],
  ['the names of the peers', checkPeerNames],
];

const timeoutMs = 5_000;

/**
 * Finds why etcd does not start or serve, from its configuration and the state of the host. Never rejects.
 * @param etcd undefined when discovery found no member: a file that cannot be parsed may be the reason
 */
export async function examineConfiguration(
  host: HostFiles,
  etcd: HostEtcd | undefined,
  { nowMs }: { readonly nowMs: number },
): Promise<Examination> {
  const parts = await Promise.all([
    runCheck('manifests', () => dropIfUnread(() => checkManifests(host, etcd)), timeoutMs),
    etcd === undefined
      ? runCheck('the configuration', () => dropIfUnread(() => checkUnreadableSetup(host)), 2 * timeoutMs)
      : runChecks(startChecks, () => readMember(host, etcd, nowMs)),
  ]);
  return toExamination(parts.flat());
}

const openFiles = ['open files', inHostNetwork(checkOpenFiles)] as const;

/** Finds out whether a running etcd writes to other files than its next start would read. Never rejects. */
export const examineOpenFiles = async (
  host: HostFiles,
  etcd: HostEtcd,
  nowMs: number,
): Promise<Examination> => toExamination(await runChecks([openFiles], () => readMember(host, etcd, nowMs)));

/** Finds out whether a mistake in the settings hides existing data from etcd. Never rejects. */
export const examineDirectories = async (
  host: HostFiles,
  etcd: HostEtcd,
  nowMs: number,
): Promise<Examination> =>
  toExamination(
    await runChecks([[directories[0], (member) => checkIgnoredDirectories(member, true)]], () =>
      readMember(host, etcd, nowMs),
    ),
  );

/** Finds faults in the configuration of a member that still responds. Never rejects. */
export async function examineSetup(
  host: HostFiles,
  etcd: HostEtcd,
  { provenUrls, outdatedPeerUrls }: SetupUrls,
  nowMs: number,
): Promise<Examination> {
  const checks: Checks = [
    directories,
    keys,
    openFiles,
    ['volumes', (member) => checkVolumes(member).filter(({ id }) => id === 'missing-volume')],
    ['addresses', inHostNetwork(checkAddresses)],
    ['the firewall', inHostNetwork((member) => checkOwnPorts(member, provenUrls))],
    ['certificates', checkCertificates],
  ];
  return toExamination(
    await runChecks(checks, async () => ({
      ...(await readMember(host, etcd, nowMs)),
      isServing: true,
      outdatedPeerUrls,
    })),
  );
}

/**
 * Finds why the next start of a running member would fail. Never rejects.
 * @param isEdited false if the process runs with these settings, so that only the owner of its data can have changed
 */
export async function examineNextStart(member: Member, isEdited: boolean): Promise<Examination> {
  const ofEdit: readonly Check[] = [
    checkNamedFiles,
    checkArguments,
    checkValues,
    checkConflicts,
    checkSandbox,
    // `examineSetup` checks the certificates of a member that serves.
    ...(member.isServing ? [] : [checkCertificates]),
  ];
  const checks = startChecks.filter(
    ([, check]) => check === checkOwner || (isEdited && ofEdit.includes(check)),
  );
  const { causes, unchecked } = toExamination(await runChecks(checks, async () => member));
  return {
    causes: causes.filter(({ needsWitness, isNoFailure }) => !needsWitness && !isNoFailure),
    unchecked,
  };
}

function runChecks(checks: Checks, read: () => Promise<Member>): Promise<Results> {
  const runAll = async (): Promise<Results> => {
    const getMember = shareRead(read);
    await getMember();
    const judge = async (check: Check): Promise<Results> => {
      const { value, failed } = await collectFailedReads(async () => [await check(await getMember())].flat());
      return value.filter(
        (each) => failed.length === 0 || typeof each !== 'object' || isFailingDisk(each.id),
      );
    };
    const each = checks.map(([subject, check]) => runCheck(subject, () => judge(check), timeoutMs));
    return (await Promise.all(each)).flat();
  };
  return runCheck('the configuration', runAll, 2 * timeoutMs);
}

function toExamination(results: Results): Examination {
  const found = results.filter((result) => typeof result === 'object').map(makeSafe);
  const remarks = found.filter(({ remark }) => remark !== undefined);
  return {
    causes: found.filter(({ remark }) => remark === undefined),
    ...(remarks.length > 0 && { remarks }),
    unchecked: [...new Set(results.filter((result) => typeof result === 'string'))].map(safeText),
  };
}

async function runCheck(subject: string, check: () => Promise<Outcome>, limitMs: number): Promise<Results> {
  const gap = { probe: `the check of ${subject}`, hides: 'member' } as const;
  const checking = check().catch(
    (error: unknown) => noteFailure(gap, error) ?? `${subject}: ${errorMessage(error)}`,
  );
  const late = `${subject}: a file was not read within ${scaleTimeout(limitMs) / 1000} s`;
  return [await observeOrDefault(gap, checking, late, limitMs)].flat();
}

const makeSafe = (cause: StartCause): StartCause => ({
  ...cause,
  title: safeText(cause.title),
  evidence: mapObservations(cause.evidence, safeText),
  ...(cause.path && { path: safeText(cause.path) }),
});
