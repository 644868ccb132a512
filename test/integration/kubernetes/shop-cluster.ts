import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { type RunningApiServer, startApiServer } from '../../support/kubernetes/api-server.js';
import { startControllers } from '../../support/kubernetes/component.js';
import {
  customObjects,
  deletedPods,
  nodeManifests,
  podManifests,
  shopManifests,
  statusManifests,
} from './shop-manifests.js';

export interface ShopCluster {
  readonly endpoint: string;
  readonly api: RunningApiServer;
}

/**
 * Starts a real etcd and API server, and creates the objects of a shop. Real controllers make what belongs to them, and
 * are stopped then, so that nothing changes by itself. No pod runs, but the pods have every kind of status.
 */
export async function startShopCluster(test: TestContext): Promise<ShopCluster> {
  const etcd = await startEtcd({ version: '3.6' });
  test.after(() => etcd.stop());
  const [endpoint = ''] = etcd.endpoints;
  const api = await startApiServer(endpoint, ['--runtime-config=api/all=true', '--allow-privileged']);
  test.after(() => api.stop());
  const stopControllers = startControllers(api);
  test.after(stopControllers);
  await fillShop(api);
  await stopControllers();
  return { endpoint, api };
}

async function fillShop({ kubectl, directory }: RunningApiServer): Promise<void> {
  const apply = (manifests: string, ...flags: readonly string[]) =>
    kubectl(['apply', ...flags, '-f', '-'], manifests);
  const openssl = ['req', '-new', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=ann'];
  const request = execFileSync('openssl', [...openssl, '-keyout', join(directory, 'ann.key')], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  await apply(nodeManifests);
  await apply(shopManifests.replace('REQUEST', request.toString('base64')));
  await apply(podManifests);
  await apply(statusManifests, '--server-side', '--force-conflicts', '--subresource=status');
  await kubectl(['delete', 'pod', '-n', 'shop', '--wait=false', ...deletedPods]);
  await eventually('the definitions of custom kinds are served', () =>
    apply(customObjects).then(
      () => true,
      () => false,
    ),
  );
  const phase = ['get', 'pvc', 'data', '-n', 'shop', '-o', 'jsonpath={.status.phase}'];
  await eventually('the claim has its volume', async () => (await kubectl(phase)) === 'Bound');
  await eventually('the controllers have made their pods', async () => {
    const names = await kubectl(['get', 'pods', '-n', 'shop', '-o', 'name']);
    return ['web-', 'store-0', 'old-', 'report-', 'queue-'].every((name) => names.includes(`pod/${name}`));
  });
}
