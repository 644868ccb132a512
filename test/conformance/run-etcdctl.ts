import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type EtcdVersion, findEtcd } from '../support/etcd/etcd-binaries.js';
import { goVariables } from '../support/go-variables.js';
import { afterTimeout } from '../support/timeouts.js';
import type { Command } from './etcdctl-commands.js';

/**
 * Runs etcdctl, and returns its exit code and output. Everything that differs between servers is replaced.
 * @param endpoints the first one names the file for `FILE` in the command
 * @throws Error if the command does not end. Otherwise two servers at which it hangs would count as equal.
 */
export async function runEtcdctl(
  version: EtcdVersion,
  endpoints: readonly string[],
  directory: string,
  { args, input = '', until }: Command,
): Promise<string> {
  const api = version === '3.4' ? { ETCDCTL_API: '3' } : {};
  const env = { PATH: process.env['PATH'], ETCDCTL_ENDPOINTS: endpoints.join(), ...api, ...goVariables };
  const { etcdctl: binary = 'etcdctl', etcdutl = binary } = findEtcd(version) ?? {};
  const tool = args.join(' ').startsWith('snapshot status') ? etcdutl : binary;
  const file = `${endpoints[0]}.db`;
  const child = spawn(
    tool,
    args.map((word) => (word === 'FILE' ? file : word)),
    { env, cwd: directory },
  );
  const chunks = { out: '', err: '' };
  child.stdout.setEncoding('latin1').on('data', (text: string) => {
    chunks.out += text;
    if (until?.test(chunks.out)) {
      child.kill('SIGINT');
    }
  });
  child.stderr.setEncoding('latin1').on('data', (text: string) => {
    chunks.err += text;
  });
  child.stdin.on('error', () => undefined);
  if (until === undefined) {
    child.stdin.end(input);
  } else {
    child.stdin.write(input);
  }
  let waited: string | undefined;
  const stopWaiting = afterTimeout((time) => {
    waited = time;
    child.kill('SIGKILL');
  });
  const [code, signal] = await once(child, 'close');
  stopWaiting();
  if (waited !== undefined) {
    throw new Error(
      `etcdctl ${args.join(' ')} did not end within ${waited}, after "${chunks.out}${chunks.err}"`,
    );
  }
  return `exit ${code ?? signal}\n${comparable(chunks.out, args)}${comparable(chunks.err, args)}`;
}

/**
 * Replaces everything that differs between servers: addresses, ids, sizes, terms, log indices and durations.
 */
function comparable(output: string, args: readonly string[]): string {
  const text = args.includes('protobuf') ? withoutHeader(output) : output;
  return (
    text
      .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
      .replace(
        /"(cluster_id|member_id|ID|id|leader|dbSize|dbSizeInUse|dbSizeQuota|raft\w*|hash)":"?\d+"?/g,
        '"$1":N',
      )
      .replace(
        /"(ClusterID|MemberID|RaftTerm|RaftIndex|RaftAppliedIndex|Leader|DBSize\w*|ID|Hash)" : \d+/g,
        '"$1" : N',
      )
      // Remaining time of the lease that existed before.
      .replace(/\b59\d\d\b/g, 'LEFT')
      .replace(/"(hash|totalSize)":\d+|"(Hash|Size)" : \d+/g, '"$1$2" N')
      .replace(/^[0-9a-f]{1,8}, |^\| +[0-9a-f]{1,8} \|/gm, 'HASH')
      // The key of a candidate ends with its lease id, which is random: `post/` and a digit or a letter.
      .replace(/cG9zdC[89][\w+/=]+/g, 'KEY')
      .replace(/("lease":|"Lease" : )\d{10,}/g, '$1N')
      .replace(/\b[0-9a-f]{12,16}\b/g, 'ID')
      .replace(/took( =)? [\d.]+(Âµs|ms|s)|"took":"[^"]+"|"Took" : "[^"]+"/g, 'TOOK')
      .replace(/[\d.]+(Âµs|ms|s)\b/g, 'TOOK')
      .replace(
        /"ts":"[^"]+"|"ts":[\d.]+|"took":[\d.]+|\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d+)?|caller":"[^"]+"/g,
        'TIME',
      )
      .replace(/\d+(\.\d+)? ?[kMG]?B\b|\d+%/g, 'SIZE')
      .replace(/"(target|peer)":"[^"]*"/g, '"$1":"ADDRESS"')
      .replace(/ *\| */g, ' | ')
      .replace(/-{3,}/g, '---')
      .replace(/"attempt":\d+|0xc[0-9a-f]+/g, 'N')
  );
}

/** Removes the header, with which every response begins: field 1, whose ids are long varints. */
function withoutHeader(output: string): string {
  const bytes = Buffer.from(output, 'latin1');
  return bytes[0] === 0x0a ? bytes.subarray(2 + (bytes[1] ?? 0)).toString('latin1') : output;
}
