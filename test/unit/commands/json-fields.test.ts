import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { findCommand } from '../../../source/commands/registry.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { runCommandWith } from '../../support/program/run-command.js';

/**
 * The field names of `-w json`, which scripts rely on. Add new names here. A name that is removed or changed
 * breaks scripts.
 */
const names: readonly (readonly [line: string, fields: string])[] = [
  [
    'status',
    `clusterId members[]
     members[]: id name endpoint reachable role version revision dbSizeBytes dbSizeInUseBytes quotaUsed raftTerm
       raftIndex raftAppliedIndex lag latencyMs alarms[] errors[] metrics
     members[].metrics: url uptimeSeconds walFsyncP99Ms backendCommitP99Ms peers[] slowApplies slowReadIndexes
       lateHeartbeats failedProposals pendingProposals leaderChanges defragmentations slowWatchers residentBytes
       openFiles openFilesMax`,
  ],
  ['health', '[]: endpoint healthy tookMs'],
  ['members', 'clusterId members[] members[]: id name peerUrls[] clientUrls[] isLearner'],
  [
    'triage --all',
    'verdict etcdVerdict unknown[] ignored chain[] recent findings[] chain[]: link state detail recent: wal sources[] events[] recent.sources[]: kind from recent.events[]: kind text earliest latest memberId term findings[]: rule code severity subject title why evidence next commands[]',
  ],
  ['get --prefix /', 'kvs[] count revision kvs[]: key createRevision modRevision version value lease'],
  ['tree', 'entries[] complete entries[]: path kind keys'],
  [
    'du --by kind',
    `by prefix revision keys bytes bytesError sampled groups[]
     groups[]: kind keys bytes bytesError sampled exact`,
  ],
  ['search web', 'key score matches searched of complete revision compactedRevisions[]'],
  [
    'watch / --rev 1 --max-events 7',
    `type revision endpoint time resource namespace name replayed changes[] writer kv previous key modRevision
     kv: key createRevision modRevision version value lease masked valueBytes
     previous: key createRevision modRevision version value lease`,
  ],
  ['top --interval 1s --once', 'time seconds by eventsPerSecond bytesPerSecond names rows[]'],
  [
    'history /config/gone',
    `key revisions[] end
     revisions[]: revision deleted change version createRevision sizeBytes lease
     end: kind oldestRevision revisionsNotLookedAt`,
  ],
  [
    'diff /config/a',
    `key from to different kind lines[] changes[]
     from: revision exists createRevision modRevision version sizeBytes
     to: revision exists createRevision modRevision version sizeBytes
     changes[]: path before after`,
  ],
  [
    'diff /registry/secrets/shop/token',
    `key from to different masked
     from: revision exists
     to: revision exists createRevision modRevision version sizeBytes`,
  ],
  [
    'diff --prefix / --from 3',
    `prefix from to changes[] unchanged complete
     changes[]: key change before after
     changes[].before: createRevision modRevision version
     changes[].after: createRevision modRevision version`,
  ],
  ['snapshot save FILE', 'path bytes checked problems[]'],
  ['snapshot save --dir TOP', 'path bytes keys revision cluster member checked removed[] problems[]'],
  [
    'snapshot list TOP',
    `files[]
     files[]: path kind bytes savedAt ageSeconds revision cluster members[] checked hasSha256`,
  ],
  ['snapshot status FILE', 'hash revision totalKey totalSize version entries hasSha256'],
  ['snapshot verify FILE', 'path sound sha256 hash revision totalKey totalSize version entries'],
  [
    'snapshot restore FILE --data-dir DIR',
    'dataDir revision keys leases alarms member cluster skippedBuckets[]',
  ],
  ['context save prod', ''],
  ['context use prod', ''],
  ['context list', 'current contexts[] contexts[]: name endpoints[]'],
  ['context show', 'name current endpoints[]'],
  ['compact 6 --dry-run', 'action title clusterId happens[] sameAs[] checks[] undo checks[]: result text'],
  [
    'check perf --duration 1s --yes',
    `passed load message writes writesPerSecond medianMs p99Ms slowestMs deviationMs checks[] members[] limit
       auditLog
     checks[]: result text
     members[]: name walFsyncP99Ms walFsyncP99MsBefore backendCommitP99Ms processors leaderChanges
     limit: part text help[]`,
  ],
  [
    'compact 5 --yes',
    `outcome message auditLog steps[]
     steps[]: outcome message durationMs sizes[]
     steps[].sizes[]: member dbSizeBytesBefore dbSizeBytesAfter inUseBytesBefore inUseBytesAfter`,
  ],
];

