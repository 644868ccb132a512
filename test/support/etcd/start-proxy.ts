import assert from 'node:assert/strict';
import { freePorts } from '../network/free-ports.js';
import { type EtcdVersion, findEtcd } from './etcd-binaries.js';
import { type EtcdProcess, launchEtcd } from './etcd-process.js';

/** Starts `etcd grpc-proxy` in front of members. The caller ends it. */
export async function startGrpcProxy(
  version: EtcdVersion,
  endpoints: readonly string[],
): Promise<EtcdProcess & { readonly endpoint: string }> {
  const { etcd } = findEtcd(version) ?? assert.fail(`no etcd ${version}`);
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const flags = [
    `--endpoints=${endpoints.join()}`,
    `--listen-addr=${address}`,
    `--advertise-client-url=${address}`,
  ];
  const proxy = launchEtcd(etcd, ['grpc-proxy', 'start', ...flags], undefined, 'started gRPC proxy');
  await proxy.ready;
  return { ...proxy, endpoint: `http://${address}` };
}
