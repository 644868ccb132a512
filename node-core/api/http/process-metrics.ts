import { performance } from 'node:perf_hooks';
import { counter, gauge, type Metric } from './exposition.js';
import { countOpenFiles, processFileLimit, virtualMemoryBytes } from './process-files.js';

/** The process metrics of Prometheus's client libraries, and etcd's own metrics of open files. */
export function processMetrics(): Metric[] {
  const { user, system } = process.cpuUsage();
  return [
    counter(
      'process_cpu_seconds_total',
      'Total user and system CPU time spent in seconds.',
      (user + system) / 1e6,
    ),
    gauge('process_resident_memory_bytes', 'Resident memory size in bytes.', process.memoryUsage.rss()),
    gauge(
      'process_start_time_seconds',
      'Start time of the process since unix epoch in seconds.',
      performance.timeOrigin / 1_000,
    ),
    ...gaugeIfKnown('process_open_fds', 'Number of open file descriptors.', countOpenFiles()),
    ...gaugeIfKnown('process_max_fds', 'Maximum number of open file descriptors.', processFileLimit()),
    ...gaugeIfKnown('process_virtual_memory_bytes', 'Virtual memory size in bytes.', virtualMemoryBytes()),
    ...gaugeIfKnown('os_fd_used', 'The number of used file descriptors.', countOpenFiles()),
    ...gaugeIfKnown('os_fd_limit', 'The file descriptor limit.', processFileLimit()),
  ];
}

function gaugeIfKnown(name: string, help: string, value: number | undefined): Metric[] {
  return value === undefined ? [] : [gauge(name, help, value)];
}
