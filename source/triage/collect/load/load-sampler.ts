/** Samples the requests and the clients of a cluster for `top`. */

import { isIP } from 'node:net';
import { hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { continues, measureLoad } from '../../../etcd/metrics/load.js';
import type { MetricsReading } from '../../../etcd/metrics/reading.js';
import { openHost } from '../../../host/host-files.js';
import { resolveLocalhost } from '../../../host/network/address-syntax.js';
import { hasAddress } from '../../../host/network/local-address.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';
import type { LoadStep, MemberStep } from '../../evidence/load/cluster-load.js';
import { MetricsReader } from '../cluster/metrics-reader.js';
import { type ObservePorts, probeCluster } from '../probe-cluster.js';
import { type ConnectionSample, measureClients, readConnections } from './connections.js';

export interface SamplerPorts extends ObservePorts {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly signal: AbortSignal;
}

/** A restart loses the counts since the last sample, so samples are frequent. */
const pauseMinMs = 1_000;
/** The age at which the members are probed again, if all of them responded and if not. */
const evidenceAgeMs = { complete: 60_000, incomplete: 2_000 };
/** A member's counts over a longer gap would look like a burst. */
const gapMaxMs = 15_000;

export class LoadSampler {
  /** The time to wait before the next sample. `ss` takes long with thousands of connections. */
  pauseMs = pauseMinMs;
  readonly #ports: SamplerPorts;
  readonly #by: 'method' | 'client';
  readonly #readings = new Map<bigint | undefined, MetricsReading>();
  #evidence: ClusterEvidence | undefined;
  #probing: Promise<ClusterEvidence> | undefined;
  #connections: ConnectionSample | undefined;
  #sampledMs: number | undefined;

  /** @param by with `client`, only the members on this host are sampled */
  constructor(ports: SamplerPorts, by: 'method' | 'client') {
    this.#ports = ports;
    this.#by = by;
  }

  /** Returns the load since the previous call. The first step has no length. Never rejects for what the cluster does. */
  async takeSample(): Promise<LoadStep> {
    const evidence = await this.#getEvidence();
    const members = this.#by === 'client' ? await listLocalMembers(evidence) : evidence.members;
    const atMs = this.#ports.nowMs();
    const seconds = (atMs - (this.#sampledMs ?? atMs)) / 1000;
    this.#sampledMs = atMs;
    const [measured, clients] = await Promise.all([
      // Each sample gets a new reader, because a reader skips a member for a minute after a failure.
      new MetricsReader(this.#ports).addMetrics({ ...evidence, members }),
      this.#by === 'client' ? this.#sampleClients(evidence, members) : undefined,
    ]);
    const steps = measured.members.map((member) =>
      this.#measureMember(member, nameMember(member, members), seconds),
    );
    return { seconds, members: steps, clients: [], ...clients };
  }

  /** Only the first probe is awaited, because a member that is down delays it by seconds. */
  async #getEvidence(): Promise<ClusterEvidence> {
    const known = this.#evidence;
    if (known === undefined) {
      return this.#probe();
    }
    const maxMs =
      evidenceAgeMs[known.members.every(({ status }) => status.known) ? 'complete' : 'incomplete'];
    if (this.#ports.nowMs() - known.probedAtMs > maxMs) {
      this.#probe().catch(() => undefined);
    }
    return known;
  }

  #probe(): Promise<ClusterEvidence> {
    this.#probing ??= probeCluster(this.#ports, this.#evidence)
      .then((evidence) => {
        this.#evidence = evidence;
        return evidence;
      })
      .finally(() => {
        this.#probing = undefined;
      });
    return this.#probing;
  }

  #measureMember(member: MemberEvidence, name: string, stepSeconds: number): MemberStep {
    const { id, status, metrics } = member;
    const later = metrics.known ? metrics.value.readings.at(-1) : undefined;
    if (later === undefined) {
      const failure = status.known ? metrics : status;
      return { name, problem: safeText(failure.known ? 'it has no metrics' : failure.why.message) };
    }
    const earlier = this.#readings.get(id);
    this.#readings.set(id, later);
    if (earlier === undefined || later.atMs - earlier.atMs > gapMaxMs + stepSeconds * 1000) {
      return stepSeconds === 0 ? { name } : { name, problem: 'it has only just responded' };
    }
    const hasRestarted = !continues(later, earlier);
    const start = hasRestarted ? { ...later, ...zeroCounters, atMs: earlier.atMs } : earlier;
    return { name, load: measureLoad(start, later), watchers: later.watchers, hasRestarted };
  }

  async #sampleClients(
    evidence: ClusterEvidence,
    members: readonly MemberEvidence[],
  ): Promise<Pick<LoadStep, 'clients' | 'clientProblem' | 'lacksProcesses'>> {
    const configured = findMemberOnHost(evidence) && findLocal(evidence)?.etcd;
    const clientUrls = members.flatMap(({ endpoint }) => endpoint ?? []);
    const host = openHost(this.#ports.environment);
    const startMs = performance.now();
    const later = await readConnections(
      configured ?? (members.length > 0 ? { clientUrls } : undefined),
      host,
    );
    this.pauseMs = Math.max(pauseMinMs, 10 * (performance.now() - startMs));
    const earlier = this.#connections ?? later;
    this.#connections = later;
    const { problem, serverName } = later;
    // A local address may be the end of a tunnel. Node, which runs the bundled server, names its process MainThread.
    if (
      configured === undefined &&
      serverName !== undefined &&
      !/^(?:etcd|node$|MainThread$)/u.test(serverName)
    ) {
      return {
        clients: [],
        clientProblem: `the endpoint belongs to ${safeText(serverName)}, not to a member on this host`,
      };
    }
    return {
      clients: measureClients(earlier, later, { includesOwn: true }),
      clientProblem: problem,
      lacksProcesses: problem === undefined && serverName === undefined,
    };
  }
}

/** Members may have the same name. */
function nameMember(member: MemberEvidence, all: readonly MemberEvidence[]): string {
  const isShared = all.some(({ id, name }) => id !== member.id && name === member.name && name !== '');
  return isShared ? `${memberLabel(member)} (${hexId(member.id ?? 0n)})` : memberLabel(member);
}

const zeroCounters = { calls: new Map(), clientSentBytes: 0, clientReceivedBytes: 0 };

/** Without etcd's files, a member counts as local if it is reached at an address of this host. */
async function listLocalMembers(evidence: ClusterEvidence): Promise<readonly MemberEvidence[]> {
  const own = findMemberOnHost(evidence);
  if (own !== undefined) {
    return [own];
  }
  const addresses = evidence.members.map(({ endpoint = '' }) =>
    resolveLocalhost(parseEndpointUrl(endpoint)?.host ?? ''),
  );
  const areLocal = await Promise.all(addresses.map((address) => isIP(address) !== 0 && hasAddress(address)));
  return evidence.members.filter((_, index) => areLocal[index]);
}