/** Lists the places in a JSON value, such as `members[]`, with all field names that occur there. */
function fieldsOf(values: readonly unknown[]): ReadonlyMap<string, ReadonlySet<string>> {
  const places = new Map<string, Set<string>>();
  const look = (value: unknown, place: string): void => {
    if (Array.isArray(value)) {
      for (const item of value) {
        look(item, `${place}[]`);
      }
      return;
    }
    if (typeof value !== 'object' || value === null) {
      return;
    }
    const found = places.get(place) ?? new Set();
    places.set(place, found);
    for (const [name, inner] of Object.entries(value)) {
      found.add(Array.isArray(inner) ? `${name}[]` : name);
      look(inner, place === '' ? name : `${place}.${name}`);
    }
  };
  for (const value of values) {
    look(value, '');
  }
  return places;
}

/** Parses `a b[] b[]: c`. A word that ends in a colon is the place of the names after it. */
function fieldsIn(text: string): ReadonlyMap<string, ReadonlySet<string>> {
  const places = new Map<string, Set<string>>();
  let place = '';
  for (const word of text.split(/\s+/u).filter((each) => each !== '')) {
    if (word.endsWith(':')) {
      place = word.slice(0, -1);
    } else {
      places.set(place, new Set([...(places.get(place) ?? []), word]));
    }
  }
  return places;
}

/** Parses JSON Lines, or one JSON text. */
function parsed(text: string, isLines: boolean): readonly unknown[] {
  const texts = isLines ? text.split('\n') : [text];
  return texts.filter((each) => each !== '').map((each): unknown => JSON.parse(each));
}

/** Parses output with one object a line. */
const linesOf: ReadonlySet<string> = new Set(['search', 'watch', 'top']);

async function fill({ etcdctl }: RunningEtcd): Promise<void> {
  const pod = (phase: string, time: string): string =>
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        name: 'web-1',
        namespace: 'shop',
        managedFields: [{ manager: 'kubelet', operation: 'Update', time }],
      },
      status: { phase },
    });
  const lease = (await etcdctl('lease', 'grant', '600')).split(' ')[1] ?? '';
  await etcdctl('put', '/registry/pods/shop/web-1', pod('Pending', '2026-01-01T00:00:00Z'));
  await etcdctl('put', '/config/a', '{"a":1}');
  await etcdctl('put', `--lease=${lease}`, '/config/gone', 'x');
  await etcdctl(
    'put',
    `--lease=${lease}`,
    '/registry/pods/shop/web-1',
    pod('Running', '2026-01-01T00:00:01Z'),
  );
  await etcdctl('put', '/registry/secrets/shop/token', 'hidden');
  await etcdctl('put', '/config/a', '{"a":2}');
  await etcdctl('del', '/config/gone');
}

test('the field names in the JSON of every command do not change', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  const directory = await emptyFolder(t);
  await fill(etcd);
  const env = { XDG_CONFIG_HOME: directory, XDG_STATE_HOME: directory };
  const files: Readonly<Record<string, string>> = {
    TOP: directory,
    FILE: path.join(directory, 'backup.db'),
    DIR: path.join(directory, 'data'),
  };
  for (const [line, fields] of names) {
    const [name = '', ...argv] = line.split(' ').map((word) => files[word] ?? word);
    const command = await findCommand(name)?.load();
    assert.ok(command, line);
    const { stdout, stderr } = await runCommandWith(env, command, etcd, ...argv, '-w', 'json');
    assert.deepEqual(
      fieldsOf(parsed(stdout, linesOf.has(name))),
      fieldsIn(fields),
      `${line}: ${stderr}${stdout}`,
    );
  }
});
