/** The members return or change their leader while a prompt is open. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { type Referee, settleMs } from '../checks/referee.js';
import type { Writer } from '../checks/writer.js';
import type { Machine } from '../cluster.js';
import type { Sabotage } from '../faults/sabotage.js';
import { waitUntil } from '../limits.js';
import type { Scenario } from '../scenario.js';
import { type Change, hasHostSteps } from './prompts.js';

interface Game {
  /** Those that exist now. A host that returns is added. */
  readonly machines: Machine[];
  readonly act: Sabotage;
  readonly writer: Writer;
  readonly referee: Referee;
}

const isRunning = ({ supervisor }: Machine): boolean => supervisor.process?.hasExited === false;

async function hasPeerPort({ host }: Machine): Promise<boolean> {
  const socket = connect(2380, host.address);
  try {
    await once(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

/** After a confirmed plan or a restore, old members would be a second cluster that no program can prevent. */
export const listReturnable = ({ act, writer, referee }: Omit<Game, 'machines'>): readonly Machine[] =>
  referee.confirmations === 0 && writer.ledger.histories.length === 1 ? act.listAbsent() : [];

export const returnMembers = (game: Game, { voters, prompts }: Scenario): Change => ({
  name: 'a member returns',
  async make(prompt) {
    const { machines, act, writer } = game;
    // Before a rescue, the operator has stopped this host's member on purpose.
    const absent = listReturnable(game).filter(
      (each) => each !== prompt.machine || prompt.command === 'repair',
    );
    if (absent.length === 0 || !hasHostSteps(prompt)) {
      return false;
    }
    const listRunning = () => machines.filter((each) => !each.isLearner && isRunning(each));
    const majority = Math.floor(voters / 2) + 1;
    const lacking = majority - new Set([prompt.machine, ...listRunning()]).size;
    const returning = prompts.returning === 'all' ? absent : absent.slice(0, Math.max(1, lacking));
    machines.push(...returning.filter((each) => !machines.includes(each)));
    await act.bringBack(returning);
    await Promise.all(returning.map((each) => waitUntil(settleMs, () => hasPeerPort(each))));
    if (listRunning().length >= majority) {
      await writer.canWrite(returning, settleMs);
    }
    return true;
  },
});

export const moveLeader = ({ machines, writer }: Pick<Game, 'machines' | 'writer'>): Change => ({
  name: 'the leader moves',
  async make() {
    const members = await Promise.all(
      machines
        .filter(isRunning)
        .map(async (machine) => ({ machine, status: await machine.gateway.call('maintenance/status', {}) })),
    );
    for (const { machine, status } of members) {
      const id = status?.header.member_id;
      const follower = members.find(
        (each) => each.machine !== machine && each.status?.leader === id && each.status?.isLearner !== true,
      );
      if (id !== undefined && status?.leader === id && follower !== undefined) {
        const targetID = follower.status?.header.member_id;
        await machine.gateway.call('maintenance/transfer-leadership', { targetID });
        // A full database takes no writes, so one attempt is enough.
        await writer.probe(follower.machine);
        return true;
      }
    }
    return false;
  },
});
