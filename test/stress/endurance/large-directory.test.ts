import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { formatNumber } from '../../../source/base/text/quantities.js';
import { clientOf } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { openShell, type Shell } from '../../support/program/shell.js';

/** `ETCDSCOPE_DIRECTORY_KEYS=1000000` reads a million keys, which takes a minute or two. */
const keysMax = Number(process.env['ETCDSCOPE_DIRECTORY_KEYS'] ?? 250_000);
const putsInTxn = 5_000;

const nameOf = (index: number): string => `item-${String(index).padStart(6, '0')}`;

function putOp(index: number): RequestOp {
  const key = Buffer.from(`/big/${nameOf(index)}`);
  const value = Buffer.from('x');
  const put = { key, value, lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false };
  return RequestOp.create({ requestPut: put });
}

async function load(endpoint: string): Promise<void> {
  const client = clientOf(endpoint);
  try {
    for (let from = 0; from < keysMax; from += putsInTxn) {
      await client.kv.txn({ success: Array.from({ length: putsInTxn }, (_, index) => putOp(from + index)) });
    }
  } finally {
    client.close();
  }
}

/** Waits for progress repeatedly, because reading a million keys takes longer than a single wait. */
async function readToEnd(shell: Shell, last: string): Promise<void> {
  const read = (): string => /to the end: ([\d,]+) of/u.exec(shell.screen())?.[1] ?? '';
  const isAtEnd = (): boolean => new RegExp(`❯ +${last} `, 'u').test(shell.screen());
  while (!isAtEnd()) {
    const before = read();
    await shell.until(`for more keys than ${before}`, () => isAtEnd() || read() !== before);
  }
}

test(`a directory of ${formatNumber(keysMax)} keys is scrolled to its end, given up on the way, and searched`, async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4', flags: [`--max-txn-ops=${putsInTxn}`] });
  t.after(etcd.stop);
  const [endpoint = ''] = etcd.endpoints;
  await load(endpoint);
  const shell = await openShell(t, ['--endpoints', endpoint], { columns: 120, rows: 40 });
  const all = formatNumber(keysMax);
  const last = nameOf(keysMax - 1);
  await shell.see(new RegExp(`❯▾ /big/ +${all}`, 'u'));
  await shell.see(/item-000000 /u);

  shell.type('G');
  await shell.see(new RegExp(`to the end: [\\d,]+ of ${all} keys, esc stops …`, 'u'));
  shell.type('\u001b');
  await shell.until('until it reads no more', () => !shell.screen().includes('to the end: '));
  assert.ok(!shell.screen().includes(last));

  shell.type('G');
  await readToEnd(shell, last);
  await shell.see(`${all} of ${all} loaded`);
  shell.type('g');
  await shell.see(/❯▾ \/big\//u);
  shell.type('/');
  shell.type('big/item-123456');
  await shell.see(/\/big\/item-123456/u);
  shell.type('\r');
  shell.type('\r');
  await shell.see(/❯ +item-123456 /u);
  shell.type('\x03');
  assert.equal(await shell.backInShell(), 0);
});
