import { execFile } from 'node:child_process';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { readEnvironment } from '../../../base/current-run.js';
import { canonicalHost } from '../../../host/network/address-syntax.js';
import type { FlagUrl } from '../../../host/network/flag-urls.js';
import { scaleTimeout } from '../../../host/probe-budget.js';

type Address = Pick<FlagUrl, 'host' | 'port'>;

export interface Socket {
  readonly local: Address;
  readonly remote: Address;
  /** Undefined for a process of another user, unless this user is root. */
  readonly holder: { readonly name: string; readonly pid: number } | undefined;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  readonly segments: number;
  readonly receivedSegments: number;
  readonly lostSegments: number;
  /** The time since data, and since an acknowledgement, has last arrived. */
  readonly receivedAgoMs: number;
  readonly ackedAgoMs: number;
}

interface SsFailure {
  readonly problem: string;
  readonly isLate?: boolean;
}

const timeoutMs = 5_000;
/** Enough for 50,000 local connections. */
const outputBytesMax = 64 * 1024 ** 2;

/** Lists the connections from and to these ports. `-p` adds their processes, for which ss reads all of /proc. */
export function runSs(
  flags: '-tin' | '-tinp',
  urls: readonly Pick<Address, 'port'>[],
): Promise<string | SsFailure> {
  const filter = [...new Set(urls.map(({ port }) => port))]
    .map((port) => `sport = :${port} or dport = :${port}`)
    .join(' or ');
  // Red Hat installs it in /usr/sbin, which cron leaves out of the path.
  const env = { ...readEnvironment(), PATH: `${readEnvironment()['PATH'] ?? '/usr/bin'}:/usr/sbin:/sbin` };
  const options = {
    env,
    timeout: scaleTimeout(timeoutMs),
    killSignal: 'SIGKILL',
    maxBuffer: outputBytesMax,
  } as const;
  const running = new Promise<string | SsFailure>((resolve) => {
    execFile('ss', [flags, 'state', 'established', `( ${filter} )`], options, (error, output) => {
      const problem = error?.killed ? 'ss did not finish in time' : ssProblems[errorCode(error) ?? ''];
      resolve(
        error === null
          ? output
          : { problem: problem ?? `ss failed with code ${error.code}`, isLate: error.killed === true },
      );
    });
  });
  return running.catch(() => ({ problem: 'ss cannot be run' }));
}

const ssProblems: Readonly<Record<string, string>> = {
  ENOENT: 'ss is not installed (it is in the package iproute2 or iproute)',
  ERR_CHILD_PROCESS_STDIO_MAXBUFFER: 'there are too many connections to list',
};

/** Each socket has a line with its queues, addresses and processes, and an indented line with its counters. */
export function parseSockets(output: string): readonly Socket[] {
  return output.split(/\n(?!\s)/u).flatMap((record) => {
    const [, local, remote] = /^\d+ +\d+ +(\S+:\d+) +(\S+:\d+)/u.exec(record) ?? [];
    if (local === undefined || remote === undefined) {
      return [];
    }
    const [, name, pid] = /users:\(\("(.*?)",(?:pid=)?(\d+),/su.exec(record) ?? [];
    const counters = record.slice(record.trimEnd().lastIndexOf('\n'));
    // ss leaves out a counter that is zero.
    const count = (pattern: RegExp): number => Number(pattern.exec(counters)?.[1] ?? 0);
    return {
      local: parseAddress(local),
      remote: parseAddress(remote),
      holder: name === undefined ? undefined : { name, pid: Number(pid) },
      // `bytes_sent` would include retransmissions.
      sentBytes: count(/ bytes_acked:(\d+)/u),
      receivedBytes: count(/ bytes_received:(\d+)/u),
      segments: count(/ data_segs_out:(\d+)/u) || count(/ segs_out:(\d+)/u),
      receivedSegments: count(/ data_segs_in:(\d+)/u) || count(/ segs_in:(\d+)/u),
      lostSegments: count(/ retrans:\d+\/(\d+)/u) - count(/ dsack_dups:(\d+)/u),
      receivedAgoMs: count(/ lastrcv:(\d+)/u),
      ackedAgoMs: count(/ lastack:(\d+)/u),
    };
  });
}

function parseAddress(text: string): Address {
  const colon = text.lastIndexOf(':');
  const host = text.slice(0, colon).replaceAll(/[[\]]|%.*/gu, '');
  // A wildcard listener shows all IPv4 clients in this form, and `canonicalHost` is slow for thousands.
  const mapped = /^::ffff:([\d.]+)$/u.exec(host)?.[1];
  return { host: mapped ?? canonicalHost(host), port: Number(text.slice(colon + 1)) };
}

export const formatEnds = (one: Address, other: Address): string =>
  `${one.host} ${one.port} ${other.host} ${other.port}`;
