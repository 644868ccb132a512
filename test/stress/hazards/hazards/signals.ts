import { existsSync, statfsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { waitUntil } from '../../game-day/limits.js';
import type { Terminal } from '../../game-day/operator/terminal.js';
import type { Cell } from '../cell.js';
import { checkFiles } from '../invariants.js';
import { hasTrait } from '../operations/operation.js';
import type { Hazard } from './hazard.js';

const startLimitMs = 60_000;
const checksLimitMs = 300;
const delaysMs = [0, 3, 10, 30, 100];

const auditPath = '/root/.local/state/etcdscope/audit.log';

function readOutcomes({ site }: Cell): string[] {
  const { host } = site.home;
  const lines = existsSync(host.locate(auditPath)) ? host.read(auditPath).split('\n').slice(0, -1) : [];
  return lines.map((line) => (JSON.parse(line) as { outcome: string }).outcome);
}

/** Interrupts the command once it works: when its plan is in the audit log, or when it has created a file. */
function runInterrupted(cell: Cell, interrupt: (terminal: Terminal) => unknown): Promise<void> {
  const { home } = cell.site;
  const hasPlan = !hasTrait(cell.operation, 'no-prompt');
  const countInodes = (): number => statfsSync(home.host.locate('/var')).ffree;
  const inodes = countInodes();
  const isWorking = (): boolean => (hasPlan ? readOutcomes(cell).length > 0 : countInodes() < inodes);
  const delayMs = hasPlan ? cell.dice.pick(delaysMs) : 0;
  // The checks run again after the confirmation. Most signals come after them.
  const awaitsStep = hasPlan && !hasTrait(cell.operation, 'writes-staging') && !cell.dice.isOneIn(4);
  return cell.runOperation({
    async meanwhile(terminal) {
      await waitUntil(startLimitMs, () => terminal.code !== undefined || isWorking(), 2);
      if (awaitsStep) {
        await waitUntil(
          checksLimitMs,
          () => terminal.code !== undefined || /^step 1 /mu.test(terminal.output),
          2,
        );
      }
      await pause(delayMs);
      if (terminal.code === undefined) {
        cell.transcript.note(`the signal comes ${delayMs} ms into the work`);
        await interrupt(terminal);
      }
    },
  });
}

/** Under sudo, a dropped ssh connection delivers several signals. */
async function hangUp(terminal: Terminal): Promise<void> {
  for (let count = 0; count < 3; count++) {
    terminal.signal('SIGHUP');
    await pause(1);
  }
}

export const signalHazards: readonly Hazard[] = [
  {
    name: 'hangups',
    needsEffect: () => true,
    async run(cell) {
      await runInterrupted(cell, hangUp);
      if (readOutcomes(cell).at(-1) === 'confirmed') {
        cell.transcript.violate('audited', 'the audit log does not say how the command ended');
      }
      checkFiles(cell);
      await cell.runOperation();
    },
  },
  {
    name: 'kill-and-rerun',
    needsEffect: () => true,
    async run(cell) {
      await runInterrupted(cell, (terminal) => terminal.kill());
      checkFiles(cell);
      await cell.expireTemporaryKeys();
      await cell.runOperation();
    },
  },
];
