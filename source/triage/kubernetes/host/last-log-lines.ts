/** Reads why a control plane component has ended. */

import type { HostReader } from './host-reader.js';

const logs = '/var/log/pods';
/** The end of a log is enough: a program that cannot start says why in its last lines. */
const endBytes = 16_384;
const lastLines = 20;

/** The lines with which the programs of Kubernetes end: `"command failed" err="…"`, `Error: …`, `F1222 …`, `panic: …`. */
const fatalLine =
  /^(?:[EF]\d{4} .*"command failed" err="(?<error>.*)"|F\d{4} .*?\] (?<fatal>.*)|(?<plain>(?:Error|panic): .*))$/u;

interface LogEnd {
  /** When the last line was written, as RFC 3339. */
  readonly writtenAt: string;
  readonly lines: readonly string[];
}

/**
 * Returns the line with which a static pod's program ended the last time, from the log that the kubelet keeps.
 * Undefined when it continues, or its log has no such line.
 */
export async function findLastLogLine(host: HostReader, program: string): Promise<string | undefined> {
  const pods = (await host.list(logs)).filter((name) => name.split('_')[1]?.startsWith(`${program}-`));
  const ends = await Promise.all(pods.map((pod) => readNewestEnd(host, `${logs}/${pod}/${program}`)));
  const [newest] = ends
    .filter((end) => end !== undefined)
    .toSorted((one, other) => (one.writtenAt < other.writtenAt ? 1 : -1));
  const found = newest?.lines.slice(-lastLines).findLast((line) => fatalLine.test(line));
  const { error, fatal, plain } = fatalLine.exec(found ?? '')?.groups ?? {};
  return error?.replaceAll(String.raw`\"`, '"') ?? fatal ?? plain;
}

/** The kubelet numbers the logs by restarts: `0.log`, `1.log`. */
async function readNewestEnd(host: HostReader, directory: string): Promise<LogEnd | undefined> {
  const numbers = (await host.list(directory)).flatMap((name) => {
    const [, number] = /^(\d+)\.log$/u.exec(name) ?? [];
    return number === undefined ? [] : [Number(number)];
  });
  if (numbers.length === 0) {
    return undefined;
  }
  const path = `${directory}/${Math.max(...numbers)}.log`;
  const text = await host.files.readEnd(path, endBytes).then(String, () => '');
  // `2026-12-22T21:25:30.6Z stderr F MESSAGE`
  const lines = text
    .trimEnd()
    .split('\n')
    .map((line) => /^(\S+) std(?:out|err) [FP] (.*)$/u.exec(line));
  return {
    writtenAt: lines.at(-1)?.[1] ?? '',
    lines: lines.flatMap((line) => (line?.[2] === undefined ? [] : [line[2]])),
  };
}
