import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { findStep } from '../../../../source/actions/plans/plan.js';
import { prepareRescue } from '../../../../source/actions/rescue/prepare-rescue.js';
import { startRun } from '../../../../source/base/current-run.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { freePorts } from '../../../support/network/free-ports.js';
import { openServed } from '../../../support/node-core/served-file.js';
import { bundle } from '../../../support/program/bundle.js';
import { test } from '../../../support/untimed-test.js';
import { createPorts } from './example-situations.js';

test('a restore serves a raised revision, and the next restore goes above that', async (t) => {
  const root = await emptyFolder(t);
  const ports = createPorts(root);
  const request = {
    snapshot: join(
      import.meta.dirname,
      '../../../fixtures/released/a45f4ba/backups/etcdscope-48276a8f75b6a87-20261231T125736Z-rev14.db',
    ),
    dataDirectory: `${root}/data`,
    name: 'm1',
    peerUrls: (await freePorts(1)).map((port) => `http://127.0.0.1:${port}`),
    allowsOtherCluster: true,
    again: [],
  };
  const planStep = async (bumpRevision?: number) => {
    const planned = await prepareRescue({ ...request, bumpRevision }, ports);
    assert.ok(planned.kind === 'plan', renderPlain(planned.kind === 'plan' ? '' : planned.reason));
    return findStep(planned.plan, 'replace-data') ?? assert.fail();
  };
  await mkdir(request.dataDirectory);
  await startRun({ environment: ports.environment, program: bundle }, async () => {
    assert.equal((await planStep(0)).details['bump_revision'], 0);
    const { outcome, message } = await (await planStep()).perform(ports.signal, ports.onProgress);
    assert.equal(outcome, 'done', renderPlain(message));
    assert.equal((await planStep()).details['bump_revision'], 2e9);
  });
  const { kv } = (await openServed(t, request.dataDirectory)).client;
  const key = Buffer.from('/config/k1');
  assert.equal((await kv.range({ key })).header?.revision, 14 + 1e9);
  await assert.rejects(kv.range({ key, revision: 14 }), /compacted/u);
});
