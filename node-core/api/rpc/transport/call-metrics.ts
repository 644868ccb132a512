import type { Metric, Sample, Series } from '../../http/exposition.js';
import type { MethodStatistics } from './call-statistics.js';
import { printedCodes, StatusCode } from './status.js';

/** Metrics of calls by method, with the names of go-grpc-middleware, and of bytes, with etcd's names. */
export function callMetrics(methods: readonly MethodStatistics[]): Metric[] {
  const sampleByMethod = (value: (method: MethodStatistics) => number): Sample[] =>
    methods.map((method) => ({ labels: labelsOf(method), value: value(method) }));
  const sampleTotal = (value: (method: MethodStatistics) => number): Sample[] => [
    { labels: {}, value: methods.reduce((sum, method) => sum + value(method), 0) },
  ];
  return [
    {
      type: 'counter',
      name: 'grpc_server_started_total',
      help: 'Total number of RPCs started on the server.',
      samples: sampleByMethod(({ started }) => started),
    },
    {
      type: 'counter',
      name: 'grpc_server_handled_total',
      help: 'Total number of RPCs completed on the server, regardless of success or failure.',
      samples: methods.flatMap(handledSamples),
    },
    {
      type: 'counter',
      name: 'grpc_server_msg_received_total',
      help: 'Total number of RPC stream messages received on the server.',
      samples: sampleByMethod(({ messagesReceived }) => messagesReceived),
    },
    {
      type: 'counter',
      name: 'grpc_server_msg_sent_total',
      help: 'Total number of gRPC stream messages sent by the server.',
      samples: sampleByMethod(({ messagesSent }) => messagesSent),
    },
    {
      type: 'histogram',
      name: 'grpc_server_handling_seconds',
      help: 'Histogram of response latency (seconds) of gRPC that had been application-level handled by the server.',
      series: methods.flatMap(durationsOf),
    },
    {
      type: 'counter',
      name: 'etcd_network_client_grpc_received_bytes_total',
      help: 'The total number of bytes received from grpc clients.',
      samples: sampleTotal(({ bytesReceived }) => bytesReceived),
    },
    {
      type: 'counter',
      name: 'etcd_network_client_grpc_sent_bytes_total',
      help: 'The total number of bytes sent to grpc clients.',
      samples: sampleTotal(({ bytesSent }) => bytesSent),
    },
  ];
}

/** Every code has a sample from the start, so that Prometheus can compute rates. */
function handledSamples(method: MethodStatistics): Sample[] {
  return Object.values(StatusCode).map((code) => ({
    labels: { grpc_code: printedCodes[code], ...labelsOf(method) },
    value: method.handled.get(code) ?? 0,
  }));
}

function durationsOf(method: MethodStatistics): Series[] {
  const { durations } = method;
  return durations === undefined ? [] : [{ labels: labelsOf(method), histogram: durations }];
}

function labelsOf({ service, method, type }: MethodStatistics): Readonly<Record<string, string>> {
  return { grpc_method: method, grpc_service: service, grpc_type: type };
}
