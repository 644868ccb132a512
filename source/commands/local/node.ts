import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import type { Flag, FlagKind } from '../../../node-core/config/flags.js';
import { PeerLinks } from '../../../node-core/peers/peer-links.js';
import { explainError } from '../../base/errors/explain-error.js';
import { cutWord, listenFailureCode } from '../../local/cluster/member-process.js';
import { removeTemporaryData } from '../../local/temporary-data.js';
import { exampleSection, exitCodeSection, flagSection } from '../program/help.js';
import type { Command, CommandIo, FlagSpec, Invocation, OutputStream } from '../shared/command.js';
import type { FlagName } from '../shared/flag-name.js';
import { debugFlag } from '../shared/information-flags.js';
import { write, writeExact } from '../shared/output/write.js';
import { createConfirm } from './confirm-new-data.js';

/** `etcdscope node`: a member in the foreground, with etcd's own flags. */
export const nodeCommand: Command = {
  name: 'node',
  isOpenEnded: () => true,
  summary: 'run an etcd-compatible member in the foreground',
  description: "It takes etcd's flags.",
  operands: "[etcd's flags]",
  flags: [],
  connects: false,
  raw: true,
  loadRawFlags,
  examples: {
    'etcdscope node --data-dir ./default.etcd': 'serve on 127.0.0.1:2379 and keep the data in ./default.etcd',
    'etcdscope node --listen-client-urls http://127.0.0.1:12379 --advertise-client-urls http://127.0.0.1:12379':
      'serve on another port',
  },
  run: runNodeCommand,
};

async function loadRawFlags(): Promise<readonly FlagSpec[]> {
  const { flags } = await import('../../../node-core/config/flags.js');
  return Object.entries<Flag>(flags).map(([name, { kind, help, choices }]) => ({
    // These flags are only listed. The server parses them itself.
    name: name as FlagName,
    type: kind === 'boolean' ? 'boolean' : 'string',
    description: help,
    ...(choices === undefined
      ? { placeholder: choosePlaceholder(name, kind) }
      : { choices: choices.filter((argument) => argument !== '') }),
  }));
}

/** The names of etcd's flags for files and directories end in `-file` and `-dir`. */
function choosePlaceholder(name: string, kind: FlagKind): string {
  const [, place] = /-(file|dir)$/u.exec(name) ?? [];
  return (place ?? (kind === 'text' ? 'value' : kind)).toUpperCase();
}

const helpFlags: readonly string[] = ['-h', '-help', '--help'];

async function runNodeCommand({ rest, io }: Invocation): Promise<number> {
  const stop = new AbortController();
  const links = new PeerLinks();
  let isOrphan = false;
  io.signal.addEventListener('abort', () => stop.abort(), { once: true });
  if (io.env['ETCDSCOPE_NODE_LIFETIME'] === 'stdin') {
    const leave = () => {
      isOrphan = true;
      stop.abort();
    };
    io.stdin.once('end', leave).once('close', leave);
    createInterface({ input: io.stdin }).on('line', (line) => {
      const [argument, ...urls] = line.split(' ');
      if (argument === cutWord) {
        links.cut(urls);
      }
    });
  }
  const directory = rest.find((flag) => flag.startsWith('--data-dir='))?.slice('--data-dir='.length);
  try {
    if (io.env['ETCDSCOPE_NODE_START'] === 'stdin') {
      await once(io.stdin, 'data', { signal: stop.signal }).catch(() => undefined);
    }
    if (stop.signal.aborted) {
      return 0;
    }
    const program = io.env['ETCDSCOPE_NODE_PROGRAM'];
    return program === undefined
      ? await runBundledServer(rest, io, stop.signal, links)
      : await runEtcd(program, rest, dirname(directory ?? ''), stop.signal);
  } finally {
    const data = io.env['ETCDSCOPE_NODE_DATA'];
    if (directory !== undefined && (data === 'temporary' || (data === 'until-orphaned' && isOrphan))) {
      // The program that started this one may have been killed, so the member deletes the data itself.
      await removeTemporaryData(directory);
    }
  }
}

/** A collector of logs gets the exact lines, which are JSON. A failed write stops the member through its signal. */
const openLog = (stream: OutputStream) => ({
  write: (text: string) => void writeExact(stream, text).catch(() => undefined),
});

async function runBundledServer(
  rest: readonly string[],
  io: CommandIo,
  signal: AbortSignal,
  links: PeerLinks,
): Promise<number> {
  // The server's code is loaded only here, so that other commands start fast.
  const { runNode } = await import('../../../node-core/main.js');
  const code = await runNode(rest, io.env, {
    stderr: openLog(io.stderr),
    listenFailureCode: io.env['ETCDSCOPE_NODE_LIFETIME'] === 'stdin' ? listenFailureCode : undefined,
    stdout: openLog(io.stdout),
    signal,
    links,
    explain: explainError,
    confirm: createConfirm({ ...io, signal }),
  });
  if (rest.some((argument) => helpFlags.includes(argument))) {
    await write(
      io.stdout,
      `\n${flagSection('Flags of etcdscope', [debugFlag], io.stdout.columns)}\n\n${exitCodeSection(nodeCommand, io.stdout.columns)}\n\n${exampleSection(nodeCommand.examples)}\n`,
    );
  }
  return code;
}

/**
 * Runs an etcd on data that nobody needs afterwards. etcd cannot notice that the parent program has ended, so
 * this process waits for that, and ends etcd.
 */
async function runEtcd(
  program: string,
  flags: readonly string[],
  directory: string,
  signal: AbortSignal,
): Promise<number> {
  const etcd = spawn(program, flags, { stdio: ['ignore', 'ignore', 'inherit'], cwd: directory });
  const end = () => etcd.kill('SIGKILL');
  signal.addEventListener('abort', end, { once: true });
  const [code] = await once(etcd, 'exit');
  return signal.aborted ? 0 : (code ?? 1);
}
