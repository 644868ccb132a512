import { type ClientUnaryCall, type Client as GrpcClient, Metadata, type ServiceError } from '@grpc/grpc-js';
import type { MessageCodec, MethodDefinition } from '../../../proto/wire.js';
import type { Endpoint } from './api.js';
import type { CallPolicy } from './call-policy.js';

/** One call on one channel; throws grpc-js's ServiceError. */
export interface Attempt {
  readonly endpoint: Endpoint;
  readonly client: GrpcClient;
  readonly metadata: Metadata;
  /** Wall time. */
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
}

export function callMetadata(policy: Pick<CallPolicy, 'needsLeader'>, token: string | undefined): Metadata {
  const metadata = new Metadata();
  if (policy.needsLeader) {
    metadata.set('hasleader', 'true');
  }
  if (token !== undefined) {
    metadata.set('token', token);
  }
  return metadata;
}

/** Encodes messages as the Buffer that grpc-js needs, without a copy. */
export function serializer<T>(codec: MessageCodec<T>): (message: Partial<T>) => Buffer {
  return (message) => {
    const bytes = codec.encode(message);
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  };
}

export function attemptUnaryCall<Request, Response>(
  definition: MethodDefinition<Request, Response>,
  request: Partial<Request>,
  attempt: Attempt,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    const onResponse = (error: ServiceError | null, response: Response | undefined) => {
      attempt.signal.removeEventListener('abort', cancel);
      if (error === null && response !== undefined) {
        resolve(response);
      } else {
        // grpc-js does not say how large the request was. Go's text does.
        const limit = /^Attempted to send message with a size larger than (\d+)/u.exec(
          error?.details ?? '',
        )?.[1];
        if (error !== null && limit !== undefined) {
          const { length } = serializer(definition.request)(request);
          error.details = `trying to send message larger than max (${length} vs. ${limit})`;
        }
        reject(error);
      }
    };
    const call: ClientUnaryCall = attempt.client.makeUnaryRequest(
      definition.path,
      serializer(definition.request),
      definition.response.decode,
      request,
      attempt.metadata,
      { deadline: attempt.deadlineMs },
      onResponse,
    );
    const cancel = () => call.cancel();
    attempt.signal.addEventListener('abort', cancel, { once: true });
  });
}

/** Sends one request on a bidirectional stream, and returns the first response. */
export function attemptExchange<Request, Response>(
  definition: MethodDefinition<Request, Response>,
  request: Partial<Request>,
  attempt: Attempt,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    const stream = attempt.client.makeBidiStreamRequest(
      definition.path,
      serializer(definition.request),
      definition.response.decode,
      attempt.metadata,
      { deadline: attempt.deadlineMs },
    );
    const cancel = () => stream.cancel();
    attempt.signal.addEventListener('abort', cancel, { once: true });
    stream.on('error', (error) => {
      attempt.signal.removeEventListener('abort', cancel);
      reject(error);
    });
    stream.once('data', (response: Response) => {
      resolve(response);
      stream.end();
      stream.cancel();
    });
    stream.write(request);
  });
}
