import assert from 'node:assert/strict';
import { readFile, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { type TestContext, test } from 'node:test';
import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { selectPrefix } from '../../../source/actions/edit/selection.js';
import { countDeletion, planDeletion } from '../../../source/actions/keys/delete-plan.js';
import type { KeysPorts } from '../../../source/actions/keys/read-keys.js';
import { prepareTransfer } from '../../../source/actions/keys/transfer-plan.js';
import type { KeysOutcome, PlanResult } from '../../../source/actions/plans/plan.js';
import { fromBytes, toBytes } from '../../../source/base/bytes/byte-string.js';
import { findCommand } from '../../../source/commands/registry.js';
import type { CommandIo } from '../../../source/commands/shared/command.js';
import { prefixRange } from '../../../source/commands/shared/key-range.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { UnknownOutcomeError } from '../../../source/etcd/client/errors.js';
import { createPacedReads } from '../../../source/keyspace/paced-reads.js';
import { renderPlain } from '../../../source/messages/render.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { withScreen } from '../../support/inspector/harness.js';
import { field, stored } from '../../support/kubernetes/wire-writer.js';
import { runCommandWith, type Said } from '../../support/program/run-command.js';
import { runProgram } from '../../support/program/run-program.js';

type Keys = Readonly<Record<string, string>>;

class Stage {
  readonly etcd: RunningEtcd;
  readonly client: EtcdClient;
  readonly directory: string;

  constructor(etcd: RunningEtcd, client: EtcdClient, directory: string) {
    this.etcd = etcd;
    this.client = client;
    this.directory = directory;
  }

  /** Runs a line without quotes. `~` is the directory of the test. */
  async run(line: string): Promise<Said> {
    const [name = '', ...words] = line.split(' ').map((word) => word.replace(/^~/u, this.directory));
    const command = await findCommand(name)?.load();
    assert.ok(command !== undefined, line);
    return runCommandWith({ XDG_STATE_HOME: this.directory }, command, this.etcd, ...words);
  }

  /** Types the commands that a plan has printed for its undo. */
  async undo({ stdout }: Said): Promise<void> {
    const lines = Array.from(
      stdout.matchAll(/^ {4}etcdscope (.*) --endpoints=\S+$/gmu),
      ([, line = '']) => line,
    );
    assert.notEqual(lines.length, 0, stdout);
    for (const line of lines) {
      await this.run(`${line} --yes`);
    }
  }

  async put(keys: Keys, lease = 0n): Promise<void> {
    const puts = Object.entries(keys).map(([key, value]) =>
      RequestOp.create({
        requestPut: PutRequest.create({ key: toBytes(key), value: toBytes(value), lease }),
      }),
    );
    while (puts.length > 0) {
      await this.client.kv.txn({ success: puts.splice(0, txnOpsMax) });
    }
  }

  async reset(keys: Keys): Promise<void> {
    await this.client.kv.deleteRange(prefixRange(new Uint8Array()));
    await this.put(keys);
  }

  async read(): Promise<Keys> {
    const { kvs } = await this.client.kv.range(prefixRange(new Uint8Array()));
    return Object.fromEntries(kvs.map(({ key, value }) => [fromBytes(key), fromBytes(value)]));
  }

  async readLease(key: string): Promise<bigint | undefined> {
    return (await this.client.kv.range({ key: bytes(key) })).kvs[0]?.lease;
  }

  createPorts(client = this.client): KeysPorts {
    const reads = createPacedReads(client, { now: Date.now } as CommandIo);
    return {
      client,
      reads,
      registryRoots: [],
      nowMs: Date.now,
      pause: () => Promise.resolve(),
      readAuditLog: () => Promise.resolve(''),
    };
  }
}

/** Lower than etcd's default, so that every batch has to shrink first. */
const txnOpsMax = 64;

const numbered = (prefix: string, count: number): Keys =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`${prefix}${1_000 + index}`, `v${index}`]));

