/** The commands and flags of etcdctl 3.6. */

import { etcdutlTable } from '../etcdutl/table.js';
import type { CommandTable } from './command-line/command-table.js';
import { bool, duration, type Flag, int, list, string, uint } from './command-line/flags.js';
import { type Handler, runHandler } from './context.js';
import { writeText } from './printers/output.js';

/** Creates the entries of commands whose handlers are in one module. A run loads only the module that it needs. */
const commandsOf =
  <Name extends string>(load: () => Promise<Record<Name, Handler>>) =>
  (handler: Name, usage: string, summary: string, flags: readonly Flag[] = []): CommandTable => {
    const [name = '', ...operands] = usage.split(' ');
    return {
      name,
      operands: operands.join(' '),
      summary,
      flags,
      run: async (call) => runHandler((await load())[handler], call),
    };
  };

const kv = commandsOf(() => import('./commands/kv.js'));
const watch = commandsOf(() => import('./commands/watch.js'));
const lease = commandsOf(() => import('./commands/lease.js'));
const queue = commandsOf(() => import('./commands/concurrency.js'));
const member = commandsOf(() => import('./commands/member.js'));
const endpoint = commandsOf(() => import('./commands/endpoint.js'));
const maintenance = commandsOf(() => import('./commands/maintenance.js'));
const snapshot = commandsOf(() => import('./commands/snapshot.js'));
const auth = commandsOf(() => import('./commands/auth.js'));
const user = commandsOf(() => import('./commands/user.js'));
const role = commandsOf(() => import('./commands/role.js'));
const mirror = commandsOf(() => import('./commands/make-mirror.js'));
const check = commandsOf(() => import('./commands/check.js'));

const globalFlags: readonly Flag[] = [
  list('endpoints', "members to connect to (default this host's etcd, else 127.0.0.1:2379)"),
  string('write-out', 'format: simple, json, table, fields or protobuf', { short: 'w', default: 'simple' }),
  bool('hex', 'print keys, values and ids in hexadecimal'),
  string('cacert', "CA file that verifies the server's certificate"),
  string('cert', 'client certificate file'),
  string('key', 'private key file of the client certificate'),
  string('user', 'NAME[:PASSWORD]; asks for a password that is not given'),
  string('password', 'password; all of --user is then the name'),
  bool('insecure-transport', 'use no TLS for endpoints without a scheme', { default: 'true' }),
  bool('insecure-skip-tls-verify', "do not verify the server's certificate"),
  string('discovery-srv', 'domain whose SRV records name the endpoints', { short: 'd' }),
  string('discovery-srv-name', 'suffix of the service in these records'),
  bool('insecure-discovery', 'accept SRV records of endpoints without TLS', { default: 'true' }),
  duration('dial-timeout', 'limit for one attempt to connect', { default: '2s' }),
  duration('command-timeout', 'limit for a request, with the wait for a connection', { default: '5s' }),
  duration('keepalive-time', 'interval of pings, at least 10s', { default: '2s' }),
  duration('keepalive-timeout', 'limit for the response to a ping', { default: '6s' }),
  int('max-request-bytes', 'largest request; 0 means 2 MiB'),
  int('max-recv-bytes', 'largest response; 0 means 2 GiB'),
  bool('debug', 'print the values of these flags, without passwords'),
];

const prefix = bool('prefix', 'all keys that begin with KEY');
const rangeFlags = [prefix, bool('from-key', 'KEY and all keys after it')];
const previous = bool('prev-kv', 'also print the previous key and value');
const consistency = string('consistency', 'l: linearizable; s: serializable', { default: 'l' });
const wholeCluster = bool('cluster', 'use the client URLs of all members');
const peerUrls = string('peer-urls', 'peer URLs, with commas between them');
const askTwice = bool('interactive', 'ask twice for the password; =false reads it from stdin', {
  default: 'true',
});
const checkFlags = (name: string) => [
  string('load', 'size of the load: s, m, l or xl', { default: 's' }),
  string('prefix', 'write below this prefix, which must have no keys', {
    default: `/etcdctl-check-${name}/`,
  }),
  bool('auto-compact', 'compact afterwards'),
  bool('auto-defrag', 'defragment the endpoints afterwards'),
];

