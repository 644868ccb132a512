/** Jobs that write or delete keys. */

import { keysInOutage, keysToMirror, leasedKeys, manyKeys } from './data-sets.js';
import type { Job, Peer } from './job.js';
import { getAll, inspectorStarted, runInInspector } from './read-jobs.js';

const twiceAsFast = { aim: 0.5 };

const deleteAll = 'etcdctl del /data/ --prefix --command-timeout=60s';
const saveAndDelete = `${getAll} -w json >keys.json; ${deleteAll}`;
const written = { result: 'list_keys /data/', isChange: true };
const deleted = { result: `${getAll} --keys-only | wc -l`, isChange: true };

/** Writes a saved directory, 128 keys at a time. A move or an undeletion would also have to delete or read them. */
const txn: Peer = {
  name: 'etcdctl txn',
  prepare: saveAndDelete,
  run: String.raw`jq -r '.kvs[] | "\(.lease // 0)\t\(.key | @base64d) \(.value | @base64d | tojson)"' keys.json |
    awk -F '\t' '{ printf "put --lease=%x %s\n", $1, $2 }' |
    split -l 128 --filter='{ echo; cat; echo; echo; } | etcdctl txn'`,
  ...written,
};
const deletePrefix: Peer = { name: 'etcdctl', run: deleteAll, ...deleted };

const importFile = { prepare: saveAndDelete, run: 'etcdscope import keys.json --yes', ...written, peer: txn };
const undelete = {
  prepare: deleteAll,
  run: 'etcdscope undelete /data/ --prefix --yes',
  ...written,
  peer: txn,
};
const del = 'etcdscope del /data/ --prefix --yes --no-snapshot';
const done = /─ done/u;
const deleteInInspector = runInInspector('delete-prefix /data/', done);

const putOne = { result: 'etcdctl get /one; etcdctl del /one' };
const putWithEtcdctl: Peer = { name: 'etcdctl', run: 'etcdctl put /one 1', ...putOne };

const ofKeys: readonly Omit<Job, 'data'>[] = [
  {
    name: 'put',
    prepare: 'etcdctl del /one',
    run: 'etcdscope put /one 1 --yes',
    ...putOne,
    peer: putWithEtcdctl,
  },
  { name: 'ctl-put', run: 'etcdscope ctl put /one 1', ...putOne, peer: putWithEtcdctl },
  { name: 'del', run: del, ...deleted, peer: deletePrefix, goal: { must: 8, aim: 5 } },
  { name: 'inspector-del', run: deleteInInspector, ...deleted, peer: deletePrefix },
  { name: 'import', ...importFile, goal: twiceAsFast },
  {
    name: 'inspector-import',
    prepare: `${saveAndDelete}; etcdctl put /hot 1`,
    run: [inspectorStarted, ['I', /File:/u], ['~/keys.json\r', done]],
    ...written,
    peer: txn,
  },
  { name: 'undelete', ...undelete, goal: twiceAsFast },
  {
    name: 'undo',
    prepare: `${del} -w json | jq -r '.undoCommands[0]' >undo`,
    run: 'eval "$(<undo) --yes"',
    ...written,
    peer: txn,
    goal: twiceAsFast,
  },
  { name: 'inspector-undo', run: [...deleteInInspector, ['u', /Undo: .*─ done/u]], ...written, peer: txn },
  {
    name: 'cp',
    run: 'etcdscope cp /data/ /copy/ --prefix --yes',
    result: 'list_keys /copy/',
    isChange: true,
    peer: txn,
    goal: twiceAsFast,
  },
  {
    name: 'mv',
    run: 'etcdscope mv /data/ /copy/ --prefix --yes',
    result: 'list_keys /data/; list_keys /copy/',
    isChange: true,
    peer: txn,
    goal: twiceAsFast,
  },
];

/** The target has neither TLS nor a login. */
const target = 'env -u ETCDCTL_CACERT -u ETCDCTL_USER ETCDCTL_ENDPOINTS=$TARGET etcdctl';
const mirror = {
  prepare: `${target} del /data/ --prefix; ${getAll} --keys-only | grep . | tail -1 >last`,
  result: `${target} get /data/ --prefix`,
};
/** A mirror never ends, and copies the keys in their order. */
const mirrorWith = (program: string) =>
  `${program} make-mirror --prefix /data/ $TARGET & mirror=$!
  until_line /data/ ${target} watch "$(<last)"; kill $mirror`;
const makeMirror: Peer = { name: 'make-mirror', run: mirrorWith('etcdctl'), ...mirror };

export const changeJobs: readonly Job[] = [
  ...ofKeys.map((job) => ({ ...job, data: manyKeys })),
  { name: 'undelete-member-down', data: keysInOutage, ...undelete, goal: { must: 12, aim: 10 } },
  { name: 'import-leases', data: leasedKeys, ...importFile, goal: { must: 3, aim: 2 } },
  {
    name: 'copy',
    data: keysToMirror,
    run: 'etcdscope copy /data/ --to $TARGET --once --yes',
    ...mirror,
    peer: makeMirror,
  },
  {
    name: 'ctl-make-mirror',
    data: keysToMirror,
    run: mirrorWith('etcdscope ctl'),
    ...mirror,
    peer: makeMirror,
  },
];
