import { connectivityState, type Client as GrpcClient } from '@grpc/grpc-js';
import { debugLog } from '../../base/debug/debug-log.js';
import type { Endpoint } from './api.js';
import type { EndpointAddress } from './endpoint-address.js';
import type { ClientEnvironment } from './environment.js';
import type { EtcdError } from './errors.js';
import type { LoginGate } from './login-gate.js';

/** An endpoint that can take requests now. */
export interface ReadyEndpoint {
  readonly endpoint: Endpoint;
  readonly client: GrpcClient;
}

/** True once its link has closed this connection. */
export const isLost = ({ client }: ReadyEndpoint): boolean =>
  client.getChannel().getConnectivityState(false) === connectivityState.SHUTDOWN;

export type LinkState =
  | { readonly kind: 'connecting' }
  | { readonly kind: 'ready'; readonly client: GrpcClient }
  /** The last attempt failed; another follows after a pause. */
  | { readonly kind: 'failed'; readonly error: EtcdError };

export interface LinkParts {
  readonly address: EndpointAddress;
  readonly dialTimeoutMs: number;
  readonly environment: ClientEnvironment;
  readonly gate: Pick<LoginGate, 'guards' | 'findRefusal'>;
  /** Finds the present way to the endpoint before each attempt. The error says why there is none. */
  readonly locate?: (() => Promise<EtcdError | undefined>) | undefined;
  /** Creates a channel that is not connected yet. */
  open(): GrpcClient;
  /** Finds out why no channel can connect. undefined when a connection is possible now. */
  diagnose(): Promise<EtcdError | undefined>;
  onChange(): void;
}

const firstPauseMs = 100;
const longestPauseMs = 2_000;
/** After a connection that lasted this long, the pauses between attempts start from zero again. */
const steadyAfterMs = 2_000;

/** Keeps a connection to one endpoint, and connects again after each loss until it is closed. */
export class Link {
  readonly #parts: LinkParts;
  #state: LinkState = { kind: 'connecting' };
  #client: GrpcClient | undefined;
  #stopTimer: () => void = () => {};
  #pauseMs = 0;
  #readySinceMs = 0;
  #closed = false;

  constructor(parts: LinkParts) {
    this.#parts = parts;
  }

  get endpoint(): Endpoint {
    return this.#parts.address.endpoint;
  }

  get state(): LinkState {
    return this.#state;
  }

  /** Wall time since when it has been connected. undefined while it is not. */
  get connectedSinceMs(): number | undefined {
    return this.#state.kind === 'ready' ? this.#readySinceMs : undefined;
  }

  start(): void {
    this.#connect();
  }

  close(): void {
    this.#closed = true;
    this.#stopTimer();
    const client = this.#client;
    this.#client = undefined;
    client?.close();
  }

  #connect(): void {
    const { gate, locate } = this.#parts;
    const isGuarded = gate.guards(this.endpoint);
    if (!isGuarded && locate === undefined) {
      this.#dial();
      return;
    }
    const findObstacle = async () =>
      (isGuarded ? await gate.findRefusal(this.endpoint) : undefined) ?? locate?.();
    void findObstacle().then((error) => {
      if (this.#closed) {
        return;
      }
      if (error === undefined) {
        this.#dial();
        return;
      }
      this.#become({ kind: 'failed', error });
      this.#connectAfterPause();
    });
  }

  #dial(): void {
    debugLog?.event('dial', { endpoint: this.endpoint });
    const client = this.#parts.open();
    this.#client = client;
    this.#stopTimer = this.#parts.environment.after(this.#parts.dialTimeoutMs, () => this.#giveUp(client));
    this.#follow(client);
  }

  /** Acts on the channel's state now, and again on every change. */
  #follow(client: GrpcClient): void {
    if (this.#client !== client) {
      return;
    }
    const channel = client.getChannel();
    const state = channel.getConnectivityState(true);
    if (state === connectivityState.TRANSIENT_FAILURE) {
      this.#giveUp(client);
      return;
    }
    if (state === connectivityState.READY) {
      this.#becomeReady(client);
    } else if (this.#state.kind === 'ready') {
      this.#lose(client);
      return;
    }
    channel.watchConnectivityState(state, Number.POSITIVE_INFINITY, () => this.#follow(client));
  }

  #becomeReady(client: GrpcClient): void {
    this.#stopTimer();
    this.#readySinceMs = this.#parts.environment.nowMs();
    debugLog?.event('connected', { endpoint: this.endpoint });
    this.#become({ kind: 'ready', client });
  }

  #lose(client: GrpcClient): void {
    this.#discard(client);
    const lasted = this.#parts.environment.nowMs() - this.#readySinceMs;
    debugLog?.event('disconnected', { endpoint: this.endpoint, ms: lasted });
    if (lasted >= steadyAfterMs) {
      this.#pauseMs = 0;
    }
    this.#become({ kind: 'connecting' });
    this.#connectAfterPause();
  }

  #giveUp(client: GrpcClient): void {
    if (this.#client !== client) {
      return;
    }
    this.#discard(client);
    void this.#parts.diagnose().then((error) => {
      if (this.#closed) {
        return;
      }
      debugLog?.event('dial-failed', { endpoint: this.endpoint, kind: error?.kind, reason: error?.detail });
      if (error !== undefined) {
        this.#become({ kind: 'failed', error });
      }
      this.#connectAfterPause();
    });
  }

  #discard(client: GrpcClient): void {
    this.#stopTimer();
    this.#client = undefined;
    client.close();
  }

  #connectAfterPause(): void {
    if (this.#closed) {
      return;
    }
    const pauseMs = this.#pauseMs;
    this.#pauseMs = Math.min(Math.max(2 * pauseMs, firstPauseMs), longestPauseMs);
    this.#stopTimer = this.#parts.environment.after(pauseMs, () => this.#connect());
  }

  #become(state: LinkState): void {
    this.#state = state;
    this.#parts.onChange();
  }
}
