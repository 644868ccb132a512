import type { StartCause } from '../start/cause.js';

/** The services that keep etcd running on this host, such as the kubelet and the container runtime. */
export interface Services {
  /** The units that are known to run. */
  readonly running: readonly string[];
  /** The unit of etcd itself, if systemd says that it is not active. */
  readonly inactiveUnit?: string;
  readonly causes: readonly StartCause[];
}

/** A run of `repair` that has begun on this host, and has not ended. */
interface UnfinishedRepair {
  readonly title: string;
  readonly doneSteps: number;
  readonly steps: number;
  readonly nextStep: string | undefined;
  /** Set while it runs. */
  readonly processId: number | undefined;
}

export type RepairJournal = UnfinishedRepair | { readonly unreadableJournal: string };

/** The URLs of this host's member, as the probe of the cluster found them. */
export interface SetupUrls {
  /** The URLs at which it has responded. */
  readonly provenUrls: readonly string[];
  readonly outdatedPeerUrls: readonly string[];
}

interface SocketAddress {
  readonly host: string;
  readonly port: number;
}

/** An endpoint that leads to this host, where etcd listens on that port only at other addresses. */
export interface MissedListener {
  readonly endpoint: string;
  /** The IP address and the port of the endpoint. */
  readonly address: SocketAddress;
  readonly sockets: readonly SocketAddress[];
  /** The value of `--listen-client-urls`. Missing if no file describes this etcd. */
  readonly configured?: {
    readonly urls: readonly string[];
    /** The setting with its file and line. */
    readonly source: string;
    /** True if the files have the address, so that etcd was not restarted since their edit. */
    readonly hasAddress: boolean;
  };
}
