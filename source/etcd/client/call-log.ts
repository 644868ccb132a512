/** Records every gRPC call of a channel in the debug log: metadata and messages are only counted. */

import {
  type CallInvocationTransformer,
  InterceptingCall,
  type Interceptor,
  type StatusObject,
  status,
} from '@grpc/grpc-js';
import { type DebugLog, msSince } from '../../base/debug/debug-log.js';
import type { Endpoint } from './api.js';

/** The parts of a status text that cannot quote a request: etcd's constants, and the transport's reasons. */
const harmlessDetail =
  /^etcdserver: [A-Za-z ,:-]+$|^(?:Connection dropped|Cancelled on client|Received RST_STREAM with code \d+|Received HTTP status code \d+|Response message parsing error|Request message serialization failure)|\b(?:ECONNRESET|ECONNREFUSED|EPIPE|ETIMEDOUT)\b|message larger than max \(\d+ vs\.? \d+\)/u;

let lastId = 0;

export function logCalls(log: DebugLog, endpoint: Endpoint): CallInvocationTransformer {
  return (call) => {
    const { path, responseStream, requestSerialize, responseDeserialize } = call.methodDefinition;
    lastId += 1;
    const identity = { id: lastId, method: path.slice(path.lastIndexOf('.') + 1), endpoint };
    const counts = { sent: 0, received: 0, messages: 0 };
    const startMs = performance.now();
    const logEnd = ({ code, details }: StatusObject): void =>
      log.event(responseStream ? 'stream-end' : 'response', {
        ...identity,
        ms: msSince(startMs),
        // The size of a login would tell the length of the password.
        sent: identity.method.startsWith('Auth/') ? undefined : counts.sent,
        received: counts.received,
        messages: responseStream ? counts.messages : undefined,
        status: status[code] ?? code,
        detail: harmlessDetail.exec(details)?.[0],
      });
    log.event(responseStream ? 'stream-open' : 'request', identity);
    return {
      ...call,
      callOptions: { ...call.callOptions, interceptors: [interceptStatus(logEnd)] },
      methodDefinition: {
        ...call.methodDefinition,
        requestSerialize: (message) => {
          const bytes = requestSerialize(message);
          counts.sent += bytes.length;
          return bytes;
        },
        responseDeserialize: (bytes) => {
          counts.received += bytes.length;
          counts.messages += 1;
          return responseDeserialize(bytes);
        },
      },
    };
  };
}

function interceptStatus(onStatus: (status: StatusObject) => void): Interceptor {
  return (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start: (metadata, _, next) =>
        next(metadata, {
          onReceiveStatus: (received, pass) => {
            onStatus(received);
            pass(received);
          },
        }),
    });
}
