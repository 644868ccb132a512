/** The changes of the world between an interrupted repair and the next triage. None of them begins a second cluster. */

import { encode } from '../checks/gateway.js';
import type { Referee } from '../checks/referee.js';
import type { Writer } from '../checks/writer.js';
import type { Machine } from '../cluster.js';
import { insist, type Sabotage } from '../faults/sabotage.js';
import { waitUntil } from '../limits.js';
import type { Transcript } from '../transcript.js';
import type { ChangeName } from './choices.js';

/** Enough for the start and the election of a member that finds its quorum. */
const startMs = 4_000;

export interface World {
  /** Those that exist now. */
  readonly machines: Machine[];
  readonly act: Sabotage;
  readonly writer: Writer;
  readonly referee: Referee;
  readonly transcript: Transcript;
}

export interface Aftermath {
  /** The host of the repair. */
  readonly machine: Machine;
  readonly working: readonly Machine[];
  readonly hasReplacedData: boolean;
  /** True if the repair has come so far that old members would be a second cluster. */
  readonly mayHaveNewCluster: boolean;
}

interface Change {
  /** True if it takes another member away. */
  readonly isFailure?: true;
  fits(world: World, aftermath: Aftermath): boolean;
  make(world: World, aftermath: Aftermath): Promise<void>;
}

const isRunning = ({ supervisor }: Machine): boolean => supervisor.process?.hasExited === false;

const mayStart = ({ act }: World, { machine, hasReplacedData }: Aftermath): boolean =>
  hasReplacedData || act.isStartHarmless(machine);

/** Returns true if the member takes a write. It does not if it fails, or has no quorum. */
async function start(
  { writer }: World,
  machine: Machine,
  begin: () => Promise<void> | void,
): Promise<boolean> {
  const { supervisor } = machine;
  const previous = isRunning(machine) ? undefined : supervisor.process;
  await begin();
  let hasServed = false;
  await waitUntil(
    startMs,
    async () => {
      hasServed = await writer.probe(machine);
      return hasServed || (supervisor.process !== previous && !isRunning(machine));
    },
    200,
  );
  return hasServed;
}

const findVictim = ({ act }: World, { machine, working }: Aftermath): Machine | undefined =>
  working.findLast((each) => each !== machine && each !== act.troubledMachine);

/** The other members first catch up, so that the failure excuses no loss. */
function takeAway(
  world: World,
  aftermath: Aftermath,
  fail: (victim: Machine) => Promise<void>,
): Promise<void> {
  return world.writer.hold(async () => {
    for (const { host, gateway } of aftermath.working) {
      const read = () => gateway.call('kv/range', { key: encode('/') });
      await insist(`${host.name} does not catch up`, async () => (await read()) !== undefined);
    }
    await fail(findVictim(world, aftermath) ?? aftermath.machine);
  });
}

export const changes: Readonly<Record<ChangeName, Change>> = {
  'nothing changes': { fits: () => true, make: async () => undefined },
  'the member is started by hand': {
    fits: (world, aftermath) => mayStart(world, aftermath) && !isRunning(aftermath.machine),
    async make(world, { machine }) {
      await start(world, machine, () => machine.supervisor.start());
    },
  },
  'the host reboots': {
    fits: mayStart,
    async make(world, { machine }) {
      await machine.supervisor.crash();
      await start(world, machine, () => machine.supervisor.boot());
    },
  },
  'the member serves and fails again': {
    fits: mayStart,
    async make(world, { machine }) {
      if (await start(world, machine, () => machine.supervisor.start())) {
        await world.act.write(machine);
        await world.act.killAfterCommit(machine);
      }
    },
  },
  'another member is killed': {
    isFailure: true,
    fits: (world, aftermath) => findVictim(world, aftermath) !== undefined,
    make: (world, aftermath) =>
      takeAway(world, aftermath, async (victim) => {
        await world.act.kill(victim);
        world.referee.noteKill(victim);
      }),
  },
  'another host is lost': {
    isFailure: true,
    fits: (world, aftermath) => findVictim(world, aftermath) !== undefined && aftermath.working.length > 1,
    make: (world, aftermath) =>
      takeAway(world, aftermath, async (victim) => {
        await world.act.destroy(victim);
        world.machines.splice(world.machines.indexOf(victim), 1);
        world.referee.noteLostHost(victim);
      }),
  },
  'absent members return': {
    // Only the interrupted plan has been confirmed.
    fits: ({ act, referee }, { machine, mayHaveNewCluster }) =>
      referee.confirmations === 1 &&
      !mayHaveNewCluster &&
      !act.hasSplit &&
      act.listAbsent().some((each) => each !== machine),
    async make({ act, machines, writer }, { machine }) {
      const absent = act.listAbsent().filter((each) => each !== machine);
      machines.push(...absent.filter((each) => !machines.includes(each)));
      act.forbidStart(machine);
      await act.bringBack(absent);
      await writer.canWrite(absent, startMs);
    },
  },
};
