import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { PassThrough } from 'node:stream';
import { promisify } from 'node:util';
import { runNode } from '../../../../node-core/main.js';
import { type EtcdVersion, findEtcd } from '../../etcd/etcd-binaries.js';
import { launchEtcd } from '../../etcd/etcd-process.js';
import { runInProcess } from '../../program/run-in-process.js';

export interface RunningMember {
  readonly ready: Promise<void>;
  end(): Promise<unknown>;
}

/** A program that takes the flags of etcd, and of `etcdutl snapshot restore`. */
export interface Server {
  start(flags: readonly string[]): RunningMember;
  restore(snapshot: string, flags: readonly string[]): Promise<unknown>;
}

export function realServer(version: EtcdVersion): Server {
  const { etcd, etcdctl, etcdutl = etcdctl } = findEtcd(version) ?? assert.fail(`no etcd ${version}`);
  return {
    start(flags) {
      const { ready, end } = launchEtcd(etcd, flags);
      return { ready, end: () => end('SIGKILL') };
    },
    restore: (snapshot, flags) => promisify(execFile)(etcdutl, ['snapshot', 'restore', snapshot, ...flags]),
  };
}

/** Runs in the test's process. */
export const bundledServer: Server = {
  start(flags) {
    const [stop, ready] = [new AbortController(), Promise.withResolvers<void>()];
    let log = '';
    const output = new PassThrough().on('data', (text) => {
      log += text;
      if (log.includes('ready to serve client requests')) {
        ready.resolve();
      }
    });
    const ended = runNode(flags, {}, { stdout: output, stderr: output, signal: stop.signal });
    void ended.then(() => ready.reject(new Error(`the member ended before it was ready:\n${log}`)));
    return {
      ready: ready.promise,
      end() {
        stop.abort();
        return ended;
      },
    };
  },
  async restore(snapshot, flags) {
    const { code, stderr } = await runInProcess(['utl', 'snapshot', 'restore', snapshot, ...flags], {}, '');
    assert.equal(code, 0, stderr);
  },
};
