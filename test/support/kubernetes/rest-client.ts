import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import type { RunningApiServer } from './api-server.js';

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

/** An administrator's client of an API server. A request costs far less than a start of kubectl. */
export class RestClient {
  readonly #agent = new Agent({ keepAlive: true, rejectUnauthorized: false });
  readonly #url: string;
  readonly #token: string;

  constructor({ url, kubeconfig }: RunningApiServer) {
    this.#url = url;
    this.#token = JSON.parse(readFileSync(kubeconfig, 'utf8')).users[0].user.token;
  }

  /** Returns the parsed response. Rejects unless the request succeeds. */
  send<Result = object>(method: Method, path: string, body?: object): Promise<Result> {
    const json = body === undefined ? '' : JSON.stringify(body);
    const headers = {
      authorization: `Bearer ${this.#token}`,
      'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
      'content-length': Buffer.byteLength(json),
    };
    return new Promise((resolve, reject) => {
      request(this.#url + path, { method, headers, agent: this.#agent }, (response) => {
        const isOk = (response.statusCode ?? 500) < 300;
        text(response)
          .then((said) => (isOk ? resolve(JSON.parse(said)) : reject(new Error(`${path}: ${said}`))))
          .catch(reject);
      })
        .on('error', reject)
        .end(json);
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}
