import { spawn } from 'node:child_process';
import type { Writable } from 'node:stream';
import { readEnvironment } from '../base/current-run.js';
import { findOwnProgram } from './own-program.js';

/** A process of this program that runs `etcdscope node`. It ends when this program does. */
export interface NodeProcess {
  readonly pid: number | undefined;
  /** The process reads commands here. It stops when this ends. */
  readonly stdin: Writable;
  /** Resolves when the process has ended, with its exit code or signal and its last log line. */
  readonly ended: Promise<string>;
  /** Null while the process runs, and after a signal has ended it. */
  exitCode(): number | null;
  /** Calls back once the log has a text. */
  onceLogged(text: string, act: () => void): void;
  /** The last log line, as the end of a sentence about a failure. */
  describeLastLine(): string;
  signal(name: NodeJS.Signals): void;
  /** Asks the process to end by `ask`, and kills it if it still runs 5 s later. Resolves when it has ended. */
  end(ask: () => void): Promise<void>;
}

export interface NodeFlags {
  readonly name: string;
  readonly dataDirectory: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** All members of the cluster, as `name=peer URL`. */
  readonly cluster: readonly string[];
  readonly more?: readonly string[];
}

const endGraceMs = 5_000;
const keptLogCharacters = 16_384;
const shownLineCharacters = 1_000;

/** @param variables say when the process starts and ends, and what becomes of its data; see `commands/local/node.ts` */
export function spawnNode(flags: NodeFlags, variables: Readonly<Record<string, string>>): NodeProcess {
  const child = spawn(process.execPath, [...findOwnProgram(), 'node', ...listFlags(flags)], {
    // The member ends when this pipe closes, so it never outlives this program, however that ends.
    stdio: ['pipe', 'ignore', 'pipe'],
    env: { ...environmentWithoutEtcd(), ETCDSCOPE_NODE_LIFETIME: 'stdin', ...variables },
    detached: true,
  });
  // A process that has ended reads nothing. `ended` says why it did.
  child.stdin.on('error', () => undefined);
  let logTail = '';
  let onLogged: (() => void) | undefined;
  // The pipe is always read, so that the member never has to wait.
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    logTail = (logTail + chunk).slice(-keptLogCharacters);
    onLogged?.();
  });
  const describeLastLine = (): string => {
    const line = logTail.trimEnd().split('\n').at(-1) ?? '';
    return line === '' ? '' : `; its last log line: ${line.slice(0, shownLineCharacters)}`;
  };
  const ended = new Promise<string>((resolve) => {
    child.once('error', (error) => resolve(`could not be started: ${error.message}`));
    // Unlike at `exit`, the whole log was read by then.
    child.once('close', (code, signal) => resolve(`exited (${code ?? signal})${describeLastLine()}`));
  });
  return {
    pid: child.pid,
    stdin: child.stdin,
    ended,
    exitCode: () => child.exitCode,
    onceLogged: (text, act) => {
      onLogged = () => {
        if (logTail.includes(text)) {
          onLogged = undefined;
          act();
        }
      };
    },
    describeLastLine,
    signal: (name) => {
      child.kill(name);
    },
    end: async (ask) => {
      ask();
      const killer = setTimeout(() => child.kill('SIGKILL'), endGraceMs);
      await ended;
      clearTimeout(killer);
    },
  };
}

function listFlags({ name, dataDirectory, clientUrl, peerUrl, cluster, more = [] }: NodeFlags): string[] {
  return [
    `--name=${name}`,
    `--data-dir=${dataDirectory}`,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=${cluster.join()}`,
    ...more,
  ];
}

/** The operator's `ETCD_` variables are meant for another member, and etcd reads them as flags. */
function environmentWithoutEtcd(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(readEnvironment()).filter(([name]) => !name.startsWith('ETCD_')));
}
