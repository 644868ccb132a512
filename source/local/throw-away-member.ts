import { join } from 'node:path';
import { spawnNode } from './node-process.js';

/** A member that runs on restored data for a moment. Only this user can connect to it, by Unix sockets. */
export interface ThrowAwayMember {
  readonly socketPath: string;
  readonly peerUrl: string;
  /** Starts the member. Its data must be there. Ask it for its status to see when it is ready. */
  start(): void;
  /** A clause with the last line of its log, once it has ended. */
  describeEnd(): string | undefined;
  /** Resolves when the process has ended. */
  stop(): Promise<void>;
}

export interface ThrowAwayOptions {
  /** The directory that `makeTemporaryData` created. It is removed when the member ends. */
  readonly directory: string;
  readonly name: string;
  /** A directory in `directory`. */
  readonly dataDirectory: string;
  /** The `etcd` to run. Undefined: the bundled server. */
  readonly etcd: string | undefined;
}

/** etcd names the socket after host and port, in its working directory. etcd 3.4 refuses URLs with a path. */
const socketNames = { client: 'drill:1', peer: 'drill:2' };

/**
 * Prepares a member, before its data is made. A process of its own waits for the start from now on. However this
 * program ends, that process ends the member and removes the directory.
 */
export function prepareThrowAwayMember(options: ThrowAwayOptions): ThrowAwayMember {
  const { directory, name, dataDirectory, etcd } = options;
  const toUrl = (socket: string) => `unix://${etcd === undefined ? join(directory, socket) : socket}`;
  const clientUrl = toUrl(socketNames.client);
  // etcd 3.4 and 3.5 also serve keys at their peer port.
  const peerUrl = toUrl(socketNames.peer);
  const node = spawnNode(
    { name, dataDirectory, clientUrl, peerUrl, cluster: [`${name}=${peerUrl}`] },
    {
      ETCDSCOPE_NODE_DATA: 'temporary',
      ETCDSCOPE_NODE_START: 'stdin',
      ...(etcd === undefined ? {} : { ETCDSCOPE_NODE_PROGRAM: etcd }),
    },
  );
  let end: string | undefined;
  void node.ended.then((how) => {
    end = `it ${how}`;
  });
  return {
    socketPath: join(directory, socketNames.client),
    peerUrl,
    start: () => {
      node.stdin.write('start\n');
    },
    describeEnd: () => end,
    stop: () => node.end(() => node.signal('SIGTERM')),
  };
}
