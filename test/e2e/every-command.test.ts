/**
 * Most tests run commands from the source, in their own process. Here each command runs once as the built program, and
 * so loads its parts.
 */

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { commandEntries } from '../../source/commands/registry.js';
import { emptyFolder } from '../support/empty-folder.js';
import { connect } from '../support/etcd/connect.js';
import { commandRuns } from '../support/program/command-runs.js';
import { spawnProgram } from '../support/program/run-program.js';
import { startNodeCore } from '../support/wire/subjects.js';

const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', namespace: 'shop' } });

test('each command of the registry has a run of the built program', () => {
  // `node` is the member.
  const names = ['node', ...commandRuns.map(([line]) => line.split(' ')[0])];
  assert.deepEqual(new Set(names), new Set(commandEntries.map(({ name }) => name)));
});

test('each command runs as the built program', async (t) => {
  const [member, target] = await Promise.all([startNodeCore(), startNodeCore()]);
  t.after(member.stop);
  t.after(target.stop);
  const home = await emptyFolder(t);
  await writeFile(join(home, 'pod.json'), pod);
  await connect(t, { endpoints: [member.url] }).kv.put({
    key: Buffer.from('/registry/pods/shop/web'),
    value: Buffer.from(pod),
  });
  const env = { HOME: home, ETCDSCOPE_ROOT: home, ETCDCTL_ENDPOINTS: member.url };
  for (const [line, output, codes = [0]] of commandRuns) {
    await t.test(line, async () => {
      const args = line.split(' ').map((each) => each.replace('~', home).replace('TARGET', target.url));
      const { code, stdout, stderr } = await spawnProgram(args, { env, stdin: '\nput /a/four x\n\n\n' });
      assert.ok(codes.includes(code ?? -1), `exit code ${code}: ${stdout}${stderr}`);
      assert.match(stdout + stderr, output);
    });
  }
});