const keyCommands: readonly CommandTable[] = [
  kv('get', 'get KEY [RANGE_END]', 'read a key or a range', [
    ...rangeFlags,
    consistency,
    string('order', 'ASCEND or DESCEND'),
    string('sort-by', 'KEY, VALUE, VERSION, CREATE or MODIFY'),
    int('limit', 'most keys to read'),
    int('rev', 'read at this revision'),
    bool('keys-only', 'read no values'),
    bool('count-only', 'only count; needs -w fields'),
    bool('print-value-only', 'print no keys; needs -w simple'),
    int('min-create-rev', 'only keys created at or after this revision'),
    int('max-create-rev', 'only keys created at or before this revision'),
    int('min-mod-rev', 'only keys last changed at or after this revision'),
    int('max-mod-rev', 'only keys last changed at or before this revision'),
  ]),
  kv('put', 'put KEY [VALUE]', 'write a key; without VALUE it reads stdin', [
    string('lease', 'attach the key to this lease, in hexadecimal'),
    previous,
    bool('ignore-value', 'keep the value'),
    bool('ignore-lease', 'keep the lease'),
  ]),
  kv('del', 'del KEY [RANGE_END]', 'delete a key or a range', [
    ...rangeFlags,
    previous,
    bool('range', 'delete up to RANGE_END without the warning and its 2 s'),
  ]),
  kv('txn', 'txn', 'run a transaction from stdin: comparisons, requests on success, and on failure', [
    bool('interactive', 'prompt for each part', { short: 'i' }),
  ]),
  watch('watch', 'watch [KEY [RANGE_END]] [-- COMMAND...]', 'print changes, and run COMMAND for each', [
    prefix,
    int('rev', 'begin at this revision'),
    previous,
    bool('progress-notify', "also print the server's periodic progress"),
    bool('interactive', 'read lines "watch ..." and "progress" from stdin', { short: 'i' }),
  ]),
  {
    name: 'lease',
    summary: 'manage leases',
    commands: [
      lease('grant', 'grant TTL', 'create a lease of TTL seconds'),
      lease('revoke', 'revoke ID', 'end a lease, and delete its keys'),
      lease('timeToLive', 'timetolive ID', 'show the time that a lease has left', [
        bool('keys', 'also list its keys'),
      ]),
      lease('list', 'list', 'list all leases'),
      lease('keepAlive', 'keep-alive ID', 'renew a lease until stopped', [bool('once', 'renew it once')]),
    ],
  },
  queue('lock', 'lock NAME [COMMAND...]', 'hold a lock while COMMAND runs, or until stopped', [
    int('ttl', "seconds of the lock's lease", { default: '10' }),
  ]),
  queue('elect', 'elect NAME [PROPOSAL]', 'campaign in an election', [
    bool('listen', 'print each leader in place of campaigning', { short: 'l' }),
  ]),
  mirror('makeMirror', 'make-mirror DESTINATION', 'copy keys to another cluster, and follow their changes', [
    string('prefix', 'only keys that begin with this'),
    int('rev', 'copy only the changes from this revision on'),
    uint('max-txn-ops', 'most changes in one transaction', { default: '128' }),
    string('dest-prefix', 'replaces --prefix at the destination'),
    bool('no-dest-prefix', 'remove --prefix at the destination'),
    ...globalFlags
      .filter(({ name }) =>
        ['cacert', 'cert', 'key', 'user', 'password', 'insecure-transport'].includes(name),
      )
      .map((flag) => ({
        ...flag,
        name: `dest-${flag.name}`,
        description: `--${flag.name} for the destination`,
      })),
  ]),
];

