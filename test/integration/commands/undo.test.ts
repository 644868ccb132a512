import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { selectPrefix } from '../../../source/actions/edit/selection.js';
import { countDeletion, planDeletion } from '../../../source/actions/keys/delete-plan.js';
import { prepareImport } from '../../../source/actions/keys/import-plan.js';
import { parseKeyFile } from '../../../source/actions/keys/key-file.js';
import type { KeysPorts } from '../../../source/actions/keys/read-keys.js';
import { prepareTransfer } from '../../../source/actions/keys/transfer-plan.js';
import {
  auditPath,
  machineActor,
  machineFiles,
  openAuditLog,
  readAuditLog,
} from '../../../source/actions/plans/audit-file.js';
import type { PlanResult } from '../../../source/actions/plans/plan.js';
import { runPlan } from '../../../source/actions/plans/run.js';
import { openUndo, settleUndo } from '../../../source/actions/plans/settle-undo.js';
import type { KeySelection } from '../../../source/actions/plans/undoable.js';
import { endOfKeys, fromBytes, toBytes } from '../../../source/base/bytes/byte-string.js';
import { undoCommand } from '../../../source/commands/change/undo.js';
import type { CommandIo } from '../../../source/commands/shared/command.js';
import { prefixRange } from '../../../source/commands/shared/key-range.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { createPacedReads } from '../../../source/keyspace/paced-reads.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { collectEvidence } from '../../../source/triage/collect/cluster/read-status.js';
import { connect } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runCommandWith } from '../../support/program/run-command.js';
import { runProgram } from '../../support/program/run-program.js';
import { type SeededRandom, seededRandom, testSeed } from '../../support/seeded-random.js';

/** Each key's value and lease. */
type Keys = Map<string, readonly [string, bigint]>;
type Prepare = (ports: KeysPorts) => Promise<PlanResult>;
type Lines = readonly (readonly string[])[];

/** A change of some dozen keys then takes several transactions. */
const txnOpsMax = 16;
/** A killed import of a few keys, whose only transaction nothing but its seal proves. */
const killedImportSeed = 361_849_667;

class Stage {
  readonly etcd: RunningEtcd;
  readonly client: EtcdClient;
  readonly directory: string;

  constructor(etcd: RunningEtcd, client: EtcdClient, directory: string) {
    this.etcd = etcd;
    this.client = client;
    this.directory = directory;
  }

  async reset(keys: Keys): Promise<void> {
    await rm(join(this.directory, 'etcdscope'), { recursive: true, force: true });
    await this.client.kv.deleteRange(prefixRange(new Uint8Array()));
    const puts = Array.from(keys, ([key, [value, lease]]) =>
      RequestOp.create({
        requestPut: PutRequest.create({ key: toBytes(key), value: toBytes(value), lease }),
      }),
    );
    while (puts.length > 0) {
      await this.client.kv.txn({ success: puts.splice(0, txnOpsMax) });
    }
  }

  async read(): Promise<Keys> {
    const { kvs } = await this.client.kv.range(prefixRange(new Uint8Array()));
    return new Map(kvs.map(({ key, value, lease }) => [fromBytes(key), [fromBytes(value), lease]]));
  }

  /**
   * @param between is called after each transaction, and returns true to interrupt the run
   * @param isKilled true to lose the last audit line of an unfinished run, as after a SIGKILL
   * @returns the arguments of the printed undo, unless nothing was left to do
   */
  async change(
    prepare: Prepare,
    between = async () => false,
    isKilled = false,
  ): Promise<{ lines?: Lines | undefined; isDone: boolean }> {
    const { client } = this;
    const [stop, path] = [new AbortController(), auditPath({ XDG_STATE_HOME: this.directory }, '')];
    const shared = {
      client,
      nowMs: Date.now,
      pause: async () => ((await between()) ? stop.abort() : undefined),
    };
    const reads = createPacedReads(client, { now: Date.now } as CommandIo);
    const planned = await prepare({
      ...shared,
      reads,
      registryRoots: [],
      readAuditLog: () => readAuditLog(path),
    });
    if (planned.kind !== 'plan') {
      return { isDone: true };
    }
    const log = openAuditLog(path, machineFiles);
    const append = async (line: string) => {
      const { action, count, planned: wanted } = JSON.parse(line);
      return isKilled && action === 'change-keys' && count < wanted ? undefined : log.append(line);
    };
    const collect = () => collectEvidence(client, undefined, Date.now);
    const { outcome, steps } = await runPlan(
      planned.plan,
      {
        ...shared,
        commandFlags: noCommandFlags,
        collect,
        audit: { path, append },
        actor: machineActor({}),
        rememberSnapshot: async () => undefined,
      },
      stop.signal,
      () => {},
    );
    const printed = isKilled ? openUndo(planned.plan) : settleUndo(planned.plan, steps);
    return { lines: printed?.undoCommands?.map(({ words }) => words), isDone: outcome === 'done' };
  }

