import { processFileLimit } from './process-files.js';
import type { HttpReply } from './request.js';

/**
 * `/debug/vars` in the format of Go's expvar: the command line, the limit for open files, and memory. Memory
 * has the names of Go's runtime where Node measures the same thing.
 */
export function debugVariables(): HttpReply {
  const variables: [string, unknown][] = [
    ['cmdline', [process.argv0, ...process.execArgv, ...process.argv.slice(1)]],
    ['file_descriptor_limit', processFileLimit() ?? 0],
    ['memstats', readMemoryUsage()],
  ];
  const lines = variables.map(([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)}`);
  return {
    status: 200,
    headers: { 'content-type': 'application/json; charset=utf-8' },
    body: `{\n${lines.join(',\n')}\n}\n`,
  };
}

function readMemoryUsage(): Readonly<Record<string, number>> {
  const { rss, heapTotal, heapUsed, external } = process.memoryUsage();
  return {
    Alloc: heapUsed,
    Sys: rss,
    HeapAlloc: heapUsed,
    HeapSys: heapTotal,
    HeapInuse: heapUsed,
    OtherSys: external,
  };
}
