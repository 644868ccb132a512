/** Finds the files that have changed since this host's etcd has read them, and what its next start would make of them. */

import { isSignedBy } from '../../../../../node-core/shared/trust/chain.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { maskSettings } from '../../../../etcd/connect/discovery/shown-settings.js';
import type { ConnectOptions } from '../../../../etcd/connect/options.js';
import { findFlagProblem } from '../../../../etcd/distributions/etcd-flags.js';
import { type HostEtcd, hiddenSetting } from '../../../../etcd/distributions/installation.js';
import { distributionOf } from '../../../../etcd/distributions/registry.js';
import { readCertificates } from '../../../../host/credentials/certificates.js';
import { listBlocks, parseChain } from '../../../../host/credentials/go-pem.js';
import { readFileTimes } from '../../../../host/file-times.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { findFlagPath } from '../../../../host/host-path.js';
import { parseProcessStat, readKernelFile } from '../../../../host/kernel-files.js';
import type { HostProcess } from '../../../../host/network/sockets.js';
import { findSettingFile } from '../../../../host/setting-sources.js';
import { type Settings, settingsFromArguments, settingsFromVariables } from '../../../../host/settings.js';
import { parseVariables, type Variables } from '../../../../host/shell-words.js';
import type {
  ChangedFile,
  ChangedFiles,
  ComparisonTask,
  EditedSetting,
} from '../../../evidence/configuration/changed-files.js';
import type { CertificateRole } from '../../../evidence/configuration/details.js';
import { authorityFlags, findUnloadedAuthority } from '../../../evidence/configuration/unloaded-files.js';
import { askPeer } from '../../peers/ask-peer.js';
import { examineNextStart } from '../examine-configuration.js';
import { type Member, readMember } from '../member.js';
import { findDatabaseHolder, findMemberProcess, removeRoot } from './holders.js';

interface ComparisonPorts {
  readonly options: Pick<ConnectOptions, 'tls' | 'rereadTls'>;
  nowMs(): number;
}

/** etcd reads its files within this time after the start of its process. */
const readSlackMs = 250;

/** Undefined if this user sees no process of the member, or if a distribution writes its files at each start. */
export async function compareWithProcess(
  host: HostFiles,
  etcd: HostEtcd,
  { isServing, refusingEndpoint }: ComparisonTask,
  ports: ComparisonPorts,
): Promise<ChangedFiles | undefined> {
  if (distributionOf(etcd.installation).isManaged || etcd.settings === undefined) {
    return undefined;
  }
  const member = { ...(await readMember(host, etcd, ports.nowMs())), isServing };
  const holder = await findMemberProcess(member);
  const startedAtMs = holder && (await readStartTime(holder, ports));
  if (holder === undefined || startedAtMs === undefined) {
    return undefined;
  }
  const readChange = async (path: string | undefined, sinceMs = startedAtMs + readSlackMs) => {
    const { changedAtMs = 0 } = (path && (await readFileTimes(host, path))) || {};
    // A time in the future is from before a correction of the clock.
    return path && changedAtMs > sinceMs && changedAtMs <= ports.nowMs() + readSlackMs
      ? { path, changedAtMs }
      : undefined;
  };
  const readAuthority = (role: CertificateRole) => readChange(findFlagPath(member, authorityFlags[role]));
  // A restart without daemon-reload leaves a unit that is older than the process, and that the process lacks.
  const files = await Promise.all(
    member.sources.paths.map((path) => readChange(path, etcd.needsReload ? 0 : undefined)),
  );
  const found = {
    ...(await compareSettings(
      member,
      holder,
      files.filter((file) => file !== undefined),
      startedAtMs,
    )),
    authorities: { server: await readAuthority('server'), peer: await readAuthority('peer') },
  };
  const mayRefuse = refusingEndpoint !== undefined && findUnloadedAuthority(found, 'server') !== undefined;
  return {
    ...found,
    startedAtMs,
    nextStart: await examineNextStart(member, found.settings.length > 0),
    leavesData: await leavesData(member, holder, found.edited),
    clientRefusal: mayRefuse ? await findClientRefusal(member, refusingEndpoint, ports) : undefined,
  };
}

async function readStartTime({ pid }: HostProcess, ports: ComparisonPorts): Promise<number | undefined> {
  const stat = parseProcessStat(await readKernelFile(`/proc/${pid}/stat`));
  const uptime = Number.parseFloat(await readKernelFile('/proc/uptime'));
  // The clock is read last, so that a delay cannot make a file look newer.
  return stat === undefined || Number.isNaN(uptime)
    ? undefined
    : ports.nowMs() - 1_000 * (uptime - stat.startSeconds);
}