function apply(
  planned: PlanResult,
  stop = new AbortController().signal,
  onProgress = () => {},
): Promise<KeysOutcome> {
  const step = planned.kind === 'plan' ? planned.plan.steps.at(-1) : undefined;
  assert.ok(step?.kind === 'change-keys', JSON.stringify(planned, ['kind', 'reason']));
  return step.perform({
    stop,
    onProgress,
    checkBatch: async () => undefined,
    recordBatch: async () => undefined,
  });
}

const move = {
  change: 'move',
  source: selectPrefix('/a/'),
  target: '/b/',
  overwrites: false,
  bypasses: false,
} as const;
const odd = {
  '/a': '1',
  '/a/': '',
  '/a/\0\xff': '\0\xfe\r\n',
  '/a/x': '2',
  '/a0': '3',
  '/b/x': '4',
  '\xff\xff': '5',
};

const cases: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  'del takes the same keys as etcdctl, and its undo brings them back': async (stage) => {
    for (const line of ['/a/ --prefix', '/a --prefix', '/a/x --from-key', '/a/ /a0 --range', ' --prefix']) {
      await stage.reset(odd);
      await stage.etcd.etcdctl('del', ...line.split(' ').filter((word) => word !== '--range'));
      const expected = await stage.read();
      await stage.reset(odd);
      const said = await stage.run(`del ${line}${line.startsWith(' ') ? ' --all-keys' : ''} --yes`);
      assert.deepEqual(await stage.read(), expected, line);
      if (line.startsWith('/a/ ')) {
        await stage.undo(said);
        assert.deepEqual(await stage.read(), odd, line);
      }
    }
  },
  'del --prev-kv prints the deleted keys, and a dry run deletes none': async (stage) => {
    await stage.reset({ '/a/1': 'one', '/a/2': 'two', '/b': 'bee' });
    assert.match(
      (await stage.run('del /a/ --prefix --dry-run')).stdout,
      /^Delete 2 keys with the prefix \/a\//u,
    );
    assert.match(
      (await stage.run('del /a/ --prefix --prev-kv --yes')).stdout,
      /\n\/a\/1\none\n\/a\/2\ntwo\n$/u,
    );
    assert.match((await stage.run('del /b --prev-kv --yes')).stdout, /\n\/b\nbee\n$/u);
  },
  'a deletion keeps the keys that are written after its plan': async (stage) => {
    await stage.reset(numbered('/a/', 150));
    const ports = stage.createPorts();
    const counted = await countDeletion(ports, selectPrefix('/a/'), false);
    assert.equal(counted.kind, 'counted');
    const planned = await planDeletion(ports, counted, {
      snapshotPath: undefined,
      contextName: 'c',
    });
    const later = { '/a/1070': 'changed', '/a/1070x': 'new' };
    await stage.put(later);
    const { header } = await stage.client.kv.put({ key: bytes('/a/1070'), value: bytes('changed') });
    await stage.client.kv.compact({ revision: header?.revision ?? 0 });
    const { outcome, keys } = await apply(planned);
    assert.deepEqual([outcome, keys.changed, await stage.read()], ['failed', 149, later]);
  },
  'a move loses no change of another client, and brings no deleted key back': async (stage) => {
    await stage.reset({ '/a/changed': '1', '/a/deleted': '2', '/a/quiet': '3', '/a/taken': '4' });
    const planned = await prepareTransfer(stage.createPorts(), move, 'c');
    await stage.put({ '/a/changed': 'new', '/b/taken': 'other' });
    await stage.etcd.etcdctl('del', '/a/deleted');
    assert.equal((await apply(planned)).outcome, 'failed');
    assert.deepEqual(await stage.read(), {
      '/a/changed': 'new',
      '/a/taken': '4',
      '/b/quiet': '3',
      '/b/taken': 'other',
    });
  },
  'a move that is stopped has each key once, and resumes': async (stage) => {
    await stage.reset(numbered('/a/', 250));
    const stop = new AbortController();
    const { keys } = await apply(await prepareTransfer(stage.createPorts(), move, 'c'), stop.signal, () =>
      stop.abort(),
    );
    const names = Object.keys(await stage.read());
    assert.ok(keys.changed > 0 && keys.changed < 250);
    assert.deepEqual(
      [names.length, names.filter((name) => name.startsWith('/b/')).length],
      [250, keys.changed],
    );
    await stage.run('mv /a/ /b/ --prefix --yes');
    assert.deepEqual(await stage.read(), numbered('/b/', 250));
  },
  'a move whose response is lost counts each key as moved': async (stage) => {
    await stage.reset(numbered('/a/', 3));
    let isLost = false;
    const txn: EtcdClient['kv']['txn'] = async (request, options) => {
      const response = await stage.client.kv.txn(request, options);
      if (request.success?.[0]?.requestTxn !== undefined && !isLost) {
        isLost = true;
        throw new UnknownOutcomeError('timeout', 'no response', '');
      }
      return response;
    };
    const client = new Proxy(stage.client, {
      get: (target, name) => (name === 'kv' ? { ...target.kv, txn } : Reflect.get(target, name)),
    });
    const { outcome, keys } = await apply(await prepareTransfer(stage.createPorts(client), move, 'c'));
    assert.deepEqual(
      [isLost, outcome, keys.changed, await stage.read()],
      [true, 'done', 3, numbered('/b/', 3)],
    );
  },
  'cp and mv refuse overlaps and other values, and can be undone': async (stage) => {
    const keys = { '/a/a/x': '1', '/a/a/a/x': '2', '/b/x': 'old' };
    await stage.reset(keys);
    await assert.rejects(stage.run('mv /a/ /a/b/ --prefix --yes'), /is among the keys/u);
    await assert.rejects(stage.run('mv /a/a/ /a/ --prefix --yes'), /in the source again/u);
    await assert.rejects(stage.run('cp /a/a/x /b/x --yes'), /--overwrite/u);
    for (const line of ['mv /a/a/x /b/x --overwrite', 'mv /a/ /c/ --prefix', 'cp /a/ /c/ --prefix']) {
      const said = await stage.run(`${line} --yes`);
      assert.notDeepEqual(await stage.read(), keys, line);
      await stage.undo(said);
      assert.deepEqual(await stage.read(), keys, line);
    }
  },
  'the undo of a copy leaves later writes to similar keys': async (stage) => {
    await stage.reset({ '/a/c1': 'new', '/b/c1': 'old', '/b/c10': 'old', '/a2/x': '1' });
    assert.match(
      (await stage.run('mv /a /c --prefix --dry-run')).stdout,
      /▲ .*1 key outside the directory \/a\//u,
    );
    const said = await stage.run('cp /a/c1 /b/c1 --overwrite --yes');
    await stage.client.kv.put({ key: bytes('/b/c10'), value: bytes('later') });
    await stage.undo(said);
    assert.deepEqual(await stage.read(), { '/a/c1': 'new', '/b/c1': 'old', '/b/c10': 'later', '/a2/x': '1' });
  },
  'an import that leaves out a key fails after it has written the others': async (stage) => {
    await stage.reset({ '/a/kept': '1' });
    await stage.run('put /a/leased 1 --ttl 10m --yes');
    await stage.run('export /a/ ~/partly.json');
    await stage.client.lease.revoke((await stage.readLease('/a/leased')) ?? 0n);
    await stage.reset({});
    await assert.rejects(stage.run('import ~/partly.json --yes'), /1 key imported; left out/u);
    assert.deepEqual(await stage.read(), { '/a/kept': '1' });
    await assert.rejects(stage.run('import ~/partly.json --yes'), /lacks the lease/u);
  },
  '--drop-ended-leases writes the key of an ended lease, and spares every live lease': async (stage) => {
    for (const line of ['import ~/svc.json', 'undelete /svc/ --prefix --incident=all']) {
      await stage.reset({});
      const grant = async () => (await stage.client.lease.grant({ ttl: 600 })).id;
      const put = (key: string, lease: bigint) => stage.client.kv.put({ key: Buffer.from(key), lease });
      const [live, ended] = [await grant(), await grant()];
      const lock = `/svc/lock/${live.toString(16)}`;
      const leases = { '/svc/leader': live, [lock]: live, '/svc/gone': ended, '/svc/back': ended };
      await Promise.all(Object.entries(leases).map(([key, lease]) => put(key, lease)));
      if (line.startsWith('import')) {
        await stage.run('export /svc/ ~/svc.json');
      }
      await stage.client.lease.revoke(ended);
      await stage.reset({});
      await put('/svc/back', live);
      assert.match((await stage.run(`${line} --drop-ended-leases --yes`)).stdout, /▲ .*lock was released/u);
      const found = await Promise.all(Object.keys(leases).map((key) => stage.readLease(key)));
      assert.deepEqual(found, [live, undefined, 0n, live], line);
    }
  },
  'a refused line of a transaction does not show its private key': async (stage) => {
    const stdin = '\nput /k "-----BEGIN PRIVATE KEY-----\\nMIICsecretMIICsecretMIICsecret"\n\n\n';
    const { stderr } = await runProgram(['txn', '--dry-run', `--endpoints=${stage.etcd.endpoints[0]}`], {
      stdin,
    });
    assert.match(stderr, /a line with a private key/u);
    assert.doesNotMatch(stderr, /MIIC/u);
  },
  'leases follow a key through put --ttl, cp, mv, export and import': async (stage) => {
    await stage.reset({});
    await stage.run('put /a/x 1 --ttl 10m --yes');
    const lease = (await stage.readLease('/a/x')) ?? 0n;
    assert.equal((await stage.client.lease.timeToLive({ id: lease })).grantedTTL, 600);
    for (const line of [
      'cp /a/x /a/y --yes',
      'mv /a/y /b/y --yes',
      'export /b/ ~/leased.json',
      'del /b/y --yes',
      'import ~/leased.json --yes',
    ]) {
      await stage.run(line);
    }
    assert.equal(await stage.readLease('/b/y'), lease);
    await stage.client.lease.revoke(lease);
    await assert.rejects(stage.run('import ~/leased.json --yes'), /lacks the lease/u);
    await stage.run('import ~/leased.json --drop-leases --yes');
    assert.equal(await stage.readLease('/b/y'), 0n);
  },
  'keys of Kubernetes need the bypass, and encrypted values never get another key': async (stage) => {
    const object = fromBytes(stored('v1', 'Event', field(1, field(1, 'e'))));
    const secret = { '/k8s/secrets/shop/s': 'k8s:enc:aesgcm:v1:key1:\x01\x02' };
    await stage.reset({ ...numbered('/app/', 3), '/k8s/events/shop/e': object, ...secret });
    await stage.run('export /k8s/events/ ~/events.json');
    for (const line of ['del  --prefix --all-keys', 'del /b --from-key', 'mv /k8s/events/ /x/ --prefix']) {
      await assert.rejects(stage.run(`${line} --yes`), /--bypass-kubernetes/u, line);
    }
    await assert.rejects(stage.run('cp /k8s/secrets/ /x/ --prefix --bypass-kubernetes --yes'), /encrypted/u);
    await stage.run('del /a /k8s/f --bypass-kubernetes --yes');
    await assert.rejects(stage.run('import ~/events.json --yes'), /--bypass-kubernetes/u);
    assert.deepEqual(await stage.read(), secret);
  },
  'a put of the same value succeeds, and writes nothing': async (stage) => {
    await stage.reset({ '/a': '1' });
    assert.equal((await stage.run('put /a 1 --yes')).code, 0);
    assert.equal((await stage.client.kv.range({ key: bytes('/a') })).kvs[0]?.version, 1);
  },
  'a transaction that deletes all keys gets the cautions of del': async (stage) => {
    await stage.reset(numbered('/a/', 1_000));
    const words = ['txn', '--all-keys', '--dry-run', `--endpoints=${stage.etcd.endpoints[0]}`];
    const { stdout, stderr } = await runProgram(words, { stdin: '\ndel "" --prefix\n\n\n' });
    assert.match(stdout + stderr, /▲ this deletes every key.*▲ no snapshot/su);
  },
  'slips with directories and escapes get a hint': async (stage) => {
    await stage.reset({ '/d/': '1', '/d/a ': '2' });
    await assert.rejects(stage.run('cp /d /e --dry-run'), /2 keys below \/d\/.*--prefix/u);
    assert.match((await stage.run('mv /d/ /e --prefix --dry-run')).stdout, /▲ .*\/d\/a would become \/ea/u);
    assert.match((await stage.run('del /d/ --prefix --dry-run')).stdout, /- \/d\/\n/u);
    assert.match((await stage.run('get /d/a\\x20')).stderr, /--hex 2f642f6120\n/u);
    await assert.rejects(stage.run('del /d/a\\x20 --yes'), /--hex 2f642f6120/u);
  },
  'export writes what etcdctl prints, and import reads all three kinds of file': async (stage) => {
    await stage.reset(odd);
    const file = (name: string) => path.join(stage.directory, name);
    await stage.run('export  ~/all.json');
    await assert.rejects(stage.run('export /a ~/all.json'), /exists already.*--overwrite/u);
    assert.equal((await stat(file('all.json'))).mode & 0o777, 0o600);
    const theirs = await stage.etcd.etcdctl('get', '', '--prefix', '-w', 'json');
    const listKvs = (text: string) =>
      (JSON.parse(text) as { kvs: object[] }).kvs.map((kv) => ({ value: '', ...kv }));
    assert.deepEqual(listKvs(await readFile(file('all.json'), 'utf8')), listKvs(theirs));
    await writeFile(file('etcdctl.json'), `\ufeff${theirs}\r\n`);
    await writeFile(file('get.json'), (await stage.run('get  --prefix -w json')).stdout);
    for (const name of ['all.json', 'etcdctl.json', 'get.json']) {
      await stage.reset({ '/a': '1', '/a/x': 'old', '/kept': 'k' });
      const { stdout } = await stage.run(`import ~/${name} --yes --show-secrets`);
      assert.match(stdout, /5 new keys, 1 replaced, 1 with the same value.*~ \/a\/x.*old/su);
      assert.deepEqual(await stage.read(), { ...odd, '/kept': 'k' }, name);
    }
    await writeFile(
      file('names.json'),
      await stage.etcd.etcdctl('get', '', '--prefix', '--keys-only', '-w', 'json'),
    );
    await assert.rejects(stage.run('import ~/names.json --yes'), /--keys-only/u);
    await stage.reset({});
    await stage.run('import ~/names.json --empty-values --yes');
    assert.equal((await stage.read())['/kept'], '');
    await writeFile(file('masked.json'), '{"revision":1,"kvs":[{"key":"a","masked":true}]}');
    await assert.rejects(stage.run('import ~/masked.json --empty-values --yes'), /masked secret/u);
    await writeFile(file('cut.json'), theirs.slice(0, -20));
    await assert.rejects(stage.run('import ~/cut.json --yes'), /JSON is incomplete/u);
  },
  'the inspector creates, copies, renames, exports, deletes and imports': async (stage) => {
    await stage.reset({ '/a/x': '1' });
    const options = {
      client: stage.client,
      writable: true,
      contextName: 'c',
      rows: 50,
      environment: { HOME: stage.directory },
    };
    await withScreen(options, async (screen) => {
      const see = (text: RegExp) =>
        eventually(`the screen says ${text}`, async () => {
          await screen.advance(100);
          return text.test(screen.frame);
        });
      const begin = async (key: string, press: string, ...answers: readonly string[]) => {
        await screen.type(`:key ${key}`);
        await screen.press('return');
        await see(new RegExp(`❯.*${key.replace(/^.*\/(?=.)/u, '')}`, 'u'));
        // The cursor may be there already, after a change. Keys takes no change until it has looked the key up.
        await eventually(`${key} is looked up`, async () => {
          await screen.advance(100);
          return screen.inspector.runtime.getState().keys.lookUps === 0;
        });
        await screen.press(press);
        for (const answer of answers) {
          await screen.press('ctrl+u');
          await screen.type(answer);
          await screen.press('return');
        }
      };
      const confirm = async (keys: Keys) => {
        // The name also confirms the change of one key, for which the prompt asks only for y.
        await see(/Type [cy] to confirm/u);
        await screen.type('c');
        await screen.press('return');
        await see(/─ done/u);
        await screen.press('escape');
        assert.deepEqual(await stage.read(), keys);
      };
      await begin('/a/x', 'N', String.raw`/a/\xff`, 'two', '1h');
      await confirm({ '/a/x': '1', '/a/\xff': 'two' });
      await begin('/a/', 'C', '/b/');
      const all = { '/a/x': '1', '/a/\xff': 'two', '/b/x': '1', '/b/\xff': 'two' };
      await confirm(all);
      await begin('/b/', 'E', '~/b.json');
      await see(/exported 2 keys/u);
      await begin('/b/', 'M', '/c/');
      await confirm({ '/a/x': '1', '/a/\xff': 'two', '/c/x': '1', '/c/\xff': 'two' });
      await begin('/c/', 'delete');
      await confirm({ '/a/x': '1', '/a/\xff': 'two' });
      await begin('/a/', 'I', '~/b.json');
      await confirm(all);
    });
  },
  'a full database is emptied after a snapshot, and the printed command frees it': async (stage) => {
    await stage.reset({ '/kept': 'k' });
    const moving = await prepareTransfer(
      stage.createPorts(),
      { ...move, source: selectPrefix('/kept') },
      'c',
    );
    await assert.rejects(async () => {
      for (let round = 0; round < 1_000; round += 1) {
        await stage.client.kv.put({ key: bytes(`/flood/${round}`), value: Buffer.alloc(100_000) });
      }
    }, /NOSPACE/u);
    assert.match(renderPlain((await apply(moving)).message), /^0 of 1 key moved.*NOSPACE/u);
    const { stdout } = await stage.run('del /flood/ --prefix --snapshot ~/full.db --yes');
    assert.deepEqual(await stage.read(), { '/kept': 'k' });
    const [, reclaim = ''] = /^etcdscope (reclaim .*) --endpoints/mu.exec(stdout) ?? [];
    await stage.run(`${reclaim.replace('after-', '~/after-')} --yes`);
    const { dbSize } = await stage.client.maintenance.status();
    assert.ok(dbSize < 100_000, `the database of ${dbSize} bytes still has deleted values`);
    const words = [
      'undelete',
      '/flood/0',
      `--file=${stage.directory}/full.db`,
      '--yes',
      `--endpoints=${stage.etcd.endpoints[0]}`,
    ];
    await runProgram(words, { env: { XDG_STATE_HOME: stage.directory } });
    assert.deepEqual(Object.keys(await stage.read()), ['/flood/0', '/kept']);
  },
};

async function createStage(t: TestContext, version: RunningEtcd['version']): Promise<Stage> {
  const etcd = await startEtcd({
    version,
    flags: [`--max-txn-ops=${txnOpsMax}`, '--quota-backend-bytes=8000000'],
  });
  t.after(etcd.stop);
  const directory = await emptyFolder(t);
  return new Stage(etcd, connect(t, { endpoints: etcd.endpoints }), directory);
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`changes of many keys on etcd ${version}`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const stage = await createStage(t, version);
    for (const [name, check] of Object.entries(cases)) {
      await t.test(name, () => check(stage));
    }
  });
}
