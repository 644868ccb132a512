/** A client for etcd's JSON gateway, so that the checks share no code with the program. */

import { Agent, request as requestPlain } from 'node:http';
import { request as requestSecure, Agent as SecureAgent } from 'node:https';
import { json } from 'node:stream/consumers';
import { stretch } from '../limits.js';

const requestLimitMs = 2_000;

/** Ids and revisions are decimal strings. */
export interface Header {
  readonly cluster_id: string;
  readonly member_id: string;
  readonly revision: string;
}

export interface ListedMember {
  readonly ID: string;
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
}

export interface KeyValue {
  readonly key: string;
  readonly value?: string;
  readonly lease?: string;
  readonly mod_revision?: string;
}

export interface Range {
  readonly kvs?: readonly KeyValue[];
}

interface Responses {
  'kv/range': Range;
  'kv/txn': { readonly responses: readonly { readonly response_range?: Range }[] };
  'kv/put': object;
  'kv/deleterange': object;
  'kv/compaction': object;
  'lease/grant': { readonly ID: string };
  'lease/revoke': object;
  'lease/leases': { readonly leases?: readonly { readonly ID: string }[] };
  'cluster/member/list': { readonly members: readonly ListedMember[] };
  'cluster/member/add': { readonly member: ListedMember };
  'cluster/member/promote': object;
  'cluster/member/remove': object;
  'cluster/member/update': object;
  'maintenance/alarm': { readonly alarms?: readonly object[] };
  'maintenance/status': { readonly leader?: string; readonly isLearner?: boolean };
  'maintenance/transfer-leadership': object;
  'auth/user/add': object;
  'auth/user/grant': object;
  'auth/role/add': object;
  'auth/enable': object;
  'auth/authenticate': { readonly token: string };
}

type Response<Method extends keyof Responses> = Responses[Method] & { readonly header: Header };

const needLeader: readonly (keyof Responses)[] = ['kv/txn', 'lease/grant', 'auth/authenticate'];

export interface ClientCertificate {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export const encode = (text: string | Buffer): string => Buffer.from(text).toString('base64');

export class Gateway {
  /** Set once the cluster requires a login. */
  user: { readonly name: string; readonly password: string } | undefined;
  #token: string | undefined;
  #isTokenInDoubt = true;
  readonly #address: string;
  readonly #agent: Agent;

  constructor(address: string, certificate: ClientCertificate | undefined) {
    this.#address = address;
    const options = { keepAlive: true, ...certificate };
    this.#agent = certificate === undefined ? new Agent(options) : new SecureAgent(options);
  }

  /** Returns undefined if the request failed. A transaction or a grant fails at once on a member without a leader. */
  async call<Method extends keyof Responses>(
    method: Method,
    body: object,
  ): Promise<Response<Method> | undefined> {
    // A login needs a quorum. Without one, the old token still allows reads.
    if (this.user !== undefined && this.#isTokenInDoubt) {
      this.#token = (await this.#send('auth/authenticate', this.user))?.token ?? this.#token;
    }
    const response = await this.#send(method, body, this.#token);
    this.#isTokenInDoubt = response === undefined;
    return response;
  }

  #send<Method extends keyof Responses>(
    method: Method,
    body: object,
    token?: string,
  ): Promise<Response<Method> | undefined> {
    const request = this.#agent instanceof SecureAgent ? requestSecure : requestPlain;
    const options = {
      host: this.#address,
      port: 2379,
      path: `/v3/${method}`,
      method: 'POST',
      headers: {
        ...(needLeader.includes(method) && { 'Grpc-Metadata-hasleader': 'true' }),
        ...(token !== undefined && { Authorization: token }),
      },
      agent: this.#agent,
      signal: AbortSignal.timeout(Math.round(stretch(requestLimitMs))),
    };
    return new Promise((resolve) => {
      request(options, async (response) => {
        const parsed = await json(response).catch(() => undefined);
        resolve(response.statusCode === 200 ? (parsed as Response<Method>) : undefined);
      })
        .on('error', () => resolve(undefined))
        .end(JSON.stringify(body));
    });
  }
}
