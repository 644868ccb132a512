import type { CallContext, MethodHandler, StreamContext, StreamReceiver } from '../transport/call.js';

/** Returns a promise if the call has to wait before it is handled. A rejection fails the call. */
type Hold = (context: CallContext) => Promise<void> | undefined;

/** Wraps a handler, so that calls begin only when `hold` lets them. Other calls are handled in the same turn. */
export function holdCalls(handler: MethodHandler, hold: Hold): MethodHandler {
  switch (handler.kind) {
    case 'unary':
      return {
        kind: 'unary',
        handle: (request, context) =>
          hold(context)?.then(() => handler.handle(request, context)) ?? handler.handle(request, context),
      };
    case 'server-stream':
      return {
        kind: 'server-stream',
        handle: (request, context) => {
          const held = hold(context);
          if (held === undefined) {
            handler.handle(request, context);
          } else {
            held
              .then(() => handler.handle(request, context))
              .catch((error: unknown) => context.finish(error));
          }
        },
      };
    case 'bidirectional':
      return {
        kind: 'bidirectional',
        handle: (context) => {
          const opened = hold(context)?.then(() => handler.handle(context));
          return opened === undefined ? handler.handle(context) : forwardOnceOpen(opened, context);
        },
      };
  }
}

/** Passes the client's messages on in their order, and none after the end of the call. */
function forwardOnceOpen(opened: Promise<StreamReceiver>, context: StreamContext): StreamReceiver {
  let isClosed = false;
  context.onClose(() => {
    isClosed = true;
  });
  const finish = (error: unknown) => context.finish(error);
  const forward = (pass: (receiver: StreamReceiver) => void) => {
    opened.then((receiver) => isClosed || pass(receiver)).catch(finish);
  };
  opened.catch(finish);
  return {
    message: (bytes) => forward((receiver) => receiver.message(bytes)),
    end: () => forward((receiver) => receiver.end()),
  };
}
