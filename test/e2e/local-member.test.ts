import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { spawnMember } from '../../source/local/cluster/member-process.js';
import { findFreePorts } from '../../source/local/free-port.js';
import { emptyFolder } from '../support/empty-folder.js';
import { bundle } from '../support/program/bundle.js';

// A member is started from the running program.
process.argv[1] = bundle;
process.execArgv = [];

test('a local member that fails to start tells whether other ports could help', async (t) => {
  const [clientPort = 0, peerPort = 0] = await findFreePorts(2);
  const start = (dataDirectory: string) =>
    spawnMember({ name: 'm', dataDirectory, clientPort, peerPort, isTemporary: false, quotaBytes: undefined })
      .ready;
  const folder = await emptyFolder(t);
  writeFileSync(join(folder, 'file'), '');
  await assert.rejects(start(join(folder, 'file')), { name: 'MemberStartError', isListenFailure: false });
  const other = createServer().listen(clientPort, '127.0.0.1');
  t.after(() => other.close());
  await once(other, 'listening');
  await assert.rejects(start(join(folder, 'data')), { name: 'MemberStartError', isListenFailure: true });
});
