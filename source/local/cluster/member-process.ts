import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { type NodeProcess, spawnNode } from '../node-process.js';

/** A process of a node-core member. It ends when this program does. */
export interface MemberProcess {
  /** Resolves when the member serves. Rejects with a MemberStartError when it never will. */
  readonly ready: Promise<void>;
  /** Resolves when the process has ended, with its exit code or signal and its last log line. */
  readonly ended: Promise<string>;
  /** Cuts the network to the members with these peer URLs, and joins it to all others. */
  cutNetwork(peerUrls: readonly string[]): void;
  /** Freezes the process. */
  pause(): Promise<void>;
  resume(): void;
  /** Sends SIGTERM, and SIGKILL if the process still runs 5 s later. Resolves when it has ended. */
  stop(): Promise<void>;
  kill(): Promise<void>;
  /**
   * Stops the member permanently, as the end of this program would. So its temporary data is deleted even if this program is
   * killed before it can do that.
   */
  leave(): Promise<void>;
}

/** The member did not become ready. `message` says why, with its last log line. */
export class MemberStartError extends ExpectedError {
  override readonly name = 'MemberStartError';
  readonly isListenFailure: boolean;

  constructor(message: string, isListenFailure: boolean) {
    super(message);
    this.isListenFailure = isListenFailure;
  }
}

export interface MemberOptions {
  readonly name: string;
  readonly dataDirectory: string;
  readonly clientPort: number;
  readonly peerPort: number;
  /** All members of the cluster, including this member. Undefined for a member that runs alone. */
  readonly peers?: readonly { readonly name: string; readonly peerPort: number }[] | undefined;
  /** True if the cluster exists already. */
  readonly isJoining?: boolean;
  /** True when the member deletes the data if this program ends first, such as by SIGKILL. */
  readonly isTemporary: boolean;
  /** The size at which the database is full; the default quota if undefined. */
  readonly quotaBytes: number | undefined;
}

/**
 * Begins the line on a member's stdin that names the peer URLs to which its network is cut. Members break their own
 * connections, because a relay between them could stay behind, and would stop heartbeats while the inspector is
 * suspended.
 */
export const cutWord = 'cut';

/** The exit code by which a member tells this program that it cannot open a port. It is EX_TEMPFAIL. */
export const listenFailureCode = 75;

const readyLine = 'ready to serve client requests';
const readyTimeoutMs = 15_000;

export const localUrl = (port: number): string => `http://127.0.0.1:${port}`;

/** Starts `etcdscope node` from the running program. */
export function spawnMember(options: MemberOptions): MemberProcess {
  const { name, dataDirectory, clientPort, peerPort, peers, quotaBytes, isTemporary } = options;
  const all = peers ?? [{ name, peerPort }];
  const flags = {
    name,
    dataDirectory,
    clientUrl: localUrl(clientPort),
    peerUrl: localUrl(peerPort),
    cluster: all.map((each) => `${each.name}=${localUrl(each.peerPort)}`),
    more: [
      ...(quotaBytes === undefined ? [] : [`--quota-backend-bytes=${quotaBytes}`]),
      ...(peers?.length === 1 ? ['--experimental-cluster'] : []),
      ...(options.isJoining === true ? ['--initial-cluster-state=existing'] : []),
    ],
  };
  const node = spawnNode(flags, isTemporary ? { ETCDSCOPE_NODE_DATA: 'until-orphaned' } : {});
  const ready = waitUntilReady(node, name);
  // Nobody awaits `ready` if the member is stopped while it starts.
  ready.catch(() => undefined);
  return controlProcess(node, ready);
}

function controlProcess(node: NodeProcess, ready: Promise<void>): MemberProcess {
  let guard: ReturnType<typeof guardPaused> | undefined;
  const resume = () => {
    node.signal('SIGCONT');
    guard?.stdin.end('\n');
    guard = undefined;
  };
  // Somebody else may kill a paused process. Its guard must not wait forever.
  void node.ended.then(resume);
  const end = (ask: () => void) =>
    node.end(() => {
      ask();
      resume();
    });
  return {
    ready,
    ended: node.ended,
    cutNetwork: (peerUrls) => {
      node.stdin.write(`${[cutWord, ...peerUrls].join(' ')}\n`);
    },
    pause: async () => {
      guard = guardPaused(node.pid ?? 0);
      await once(guard, 'spawn');
      node.signal('SIGSTOP');
    },
    resume,
    stop: () => end(() => node.signal('SIGTERM')),
    kill: () => end(() => node.signal('SIGKILL')),
    leave: () => end(() => node.stdin.end()),
  };
}

/**
 * Starts a shell that continues a paused process if this program ends without doing so. A paused process cannot notice
 * that, and would stay forever.
 */
function guardPaused(pid: number) {
  const guard = spawn('sh', ['-c', 'read -r line || kill -CONT "$1"', 'sh', String(pid)], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  // Without its guard the process stays paused until the operator resumes it.
  guard.stdin.on('error', () => undefined);
  return guard;
}

function waitUntilReady(node: NodeProcess, name: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const fail = (why: string) =>
      reject(new MemberStartError(`the local member ${name} ${why}`, node.exitCode() === listenFailureCode));
    const timer = setTimeout(() => {
      fail(`was not ready after ${readyTimeoutMs / 1_000} s${node.describeLastLine()}`);
      node.signal('SIGKILL');
    }, readyTimeoutMs);
    void node.ended.then((how) => {
      clearTimeout(timer);
      fail(how);
    });
    node.onceLogged(readyLine, () => {
      clearTimeout(timer);
      resolve();
    });
  });
}
