import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { type TestContext, test } from 'node:test';
import { checkProcess } from '../../../../source/commands/change/repair/run-repair.js';
import type { Invocation } from '../../../../source/commands/shared/command.js';
import { assertObjections } from '../../actions/plans/effects/assert-checks.js';

const onHost = { uid: 0, network: 'net:[1]', env: {} };

function check(t: TestContext, { uid, network, env }: typeof onHost, ...flags: readonly string[]) {
  t.mock.method(process as { geteuid(): number }, 'geteuid', () => uid);
  t.mock.method(fs, 'readlinkSync', (path: string) => (path === '/proc/1/ns/net' ? onHost.network : network));
  syncBuiltinESMExports();
  try {
    return [
      checkProcess({
        flags: new Map(flags.map((flag) => [flag, true])),
        io: { env },
      } as unknown as Invocation),
    ];
  } finally {
    t.mock.reset();
    syncBuiltinESMExports();
  }
}

test('a repair runs only as root on the host itself, and its dry run only warns', (t) => {
  assertObjections(check(t, onHost));
  for (const [reason, change] of [
    [/only root/u, { uid: 1_000 }],
    [/network namespace/u, { network: 'net:[2]' }],
    [/ETCDSCOPE_ROOT/u, { env: { ETCDSCOPE_ROOT: '/host' } }],
  ] as const) {
    assertObjections(check(t, { ...onHost, ...change }), ['failed', reason]);
    assertObjections(check(t, { ...onHost, ...change }, 'dry-run'), ['caution', reason]);
  }
});
