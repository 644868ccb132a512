/** Swaps directories, and is killed before one of the renames. With `power-cut`, no other process survives either. */

import childProcess from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const [data = '', wal = '', renames = '', end = ''] = process.argv.slice(2);
const { renameSync } = fs;
const { spawn } = childProcess;
let left = Number(renames);
Object.assign(fs, {
  renameSync: (from: string, to: string) => {
    left -= 1;
    if (left < 0) {
      process.kill(process.pid, 'SIGKILL');
    }
    renameSync(from, to);
  },
});
if (end === 'power-cut') {
  Object.assign(childProcess, { spawn: () => spawn('/nonexistent/sh') });
}
syncBuiltinESMExports();
const { swapData } = await import('../../../../source/actions/rescue/swap.js');
await swapData({ data, wal: wal || undefined }, 'kept', () => undefined);
