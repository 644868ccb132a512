/** The truth about the control plane: `/readyz`, the real kubectl on every kind, and one write. */

import { randomUUID } from 'node:crypto';
import { type ApiResponse, isSuccess } from './api-client.js';
import type { Master } from './master.js';

/** A list waits about 100 ms for the watch cache, so several kubectls share the kinds. */
const getEveryKind = `export GOGC=400
kinds=$(kubectl api-resources --verbs=list -o name)
echo $kinds | xargs -n 17 | tr ' ' , | xargs -P 0 -n 1 kubectl get -A -o name --request-timeout=60s >/dev/null`;

/** Service accounts are never encrypted here, so a wrong key writes nothing that the right one cannot read. */
export const probeWrite = ({ api }: Master): Promise<ApiResponse> =>
  api.send('PATCH', '/api/v1/namespaces/default/serviceaccounts/probe', {
    metadata: { labels: { write: randomUUID() } },
  });

/** Returns the first failure, or undefined if the control plane works. */
export async function findFailure(master: Master): Promise<string | undefined> {
  const ready = await master.api.send('GET', '/readyz');
  if (!isSuccess(ready)) {
    return `/readyz: ${ready.body.match(/^\[-\].*/gmu)?.join(', ') ?? ready.body}`;
  }
  const write = await probeWrite(master);
  if (!isSuccess(write)) {
    return `a write: ${write.body}`;
  }
  return master.host.run(getEveryKind).then(
    () => undefined,
    ({ stderr }: { stderr: string }) => `kubectl get: ${stderr.replaceAll(/^Warning: .*\n/gmu, '').trim()}`,
  );
}
