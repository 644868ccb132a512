import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  adoptUser,
  type ConnectionOrigin,
  commandFlagsOf,
  fullCommandFlags,
  givenCommandFlags,
} from '../../../../source/commands/shared/command-flags.js';
import type { ConnectionDefaults } from '../../../../source/etcd/connect/flags.js';
import { pinCluster } from '../../../../source/messages/command-flags.js';
import { commandText } from '../../../../source/messages/command-text.js';
import { message } from '../../../../source/messages/message.js';
import { renderText } from '../../../../source/messages/render.js';
import { comment, renderScript } from '../../../../source/messages/script.js';
import {
  onExamined,
  onOtherHost,
  type TypedCommand,
  withoutCluster,
} from '../../../../source/messages/typed-command.js';

const disarm = onExamined('disarm');
const promote: TypedCommand = { program: 'etcdctl', words: ['member', 'promote', '8e9e'] };
const ofOneMember: TypedCommand = {
  program: 'etcdctl',
  words: ['defrag'],
  settings: { endpoints: 'https://b:2379' },
};

const kubeadm: ConnectionDefaults = {
  source: 'kubeadm',
  values: new Map([
    ['endpoints', 'https://127.0.0.1:2379'],
    ['cacert', '/etc/kubernetes/pki/etcd/ca.crt'],
    ['cert', '/etc/kubernetes/pki/etcd/healthcheck-client.crt'],
    ['key', '/etc/kubernetes/pki/etcd/healthcheck-client.key'],
  ]),
};

test('on a master etcdscope needs no flags, and etcdctl gets all of them', () => {
  const flags = commandFlagsOf({ flags: new Map(), shell: {}, env: {}, defaults: kubeadm });
  assert.equal(commandText(disarm, flags), 'etcdscope disarm');
  assert.equal(
    commandText(promote, flags),
    'etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key member promote 8e9e',
  );
  const full = fullCommandFlags({ flags: new Map(), shell: {}, env: {}, defaults: kubeadm });
  assert.match(
    commandText(disarm, full),
    /^etcdscope disarm --endpoints=https:\/\/127\.0\.0\.1:2379 --cacert=/,
  );
});

test('typed flags are repeated, but not a password', () => {
  const given = new Map([
    ['endpoints', 'https://a:2379'],
    ['cacert', "my ca's.crt"],
    ['user', 'root:secret'],
    ['password', 'secret'],
    ['dial-timeout', '1s'],
  ]);
  const flags = commandFlagsOf({ flags: given, shell: {}, env: {}, defaults: undefined });
  const line = String.raw`etcdscope disarm --endpoints=https://a:2379 '--cacert=my ca'\''s.crt' --user=root`;
  assert.equal(commandText(disarm, flags), line);
  assert.doesNotMatch(commandText(promote, flags), /secret/);
});

test('etcdctl gets no flag whose variable is set: it refuses to run with both', () => {
  const shell = { ETCDCTL_ENDPOINTS: 'https://a:2379', ETCDCTL_CERT: 'old.crt', ETCDCTL_KEY: 'old.key' };
  const flags = commandFlagsOf({ flags: new Map(), shell, env: shell, defaults: undefined });
  const files = 'ETCDCTL_CERT=old.crt ETCDCTL_KEY=old.key';
  assert.equal(
    commandText(disarm, flags),
    'etcdscope disarm --endpoints=https://a:2379 --cert=old.crt --key=old.key',
  );
  assert.equal(
    commandText(promote, flags),
    `ETCDCTL_ENDPOINTS=https://a:2379 ${files} etcdctl member promote 8e9e`,
  );
  assert.equal(commandText(ofOneMember, flags), `ETCDCTL_ENDPOINTS=https://b:2379 ${files} etcdctl defrag`);

  const context: ConnectionDefaults = {
    source: 'context prod',
    values: new Map([['endpoints', 'http://c:2379']]),
  };
  const typed = new Map([['context', 'prod']]);
  const other = commandFlagsOf({ flags: typed, shell, env: {}, defaults: context });
  assert.equal(commandText(disarm, other), 'etcdscope disarm --context=prod');
  assert.equal(
    commandText(promote, other),
    "ETCDCTL_ENDPOINTS=http://c:2379 ETCDCTL_CERT='' ETCDCTL_KEY='' etcdctl member promote 8e9e",
  );
});

