/** A client for the API server's REST interface. The game sets its stage with it, because a start of kubectl costs far more. */

import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { parse } from 'yaml';
import { eventually } from '../../../support/eventually.js';
import type { Host } from '../hosts/host.js';
import { stretch } from '../limits.js';

const requestLimitMs = 20_000;

interface Kubeconfig {
  readonly clusters: readonly [{ readonly cluster: Readonly<Record<string, string>> }];
  readonly users: readonly [{ readonly user: Readonly<Record<string, string>> }];
}

/** The status is 0 if no response came. */
export interface ApiResponse {
  readonly status: number;
  readonly body: string;
}

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

export class ApiClient {
  readonly #address: string;
  readonly #agent: Agent;

  constructor(host: Host) {
    const { clusters, users } = parse(host.read('/etc/kubernetes/super-admin.conf')) as Kubeconfig;
    const decode = (data = ''): Buffer => Buffer.from(data, 'base64');
    this.#address = host.address;
    this.#agent = new Agent({
      keepAlive: true,
      ca: decode(clusters[0].cluster['certificate-authority-data']),
      cert: decode(users[0].user['client-certificate-data']),
      key: decode(users[0].user['client-key-data']),
    });
  }

  /** @param writer becomes the manager in the object's `managedFields` */
  send(method: Method, path: string, body?: object, writer = 'game-day'): Promise<ApiResponse> {
    const options = {
      host: this.#address,
      port: 6443,
      path,
      method,
      headers: {
        'Content-Type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
        'User-Agent': writer,
      },
      agent: this.#agent,
      signal: AbortSignal.timeout(Math.round(stretch(requestLimitMs))),
    };
    return new Promise((resolve) => {
      request(options, async (response) =>
        resolve({ status: response.statusCode ?? 0, body: await text(response).catch(String) }),
      )
        .on('error', (error) => resolve({ status: 0, body: error.message }))
        .end(body && JSON.stringify(body));
    });
  }

  /** Like `send`, but rejects unless the request succeeds. Returns the parsed response. */
  async call<Result = object>(...args: Parameters<ApiClient['send']>): Promise<Result> {
    // An API server that has just started rejects a list with 429 until it has filled that cache. Real clients retry too.
    const response = await eventually(`the cache of ${args[1]} is filled`, async () => {
      const each = await this.send(...args);
      return !(each.status === 429 && each.body.includes('(re)initializing')) && each;
    });
    if (!isSuccess(response)) {
      throw new Error(`${args[0]} ${args[1]}: ${response.status} ${response.body.slice(0, 500)}`);
    }
    return JSON.parse(response.body) as Result;
  }
}

export const isSuccess = ({ status }: ApiResponse): boolean => status >= 200 && status < 300;
