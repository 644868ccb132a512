import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { parseSettings } from '../../../../node-core/config/parse-settings.js';
import { flagKind } from '../../../../node-core/config/setting-collector.js';
import { findEtcd, haveEtcd } from '../../../support/etcd/etcd-binaries.js';

const textOf = (argv: readonly string[], environment: Record<string, string> = {}) =>
  Object.fromEntries([...parseSettings(argv, environment).given].map(([name, { text }]) => [name, text]));

test('flags are read with one dash or two, and = or a space', () => {
  for (const argv of [['--name=a'], ['-name=a'], ['--name', 'a'], ['-name', 'a']]) {
    assert.deepEqual(textOf(argv), { name: 'a' });
  }
  assert.deepEqual(textOf(['--name=', '--data-dir', '--odd']), { name: '', 'data-dir': '--odd' });
  assert.deepEqual(textOf(['--initial-cluster=a=http://x:1']), { 'initial-cluster': 'a=http://x:1' });
});

test('a boolean flag needs no value, and takes one only behind =', () => {
  assert.deepEqual(textOf(['--client-cert-auth', '--name', 'a']), { 'client-cert-auth': 'true', name: 'a' });
  assert.deepEqual(textOf(['--client-cert-auth=false']), { 'client-cert-auth': 'false' });
  assert.deepEqual(textOf(['-h']), { help: 'true' });
});

test('each flag is also a variable, and the flag wins', () => {
  const environment = { ETCD_NAME: 'variable', ETCD_SNAPSHOT_COUNT: '5', ETCDCTL_API: '3', HOME: '/root' };
  assert.deepEqual(textOf([], environment), { name: 'variable', 'snapshot-count': '5' });
  assert.deepEqual(textOf(['--name=flag'], { ETCD_NAME: 'variable' }), { name: 'flag' });
  assert.deepEqual(textOf([], { ETCD_NAME: '' }), {});
});

test('unknown ETCD_ variables are reported, but do not prevent the start', () => {
  assert.deepEqual(parseSettings([], { ETCD_NONSENSE: '1' }).unknownVariables, ['ETCD_NONSENSE']);
});

test('variables of older etcds, images and packages are reported, but do not prevent the start', () => {
  const environment = { ETCD_ENABLE_V2: 'true', ETCD_VERSION: 'v3.5.0', ETCD_HELP: 'yes' };
  const { given, notes, unknownVariables } = parseSettings([], environment);
  assert.deepEqual([...given.keys()], []);
  assert.deepEqual(notes, [
    'ETCD_ENABLE_V2 has no effect, because it was removed from etcd: the v2 API is gone',
  ]);
  assert.deepEqual(unknownVariables, ['ETCD_VERSION', 'ETCD_HELP']);
});

test('an invalid setting prevents the start, and the message names it', () => {
  const refused: readonly [readonly string[], Record<string, string>, string][] = [
    [['--nonsense=1'], {}, '--nonsense is not a flag of etcd: see --help'],
    [['serve'], {}, '"serve" is not a flag: etcdscope node takes flags only, see --help'],
    [['--'], {}, '"--" is not a flag: etcdscope node takes flags only, see --help'],
    [['--name'], {}, '--name needs a value'],
    [['--enable-v2'], {}, '--enable-v2 was removed from etcd: the v2 API is gone. Remove it'],
    [
      ['--discovery=https://discovery.example.org/token'],
      {},
      '--discovery is not supported: discovery.etcd.io has no maintainers any more, and etcd 3.7 removed the flag. Use --initial-cluster or --discovery-srv',
    ],
    [
      ['--experimental-watch-progress-notify-interval=1s', '--watch-progress-notify-interval=1s'],
      {},
      'cannot set --experimental-watch-progress-notify-interval and --watch-progress-notify-interval at the same time, please use --watch-progress-notify-interval only',
    ],
  ];
  for (const [argv, environment, message] of refused) {
    assert.throws(() => parseSettings(argv, environment), { name: 'ConfigError', message });
  }
});

test("every flag of etcd 3.6's help is known", (t) => {
  const etcd = findEtcd('3.6')?.etcd;
  if (etcd === undefined || !haveEtcd(t, '3.6')) {
    return;
  }
  const help = spawnSync(etcd, ['--help'], { encoding: 'utf8' }).stdout;
  const names = [...help.matchAll(/^ {2}--([a-z0-9-]+)/gm)].map(([, name]) => name ?? '');
  assert.ok(names.length > 120, 'the help page was read');
  assert.deepEqual(
    names.filter((name) => flagKind(name) === undefined),
    [],
  );
});

test('a flag without effect is reported, unless it has its default', () => {
  const notes = (...argv: string[]) => parseSettings(argv, {}).notes;
  assert.deepEqual(notes('--peer-client-cert-auth=false', '--metrics=basic', '--strict-reconfig-check'), []);
  assert.deepEqual(notes('--peer-cert-file=/p.crt'), [
    '--peer-cert-file has no effect: a single member opens its peer port only with --experimental-cluster',
  ]);
  const taken = parseSettings(['--unsafe-no-fsync=false'], { ETCD_UNSAFE_NO_FSYNC: 'true' });
  assert.deepEqual(taken.notes, [], 'the flag takes back what the variable asked for');
});

test('an older name works, and the log names the newer one', () => {
  const settings = parseSettings(['--experimental-watch-progress-notify-interval=5s'], {});
  assert.equal(settings.given.get('watch-progress-notify-interval')?.text, '5s');
  assert.deepEqual(settings.notes, [
    '--experimental-watch-progress-notify-interval is deprecated: use --watch-progress-notify-interval instead',
  ]);
});
