/**
 * Preloaded into a server. At each SIGUSR2 it prints the CPU time of the main thread since the last signal, and of the
 * longest turn of the event loop, in microseconds. Their ratio depends on neither the speed nor the load of the machine.
 */
import { isMainThread } from 'node:worker_threads';

let [last, longest, total] = [0, 0, 0];

function endTurn() {
  const { user, system } = process.threadCpuUsage();
  const turn = user + system - last;
  [last, longest, total] = [last + turn, Math.max(longest, turn), total + turn];
}

if (isMainThread) {
  setInterval(endTurn, 5).unref();
  process.on('SIGUSR2', () => {
    endTurn();
    process.stderr.write(`longest turn: ${longest} of ${total}\n`);
    [longest, total] = [0, 0];
  });
}
