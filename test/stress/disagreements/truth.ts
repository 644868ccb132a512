/** What the real members say about themselves. Nothing here asks the program. */

import { encode } from '../game-day/checks/gateway.js';
import { insist, type Machine } from '../game-day/cluster.js';
import { listMembers } from '../game-day/faults/membership.js';
import { stretch, waitUntil } from '../game-day/limits.js';
import { runStart, type Stage } from './stage.js';

/** The caller has no stream from a connection that it has opened to the callee. */
export interface BrokenPath {
  readonly caller: Machine;
  readonly callee: Machine;
}

const settleLimitMs = 30_000;
/** A member dials a missing stream ten times a second. */
const steadyMs = 1_000;

/** etcd 3.4 logs text, and later versions log JSON. */
const streamEvents = [
  /(established|lost) (?:a|the) TCP streaming connection with peer (\w+) \(stream Message reader\)/gu,
  /"(established|lost) TCP streaming connection[^\n]*"stream-reader-type":"stream Message"[^\n]*"remote-peer-id":"(\w+)"/gu,
];

/** Warnings of each start, stop and join. */
const routine =
  /single port|simple token|use of closed network|Server closed|server has been stopped|member add request|took too long/u;

/** The log of the running process. Empty if none runs. */
const readRun = ({ supervisor }: Machine): string =>
  supervisor.process?.hasExited === false ? (supervisor.output.split(runStart).at(-1) ?? '') : '';

const findMemberId = (run: string): string | undefined => /(\w+) became follower at term/u.exec(run)?.[1];

/** False for a member that has exited, or that has not got as far as Raft. */
export const isRunning = (machine: Machine): boolean => findMemberId(readRun(machine)) !== undefined;

/** The log is the witness, because `etcd_network_active_peers` has no direction, and needs a member that serves. */
export function listBrokenPaths(machines: readonly Machine[]): readonly BrokenPath[] {
  const members = machines.map((machine) => ({ machine, run: readRun(machine) }));
  return members.flatMap(({ machine: caller, run }) => {
    const events = streamEvents.flatMap((pattern) => [...run.matchAll(pattern)]);
    const lastEvents = new Map(events.map(([, event, id]) => [id, event]));
    return members
      .filter(
        (other) => other.machine !== caller && lastEvents.get(findMemberId(other.run)) !== 'established',
      )
      .map(({ machine: callee }) => ({ caller, callee }));
  });
}

export const formatPaths = (paths: readonly BrokenPath[]): string =>
  paths.map(({ caller, callee }) => `${caller.host.name}→${callee.host.name}`).join(' ') || 'none';

/** Keeps the keys that the cluster has acknowledged. */
export class Keys {
  readonly #stage: Stage;
  readonly #written: string[] = [];
  #count = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async write({ gateway }: Machine): Promise<boolean> {
    const key = encode(`${this.#stage.layout.keyPrefix}key-${this.#count++}`);
    const response = await gateway.call('kv/txn', { success: [{ request_put: { key, value: key } }] });
    this.#written.push(...(response === undefined ? [] : [key]));
    return response !== undefined;
  }

  /** Reads linearizably. */
  async countMissing({ host, gateway }: Machine): Promise<number> {
    const everything = { key: encode('\0'), range_end: encode('\0') };
    const { kvs = [] } = await insist(`a read on ${host.name}`, () => gateway.call('kv/range', everything));
    return this.#written.filter((key) => !kvs.some((each) => each.key === key)).length;
  }
}

/** Returns true once all streams work and each member takes a write. Promotes a learner, as `kubeadm join` does. */
export function awaitWhole({ machines, third }: Stage, keys: Keys): Promise<boolean> {
  const isWhole = async (): Promise<boolean> => {
    if (
      listBrokenPaths(machines).length > 0 ||
      !machines.every(({ supervisor }) => supervisor.process?.isReady)
    ) {
      return false;
    }
    const learner = (await listMembers(third)).find(({ isLearner }) => isLearner);
    if (learner !== undefined) {
      await third.gateway.call('cluster/member/promote', { ID: learner.ID });
    }
    return (await Promise.all(machines.map((machine) => keys.write(machine)))).every(Boolean);
  };
  return waitUntil(settleLimitMs, isWhole, 200);
}

/** The members of a new cluster start at different times. For this long, triage calls an absent member unknown. */
const bootstrapMs = 10_000;

/** Waits until the two other members work together, and the same paths of the odd member stay broken. */
export async function awaitFault(
  { machines, odd, third }: Stage,
  keys: Keys,
): Promise<readonly BrokenPath[]> {
  let [hasTried, hasFailedStart] = [false, false];
  let [paths, sinceMs] = [listBrokenPaths(machines), performance.now()];
  const isSteady = (): boolean => {
    const now = listBrokenPaths(machines);
    hasTried ||= isRunning(odd) || odd.supervisor.process?.hasExited === true;
    if (!hasTried || formatPaths(now) !== formatPaths(paths)) {
      [paths, sinceMs] = [now, performance.now()];
    }
    const isOnlyOdd = paths.every(({ caller, callee }) => caller === odd || callee === odd);
    hasFailedStart ||= !isRunning(odd) && hasTried;
    const lastingMs = Math.max(stretch(steadyMs), hasFailedStart ? bootstrapMs : 0);
    return paths.length > 0 && isOnlyOdd && performance.now() - sinceMs > lastingMs;
  };
  if (!(await waitUntil(settleLimitMs, isSteady, 250))) {
    throw new Error(`the fault has not shown; broken paths: ${formatPaths(paths)}`);
  }
  await insist('a write during the fault', async () => (await keys.write(third)) || undefined);
  return paths;
}

/** True if the peer port sends anything to this host, or closes the connection. */
export async function isAnswering(stage: Stage, caller: Machine, callee: Machine): Promise<boolean> {
  const url = `${stage.formatPeerUrl(callee.host)}/version`;
  const { code } = await caller.host.capture(`curl --insecure --max-time 2 ${url}`);
  const [unknownName, noConnection, timeout] = [6, 7, 28];
  return code !== unknownName && code !== noConnection && code !== timeout;
}

/** Returns the most frequent warnings of a log, each with its count and its last line. */
export function listWarnings(log: string): readonly string[] {
  const lines = log
    .split('\n')
    .filter((line) => /"level":"(?:warn|error)"| [WE] \| |rejected conn/u.test(line) && !routine.test(line));
  const groups = Map.groupBy(lines, (line) =>
    (/"msg":"[^"]*/u.exec(line)?.[0] ?? line).replaceAll(/[\da-f]*\d[\da-f]*/gu, ''),
  );
  return [...groups.values()]
    .toSorted((one, other) => other.length - one.length)
    .slice(0, 2)
    .map((group) => `${group.length} × ${group.at(-1)?.slice(0, 600)}`);
}
