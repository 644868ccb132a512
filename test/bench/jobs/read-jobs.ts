/** Jobs that leave the cluster as it is. */

import { largeValues, manyKeys, pods, versions } from './data-sets.js';
import type { Job, Peer, Session } from './job.js';

const asFast = { aim: 1 };
const nearBareNode = { aim: 2.5 };

export const getAll = 'etcdctl get /data/ --prefix --command-timeout=60s';

/** Waits until the inspector has connected, and has listed the first directory. */
export const inspectorStarted = ['', /❯[ ▸▾]+\/(data\/|hot)/u] as const;

/** Types a command by parts, because the inspector takes a long burst of keys for a paste. */
export const runInInspector = (command: string, until: RegExp): Session => [
  inspectorStarted,
  [':', /▏/u],
  [command, new RegExp(RegExp.escape(`${command}▏`), 'u')],
  ['\r', until],
];

const output = 'cat out';
const keysAndValues = `jq -r '.kvs[] | .key, .value'`;
const firstKey = `etcdctl get /data/ --prefix --keys-only --limit 1 | head -1 >key`;
const countMatches = String.raw`grep -oP '\d+(?= match\w* · searched all)' out`;
const searched = /· searched all/u;
/** Our reader checks both sides, because `etcdutl hashkv` crashes on a key with a lease. */
const listRestored = 'etcdscope get /data/ --prefix --limit 0 -w json --file restored';
const restore = { prepare: 'rm -rf restored', result: listRestored };
const defragment = {
  prepare: 'rm -rf restored; etcdutl snapshot restore backup.db --data-dir restored',
  result: listRestored,
};
const save = { prepare: 'rm -f saved.db', result: 'etcdutl snapshot status saved.db -w json | jq .totalKey' };
const describeSnapshot = `jq '.hash, .revision, .totalKey' out`;
const replay = (range: string, from = '1') =>
  `until_line '"mod_revision":'$REVISION, etcdctl watch ${range} --rev ${from} -w json`;

const etcdctl = (run: string, result = output): Peer => ({ name: 'etcdctl', run, result });
const etcdutl = (run: string, rest: Pick<Peer, 'prepare' | 'result'>): Peer => ({
  name: 'etcdutl',
  run,
  ...rest,
});
const grep = (run: string): Peer => ({ name: 'grep', run, result: 'wc -l <out' });

const getOne = { ...etcdctl('etcdctl get "$(<key)"'), prepare: firstKey };
const getText = etcdctl(getAll);
const getJson = etcdctl(`${getAll} -w json`, `${keysAndValues} out`);
const grepNames = grep(`${getAll} --keys-only | grep needle`);
const grepValues = grep(`${getAll} | grep marker`);
const replayKeys = etcdctl(replay('/data/ --prefix'), `grep -o '"kv":' out | wc -l`);
const restoreSnapshot = etcdutl('etcdutl snapshot restore backup.db --data-dir restored', restore);
const readSnapshot = etcdutl('etcdutl snapshot status backup.db -w json', { result: describeSnapshot });

/** Both programs exit with code 1 if a member does not respond. */
const endpointStatus = etcdctl(
  'etcdctl endpoint status -w json || test -s out',
  `jq -r '.[].Endpoint' out | sort`,
);
const status = {
  data: manyKeys,
  run: 'etcdscope status -w json || test -s out',
  result: `jq -r '.members[] | select(.reachable).endpoint' out | sort`,
};
const completion = {
  data: manyKeys,
  run: `ETCDSCOPE_TYPED_LINE='etcdscope snapsh' ETCDSCOPE_TYPED_WORD=snapsh etcdscope completion bash`,
  result: output,
};
/** Node does no job, so the result is that of another peer. */
const bareNode = ({ run, result }: Peer): Peer => ({
  name: 'bare Node',
  run: 'node -e 0',
  result: `{ ${run}; } >out; ${result}`,
});
const completeEtcdctl = etcdctl('etcdctl __complete snapsh', 'head -1 out | cut -f 1');

