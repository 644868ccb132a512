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
import { spawnProgram } from '../support/program/run-program.js';
import { startNodeCore } from '../support/wire/subjects.js';

const lostMember = '--data-dir ~/data --name m2 --initial-advertise-peer-urls http://127.0.0.1:1';

/**
 * A command line, what it prints, and its exit codes unless it exits with 0. The lines run in this order, on one member.
 * `~` is an empty directory, and `TARGET` is another cluster.
 */
const runs: readonly (readonly [line: string, output: RegExp, codes?: readonly number[]])[] = [
  ['put /a/one first --yes', /\/a\/one/u],
  ['cp /a/one /a/two --yes', /\/a\/two/u],
  ['mv /a/two /a/three --yes', /\/a\/three/u],
  ['get /a/three', /first/u],
  ['tree /a/', /three/u],
  ['du', /\/a\//u],
  ['search thr', /\/a\/three/u],
  ['history /a/two', /deleted.*created/su],
  ['diff /a/two --from 4', /^-first$/mu, [1]],
  ['watch /a/ --rev 3 --max-events 1', /\/a\/one/u],
  ['timeline', /changes in rev 2 to 5/u],
  ['top --once --interval 1s', /EVENTS/u],
  ['export /a/ ~/a.json', /2 keys/u],
  ['snapshot save ~/a.db', /a\.db/u],
  ['open ~/a.db', /revision 5/u],
  ['hashkv ~/a.db', /^\d+, 5, /u],
  ['utl snapshot status ~/a.db', /^[\da-f]+, 5, /u],
  ['del /a/one --yes', /\/a\/one/u],
  ['undelete /a/one --dry-run', /\/a\/one/u],
  ['undo --dry-run', /\/a\/one/u],
  ['import ~/a.json --yes', /\/a\/one/u],
  ['txn --dry-run', /\/a\/four/u],
  ['ctl get /a/one', /first/u],
  ['copy /a/ --to TARGET --to-prefix /b/ --once --dry-run', /\/b\//u],
  ['make-mirror --prefix /a/ --dest-prefix /b/ TARGET --dry-run', /\/b\//u],
  ['lock /lock --yes -- echo mine', /mine/u],
  ['elect /election me --dry-run', /\/election/u],
  ['lease grant 60 --yes', /60/u],
  ['user add ann --no-password --yes', /ann/u],
  ['role add readers --yes', /readers/u],
  ['auth status', /authentication is off/u],
  ['status', /m1.*leader/u],
  ['health', /healthy/u],
  ['members', /m1/u],
  ['member list', /m1/u],
  ['endpoint health', /is healthy/u],
  ['alarm list', /^$/u],
  ['version', /\d+\.\d+/u],
  // A busy machine may cause a warning.
  ['triage', /\d+ checks/u, [0, 1]],
  ['recover', /nothing has to be recovered/u],
  ['repair --dry-run', /run repair on a member’s host/u, [1]],
  [`rescue ~/a.db ${lostMember} --dry-run`, /the cluster works/u, [1]],
  [`rejoin ${lostMember} --dry-run`, /Join m2/u],
  ['check perf --dry-run', /Load test/u],
  ['compact 2 --yes', /done: .*revision 2/u],
  ['defrag --yes', /m1/u],
  ['reclaim --dry-run', /nothing to free/u],
  ['disarm --dry-run', /no NOSPACE alarm/u],
  ['move-leader m1 --dry-run', /leader already/u],
  ['downgrade cancel --dry-run', /Cancel the downgrade/u],
  ['decode ~/pod.json', /kind: Pod/u],
  ['kube get pods -A', /web/u],
  ['damaged', /no damaged value/u],
  ['context save here', /here/u],
  ['completion bash', /complete /u],
  ['manual', /^\.Dt ETCDSCOPE 1$/mu],
  ['local --members 1', /local .*leader/u],
];

const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', namespace: 'shop' } });

test('each command of the registry has a run of the built program', () => {
  // `node` is the member.
  const names = ['node', ...runs.map(([line]) => line.split(' ')[0])];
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
  for (const [line, output, codes = [0]] of runs) {
    await t.test(line, async () => {
      const args = line.split(' ').map((each) => each.replace('~', home).replace('TARGET', target.url));
      const { code, stdout, stderr } = await spawnProgram(args, { env, stdin: '\nput /a/four x\n\n\n' });
      assert.ok(codes.includes(code ?? -1), `exit code ${code}: ${stdout}${stderr}`);
      assert.match(stdout + stderr, output);
    });
  }
});
