import type { MemberMetrics } from '../../../etcd/metrics/member-metrics.js';
import type { Competitor } from '../../../host/load/competitors.js';
import type { Resource, ResourceUse } from '../../../host/load/resources.js';
import type { ProbeResult } from '../../../host/probe-result.js';

/** Measurements over a few seconds, which show why a cluster is slow. */
export interface LoadEvidence extends HostLoadEvidence {
  /** On a host with several members, the measurements of each, by the key of its installation. */
  readonly installations?: readonly (HostLoadEvidence & { readonly key: string | undefined })[];
  /** Bytes per second that this program read and wrote. They are an upper bound of its own traffic with etcd. */
  readonly own: { readonly readBytes: number; readonly writtenBytes: number };
  /** The metrics, over this time, of the members whose status timed out or whose clients are busy. */
  readonly members: readonly { readonly name: string; readonly metrics: MemberMetrics }[];
}

export interface HostLoadEvidence {
  /** Undefined unless a member runs on this host. */
  readonly host?: ProbeResult<HostLoad> | undefined;
  /** The clients of that member, the busiest first. Only measured by a thorough measurement. */
  readonly clients?: ProbeResult<readonly ClientTraffic[]> | undefined;
}

/** The resources of this host's member. */
export interface HostLoad extends ResourceUse {
  /** The places that set `memoryLimit` and `ioLimit`. */
  readonly limitOrigins?: Readonly<Record<'memory' | 'io', LimitOrigin | undefined>>;
  /** The other programs that use the most of each resource. Only measured by a thorough measurement. */
  readonly competitors?: Readonly<Record<Resource, readonly Competitor[]>> | undefined;
}

export interface LimitOrigin {
  /** Says where the limit is set, for the evidence of a finding. */
  readonly text: string;
  /** Set if a file of a systemd unit sets the limit. */
  readonly property?: { readonly unit: string; readonly name: string };
}

/** The connections of one client to this host's member, over an interval. */
export interface ClientTraffic {
  /** Such as `kube-apiserver (pid 812)` or `10.0.0.7`. */
  readonly name: string;
  /** The pod or systemd unit of a local process. */
  readonly owner: string | undefined;
  readonly connections: number;
  /** Bytes per second that etcd sent to this client. */
  readonly sentBytes: number;
  /** Bytes per second that etcd received from this client. */
  readonly receivedBytes: number;
}

/** Puts the client with the most traffic first. */
export const compareClients = (one: ClientTraffic, other: ClientTraffic): number =>
  other.sentBytes + other.receivedBytes - (one.sentBytes + one.receivedBytes) ||
  other.connections - one.connections;
