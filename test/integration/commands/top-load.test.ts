import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { type TestContext, test } from 'node:test';
import { bytes, connect } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd, skip } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { JsonReference } from '../../support/program/json-reference.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

interface Figures {
  readonly name: string;
  readonly requestsPerSecond?: number;
  readonly failuresPerSecond?: number;
  readonly codes?: readonly Figures[];
  readonly sentBytesPerSecond?: number;
  readonly complete?: boolean;
}

interface Table extends Figures {
  readonly seconds: number;
  readonly members: readonly Figures[];
  readonly rows: readonly Figures[];
}

const [key, value] = [bytes('/large'), new Uint8Array(50_000)];

/** Runs top while `work` runs, so that its tables together cover all of the work. */
async function recordTop(
  t: TestContext,
  args: readonly string[],
  work: (waitForTable: () => Promise<void>) => Promise<void>,
) {
  const top = startProgram(['top', '--interval=1s', '-w', 'json', ...args]);
  t.after(() => top.signal('SIGKILL'));
  const countTables = (): number => top.stdout().split('\n').length;
  // The next table may have been measured already.
  const waitForTable = async (): Promise<void> => {
    const before = countTables();
    await eventually('two more tables', async () => countTables() >= before + 2);
  };
  await top.see('\n');
  await work(waitForTable);
  await waitForTable();
  top.signal('SIGINT');
  const { code, stdout } = await top.finished;
  assert.equal(code, 0);
  const tables = stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Table);
  const reference = new JsonReference();
  for (const table of tables) {
    reference.validate('top of the load', table);
  }
  assert.deepEqual([...reference.violations], []);
  const total = (read: (table: Table) => number | undefined): number =>
    tables.reduce((sum, table) => sum + (read(table) ?? 0) * table.seconds, 0);
  return { tables, total };
}

const findRow = ({ rows }: Table, name: string) => rows.find((row) => row.name.includes(name));

function assertNear(actual: number, expected: number, what: string): void {
  assert.ok(
    Math.abs(actual - expected) <= 0.1 * expected,
    `${what}: ${actual}, but the load had ${expected}`,
  );
}

async function repeat(times: number, request: () => Promise<unknown>): Promise<void> {
  for (let left = times; left > 0; left -= 1) {
    await request();
  }
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`etcd ${version}: top --by method agrees with the load, also across a restart`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, members: 3 });
    t.after(etcd.stop);
    const [first = '', second = ''] = etcd.endpoints;
    const stable = connect(t, { endpoints: [first] });
    const sendLoad = async (): Promise<void> => {
      const client = connect(t, { endpoints: [second] });
      await repeat(50, () => stable.kv.put({ key, value }));
      await repeat(400, () => client.kv.range({ key }));
      await repeat(50, () => assert.rejects(client.kv.put({ key, lease: 404n })));
    };
    const { tables, total } = await recordTop(
      t,
      ['--by=method', '--endpoints', first],
      async (waitForTable) => {
        await sendLoad();
        await waitForTable();
        await etcd.kill(1);
        await etcd.restartMember(1);
        await waitForTable();
        await sendLoad();
      },
    );
    assertNear(
      total((table) => findRow(table, 'Range')?.requestsPerSecond),
      800,
      'reads',
    );
    assertNear(
      total((table) => findRow(table, 'Put')?.requestsPerSecond),
      200,
      'puts',
    );
    assertNear(
      total((table) => findRow(table, 'Put')?.failuresPerSecond),
      100,
      'failed puts',
    );
    assertNear(
      total(
        (table) => findRow(table, 'Put')?.codes?.find(({ name }) => name === 'NotFound')?.failuresPerSecond,
      ),
      100,
      'puts without their lease',
    );
    assertNear(
      total((table) => table.sentBytesPerSecond),
      800 * value.length,
      'sent bytes',
    );
    assert.ok(tables.some(({ members }) => members.some(({ complete }) => complete === false)));

    // The watchers come last, because our client checks its watches with reads.
    const createWatch = (_: unknown, index: number) =>
      new Promise((resolve) => stable.watch({ key: bytes(`/watched/${index}`) }, resolve));
    await Promise.all(Array.from({ length: 300 }, createWatch));
    const once = await runProgram(['top', '--by=method', '--once', '--interval=1s', '--endpoints', first]);
    assert.match(once.stdout, / 300 watchers/u);
  });

  test(`etcd ${version}: top --by client names the process that reads`, async (t) => {
    if (!haveEtcd(t, version) || !(hasSs() || skip(t, 'ss is not installed'))) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const { kv } = connect(t, { endpoints: etcd.endpoints });
    await kv.put({ key, value });
    const { tables, total } = await recordTop(t, ['--by=client', '--endpoints', etcd.endpoints.join()], () =>
      repeat(400, () => kv.range({ key })),
    );
    const own = `(pid ${process.pid})`;
    assertNear(
      total((table) => findRow(table, own)?.sentBytesPerSecond),
      400 * value.length,
      'sent bytes',
    );
    assert.ok(tables.some(({ rows }) => rows[0]?.name.endsWith(own)));
    assert.ok(tables.every((table) => findRow(table, 'etcdscope (this process)')));
    assert.ok(
      tables.every((table) => findRow(table, `(pid ${etcd.pids()[0]})`) === undefined),
      'the gateway has a label',
    );
  });
}

function hasSs(): boolean {
  try {
    return execFileSync('ss', ['-V']).length > 0;
  } catch {
    return false;
  }
}