test('a login with its password stays in its variable, and a name alone is repeated', () => {
  const format = (user: string) => {
    const env = { ETCDCTL_USER: user };
    const flags = commandFlagsOf({ flags: new Map(), shell: env, env, defaults: undefined });
    return [disarm, promote].map((command) => commandText(command, flags));
  };
  assert.deepEqual(format('ada:secret'), ['etcdscope disarm', 'etcdctl member promote 8e9e']);
  assert.deepEqual(format('ada'), [
    'etcdscope disarm --user=ada',
    'ETCDCTL_USER=ada etcdctl member promote 8e9e',
  ]);
});

test("a command for another cluster gets none of the shell's variables", () => {
  const shell = { ETCDCTL_ENDPOINTS: 'a:1', ETCDCTL_USER: 'ada', ETCDCTL_PASSWORD: 'secret' };
  const defaults: ConnectionDefaults = { source: ':ctx', values: new Map([['endpoints', 'b:1']]) };
  const origin = { flags: new Map(), shell, env: {}, defaults };
  const login = '-u ETCDCTL_USER -u ETCDCTL_PASSWORD';
  assert.equal(
    commandText(disarm, fullCommandFlags(origin)),
    `env ${login} etcdscope disarm --endpoints=b:1`,
  );
  assert.equal(
    commandText(disarm, commandFlagsOf(origin)),
    `env -u ETCDCTL_ENDPOINTS ${login} etcdscope disarm`,
  );
  assert.equal(
    commandText(promote, fullCommandFlags(origin)),
    "ETCDCTL_ENDPOINTS=b:1 ETCDCTL_USER='' ETCDCTL_PASSWORD='' etcdctl member promote 8e9e",
  );
  const ofContext = commandFlagsOf({ ...origin, flags: new Map([['context', 'b']]) });
  assert.equal(
    commandText({ ...disarm, endpoints: ['c:1'] }, ofContext),
    'etcdscope disarm --endpoints=c:1 --context=b',
  );
});

test('an error before the connection names the cluster that would be used, once', () => {
  const discovery = { ETCDCTL_DISCOVERY_SRV: 'a.test', ETCDCTL_DISCOVERY_SRV_NAME: 'blue' };
  const endpoints = { ETCDCTL_ENDPOINTS: 'https://ada:secret@b:1' };
  for (const [given, shell, expected] of [
    [{}, discovery, '--discovery-srv=a.test --discovery-srv-name=blue'],
    [{}, { ...discovery, ...endpoints }, '--endpoints=https://b:1'],
    [{ 'discovery-srv': 'c.test' }, endpoints, '--discovery-srv=c.test'],
    [{ context: 'c' }, { ...discovery, ...endpoints }, '--context=c'],
    [{ file: 'c.db' }, { ...discovery, ...endpoints }, '--file=c.db'],
  ] as const) {
    const flags = givenCommandFlags('get', new Map(Object.entries(given)), shell);
    assert.equal(commandText(onExamined('du'), flags), `etcdscope du ${expected}`);
  }
});

test('text from a cluster stays one word, and acts on neither shell nor terminal', () => {
  const flags = commandFlagsOf({ flags: new Map(), shell: {}, env: {}, defaults: undefined });
  const line = commandText(onExamined('defrag', "m1'; rm -rf / #\u001b[2J"), flags);
  assert.equal(line, String.raw`etcdscope defrag 'm1'\''; rm -rf / #\x1b[2J'`);
});

const flagsOf = (given: Record<string, string>) =>
  commandFlagsOf({ flags: new Map(Object.entries(given)), shell: {}, env: {}, defaults: kubeadm });

test('a command for another host keeps the login, but not the password or the endpoints', () => {
  const format = (given: Record<string, string>) => commandText(onOtherHost('repair'), flagsOf(given));
  assert.equal(format({ user: 'a b:secret', endpoints: 'a:1' }), "etcdscope repair '--user=a b'");
  assert.equal(format({ cert: '/c', key: '/k' }), 'etcdscope repair --cert=/c --key=/k');
  assert.equal(format({ cert: '/c', key: '/k', endpoints: 'a:1' }), 'etcdscope repair');
});

test('each command in a script or a sentence gets the login once', () => {
  const flags = flagsOf({ user: 'root' });
  const lines = [
    message`${onOtherHost('rescue', 'a; b')} && \\\necho 'etcdscope repair'`,
    withoutCluster('open', 'x'),
    comment(message`See ${onOtherHost('triage')}`),
  ];
  const expected = [
    "etcdscope rescue 'a; b' --user=root && \\",
    "echo 'etcdscope repair'",
    'etcdscope open x',
    '# See etcdscope triage --user=root',
  ];
  assert.deepEqual(renderScript(lines, flags), expected);
  assert.deepEqual(renderScript(expected, flags), expected);
  assert.equal(
    renderText(message`run ${onOtherHost('recover')}, or ${onOtherHost('status', '--user=ann')}`, flags),
    'run etcdscope recover --user=root, or etcdscope status --user=ann',
  );
});

