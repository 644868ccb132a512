import {
  HealthCheckRequest,
  HealthCheckResponse,
  HealthService,
  HealthCheckResponse_ServingStatus as ServingStatus,
} from '../../../../proto/generated/grpc.health.v1.js';
import { type ServiceEntry, unary } from '../transport/service-entry.js';
import { RpcError, StatusCode } from '../transport/status.js';

/**
 * The empty name stands for the whole server. No other service has a health status. A server that responds is
 * healthy.
 */
const wholeServer = '';

/** gRPC's standard health service, which load balancers and probes call. */
export function healthService(): ServiceEntry[] {
  return [
    unary(HealthService.check, ({ service }) => {
      if (service !== wholeServer) {
        throw new RpcError(StatusCode.NOT_FOUND, 'unknown service');
      }
      return { status: ServingStatus.SERVING };
    }),
    unary(HealthService.list, () => ({
      statuses: [{ service: wholeServer, health: { status: ServingStatus.SERVING } }],
    })),
    [
      HealthService.watch.path,
      {
        kind: 'server-stream',
        handle: (bytes, context) => {
          const { service } = HealthCheckRequest.decode(bytes);
          const status = service === wholeServer ? ServingStatus.SERVING : ServingStatus.SERVICE_UNKNOWN;
          context.send(HealthCheckResponse.encode({ status }));
        },
      },
    ],
  ];
}
