import type { MethodDefinition } from '../../../../proto/wire.js';
import { toStatus } from '../errors.js';
import type { CallContext } from '../transport/call.js';
import { joinMessage } from '../transport/message.js';
import type { ServiceEntry } from '../transport/service-entry.js';
import { RpcError, StatusCode } from '../transport/status.js';

/**
 * Calls a unary method of this server on behalf of a caller, with the same checks, permissions and limits as
 * a call of the caller's own.
 * @throws RpcError with the text of the failure and the code Unknown. In etcd, the lock and election services
 * are clients of etcd, and errors of clients lose their code on the way out.
 */
export type OwnCalls = <Request, Response>(
  definition: MethodDefinition<Request, Response>,
  request: Partial<Request>,
  context: CallContext,
) => Promise<Response>;

export function ownCalls(entries: readonly ServiceEntry[]): OwnCalls {
  const handlers = new Map(entries);
  return async (definition, request, context) => {
    const handler = handlers.get(definition.path);
    if (handler?.kind !== 'unary') {
      throw new Error(`${definition.path} is not a unary method of this server`);
    }
    try {
      const response = await handler.handle(definition.request.encode(request), context);
      return definition.response.decode(joinMessage(response));
    } catch (error) {
      throw new RpcError(StatusCode.UNKNOWN, toStatus(error).message);
    }
  };
}