  /** @returns all that was printed, errors too */
  async undo(lines: Lines = []): Promise<string> {
    let said = '';
    for (const [name, ...words] of lines) {
      assert.equal(name, 'undo');
      said += await runCommandWith(
        { XDG_STATE_HOME: this.directory },
        undoCommand,
        this.etcd,
        ...words,
        '--yes',
      ).then(({ stdout, stderr }) => stdout + stderr, String);
    }
    return said;
  }
}

const deleting =
  (selection: KeySelection): Prepare =>
  async (ports) => {
    const counted = await countDeletion(ports, selection, false);
    const options = { snapshotPath: undefined, contextName: 'c', commandFlags: noCommandFlags };
    return counted.kind === 'counted' ? planDeletion(ports, counted, options) : counted;
  };

const transferring =
  (change: 'copy' | 'move'): Prepare =>
  (ports) =>
    prepareTransfer(
      ports,
      { change, source: selectPrefix('/a/'), target: '/b/', overwrites: true, bypasses: false },
      'c',
    );

async function importing(keys: Keys, name: string): Promise<Prepare> {
  const encode = (text: string) => Buffer.from(text, 'latin1').toString('base64');
  const kvs = Array.from(keys, ([key, [value]]) => ({ key: encode(key), value: encode(value) }));
  const text = Buffer.from(JSON.stringify({ header: { revision: 1 }, kvs, count: kvs.length }));
  await writeFile(name, text);
  const request = {
    file: await parseKeyFile(text),
    name,
    drops: 'none',
    overwrites: true,
    bypasses: false,
  } as const;
  return (ports) => prepareImport(ports, request, 'c');
}

const names = ['', '\0', '\xff', 'x y', ...Array.from({ length: 36 }, (_, index) => String(index))];
const allKeys = ['/a', '/a0', '/c', ...names.flatMap((name) => [`/a/${name}`, `/b/${name}`])];

const generateKeys = (random: SeededRandom, lease: bigint): Keys =>
  new Map(
    allKeys
      .filter(() => random.chance(70))
      .map((key) => [key, [random.pick(['', '1', '2', '\xfe\0']), random.chance(20) ? lease : 0n]]),
  );

