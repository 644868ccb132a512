import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { LeaseService } from '../../proto/generated/etcdserverpb.js';
import { chooseVersions, type EtcdVersion, etcdVersions, haveEtcd } from '../support/etcd/etcd-binaries.js';
import { startSubject } from '../support/wire/subjects.js';
import { WireClient } from '../support/wire/wire-client.js';
import {
  type Command,
  clusterCommands,
  keyCommands,
  leaseCommands,
  preparedLease,
  userCommands,
  watchCommands,
} from './etcdctl-commands.js';
import { runEtcdctl } from './run-etcdctl.js';

const scripts = {
  keys: keyCommands,
  leases: leaseCommands,
  cluster: clusterCommands,
  users: userCommands,
  watches: watchCommands,
} as const;

for (const version of chooseVersions(etcdVersions)) {
  for (const [name, commands] of Object.entries(scripts)) {
    test(`etcdctl ${version} prints the same of node-core as of etcd 3.6: ${name}`, async (t) => {
      if (!haveEtcd(t, version) || !haveEtcd(t, '3.6')) {
        return;
      }
      const [ours, theirs] = await Promise.all([
        runCommands(version, 'node-core', commands),
        runCommands(version, '3.6', commands),
      ]);
      for (const [position, { args }] of commands.entries()) {
        assert.equal(ours[position], theirs[position], `etcdctl ${args.join(' ')}`);
      }
    });
  }
}

async function runCommands(
  version: EtcdVersion,
  name: 'node-core' | '3.6',
  commands: readonly Command[],
): Promise<string[]> {
  const subject = await startSubject(name, ['--bcrypt-cost=4']);
  const client = new WireClient(subject.address);
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-etcdctl-'));
  try {
    await client.call(LeaseService.leaseGrant, { id: preparedLease, ttl: 6_000 });
    const outputs: string[] = [];
    for (const command of commands) {
      outputs.push(await runEtcdctl(version, [subject.address], directory, command));
    }
    return outputs;
  } finally {
    client.close();
    await subject.stop();
    await rm(directory, { recursive: true, force: true });
  }
}
