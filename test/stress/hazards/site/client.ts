/** A client for etcd's JSON gateway, so that the verdict shares no code with the program. */

import { type IncomingMessage, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { encode, type Header, type ListedMember } from '../../game-day/checks/gateway.js';
import { stretch } from '../../game-day/limits.js';

/** Part of every secret value and password. */
export const secret = 'HUSHHUSHHUSH';
export const rootPassword = `${secret}-root`;

const requestLimitMs = 30_000;
const keysPerTransaction = 100;

export interface KeyValue {
  readonly key: string;
  readonly value?: string;
  readonly lease?: string;
}

/** The fields of all responses that the matrix reads. The gateway leaves out empty ones. */
interface Response {
  readonly header: Header;
  readonly kvs?: readonly KeyValue[];
  readonly leases?: readonly { readonly ID: string }[];
  readonly members?: readonly ListedMember[];
  readonly alarms?: readonly { readonly alarm: string }[];
  readonly users?: readonly string[];
  readonly roles?: readonly string[];
  readonly perm?: readonly { readonly permType?: string; readonly key: string }[];
  readonly downgradeInfo?: { readonly enabled?: boolean };
  readonly leader?: string;
  readonly dbSize?: string;
  readonly TTL?: string;
  readonly token?: string;
  readonly message?: string;
}

export const decode = (base64 = ''): string => Buffer.from(base64, 'base64').toString('latin1');

export const selectPrefix = (prefix: string) => ({
  key: encode(prefix),
  range_end: encode(`${prefix}\u00FF`),
});

export class Client {
  readonly #address: string;

  constructor(address: string) {
    this.#address = address;
  }

  /** Logs in as root if etcd asks for a user. Rejects with etcd's message. */
  async call(method: string, body: object = {}): Promise<Response> {
    try {
      return await this.#post(method, body);
    } catch (error) {
      if (!/user name (?:is empty|not found)/u.test(String(error))) {
        throw error;
      }
      const { token = '' } = await this.#post('auth/authenticate', { name: 'root', password: rootPassword });
      return this.#post(method, body, { Authorization: token });
    }
  }

  /** Returns false if etcd refuses the request with this message. Other failures reject. */
  async accepts(method: string, body: object, refusal: RegExp): Promise<boolean> {
    try {
      await this.#post(method, body);
      return true;
    } catch (error) {
      if (refusal.test(String(error))) {
        return false;
      }
      throw error;
    }
  }

  async put(values: Readonly<Record<string, string | Buffer>>, lease = '0'): Promise<void> {
    const puts = Object.entries(values).map(([key, value]) => ({
      request_put: { key: encode(key), value: encode(value), lease },
    }));
    while (puts.length > 0) {
      await this.call('kv/txn', { success: puts.splice(0, keysPerTransaction) });
    }
  }

  async deletePrefix(prefix: string): Promise<void> {
    await this.call('kv/deleterange', selectPrefix(prefix));
  }

  /** The read is linearizable. */
  async readHeader(): Promise<Header> {
    return (await this.call('kv/range', { key: encode('/') })).header;
  }

  async listMembers(): Promise<readonly ListedMember[]> {
    return (await this.call('cluster/member/list')).members ?? [];
  }

  /** Drops all history. */
  async compact(): Promise<void> {
    await this.call('kv/compaction', { revision: (await this.readHeader()).revision, physical: true });
  }

  /** Makes etcd write its pending batch, which counts for the quota and the disk only then. */
  async flush(): Promise<void> {
    await this.call('maintenance/hash');
  }

  async #post(method: string, body: object, headers = {}): Promise<Response> {
    const signal = AbortSignal.timeout(Math.round(stretch(requestLimitMs)));
    const url = `http://${this.#address}:2379/v3/${method}`;
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      // A kept connection would fail once after each restart of etcd.
      request(url, { method: 'POST', agent: false, headers, signal }, resolve)
        .on('error', reject)
        .end(JSON.stringify(body));
    });
    const parsed = (await json(response)) as Response;
    if (response.statusCode !== 200) {
      throw new Error(`${method} on ${this.#address}: ${parsed.message}`);
    }
    return parsed;
  }
}
