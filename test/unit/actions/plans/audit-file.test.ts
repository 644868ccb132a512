import assert from 'node:assert/strict';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { AuditError } from '../../../../source/actions/plans/audit.js';
import { auditPath, machineFiles, openAuditLog } from '../../../../source/actions/plans/audit-file.js';
import { emptyFolder } from '../../../support/empty-folder.js';

test('the audit log is under XDG_STATE_HOME, or under the default that XDG defines', () => {
  assert.equal(
    auditPath({ XDG_STATE_HOME: '/var/lib/state' }, '/root'),
    '/var/lib/state/etcdscope/audit.log',
  );
  assert.equal(auditPath({}, '/root'), '/root/.local/state/etcdscope/audit.log');
  assert.equal(auditPath({ XDG_STATE_HOME: 'relative' }, '/root'), '/root/.local/state/etcdscope/audit.log');
});

test('lines are appended to a file that only its owner reads, in a directory only its owner enters', async (t) => {
  const directory = await emptyFolder(t);
  const path = join(directory, 'state', 'etcdscope', 'audit.log');
  const log = openAuditLog(path, machineFiles);
  await log.append('{"one":1}');
  await openAuditLog(path, machineFiles).append('{"two":2}');
  assert.equal(await readFile(path, 'utf8'), '{"one":1}\n{"two":2}\n');
  assert.equal((await stat(path)).mode & 0o777, 0o600);
  assert.equal((await stat(join(directory, 'state', 'etcdscope'))).mode & 0o777, 0o700);
});

test('an error for a log that cannot be written says what to do', async (t) => {
  const directory = await emptyFolder(t);
  const file = join(directory, 'not-a-directory');
  await writeFile(file, '');
  for (const path of [join(file, 'audit.log'), '/proc/none/etcdscope/audit.log']) {
    await assert.rejects(openAuditLog(path, machineFiles).append('{}'), (error: unknown) => {
      assert.ok(error instanceof AuditError);
      assert.match(error.message, /cannot be written .* set XDG_STATE_HOME/);
      return true;
    });
  }
});
