/** etcd applies some of the writes that it responds with NOSPACE. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { UnknownOutcomeError } from '../../../source/etcd/client/errors.js';
import { connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { freePorts } from '../../support/network/free-ports.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';

test('a write that ends in NOSPACE is not reported as refused', async (t) => {
  if (!haveEtcd(t, '3.5')) {
    return;
  }
  // The plan refuses this write if it knows the quota. etcd 3.5 shows it only in its metrics, which are on another port here.
  const [httpPort] = await freePorts(1);
  const flags = ['--quota-backend-bytes=100000', `--listen-client-http-urls=http://127.0.0.1:${httpPort}`];
  const etcd = await startEtcd({ version: '3.5', flags });
  t.after(etcd.stop);
  const home = temporaryDirectory(t);
  const env = { HOME: home, XDG_STATE_HOME: home };
  const words = ['put', '/large', 'x'.repeat(100_000), '--yes', `--endpoints=${etcd.endpoints[0]}`];
  const { code, stdout, stderr } = await runProgram(words, { env });
  assert.equal(code, 1);
  assert.match(stdout + stderr, /NOSPACE.*may have been applied/u);
  assert.match(
    await readFile(join(home, 'etcdscope/audit.log'), 'utf8'),
    /"action":"put","outcome":"unknown"/u,
  );
  const { kv } = connect(t, { endpoints: etcd.endpoints });
  await assert.rejects(kv.put({ key: Buffer.from('a') }), UnknownOutcomeError);
});
