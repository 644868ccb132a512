import type { MethodDefinition } from '../../../proto/wire.js';
import type { Answer, Metadata, WireClient } from './wire-client.js';

/** The responses of one server by step, without the parts that always differ. */
export type Transcript = ReadonlyMap<string, unknown>;

/** A series of requests for all servers. */
export interface Scenario {
  readonly name: string;
  readonly flags?: readonly string[];
  /** Leaves out 3.4, which does not have most of it, or has errors in it. */
  readonly only36?: boolean;
  /** Steps that 3.4 does not support, or answers wrongly. */
  readonly notIn34?: readonly string[];
  /** Steps with other responses in 3.7 than in 3.6. node-core responds like 3.6. */
  readonly notIn37?: readonly string[];
  run(script: Script): Promise<void>;
}

export class Script {
  readonly client: WireClient;
  readonly #steps = new Map<string, unknown>();

  constructor(client: WireClient) {
    this.client = client;
  }

  get transcript(): Transcript {
    return this.#steps;
  }

  /** Sends a request, and records the response under `step`. */
  async call<Request, Response>(
    step: string,
    method: MethodDefinition<Request, Response>,
    request: Partial<Request>,
    metadata: Metadata = {},
  ): Promise<Answer<Response>> {
    const answer = await this.client.call(method, request, metadata);
    this.note(step, answer);
    return answer;
  }

  note(step: string, answer: unknown): void {
    if (this.#steps.has(step)) {
      throw new Error(`two steps are called "${step}"`);
    }
    this.#steps.set(step, comparable(answer));
  }
}

/** Fields that differ: ids depend on URLs, and terms on timing. */
const varying: readonly string[] = ['clusterId', 'memberId', 'memberID', 'raftTerm'];

/** Converts a message to plain data, with bytes as text, and without the fields that differ. */
export function comparable(value: unknown): unknown {
  if (value instanceof Uint8Array) {
    return Buffer.from(value).toString('latin1');
  }
  if (Array.isArray(value)) {
    return value.map(comparable);
  }
  if (typeof value === 'object' && value !== null) {
    return Object.fromEntries(
      Object.entries(value)
        .filter(([name]) => !varying.includes(name))
        .map(([name, field]) => [name, name === 'ttl' ? timeLeft(value, field) : comparable(field)]),
    );
  }
  return value;
}

/**
 * Replaces the remaining time of a lease. It may differ by seconds on a busy machine, but must be nearly the
 * whole TTL.
 */
function timeLeft(answer: object, ttl: unknown): unknown {
  const granted = 'grantedTTL' in answer ? answer.grantedTTL : undefined;
  const nearly =
    typeof ttl === 'number' && typeof granted === 'number' && ttl <= granted && ttl > 0.9 * granted;
  return nearly ? 'nearly all of it' : ttl;
}