/** Leaves out the units and manifests whose arguments and variables the process has. */
async function compareSettings(
  member: Member,
  holder: HostProcess,
  files: readonly ChangedFile[],
  startedAtMs: number,
): Promise<Pick<ChangedFiles, 'settings' | 'edited'>> {
  const edited = files.length === 0 ? undefined : await listEdits(member, holder);
  const mayDiffer = ({ path, changedAtMs }: ChangedFile): boolean =>
    edited === undefined || path === member.sources.configFile
      ? changedAtMs > startedAtMs + readSlackMs
      : edited.length > 0;
  const differing = files.filter(mayDiffer).toSorted((a, b) => b.changedAtMs - a.changedAtMs);
  // No line shows where a setting was removed.
  const places = (edited ?? []).map(({ flag }) => findSettingFile(member.sources, flag));
  const isLocated =
    places.length > 0 && places.every((place) => differing.some(({ path }) => path === place));
  return {
    settings: isLocated ? differing.filter(({ path }) => places.includes(path)) : differing,
    edited: edited ?? [],
  };
}

/** Undefined if a script may change the arguments, or if this user may not read the environment of the process. */
async function listEdits(member: Member, holder: HostProcess): Promise<readonly EditedSetting[] | undefined> {
  const { launch } = member;
  const environment = await readKernelFile(`/proc/${holder.pid}/environ`);
  if (launch?.isLiteral !== true || (environment === '' && launch.variables.size > 0)) {
    return undefined;
  }
  const variables = parseVariables(removeRoot(member, environment.split('\0')));
  const running = readSettings(removeRoot(member, holder.args), variables);
  const configured = readSettings(launch.args, launch.variables);
  const [shownRunning, shownConfigured] = [maskSettings(running), maskSettings(configured)];
  // An image or the service manager may add variables that are no settings, such as ETCD_VERSION.
  const removed = [...running.keys()].filter(
    (flag) => flag !== 'version' && findFlagProblem(flag, '3.6')?.kind !== 'unknown',
  );
  const ofEtcd = [...new Set([...configured.keys(), ...removed])]
    .filter((flag) => running.get(flag) !== configured.get(flag))
    .map((flag) => ({ flag, running: shownRunning.get(flag), configured: shownConfigured.get(flag) }));
  const ofGo = [...launch.variables]
    .filter(([name, value]) => /^(?:GO[A-Z]+|\w+_PROXY)$/iu.test(name) && variables.get(name) !== value)
    .map(([flag]) => ({
      flag,
      running: variables.has(flag) ? hiddenSetting : undefined,
      configured: hiddenSetting,
    }));
  return [...ofEtcd, ...ofGo];
}

const readSettings = (args: readonly string[], variables: Variables): Settings =>
  new Map([...settingsFromVariables(variables), ...settingsFromArguments(args)]);

/** A pod's volume can lead to another directory while `--data-dir` stays the same. `checkOpenFiles` reports that. */
async function leavesData(
  member: Member,
  { pid }: HostProcess,
  edited: readonly EditedSetting[],
): Promise<boolean> {
  const isEdited = (name: string): boolean => edited.some(({ flag }) => flag === name);
  return (
    (isEdited('data-dir') && (await findDatabaseHolder(member)) !== pid) ||
    (isEdited('wal-dir') && member.hasWal === false)
  );
}

/** Repeats the handshake, because only an alert of etcd shows that etcd is the side that refuses. */
async function findClientRefusal(
  member: Member,
  endpoint: string,
  { options }: ComparisonPorts,
): Promise<string | undefined> {
  const { certificate, key } = (await options.rereadTls?.().catch(() => undefined)) ?? options.tls ?? {};
  const trusted = await readCertificates(member.host, findFlagPath(member, authorityFlags.server));
  if (certificate === undefined || !isSignedBy(parseChain(listBlocks(certificate)), trusted)) {
    return undefined;
  }
  const response = await askPeer(endpoint, {
    tls: { ca: undefined, cert: certificate, key, rejectUnauthorized: false },
    timeoutMs: 1_500,
    clusterId: undefined,
    canHandshake: true,
    allowedNames: { commonNames: [], hosts: [] },
  });
  // Before Go 1.21, the alert for an unknown CA is "bad certificate".
  return response.kind === 'tls-fails' &&
    response.refusal.by === 'peer' &&
    ['authority', 'unknown'].includes(response.refusal.reason)
    ? `${safeText(endpoint)} answers the client certificate with ${response.detail}`
    : undefined;
}
