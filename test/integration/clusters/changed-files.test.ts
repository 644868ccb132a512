import assert from 'node:assert/strict';
import { cp, mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { plainUrl } from '../../../source/etcd/connect/members/member-urls.js';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { findValue } from '../../../source/host/probe-result.js';
import { settingsFromArguments } from '../../../source/host/settings.js';
import { findMisplacedData } from '../../../source/triage/collect/data-directories/misplaced-data.js';
import { surveyData } from '../../../source/triage/collect/data-directories/newer-data.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';

import { hostOf } from '../../support/triage/cluster-evidence.js';
import { triageOnHost } from '../../support/triage/run-triage.js';

const readArguments = async (etcd: RunningEtcd): Promise<readonly string[]> =>
  (await readFile(`/proc/${etcd.pids()[0]}/cmdline`, 'utf8')).split('\0').slice(1, -1);

test('triage compares a unit with the process that it has started', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const root = etcd.directory;
  const args = (await readArguments(etcd)).join(' ').replaceAll(`${root}/`, '/');
  await mkdir(`${root}/etc/systemd/system`, { recursive: true });
  await mkdir(`${root}/empty`);
  // The files must be newer than the start of the process.
  await sleep(500);
  const judge = async (line: string): Promise<readonly string[]> => {
    await writeFile(
      `${root}/etc/systemd/system/etcd.service`,
      `[Service]\nExecStart=/usr/bin/etcd ${line}\n`,
    );
    const { findings } = await triageOnHost(root, ['--etcd-only']);
    return findings.filter(({ rule }) => rule === 'changed-files').map(({ code }) => code);
  };
  assert.deepEqual(await judge(args), []);
  assert.deepEqual(await judge(`${args} --snapshot-count=500`), ['restart-pending']);
  assert.deepEqual(await judge(`${args} --quota-backend-bytes=4096`), ['restart-would-fail']);
  assert.deepEqual(await judge(`${args} --heartbeat-interval=900 --election-timeout=1000`), [
    'restart-would-fail',
  ]);
  assert.deepEqual(await judge(`${args} --data-dir=/empty`), ['restart-would-fail']);
});

test('data inside the data directory counts only if the member has begun without it', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const settings = settingsFromArguments(await readArguments(etcd));
  const dataDirectory = settings.get('data-dir') ?? '';
  await etcd.etcdctl('put', 'key', 'value');
  await etcd.terminate();
  await mkdir(`${dataDirectory}/a/b`, { recursive: true });
  await rename(`${dataDirectory}/member`, `${dataDirectory}/a/b/member`);
  await cp(`${dataDirectory}/a/b/member`, `${dataDirectory}/member`, { recursive: true });
  const own = hostOf({ dataDirectory }).etcd;
  assert.ok(own);
  const find = async (revision: number, value: string | undefined, knownAtMs?: number) => {
    const kvs = value === undefined ? [] : [KeyValue.create({ value: Buffer.from(value) })];
    const client = { kv: { range: async () => ({ kvs }) } } as unknown as EtcdClient;
    const peers = [plainUrl(settings.get('initial-advertise-peer-urls') ?? '')];
    const search = { etcd: own, client, revision, peers, knownAtMs, nowMs: Date.now() };
    return (await findMisplacedData(machineHostFiles('/'), search))?.path;
  };
  assert.equal(await find(1, undefined), `${dataDirectory}/a/b`);
  assert.equal(await find(50, undefined), `${dataDirectory}/a/b`, 'clients have written since');
  assert.equal(await find(50, 'value'), undefined, 'the member runs on a copy');
  assert.equal(await find(100_000, undefined), undefined, 'the cluster has worked for long');
  assert.equal(await find(1, undefined, Date.now()), undefined, 'the operator has accepted the cluster');
});

test('the data of a stopped member is found although a start without it has left a newer database', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const dataDirectory = settingsFromArguments(await readArguments(etcd)).get('data-dir') ?? '';
  await etcd.etcdctl('put', 'key', 'value');
  await etcd.terminate();
  await mkdir(`${dataDirectory}/etcd`);
  await rename(`${dataDirectory}/member`, `${dataDirectory}/etcd/member`);
  await etcd.restart();
  await etcd.terminate();
  const own = hostOf({ dataDirectory }).etcd;
  assert.ok(own);
  const survey = findValue(await surveyData(machineHostFiles('/'), own));
  assert.deepEqual(
    survey?.newer.map(({ path }) => path),
    [`${dataDirectory}/etcd`],
  );
});
