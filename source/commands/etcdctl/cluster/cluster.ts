import { setTimeout as sleep } from 'node:timers/promises';
import type { AuditEntry } from '../../../actions/plans/audit.js';
import type { CallOptions, EtcdClient } from '../../../etcd/client/api.js';
import { createEtcdClient } from '../../../etcd/client/client.js';
import { systemEnvironment } from '../../../etcd/client/environment.js';
import { EtcdError, type EtcdErrorKind, UnknownOutcomeError } from '../../../etcd/client/errors.js';
import { clusterName } from '../../shared/cluster-name.js';
import { warnOfForeignCluster } from '../../shared/warn-of-foreign-cluster.js';
import type { Call } from '../command-line/command-table.js';
import { ExitError, exitCodes } from '../exit-error.js';
import { writeText } from '../printers/output.js';
import type { Acknowledgement } from '../printers/printer.js';
import { describeError } from './describe-error.js';
import { type Settings, toUrl } from './settings.js';

/** Sends one request. It is called again only if that request has had no effect. */
export type Send<Response> = (client: EtcdClient, options: CallOptions) => Promise<Response>;

/** A number of milliseconds, `--command-timeout`, or the longer default of requests that etcdctl does not limit. */
export type Timeout = number | 'command' | 'half-minute';

/** etcdctl waits these out until its timeout, and scripts that have just started a member rely on that. */
const passingErrors: readonly EtcdErrorKind[] = ['unreachable', 'tls', 'not-etcd', 'no-leader'];
const retryMs = 50;

/** The endpoints of a command, with a client that is created for the first request. */
export class Cluster {
  readonly settings: Settings;
  readonly #call: Call;
  readonly #parts: Cluster[] = [];
  #client: EtcdClient | undefined;

  constructor(settings: Settings, call: Call) {
    this.settings = settings;
    this.#call = call;
  }

  get client(): EtcdClient {
    this.#client ??= this.#connect();
    return this.#client;
  }

  #connect(): EtcdClient {
    // etcdctl passes over an empty endpoint, as after a trailing comma, while another one works.
    const named = this.settings.endpoints.filter((endpoint) => endpoint !== '');
    const usable = named.length > 0 ? named : this.settings.endpoints;
    const endpoints = [...new Set(usable.map((endpoint) => toUrl(endpoint, this.settings)))];
    const client = createEtcdClient({ ...this.settings.options, endpoints }, systemEnvironment);
    warnOfForeignCluster(client, this.#call.io);
    return client;
  }

  /** Returns one endpoint with the same credentials. It is closed with this cluster. */
  only(endpoint: string): Cluster {
    const part = new Cluster({ ...this.settings, endpoints: [endpoint] }, this.#call);
    this.#parts.push(part);
    return part;
  }

  /** Waits for a connection and a leader, and sends a request. @throws EtcdError, or ExitError without a login */
  async request<Response>(send: Send<Response>, timeout: Timeout = 'command'): Promise<Response> {
    const { flags, io } = this.#call;
    const limits = {
      command: flags.duration('command-timeout'),
      'half-minute': this.settings.options.commandTimeoutMs,
    };
    const limitMs = Math.min(typeof timeout === 'number' ? timeout : limits[timeout], 2 ** 31 - 1);
    const { client } = this;
    const deadlineMs = performance.now() + limitMs;
    for (;;) {
      try {
        const timeoutMs = Math.max(1, Math.ceil(deadlineMs - performance.now()));
        return await send(client, { signal: io.signal, timeoutMs, unexplained: true });
      } catch (error) {
        if (error instanceof UnknownOutcomeError) {
          await writeText(io.stderr, `Warning: ${error.message}\n`);
        }
        if (
          !(error instanceof EtcdError) ||
          error instanceof UnknownOutcomeError ||
          !passingErrors.includes(error.kind)
        ) {
          throw error;
        }
        if (performance.now() + 2 * retryMs >= deadlineMs) {
          throw await this.#giveUp(error);
        }
        await sleep(retryMs, undefined, { signal: io.signal });
      }
    }
  }

  /** Sends a request that changes the cluster, and records it. `details` must hold no value and no password. */
  async change<Response extends Acknowledgement>(
    details: AuditEntry['details'],
    send: Send<Response>,
    timeout: Timeout = 'command',
    failureDetails = details,
  ): Promise<Response> {
    const atMs = this.#call.io.now();
    try {
      const response = await this.request(send, timeout);
      const { clusterId = 0n, revision = 0 } = response.header ?? {};
      await this.record('done', { ...details, ...(revision > 0 && { revision }) }, clusterId, atMs);
      return response;
    } catch (error) {
      const isUnknown = error instanceof UnknownOutcomeError || this.#call.io.signal.aborted;
      await this.record(
        isUnknown ? 'unknown' : 'failed',
        { ...failureDetails, error: describeError(error) },
        0n,
        atMs,
      );
      throw error;
    }
  }

  /** @param clusterId 0 if no response has named it */
  async record(
    outcome: AuditEntry['outcome'],
    details: AuditEntry['details'],
    clusterId: bigint,
    atMs = this.#call.io.now(),
  ): Promise<void> {
    const { connection, endpoints } = this.client;
    const { recordChange } = await import('./audit.js');
    const endpoint = connection.kind === 'ready' ? connection.endpoint : undefined;
    await recordChange(this.#call, {
      atMs,
      context: clusterName(endpoints[0] ?? ''),
      clusterId,
      endpoint,
      outcome,
      details,
    });
  }

  close(): void {
    this.#client?.close();
    for (const part of this.#parts) {
      part.close();
    }
  }

  /** Prints the cause where etcdctl logs a line of JSON, and returns the error that scripts know. */
  async #giveUp(cause: EtcdError): Promise<Error> {
    // Scripts tell a stopped member from a slow one by these words of Go.
    const words = cause.detail === 'refused' ? 'connection refused: ' : '';
    await writeText(this.#call.io.stderr, `Warning: ${words}${cause.message}\n`);
    const timeout = new EtcdError('timeout', cause.message, 'deadline exceeded', cause.endpoint);
    const isLogin = this.settings.options.user !== undefined && this.client.connection.kind !== 'ready';
    return isLogin ? new ExitError(exitCodes.badConnection, describeError(timeout)) : timeout;
  }
}
