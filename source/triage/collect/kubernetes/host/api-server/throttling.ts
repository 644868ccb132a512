/** Lists objects as kubectl does, and finds out why the API server rejects that. */

import { setTimeout as pause } from 'node:timers/promises';
import type { HostFiles } from '../../../../../host/host-files.js';
import { textAt } from '../../../../../kubernetes/codec/tree.js';
import {
  countRejections,
  dumpPath,
  findThrottled,
  parseRequestDump,
} from '../../../../evidence/kubernetes/api-load.js';
import type {
  KubeconfigEvidence,
  KubernetesEvidence,
  Throttling,
} from '../../../../evidence/kubernetes/evidence.js';
import { type ObjectReader, rangeOf } from '../../read-objects.js';
import { describeReply, type ReadPath, type Reply } from '../request.js';
import { openApiServer } from './read-pages.js';

const listPath = '/api/v1/namespaces?limit=1';

/** kubectl retries too, so one rejection is no failure. */
const retries = { count: 2, pauseMs: 500 };

/** An API server that shuts down or fills a cache sends 429 too, with another text. */
const isThrottled = (reply: Reply): boolean =>
  'status' in reply && reply.status === 429 && /too many requests/iu.test(reply.body);

/**
 * Sends a list request, and retries it while it is throttled. A 403 is no failure here, because another request checks
 * the credentials.
 */
export async function tryList(
  read: ReadPath,
): Promise<Pick<KubeconfigEvidence, 'listFailure' | 'throttledBy'>> {
  let reply = await read(listPath);
  for (let retry = 0; retry < retries.count && isThrottled(reply); retry++) {
    await pause(retries.pauseMs);
    const next = await read(listPath);
    // A request that waits in a full queue does not disprove the rejection before it.
    reply = 'code' in next && next.code === 'ETIMEDOUT' ? reply : next;
  }
  if ('status' in reply && isThrottled(reply)) {
    return { throttledBy: String(reply.headers['x-kubernetes-pf-flowschema-uid'] ?? '') };
  }
  return 'status' in reply && [200, 403].includes(reply.status) ? {} : { listFailure: describeReply(reply) };
}

const flowSchemasMax = 500;

/** The response has only the UID of the FlowSchema. Its name comes from etcd, which no FlowSchema throttles. */
export async function examineThrottling(
  evidence: KubernetesEvidence,
  reader: ObjectReader,
  files: HostFiles,
  signal: AbortSignal,
): Promise<Throttling | undefined> {
  const uid = findThrottled(evidence)?.throttledBy;
  if (!uid) {
    return undefined;
  }
  const fields = ['metadata.uid', 'spec.priorityLevelConfiguration'];
  const reading = reader.read(rangeOf('flowschemas', fields, flowSchemasMax), (object, { name }) => ({
    uid: textAt(object, 'metadata', 'uid'),
    flowSchema: name,
    level: textAt(object, 'spec', 'priorityLevelConfiguration', 'name'),
  }));
  // The rejected requests may have used up the time for the objects.
  const found = (await reading.catch(() => undefined))?.items.find((each) => each.uid === uid);
  if (found === undefined) {
    return undefined;
  }
  const { flowSchema, level } = found;
  const readPage = await openApiServer(files, signal);
  const readText = async (path: string): Promise<string> => {
    const page = typeof readPage === 'string' ? undefined : await readPage(path);
    return page !== undefined && 'text' in page ? page.text : '';
  };
  const requests = parseRequestDump(await readText(dumpPath), level) ?? [];
  return { flowSchema, level, requests, rejected: countRejections(await readText('/metrics'), flowSchema) };
}
