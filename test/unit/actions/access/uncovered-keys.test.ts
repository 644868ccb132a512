import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Permission_Type } from '../../../../proto/generated/authpb.js';
import { type Accounts, describeLockout } from '../../../../source/actions/access/lockout.js';
import { toGrant } from '../../../../source/etcd/client/granted-keys.js';
import { buildProbeFailure } from '../../../../source/host/probe-result.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { assertChecks } from '../plans/effects/assert-checks.js';

const permit = (from: string, to = '', permType: Permission_Type = Permission_Type.READWRITE) =>
  toGrant({ permType, key: Buffer.from(from), rangeEnd: Buffer.from(to) });

const accounts: Accounts = {
  users: [
    { name: 'root', roles: [] },
    { name: 'ann', roles: ['root', 'unused'] },
    { name: 'shop', roles: ['orders', 'billing'] },
    { name: 'guest', roles: [] },
  ],
  roles: [
    {
      name: 'orders',
      grants: [permit('/apps/orders/', '/apps/orders0'), permit('/conf/', '/conf0', Permission_Type.READ)],
    },
    { name: 'billing', grants: [permit('/billing/'), permit('a', 'c')] },
    { name: 'idle', grants: [permit('/idle/', '/idle0')] },
  ],
  unread: 0,
};

const preview = (keys: readonly string[], given = accounts) =>
  describeLockout(given, {
    known: true,
    value: { writes: new Map(keys.map((key) => [key, 1])), revisions: keys.length, bytes: 100 },
  });

const lockedOut = ['caution', /locked out.*grant-permission/u] as const;

test('each user is listed with its keys, and the cost of the read is told', () => {
  const text = preview(['b']).found.map(renderPlain).join('\n');
  for (const fact of [/root and ann may read and write every key/u, /shop .*\/apps\/orders\//u]) {
    assert.match(text, fact);
  }
  assert.match(text, /guest may use no key.*role idle.*1 revision.*100 B/su);
});

test('a write is covered as etcd covers it: by a prefix, a range without its end, or one key', () => {
  assertChecks(preview(['/apps/orders/1', 'a', 'b/x', '/billing/']).checks, ['passed', /each/u]);
  for (const [key, facts] of [
    ['c', /write c \(/u],
    ['/apps/bill/2026/1', /write \/apps\/bill\/… \(1 recent write\)$/u],
    ['/billing/beat', /\/billing\/beat .*billing has \/billing\/ as a single key/u],
    ['/conf/a', /\/conf\/… .*orders may only read/u],
    ['/idle/a', /\/idle\/… .*no user has the role idle/u],
    ['/\x1b[2J\n/a', /^[ -~…]+$/u],
  ] as const) {
    assertChecks(preview([key]).checks, ['caution', facts], lockedOut);
  }
});

test('hundreds of users and prefixes fit a screen, and unread users are admitted', () => {
  const numbers = Array.from({ length: 500 }, (_, index) => index);
  const users = numbers.map((index) => ({ name: `u${index}`, roles: ['orders'] }));
  const { found, checks } = preview(
    numbers.map((index) => `/p${index}/key`),
    { ...accounts, users, unread: 7 },
  );
  assert.ok(found.length + checks.length <= 24);
  assert.match(found.map(renderPlain).join(), /497 more users/u);
  assert.match(checks.map(({ text }) => renderPlain(text)).join(), /first 500 users.*495 more prefixes/u);
});

test('writes that were not read are unknown, with the reason', () => {
  const skipped = { writes: new Map(), revisions: 0, bytes: 0, whySkipped: 'the history is compacted' };
  assertChecks(describeLockout(accounts, { known: true, value: skipped }).checks, [
    'caution',
    /unknown.*compacted/u,
  ]);
  assertChecks(describeLockout(accounts, buildProbeFailure('timeout', 'It timed out.')).checks, [
    'caution',
    /unknown.*timed out/u,
  ]);
});
