import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findHosts, findPlanCommands, readPrintout } from './printout.js';

const hosts = [1, 2, 3].map((number) => ({ name: `m${number}`, address: `10.77.0.${number}` }));
const laptop = { name: 'laptop', address: '10.77.0.200' };

const listHints = (...lines: readonly string[]): readonly string[] =>
  readPrintout(lines.join('\n')).hints.flatMap((hint) =>
    findHosts(hint, laptop, hosts).map(({ name }) => `${name}: ${hint.commands.join()}`),
  );

test('a command inside a sentence ends after its last flag', () => {
  assert.deepEqual(
    listHints(
      'No compaction frees them: etcdscope lease revoke --without-keys --context=prod does.',
      'Run sudo etcdscope member promote a09f --endpoints=http://a:1,http://b:2 --user=root, and wait.',
    ),
    [
      'laptop: etcdscope lease revoke --without-keys --context=prod',
      'laptop: sudo etcdscope member promote a09f --endpoints=http://a:1,http://b:2 --user=root',
    ],
  );
});

test('a command is for the host that its sentence names', () => {
  assert.deepEqual(
    listHints(
      '▲ m2 does not respond',
      '  →  Check that its host is up, and run etcdscope triage there',
      '  →  On the host of m3, check etcd: systemctl status etcd; read its log: journalctl -u etcd -n 100',
    ),
    ['m2: etcdscope triage', 'm3: systemctl status etcd', 'm3: journalctl -u etcd -n 100'],
  );
});

test('a start is typed together with its check', () => {
  const start = "sudo sh -c 'test ! -e /var/lib/etcd/member && systemctl start etcd'";
  assert.deepEqual(listHints(`  →  On the host of m3, start it unless it has old data: ${start}`), [
    `m3: ${start}`,
  ]);
});

test('prose, placeholders and an undo are not typed', () => {
  assert.deepEqual(
    listHints(
      'etcdscope cannot decide: run etcdscope rescue SNAPSHOT --user=root',
      '  Undo',
      '    Remove the learner with etcdscope member remove a09f.',
    ),
    [],
  );
});

test('rejoin is typed in place of a bare etcd, which would never end', () => {
  const lines = [
    '# On the host of m2: start etcd with an empty data directory.',
    `# If the host of m2 still has etcd's unit, run "etcdscope rejoin" there instead.`,
    '# Add the other flags.',
    'test ! -e m2.etcd/member && \\',
    'etcd \\',
    '  --name=m2',
  ];
  assert.deepEqual(readPrintout(lines.join('\n')).steps, []);
  assert.deepEqual(listHints(...lines), ['m2: etcdscope rejoin']);
  assert.equal(readPrintout(lines.toSpliced(1, 1).join('\n')).steps.length, 1);
});

test('a command keeps the variables in front of it, and a line of a settings file is no command', () => {
  const etcdctl = "ETCDCTL_ENDPOINTS=http://a:1 ETCDCTL_CACERT='/my ca.pem' etcdctl alarm disarm";
  const script = ['# Here: disarm:', 'ETCD_NAME=m2', etcdctl].join('\n');
  assert.deepEqual(readPrintout(script).steps, [{ place: 'Here', commands: [etcdctl] }]);
  assert.deepEqual(listHints('Run ETCDCTL_USER=root etcdscope reclaim, and wait.'), [
    'laptop: ETCDCTL_USER=root etcdscope reclaim',
  ]);
  const plan = [
    '  Same as',
    `    ${etcdctl}`,
    '  Undo',
    '    Until a compaction.',
    '    sudo etcdscope undo 7 put k',
  ];
  assert.deepEqual(findPlanCommands(plan.join('\n'), 'Same as'), [etcdctl]);
  assert.deepEqual(findPlanCommands(plan.join('\n'), 'Undo'), ['sudo etcdscope undo 7 put k']);
});

test('the operator restores no keys that a client has deleted', () => {
  const output = 'before 02:16: /app/side-147 deleted\n  etcdscope undelete --incident=53\n';
  assert.deepEqual(readPrintout(output), { steps: [], hints: [] });
});
