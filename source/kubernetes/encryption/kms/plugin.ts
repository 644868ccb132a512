import { createSecretKey, type KeyObject } from 'node:crypto';
import { Client, credentials, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { FieldScanner } from '../../codec/wire.js';
import type { KmsProvider } from '../configuration.js';
import type { PluginFailure } from '../keyring.js';

export interface PluginPorts {
  /** Returns the path of a socket for this process. */
  findSocket(path: string): Promise<string>;
  nowMs(): number;
}

/** The plugin also serves the API server, and each call may be a request to a remote KMS. */
const callsMax = 8;
/** A plugin that did not respond in time is not called again for this multiple of its timeout. */
const pauseInTimeouts = 10;
const pauseAfterRefusalMs = 1_000;
const detailsMax = 200;

const same = (bytes: Buffer): Buffer => bytes;

/** A client of a KMS plugin. It connects at the first call, and does not keep the process alive. */
export class KmsPlugin {
  readonly #provider: KmsProvider;
  readonly #ports: PluginPorts;
  readonly #waiting: (() => void)[] = [];
  #calls = 0;
  #successes = 0;
  #connection: Promise<{ readonly client: Client; readonly socket: string }> | undefined;
  #outage: { readonly problem: PluginFailure; readonly untilMs: number } | undefined;

  constructor(provider: KmsProvider, ports: PluginPorts) {
    this.#provider = provider;
    this.#ports = ports;
  }

  /** Sends a DecryptRequest. Returns the data key, or the reason why there is none. */
  async decrypt(request: Uint8Array): Promise<KeyObject | PluginFailure> {
    if (this.#calls < callsMax) {
      this.#calls += 1;
    } else {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
    try {
      const outage = this.#outage;
      return outage !== undefined && this.#ports.nowMs() < outage.untilMs
        ? outage.problem
        : await this.#call(request);
    } finally {
      const next = this.#waiting.shift();
      this.#calls -= Number(next === undefined);
      next?.();
    }
  }

  async #call(request: Uint8Array): Promise<KeyObject | PluginFailure> {
    this.#connection ??= this.#connect();
    const { client, socket } = await this.#connection;
    const { provider, timeoutMs } = this.#provider;
    const method = `/${provider === 'kms v1' ? 'v1beta1' : 'v2'}.KeyManagementService/Decrypt`;
    const successes = this.#successes;
    const response = await new Promise<Buffer | ServiceError>((resolve) => {
      const options = { deadline: Date.now() + timeoutMs };
      client.makeUnaryRequest(
        method,
        same,
        same,
        Buffer.from(request),
        new Metadata(),
        options,
        (error, bytes) => resolve(error ?? bytes ?? Buffer.alloc(0)),
      );
    });
    if (Buffer.isBuffer(response)) {
      this.#successes += 1;
      const key = readDataKey(response);
      return key.length === 0
        ? { explanation: `the KMS plugin at ${socket} returned no key` }
        : createSecretKey(key);
    }
    const problem = describeFailure(`the KMS plugin at ${socket}`, response, timeoutMs);
    const isLate = response.code === status.DEADLINE_EXCEEDED;
    if ((isLate || response.code === status.UNAVAILABLE) && successes === this.#successes) {
      const pauseMs = isLate ? pauseInTimeouts * timeoutMs : pauseAfterRefusalMs;
      this.#outage = { problem, untilMs: this.#ports.nowMs() + pauseMs };
    }
    return problem;
  }

  async #connect(): Promise<{ readonly client: Client; readonly socket: string }> {
    const named = this.#provider.socket;
    const socket = named.startsWith('@') ? named : await this.#ports.findSocket(named);
    const client = new Client(`unix:${socket.replace(/^@/u, '\0')}`, credentials.createInsecure(), {
      'grpc.enable_http_proxy': 0,
      'grpc.default_authority': 'localhost',
      'grpc.max_reconnect_backoff_ms': pauseAfterRefusalMs,
      'grpc.use_local_subchannel_pool': 1,
    });
    return { client, socket };
  }
}

/** The key is field 1 of the response in both versions. */
function readDataKey(response: Buffer): Buffer {
  const scanner = new FieldScanner(response, 0, response.length);
  while (scanner.next()) {
    if (scanner.number === 1 && scanner.wireType === 2) {
      return response.subarray(scanner.start, scanner.end);
    }
  }
  return Buffer.alloc(0);
}

function describeFailure(plugin: string, { code, details }: ServiceError, timeoutMs: number): PluginFailure {
  if (code === status.DEADLINE_EXCEEDED) {
    return { explanation: `${plugin} did not respond within ${timeoutMs / 1_000} s` };
  }
  if (code === status.UNAVAILABLE && /\bconnect (?:EACCES|EPERM)\b/u.test(details)) {
    return { explanation: `${plugin} may not be used by this user: run with sudo`, isForbidden: true };
  }
  return code === status.UNAVAILABLE && /\bconnect E[A-Z]+\b/u.test(details)
    ? { explanation: `${plugin} does not listen: start it, or run this where it runs` }
    : { explanation: `${plugin} failed: ${details.slice(0, detailsMax)}` };
}
