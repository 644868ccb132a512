import { safeText } from '../../../../base/text/safe-text.js';
import { isImageOf } from '../../../../host/container-run.js';
import { readComposeFiles } from '../../../../host/containers/compose.js';
import type { Container, ContainerFacts } from '../../../../host/containers/container.js';
import { findContainerUnit } from '../../../../host/containers/container-unit.js';
import {
  guessInVolume,
  locateInLayer,
  locateInVolume,
  resolveVolumes,
} from '../../../../host/containers/volumes.js';
import { type HostFiles, readText } from '../../../../host/host-files.js';
import { isLoopbackUrl, isWildcard } from '../../../../host/network/address-syntax.js';
import type { RunningProgram } from '../../../../host/processes/running-program.js';
import { findCall, isLiteralCommand } from '../../../../host/program-call.js';
import { formatEndpointUrl, parseEndpointUrl } from '../../endpoint.js';
import type { Candidate } from '../candidate.js';
import { splitUrls } from '../etcd-server.js';
import { catchFailure } from '../optional-files.js';
import { changeEtcd, describeStart, type Instance } from './instance.js';
import type { OwnNetwork } from './network.js';

/** Undefined if the container is no etcd member. @param program its etcd, if that runs */
export async function describeContainer(
  host: HostFiles,
  recorded: Container,
  program: RunningProgram | undefined,
): Promise<Instance | undefined> {
  const { handle, image, hasHostNetwork } = recorded;
  // A process that is ending has no variables.
  const call = program?.variables?.size
    ? { args: program.args, variables: program.variables, isLiteral: true }
    : findRecordedCall(recorded);
  if (call === undefined) {
    return undefined;
  }
  const container = await resolveVolumes(host, recorded, program !== undefined);
  const label = safeText(`${handle.runtime} container ${handle.name}`);
  const facts = await readFacts(host, recorded);
  const { ports, extraHosts } = container;
  const network = hasHostNetwork
    ? undefined
    : { ...container.network, ports, extraHosts, addresses: await listAddresses(host, program) };
  const describing = describeStart(host, {
    source: handle.runtime,
    evidence: label,
    installation: { kind: 'container', container: handle },
    launch: { ...call, image, hasHostNetwork },
    locateFile: async (path) => (await locateInVolume(host, container, path)) ?? program?.locate(path),
    // Outside a volume, the path would end with the process.
    locateData: (path) => locateInVolume(host, container, path),
    guessData: async (path) => guessInVolume(container, path),
  }).then((found) => addFacts(host, reachFromHost(found, network), container, facts));
  const candidate = await catchFailure(describing);
  return { label, isRunning: program !== undefined, program, network, candidate };
}

/**
 * Data in the writable layer counts as the data directory only while the container has no process, because the locks of a
 * running etcd are on the mounted files. A unit may create its container again at each start, and so discard the layer.
 */
async function addFacts(
  host: HostFiles,
  candidate: Candidate,
  container: Container,
  facts: ContainerFacts,
): Promise<Candidate> {
  const { etcd, setup } = candidate;
  if (etcd?.dataDirectory !== undefined || setup?.settings.get('wal-dir') || facts.unit !== undefined) {
    return changeEtcd(candidate, { container: facts });
  }
  const inside = setup?.settings.get('data-dir') || `${etcd?.name}.etcd`;
  const dataInLayer = await locateInLayer(host, container, inside);
  return changeEtcd(candidate, {
    container: { ...facts, ...(dataInLayer && { dataInLayer }) },
    dataDirectory: ['stopped', 'restarting'].includes(facts.state) ? dataInLayer : undefined,
  });
}

async function readFacts(host: HostFiles, container: Container): Promise<ContainerFacts> {
  const { id, pid, restartPolicy, restartCount, uid, hasHostNetwork } = container;
  const compose = container.compose && (await readComposeFiles(host, container.compose));
  // A start script may run long before it starts etcd.
  const hasProcess = (await readText(host, `/proc/${pid}/cgroup`)).includes(id);
  const unit = await findContainerUnit(host, container, hasProcess);
  const state = decideState(container, hasProcess);
  return { state, restartPolicy, restartCount, hasOwnNetwork: !hasHostNetwork, uid, compose, unit };
}

function decideState({ recordedState }: Container, hasProcess: boolean): ContainerFacts['state'] {
  if (hasProcess) {
    return recordedState === 'paused' ? 'paused' : 'running';
  }
  return recordedState === 'restarting' ? 'restarting' : 'stopped';
}

/** The start script of Bitnami's image sets these variables. */
const bitnamiDefaults = [
  ['ETCD_DATA_DIR', '/bitnami/etcd/data'],
  ['ETCD_LISTEN_CLIENT_URLS', 'http://0.0.0.0:2379'],
] as const;

function findRecordedCall({ command, variables, image }: Container) {
  // Podman's --init is a part of the command.
  const call = findCall('etcd', command[1] === '--' ? command.slice(2) : command, variables);
  if (call !== undefined) {
    return { ...call, isLiteral: isLiteralCommand(command) };
  }
  if (command.includes('/opt/bitnami/scripts/etcd/run.sh')) {
    return { args: [], variables: new Map([...bitnamiDefaults, ...variables]), isLiteral: false };
  }
  return isImageOf('etcd', image) && variables.has('ETCD_DATA_DIR') && command[0]?.endsWith('.sh')
    ? { args: command.slice(1), variables, isLiteral: false }
    : undefined;
}

/** Lists the IPv4 addresses in the network namespace of a process. */
async function listAddresses(
  host: HostFiles,
  program: RunningProgram | undefined,
): Promise<readonly string[]> {
  const routes = program === undefined ? '' : await readText(host, `/proc/${program.pid}/net/fib_trie`);
  return routes.match(/(?<=-- )(?!127\.)[\d.]+(?=\n +\/32 host LOCAL)/gu) ?? [];
}

/** Replaces URLs in the container's network: the same port on the host may belong to another etcd. */
export function reachFromHost(candidate: Candidate, network: OwnNetwork | undefined): Candidate {
  if (network === undefined) {
    return candidate;
  }
  const { ports, addresses } = network;
  const readFlag = (flag: string): string => candidate.setup?.settings.get(flag) ?? '';
  const translate = (flag: string): readonly string[] =>
    readFlag(flag)
      .split(',')
      .flatMap((text) => {
        const url = parseEndpointUrl(text.trim());
        if (url === undefined || (!isWildcard(url.host) && isLoopbackUrl(text.trim()))) {
          return [];
        }
        const published = ports.filter(({ inside, port }) => inside === url.port && port > 0);
        const reached = [...published, ...addresses.map((host) => ({ host, port: url.port }))];
        return reached.flatMap(({ host, port }) =>
          splitUrls(formatEndpointUrl({ ...url, host: host || '127.0.0.1', port })),
        );
      });
  const own = [...new Set(translate('listen-client-urls'))];
  // The host may resolve a container's name to another server, which only TLS would show.
  const advertised = splitUrls(readFlag('advertise-client-urls')).filter(
    (url) => url.startsWith('https:') && !isLoopbackUrl(url),
  );
  const endpoints = own.length > 0 ? own : advertised;
  const metricsUrls = ['listen-metrics-urls', 'listen-client-http-urls'].flatMap(translate);
  return changeEtcd({ ...candidate, endpoints }, { clientUrls: endpoints, metricsUrls });
}
