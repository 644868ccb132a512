import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  countConnections,
  listListeningSockets,
  readProcess,
} from '../../../../source/host/network/sockets.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { eventually } from '../../../support/eventually.js';

test('a process without a command line is exiting, although it still has its name', async (t) => {
  // sleep does not wait for the child that it inherits from the shell.
  const parent = spawn('sh', ['-c', 'sleep 600 & echo $!; exec sleep 600']);
  t.after(() => parent.kill());
  const pid = Number(String((await once(parent.stdout, 'data'))[0]));
  const isSleeping = async (each = 0) => (await readProcess(each)).args.join() === '600';
  await eventually('both sleep', async () => (await isSleeping(pid)) && isSleeping(parent.pid));
  assert.equal((await readProcess(pid)).isExiting, false);
  process.kill(pid);
  await eventually('the child is exiting', async () => (await readProcess(pid)).isExiting);
  assert.equal((await readProcess(pid)).name, 'sleep');
});

test('a connection that the kernel lists twice counts once', async (t) => {
  const proc = await emptyFolder(t);
  const formatRow = (remote: string, state: string, inode: number) =>
    `0: 0100007F:094B ${remote} ${state} 00000000:00000000 00:00000000 00000000 0 0 ${inode} 1\n`;
  const rows = [
    formatRow('00000000:0000', '0A', 11),
    formatRow('00000000:0000', '0A', 12),
    formatRow('0900007F:8001', '01', 21),
    formatRow('0900007F:8002', '01', 0),
    // The server has accepted the second connection in the meantime.
    formatRow('0900007F:8001', '01', 21),
    formatRow('0900007F:8002', '01', 22),
  ];
  await mkdir(join(proc, 'net'));
  await writeFile(join(proc, 'net/tcp'), rows.join(''));
  const [listener, other] = await listListeningSockets(proc);
  assert.ok(listener);
  assert.deepEqual([listener.link, other?.link], ['socket:[11]', 'socket:[12]']);
  assert.deepEqual(await countConnections(listener, proc), [{ host: '127.0.0.9', count: 2, accepted: 2 }]);
});