const clusterCommands: readonly CommandTable[] = [
  {
    name: 'endpoint',
    summary: 'ask each endpoint',
    flags: [wholeCluster],
    commands: [
      endpoint('health', 'health', 'check that each endpoint serves a read, and has no alarm'),
      endpoint('status', 'status', 'show version, size and Raft state of each endpoint'),
      endpoint('hashKv', 'hashkv', 'hash the history of each endpoint', [
        int('rev', 'hash up to this revision'),
      ]),
    ],
  },
  {
    name: 'member',
    summary: 'manage members',
    commands: [
      member('add', 'add NAME', 'add a member', [peerUrls, bool('learner', 'add it without a vote')]),
      member('remove', 'remove ID', 'remove a member'),
      member('update', 'update ID', "change a member's peer URLs", [peerUrls]),
      member('list', 'list', 'list the members', [consistency]),
      member('promote', 'promote ID', 'give a learner a vote'),
    ],
  },
  member(
    'moveLeader',
    'move-leader ID',
    'make this member the leader; the endpoints must include the present one',
  ),
  {
    name: 'alarm',
    summary: 'manage alarms',
    commands: [
      maintenance('listAlarms', 'list', 'list the alarms'),
      maintenance('disarm', 'disarm', 'disarm all alarms'),
    ],
  },
  maintenance('compact', 'compaction REVISION', 'discard the history before a revision', [
    bool('physical', 'wait until it is removed from the database'),
  ]),
  endpoint('defragment', 'defrag', 'defragment each endpoint', [wholeCluster]),
  {
    name: 'snapshot',
    summary: 'save, read or restore a snapshot',
    commands: [
      snapshot('save', 'save FILE', "save one member's database"),
      // Scripts for etcdctl 3.5 have `status` and `restore`. For these, etcdctl 3.6 does nothing, and may end with 0.
      ...(etcdutlTable.commands?.find(({ name }) => name === 'snapshot')?.commands ?? []),
    ],
  },
  {
    name: 'downgrade',
    summary: 'prepare the cluster for an older minor version',
    commands: [
      maintenance('validateDowngrade', 'validate VERSION', 'check that a downgrade is possible'),
      maintenance('enableDowngrade', 'enable VERSION', 'begin a downgrade'),
      maintenance('cancelDowngrade', 'cancel', 'cancel the downgrade'),
    ],
  },
  {
    name: 'check',
    summary: 'test the cluster under load',
    commands: [
      check('perf', 'perf', 'write for 60 s, and judge throughput and latency', checkFlags('perf')),
      check(
        'datascale',
        'datascale',
        "measure the first endpoint's memory for many keys",
        checkFlags('datascale'),
      ),
    ],
  },
];

const accessCommands: readonly CommandTable[] = [
  {
    name: 'auth',
    summary: 'turn authentication on and off',
    commands: [
      auth('enable', 'enable', 'require a login; needs the user root'),
      auth('disable', 'disable', 'require no login'),
      auth('status', 'status', 'show whether a login is required'),
    ],
  },
  {
    name: 'user',
    summary: 'manage users',
    commands: [
      user('add', 'add NAME[:PASSWORD]', 'add a user', [
        askTwice,
        string('new-user-password', 'the password; all of the operand is then the name'),
        bool('no-password', 'for a user who logs in with a certificate'),
      ]),
      user('remove', 'delete NAME', 'delete a user'),
      user('get', 'get NAME', "show a user's roles", [bool('detail', 'show the permissions of each role')]),
      user('list', 'list', 'list the users'),
      user('changePassword', 'passwd NAME', "change a user's password", [askTwice]),
      user('grantRole', 'grant-role NAME ROLE', 'give a user a role'),
      user('revokeRole', 'revoke-role NAME ROLE', 'take a role from a user'),
    ],
  },
  {
    name: 'role',
    summary: 'manage roles',
    commands: [
      role('add', 'add ROLE', 'add a role'),
      role('remove', 'delete ROLE', 'delete a role'),
      role('get', 'get ROLE', "show a role's permissions"),
      role('list', 'list', 'list the roles'),
      role(
        'grant',
        'grant-permission ROLE read|write|readwrite KEY [RANGE_END]',
        'allow a role a key or a range',
        rangeFlags,
      ),
      role('revoke', 'revoke-permission ROLE KEY [RANGE_END]', 'take a permission from a role', rangeFlags),
    ],
  },
];

export const etcdctlTable: CommandTable = {
  name: 'etcdctl',
  summary: "etcdscope's drop-in for etcdctl 3.6",
  flags: globalFlags,
  commands: [
    ...keyCommands,
    ...clusterCommands,
    ...accessCommands,
    {
      name: 'version',
      summary: 'print the version of etcdctl whose behaviour this has',
      run: ({ io }) => writeText(io.stdout, 'etcdctl version: 3.6.18\nAPI version: 3.6\n'),
    },
  ],
};