/** Changes, interrupts, resumes and undoes, while another client writes. Only that client's changes may remain. */
async function playRound(
  stage: Stage,
  prepare: Prepare,
  isMove: boolean,
  expected: Keys,
  random: SeededRandom,
) {
  const [isQuiet, isKilled] = [random.chance(30), random.chance(30)];
  const foreign = new Set<string>();
  const interfere = async (mayDelete: boolean): Promise<void> => {
    const key = random.pick(allKeys);
    if (isQuiet || foreign.has(key)) {
      return;
    }
    foreign.add(key);
    if (!mayDelete || random.chance(50)) {
      await stage.client.kv.put({ key: toBytes(key), value: toBytes(`other ${foreign.size}`) });
      expected.set(key, [`other ${foreign.size}`, 0n]);
    } else if ((await stage.client.kv.deleteRange({ key: toBytes(key) })).deleted > 0) {
      expected.delete(key);
    }
  };
  await stage.reset(expected);
  let printed: Lines | undefined;
  for (let runs = 1 + random.below(3); runs > 0; runs -= 1) {
    const isInterrupted = runs > 1 || random.chance(30);
    const between = () => interfere(false).then(() => isInterrupted);
    const { lines, isDone } = await stage.change(prepare, between, isKilled && isInterrupted);
    printed = lines ?? printed;
    for (let count = 0; count < 4; count += 1) {
      await interfere(!isKilled);
    }
    if (isDone) {
      break;
    }
  }
  const changed = await stage.read();
  assert.notDeepEqual(changed, expected);
  const said = await stage.undo(printed);
  const found = await stage.read();
  for (const key of allKeys) {
    const partner = key.replace(/^\/[ab]\//u, (start) => (start === '/a/' ? '/b/' : '/a/'));
    const isOfOther = foreign.has(key) && changed.get(key)?.[0] === expected.get(key)?.[0];
    // A move stays as a whole if the other client has changed one of its two keys.
    const mayStay = isMove && !isOfOther && foreign.has(partner) && said.includes('left as it is');
    assert.deepEqual(
      found.get(key),
      (mayStay ? found : expected).get(key),
      `${JSON.stringify(key)}\n${said}`,
    );
  }
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`the printed undo on etcd ${version}`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, flags: [`--max-txn-ops=${txnOpsMax}`] });
    const directory = await mkdtemp(join(tmpdir(), 'etcdscope-undo-'));
    t.after(() => Promise.all([etcd.stop(), rm(directory, { recursive: true, force: true })]));
    const stage = new Stage(etcd, connect(t, { endpoints: etcd.endpoints }), directory);
    const { kv, lease } = stage.client;
    const { id } = await lease.grant({ ttl: 3_600 });

    await t.test(
      'restores generated keys after interrupted runs, and keeps the changes of others',
      async () => {
        const length = Number(process.env['ETCDSCOPE_SEEDS'] ?? 12);
        for (const seed of [...Array.from({ length }, (_, at) => testSeed() + at), killedImportSeed]) {
          const random = seededRandom(seed);
          const move = transferring('move');
          const changes = [
            deleting(selectPrefix(random.pick(['/a/', '/a', '']))),
            deleting({ kind: 'range', from: '/a/2', to: random.pick(['/b/\xff', endOfKeys]) }),
            transferring('copy'),
            move,
            move,
            await importing(generateKeys(random, 0n), join(directory, 'keys.json')),
          ];
          const prepare = changes[seed % changes.length] ?? move;
          await playRound(stage, prepare, prepare === move, generateKeys(random, id), random).catch(
            (cause: unknown) => {
              throw new Error(`TEST_SEED=${seed}: ${cause}`, { cause });
            },
          );
        }
      },
    );

    await t.test(
      'names what it leaves, also a key that another client has deleted during the run',
      async () => {
        const short = (await lease.grant({ ttl: 3_600 })).id;
        await stage.reset(new Map(names.map((name) => [`/a/${name}`, ['v', name === '1' ? short : 0n]])));
        const { lines: printed } = await stage.change(deleting(selectPrefix('/a/')), async () => {
          await kv.deleteRange({ key: toBytes('/a/\xff') });
          return false;
        });
        await kv.put({ key: toBytes('/a/2'), value: toBytes('later') });
        await lease.revoke(short);
        const plan = await runCommandWith(
          { XDG_STATE_HOME: directory },
          undoCommand,
          etcd,
          ...(printed?.[0]?.slice(1) ?? []),
          '--dry-run',
        );
        assert.match(plan.stdout, /37 keys created again/u);
        assert.match(
          await stage.undo(printed),
          /37 keys restored.*lease has ended: \/a\/1;.*has changed it: \/a\/2 and 1 more key$/u,
        );
        const { header } = await kv.put({ key: toBytes('/c') });
        await kv.compact({ revision: header?.revision ?? 0 });
        assert.match(await stage.undo(printed), /lease has ended: \/a\/1; .* changed it: \/a\/2/u);
      },
    );
  });
}

test('the printed undo covers exactly its own run, also with leases that are missing or have ended', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const home = temporaryDirectory(t);
  const env = { HOME: home, XDG_STATE_HOME: home, ETCDCTL_ENDPOINTS: etcd.endpoints.join() };
  const run = (line: string) => runProgram([...line.split(' '), '--yes'], { env });
  const read = async (key: string) => (await etcd.etcdctl('get', key, '--print-value-only')).trim();
  const undo = async ({ stdout }: { readonly stdout: string }) => {
    for (const [line] of stdout.matchAll(/(?<=etcdscope )undo .*/gu)) {
      await run(line);
    }
  };
  const lease = (await etcd.etcdctl('lease', 'grant', '600')).split(' ')[1] ?? '';
  await etcd.etcdctl('put', '/app/leader', 'a', '--lease', lease);
  await etcd.etcdctl('put', '/app/one', '1');
  await etcd.etcdctl('put', '/app/two', '2');
  await etcd.etcdctl('put', '/permanent', 'kept');
  const file = join(home, 'app.json');
  await writeFile(file, await etcd.etcdctl('get', '/app/', '--prefix', '-w', 'json'));

  const copied = await run('cp /app/leader /permanent --overwrite');
  await etcd.etcdctl('lease', 'revoke', lease);
  await undo(copied);
  assert.equal(await read('/permanent'), 'kept');

  await etcd.etcdctl('del', '/app/', '--prefix');
  assert.equal((await run(`import ${file}`)).code, 1);
  await etcd.etcdctl('put', '/app/one', 'tuned');
  await undo(await run(`import ${file}`));
  assert.deepEqual([await read('/app/one'), await read('/app/two')], ['tuned', '2']);
});