test('an undo command names its cluster once, however the cluster was chosen', () => {
  const pin = (origin: Partial<ConnectionOrigin>, create = commandFlagsOf) =>
    pinCluster(create({ flags: new Map(), shell: {}, env: {}, defaults: undefined, ...origin })).etcdscope;
  const prod = { contextName: 'prod', defaults: kubeadm };
  const all = [...kubeadm.values].map(([name, value]) => `--${name}=${value}`);
  assert.deepEqual(pin(prod), ['--context=prod']);
  assert.deepEqual(pin({ ...prod, flags: new Map([['context', 'prod']]) }), ['--context=prod']);
  assert.deepEqual(pin({ ...prod, env: { ETCDCTL_USER: 'ada:secret' } }), all);
  assert.deepEqual(pin({ defaults: kubeadm }), all);
  assert.deepEqual(pin({ defaults: kubeadm }, fullCommandFlags), all);
  assert.deepEqual(pin({ env: { ETCDCTL_ENDPOINTS: 'a:2379' } }), ['--endpoints=a:2379']);
  assert.deepEqual(pin({ flags: new Map([['endpoints', 'a:2379']]) }), ['--endpoints=a:2379']);
});

test('the user of a variable or a context is named for other hosts', () => {
  const values = new Map([
    ['user', 'ada'],
    ['password-file', '/p'],
  ] as const);
  for (const [env, login] of [
    [{}, '--user=ada --password-file=/p'],
    [{ ETCDCTL_USER: 'bob:secret' }, '--user=bob'],
  ] as const) {
    const flags = commandFlagsOf({
      flags: new Map(),
      shell: env,
      env,
      defaults: { source: 'context', values },
    });
    assert.deepEqual(renderScript([onOtherHost('rejoin')], flags), [`etcdscope rejoin ${login}`]);
    assert.equal(commandText(onOtherHost('repair'), flags), `etcdscope repair ${login}`);
    assert.equal(commandText(onExamined('rejoin'), flags), `etcdscope rejoin ${login}`);
    assert.equal(commandText(disarm, flags), 'etcdscope disarm');
  }
});

test('in a sentence, only the commands that log in get the login', () => {
  for (const [text, expected] of [
    [message`run ${onExamined('triage')}, or add --file x`, 'run etcdscope triage --user=a, or add --file x'],
    [onExamined('put', 'KEY', '--file', 'FILE'), 'etcdscope put KEY --file FILE --user=a'],
    [onExamined('del', 'see etcdscope get x'), "etcdscope del 'see etcdscope get x' --user=a"],
    [onExamined('user', 'grant-role', 'a', 'b'), 'etcdscope user grant-role a b --user=a'],
    [withoutCluster('get', 'a, b', '--file', 'x'), "etcdscope get 'a, b' --file x"],
    [
      message`${withoutCluster('snapshot', 'verify', 'x')}; etcdscope checks it`,
      'etcdscope snapshot verify x; etcdscope checks it',
    ],
  ] as const) {
    assert.equal(renderText(text, flagsOf({ user: 'a:b' })), expected);
  }
});

test('a command does not get its password file twice', () => {
  const flags = flagsOf({ user: 'a', 'password-file': '/p' });
  assert.equal(renderText(onExamined('du'), flags), 'etcdscope du --user=a --password-file=/p');
});

test("the steps for this host's cluster adopt the user of the given endpoints, and nothing else", () => {
  const flagsOf = (given: Record<string, string>) =>
    commandFlagsOf({ flags: new Map(Object.entries(given)), shell: {}, env: {}, defaults: undefined });
  const endpoints = 'https://b:2379';
  const adopted = adoptUser(flagsOf({}), flagsOf({ endpoints, user: 'root:secret', 'password-file': '/p' }));
  assert.equal(commandText(disarm, adopted), 'etcdscope disarm --user=root --password-file=/p');
  assert.equal(
    commandText(onOtherHost('triage'), adopted),
    'etcdscope triage --user=root --password-file=/p',
  );
  assert.equal(commandText(disarm, adoptUser(flagsOf({}), flagsOf({ endpoints }))), 'etcdscope disarm');
});