const ofKeys: readonly Omit<Job, 'data'>[] = [
  { name: 'status', ...status, peer: endpointStatus },
  { name: 'status-start', ...status, peer: bareNode(endpointStatus), goal: nearBareNode },
  { name: 'completion', ...completion, peer: completeEtcdctl },
  { name: 'completion-start', ...completion, peer: bareNode(completeEtcdctl), goal: nearBareNode },
  {
    name: 'ctl-status',
    run: 'etcdscope ctl endpoint status -w json || test -s out',
    result: endpointStatus.result,
    peer: endpointStatus,
  },
  { name: 'get-one', prepare: firstKey, run: 'etcdscope get "$(<key)"', result: output, peer: getOne },
  {
    name: 'ctl-get-one',
    prepare: firstKey,
    run: 'etcdscope ctl get "$(<key)"',
    result: output,
    peer: getOne,
  },
  {
    name: 'get',
    run: 'etcdscope get /data/ --prefix --limit 0',
    result: output,
    peer: getText,
    goal: asFast,
  },
  { name: 'ctl-get', run: getAll.replace('etcdctl', 'etcdscope ctl'), result: output, peer: getText },
  {
    name: 'get-json',
    run: 'etcdscope get /data/ --prefix --limit 0 -w json',
    result: `jq -r '.kvs[] | .key, .value | @base64' out`,
    peer: getJson,
  },
  {
    name: 'export',
    run: 'etcdscope export /data/ export.json --overwrite',
    result: `${keysAndValues} export.json`,
    peer: getJson,
    goal: asFast,
  },
  {
    name: 'inspector-export',
    run: runInInspector('export /data/ ~/inspector.json', /exported [\d,]+ keys/u),
    result: `${keysAndValues} inspector.json`,
    peer: getJson,
  },
  {
    name: 'search',
    run: 'etcdscope search --exact needle /data/ --limit 10000 --yes',
    result: 'grep -c ^/data/ out',
    peer: grepNames,
  },
  {
    name: 'inspector-search',
    run: runInInspector('search needle /data/', searched),
    result: countMatches,
    peer: grepNames,
  },
  {
    name: 'search-value',
    run: `etcdscope search '' /data/ --value marker --limit 10000 --yes`,
    result: 'grep -c ^/data/ out',
    peer: grepValues,
    goal: asFast,
  },
  {
    name: 'inspector-search-value',
    run: runInInspector('search "" /data/ --value marker', searched),
    result: countMatches,
    peer: grepValues,
  },
  {
    name: 'diff',
    run: 'etcdscope diff /data/ --prefix --from $((REVISION - 1)) --limit 0 -w json || test $? = 1',
    result: `jq '.changes | length' out`,
    peer: {
      name: 'diff',
      run: `diff <(${getAll} --rev $((REVISION - 1))) <(${getAll}) || test $? = 1`,
      result: `grep -c '^>' out`,
    },
  },
  { name: 'timeline', run: 'etcdscope timeline -w json', result: 'jq .changes out', peer: replayKeys },
  { name: 'top', run: 'etcdscope top /data/ --since 1 -w json', result: 'jq .events out', peer: replayKeys },
  {
    name: 'watch',
    run: 'etcdscope watch /data/ --rev 1 --max-events $((COUNT + 100)) -w json | cat',
    result: `grep -c '"type":"put"' out`,
    peer: replayKeys,
  },
  {
    name: 'snapshot-save',
    run: 'ETCDCTL_ENDPOINTS=$LEADER etcdscope snapshot save saved.db',
    ...save,
    peer: { ...etcdctl('ETCDCTL_ENDPOINTS=$LEADER etcdctl snapshot save saved.db'), ...save },
  },
  {
    name: 'snapshot-status',
    run: 'etcdscope snapshot status backup.db -w json',
    result: describeSnapshot,
    peer: readSnapshot,
  },
  {
    name: 'snapshot-verify',
    run: 'etcdscope snapshot verify backup.db -w json',
    result: describeSnapshot,
    peer: readSnapshot,
  },
  {
    name: 'snapshot-restore',
    run: 'etcdscope snapshot restore backup.db --data-dir restored',
    ...restore,
    peer: restoreSnapshot,
    goal: asFast,
  },
  {
    name: 'utl-restore',
    run: 'etcdscope utl snapshot restore backup.db --data-dir restored',
    ...restore,
    peer: restoreSnapshot,
  },
  {
    name: 'utl-defrag',
    run: 'etcdscope utl defrag --data-dir restored',
    ...defragment,
    peer: etcdutl('etcdutl defrag --data-dir restored', defragment),
  },
];

const replayVersions = etcdctl(replay('/hot'), `jq '.Events[].kv.mod_revision' out | tac`);

export const readJobs: readonly Job[] = [
  ...ofKeys.map((job) => ({ ...job, data: manyKeys })),
  {
    name: 'history',
    data: versions,
    run: 'etcdscope history /hot --limit $COUNT -w json',
    result: `jq '.revisions[].revision' out`,
    peer: replayVersions,
    goal: { must: 3, aim: 1.5 },
  },
  {
    // The inspector lists the last 200 versions, of which the screen shows the first rows.
    name: 'inspector-history',
    data: versions,
    run: [inspectorStarted, ['\r', /"id"/u], ['@', /1 of 200 revisions|history is complete/u]],
    result: `grep -A 20 REVISION out | tr -d , | awk 'NR > 1 { print $2 }'`,
    peer: etcdctl(
      replay('/hot', '$((REVISION > 200 ? REVISION - 200 : 1))'),
      `${replayVersions.result} | head -20`,
    ),
  },
  {
    name: 'get-large',
    data: largeValues,
    run: 'etcdscope get /data/ --prefix',
    result: output,
    peer: getText,
  },
  {
    name: 'kube-get',
    data: pods,
    run: 'etcdscope kube get pods -A -o yaml --yes',
    result: `grep '^    name: ' out | sort`,
    peer: { name: 'kubectl', run: 'kubectl get pods -A -o yaml', result: `grep '^    name: ' out | sort` },
  },
];
