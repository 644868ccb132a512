import type { MethodDefinition } from '../../../proto/wire.js';
import type { CallOptions, Endpoint } from './api.js';
import { type Attempt, serializer } from './attempt.js';
import { classifyCallFailure, isServiceError } from './call-failure.js';
import type { CallPolicy } from './call-policy.js';
import type { Caller } from './caller.js';
import { EtcdError } from './errors.js';

export interface OpenChunks<Chunk> {
  readonly endpoint: Endpoint;
  readonly first: IteratorResult<Chunk, void>;
  readonly chunks: AsyncIterator<Chunk, void>;
  cancel(): void;
}

/** Sends the request and waits for the first chunk; throws grpc-js's ServiceError. */
export async function openChunks<Request, Chunk>(
  definition: MethodDefinition<Request, Chunk>,
  request: Partial<Request>,
  attempt: Attempt,
  { timeoutMs }: CallOptions,
): Promise<OpenChunks<Chunk>> {
  const stream = attempt.client.makeServerStreamRequest(
    definition.path,
    serializer(definition.request),
    definition.response.decode,
    request,
    attempt.metadata,
    timeoutMs === undefined ? {} : { deadline: attempt.deadlineMs },
  );
  const cancel = () => stream.cancel();
  attempt.signal.addEventListener('abort', cancel);
  stream.on('error', () => {});
  const chunks: AsyncIterator<Chunk, void> = stream[Symbol.asyncIterator]();
  const first = await chunks.next();
  return { endpoint: attempt.endpoint, first, chunks, cancel };
}

/**
 * Yields the chunks of a response, as fast as the caller takes them. `timeoutMs` limits the whole response.
 * Without it only the first chunk is limited, by the command timeout, because a large response takes its time.
 */
export async function* streamChunks<Chunk>(
  caller: Caller,
  policy: CallPolicy,
  options: CallOptions,
  open: (attempt: Attempt) => Promise<OpenChunks<Chunk>>,
): AsyncGenerator<Chunk, void, void> {
  const { first, chunks, endpoint, cancel } = await caller.call(policy, options, open);
  const enders = [caller.closed, ...(options.signal === undefined ? [] : [options.signal])];
  for (const ender of enders) {
    ender.addEventListener('abort', cancel);
  }
  try {
    let chunk = first;
    while (chunk.done !== true) {
      yield chunk.value;
      chunk = await chunks.next();
    }
  } catch (error) {
    if (enders.some((ender) => ender.aborted)) {
      throw new EtcdError('cancelled', `${policy.verb} was cancelled.`, 'aborted', endpoint);
    }
    throw isServiceError(error) ? classifyCallFailure(error, policy, endpoint).error : error;
  } finally {
    for (const ender of enders) {
      ender.removeEventListener('abort', cancel);
    }
    cancel();
  }
}
