/** Finds in the log of this host's API server why it ended, or why it is not ready. */

import type { HostFiles } from '../../../../../host/host-files.js';
import { readComponentLog } from '../../../../../host/logs/component-log.js';
import type { Entry } from '../../../../../host/logs/entry.js';
import { readWriteTime } from '../../../../../host/logs/log-file.js';
import { quoteLine } from '../../../../../host/logs/quote.js';
import { findFailedRun, keepsRestarting } from '../../../../../host/logs/runs.js';
import type { ApiServerLog, LogCause, LoggedFault } from '../../../../evidence/kubernetes/evidence.js';
import { findRepeatedError } from '../../../logs/repeated-error.js';

/** The first match counts. */
const messages: readonly (readonly [LogCause, RegExp])[] = [
  [
    'flag',
    /unknown (?:shorthand )?flag|invalid argument ".*" for "-|flag needs an argument|unrecognized feature gate|cannot set feature gate|admission-plugins plugin .* is unknown|unknown admission plugin/u,
  ],
  ['port', /failed to create listener|address already in use/u],
  ['encryption-configuration', /encryption provider config|error while parsing file/u],
  ['decryption', /unable to transform key|failed to decrypt|no matching (?:prefix|key)/u],
  ['kms', /kms-provider|KMS(?:v2)? (?:plugin|provider)/iu],
  [
    'etcd-tls',
    /authentication handshake failed: (?:tls|x509|remote error)|error reading server preface: remote error: tls/u,
  ],
  [
    'etcd-unreachable',
    /createTransport failed.*(?:connection refused|no route to host|i\/o timeout|no such host)|error creating storage factory|Unable to create storage backend/u,
  ],
  ['file', /no such file or directory|is a directory|permission denied/u],
  ['list', /^(?:cacher \([^)]+\): )?unexpected ListAndWatch error/u],
];

const classify = ({ message }: Entry): LogCause | undefined =>
  messages.find(([, pattern]) => pattern.test(message))?.[0];

/**
 * A running API server repeats these errors until they are fixed. `file` is not among them, because it also logs
 * missing files that do no harm.
 */
const persistentCauses: readonly LogCause[] = ['decryption', 'kms', 'etcd-tls', 'etcd-unreachable', 'list'];

/** gRPC waits up to two minutes between its attempts to connect. */
const recentMs = 150_000;

/** Fatal lines that say only that the server gave up. The lines before say why. */
const givingUp = /PostStartHook|storage factory|storage backend|context deadline exceeded/u;

export async function readApiServerLog(
  host: HostFiles,
  { manifest, unit }: { readonly manifest?: string | undefined; readonly unit?: string | undefined },
  nowMs: number,
): Promise<ApiServerLog> {
  const { runs, problem } = await readComponentLog(host, 'kube-apiserver', unit);
  const { fatal, entries = [] } = findFailedRun(runs) ?? {};
  // A failure from before the last edit of the manifest belongs to another pod.
  const editedMs = manifest === undefined ? 0 : await readWriteTime(host, manifest);
  const isCurrent = fatal !== undefined && (fatal.atMs ?? editedMs) >= editedMs - 1_000;
  return {
    fatal: isCurrent
      ? ((givingUp.test(fatal.message) ? findRecentError(entries, fatal.atMs ?? nowMs) : undefined) ??
        describe(fatal))
      : undefined,
    complaint: findRecentError(runs.at(-1)?.entries ?? [], nowMs),
    failingLists: findFailingLists(runs.at(-1)?.entries ?? [], nowMs),
    repeatedError: findRepeatedError(runs.at(-1)?.entries ?? [], nowMs),
    startedAtMs: runs.at(-1)?.isCut === false ? runs.at(-1)?.startMs : undefined,
    keepsRestarting: keepsRestarting(runs),
    problem,
  };
}

function findRecentError(entries: readonly Entry[], nowMs: number): LoggedFault | undefined {
  const recent = entries.filter(({ kind, atMs = 0 }) => kind === 'logged' && nowMs - atMs < recentMs);
  const byCause = Map.groupBy(recent, classify);
  const [entry] = persistentCauses.flatMap((cause) => byCause.get(cause)?.at(-1) ?? []);
  return entry && describe(entry);
}

/** Older API servers, such as 1.17, name the resource by its directory. */
const failedList =
  /^cacher \(([\w.*-]{1,300})\): unexpected ListAndWatch error: failed to list|^unexpected ListAndWatch error: storage\/cacher\.go:\/([\w./-]{1,300}): Failed to list/u;

/** The cache of a resource retries each second. A single failure is normal, such as after a compaction. */
function findFailingLists(entries: readonly Entry[], nowMs: number): ApiServerLog['failingLists'] {
  const byResource = Map.groupBy(
    entries.filter(({ atMs = 0 }) => Math.abs(nowMs - atMs) < 6_000),
    ({ message }) => failedList.exec(message)?.slice(1).find(Boolean),
  );
  return [...byResource].flatMap(([resource, failures]) => {
    const last = failures.at(-1);
    return resource && last && failures.length >= 3 ? [{ ...describe(last), resource }] : [];
  });
}

export const findMissingSocket = (message: string): string | undefined =>
  /dial unix (\/[\w./-]{1,107}): connect: no such file/u.exec(message)?.[1];

function describe(entry: Entry): LoggedFault {
  // gRPC puts a long description of the connection before the error.
  const message = entry.message
    .replace(/^command failed: /u, '')
    .replace(
      /^.{0,80}createTransport failed to connect to \{Addr: ("[^"]*").*?Err: (?:connection error: desc = )?/u,
      'connection to $1: ',
    );
  const flag =
    /(?<![\w-])--([a-z][a-z\d-]{0,80})/u.exec(message)?.[1] ??
    /\b[a-z]+(?:-[a-z]+)+(?= is a required flag)|\w+-admission-plugins/u.exec(message)?.[0] ??
    (/feature.gate/u.test(message) ? 'feature-gates' : undefined);
  return {
    cause: classify(entry),
    line: quoteLine({ ...entry, message }),
    atMs: entry.atMs,
    flag,
    socket: findMissingSocket(message),
  };
}
