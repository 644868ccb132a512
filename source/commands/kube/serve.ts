import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { readBoundedFileSync, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { describeDiscontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { writeCallerFile } from '../../etcd/files/caller-file.js';
import { writableAdvice } from '../../etcd/files/temporary-directory.js';
import type { GapTally } from '../../keyspace/history/log/gap-tally.js';
import { readGaps } from '../../keyspace/history/log/read-gaps.js';
import { admitWatch } from '../../keyspace/history/replay/plan-replay.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { selectFields } from '../../kubernetes/codec/field-selection.js';
import { textAt } from '../../kubernetes/codec/tree.js';
import { KindCatalog } from '../../kubernetes/objects/catalog.js';
import { keysOf } from '../../kubernetes/objects/etcd-objects.js';
import type { ObjectSource } from '../../kubernetes/objects/object-source.js';
import type { ApiOptions } from '../../kubernetes/serve/handler.js';
import { serveApi } from '../../kubernetes/serve/serve.js';
import { findSudo } from '../../local/find-sudo.js';
import { type Invocation, UsageError } from '../shared/command.js';
import { parseCountFlag } from '../shared/numbers.js';
import { write, writeExact, writeWithoutWaiting } from '../shared/output/write.js';
import { type OpenObjects, withDecryptedObjects } from './open-objects.js';

const portMax = 65_535;

const gapsNotice =
  'The WAL may lack objects of that time. kubectl prints a warning that names them; k9s does not show it.\n';

const rootOnlyNotice =
  'Only root can read this kubeconfig. To use it without sudo, name a file in your own directory with --kubeconfig.\n';

/** Serves until it is interrupted. */
export async function runServe(invocation: Invocation, operands: readonly string[]): Promise<number> {
  const { flags, io } = invocation;
  if (operands.length > 0) {
    throw new UsageError('kube serve takes no names: it serves every kind');
  }
  const port = parseCountFlag(flags, 'port', 0);
  if (port > portMax) {
    throw new UsageError(`--port ${port} is no port: write a number up to ${portMax}, or leave it out`);
  }
  const wanted = flags.get('kubeconfig');
  if (typeof wanted === 'string' && !isReplaceable(wanted)) {
    throw new UsageError(
      `${safeText(wanted)} exists, and kube serve would replace and then delete it: name a new file in --kubeconfig`,
    );
  }
  return withDecryptedObjects(invocation, async (objects) => {
    const { source, past, target } = objects;
    const { contextName, file: backup } = target;
    const version = await findVersion(source);
    const findGaps = createGapFinder(objects, io.signal);
    const ports = { client: past.client, signal: io.signal };
    const beforeReplay = (revision: number) => admitWatch('resumed', revision, ports);
    const api = await serveApi(
      { source, version, showsSecrets: flags.has('show-secrets'), nowMs: io.now, findGaps, beforeReplay },
      port,
    );
    const file = typeof wanted === 'string' ? path.resolve(wanted) : temporaryFile(api.url);
    const stopListening = source.onDiscontinuity((found) => {
      writeWithoutWaiting(io.stderr, `${describeDiscontinuity(found)}; clients are told to list again\n`);
    });
    let isWritten = false;
    try {
      const options = typeof wanted === 'string' ? {} : { advice: writableAdvice };
      const isReadable = await writeCallerFile(file, 'replace', [api.kubeconfig], findSudo(io.env), options);
      isWritten = true;
      await writeExact(io.stdout, `export KUBECONFIG=${file}\n`);
      await write(io.stderr, isReadable ? '' : rootOnlyNotice);
      await write(
        io.stderr,
        describeService(
          safeText(contextName),
          source.revision ?? backup?.revision,
          flags.has('show-secrets'),
        ),
      );
      await past.announce();
      await write(io.stderr, past.client.past.reach === undefined ? '' : gapsNotice);
      if (!io.signal.aborted) {
        await once(io.signal, 'abort');
      }
    } finally {
      stopListening();
      await api.close();
      if (isWritten) {
        await rm(file, { force: true });
      }
    }
    return 0;
  });
}

const namesInWarning = 5;

/** Undefined for the present. The gaps of a range are read once, because the past does not change. */
function createGapFinder(
  { source: { root, revision }, past, target }: OpenObjects,
  signal: AbortSignal,
): ApiOptions['findGaps'] {
  if (revision === undefined) {
    return undefined;
  }
  const known = new Map<string, GapTally>();
  return async (range) => {
    const span = { ...keysOf(root, range), revision };
    const { storedClient } = past.client.past;
    const gaps = known.get(span.from) ?? (await readGaps(storedClient, target.openHistory, span, signal));
    if (gaps !== undefined && range.name === undefined) {
      known.set(span.from, gaps);
    }
    return gaps?.describe(namesInWarning) ?? [];
  };
}

/** True for a file that is missing or empty, or that a killed `kube serve` has left. */
function isReplaceable(file: string): boolean {
  try {
    const text = String(readBoundedFileSync(file, smallFileBytesMax));
    if (text === '') {
      return true;
    }
    const { clusters } = JSON.parse(text) as { readonly clusters: readonly { readonly name: unknown }[] };
    return clusters.length === 1 && clusters[0]?.name === 'etcdscope';
  } catch (error) {
    return errorCode(error) === 'ENOENT';
  }
}

const temporaryFile = (url: string): string =>
  path.join(tmpdir(), `etcdscope-kubeconfig-${new URL(url).port}`);

function describeService(name: string, revision: number | undefined, showsSecrets: boolean): string {
  const moment = revision === undefined ? 'as it is now' : `as it was at revision ${revision}`;
  const secrets = showsSecrets ? 'Secrets are shown' : 'Secrets are masked';
  return (
    `Serving the objects of ${name}, ${moment}, read-only; ${secrets}.\n` +
    'Type the line above in another shell, then use kubectl or k9s there. Ctrl-C stops the server.\n'
  );
}

const kubeletVersion = ['status', 'nodeInfo', 'kubeletVersion'] as const;
const usualVersion = 'v1.34.0';

/** etcd does not store the API server's version. A kubelet's version is close, and stops clients from warning. */
async function findVersion(source: ObjectSource): Promise<string> {
  const kind = new KindCatalog().find('nodes');
  if (kind !== undefined) {
    for await (const { objects } of source.readPages({ kind }, { limit: 10 })) {
      for (const { value } of objects) {
        const node = describeValue(value, selectFields([kubeletVersion.join('.')]));
        const version = node.kind === 'object' ? textAt(node.tree, ...kubeletVersion) : '';
        if (/^v\d+\.\d+/u.test(version)) {
          return version;
        }
      }
    }
  }
  return usualVersion;
}
