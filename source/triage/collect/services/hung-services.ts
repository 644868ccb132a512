/** Finds services that systemd counts as active, although they do no work. */

import { safeText } from '../../../base/text/safe-text.js';
import { type HostFiles, oncePerHost } from '../../../host/host-files.js';
import { connectPort } from '../../../host/network/connect-port.js';
import { isRepeatedProbe, noteGap } from '../../../host/probe-budget.js';
import { listUnitFiles } from '../../../host/systemd/read-unit.js';
import type { StartCause } from '../../evidence/start/cause.js';
import { findFrozenService } from './frozen-processes.js';
import { findRuntimeSocket } from './kubelet-files.js';

const timeoutMs = 1_500;
/** The preface of HTTP/2 and an empty SETTINGS frame. Every gRPC server responds with its own settings. */
const greeting = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0';
const problems: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist',
  ECONNREFUSED: 'refuses connections',
  timeout: 'does not respond',
};

export const findHungKubelet = oncePerHost(async (host, unit: string): Promise<StartCause | undefined> => {
  const freeze = await findFrozenService(host, unit, 'the kubelet');
  return freeze && { ...freeze, id: 'kubelet-down' };
});

export const findHungRuntime = oncePerHost(async (host, unit: string): Promise<StartCause | undefined> => {
  const freeze = await findFrozenService(host, unit, `the container runtime ${unit}`);
  if (freeze !== undefined) {
    return { ...freeze, id: 'runtime-down' };
  }
  const socket = await findRuntimeSocket(host);
  const outcome = socket && (await connectPort({ path: await host.actualPath(socket) }, timeoutMs, greeting));
  if (outcome === 'timeout') {
    noteGap({ probe: 'the request to the container runtime', hides: 'host', isTentative: true });
  }
  const socketUnit = await findSocketUnit(host, unit);
  const problem = outcome && (outcome !== 'timeout' || isRepeatedProbe()) && problems[outcome];
  return socket && problem
    ? {
        id: 'runtime-down',
        concerns: 'host',
        title: `the socket of the container runtime ${problem}`,
        evidence: `${unit}.service runs, but ${safeText(socket)} ${problem}`,
        details: { kind: 'silent-runtime', unit: socketUnit },
      }
    : undefined;
});

/**
 * Finds the unit that serves the CRI socket. For Docker that is cri-dockerd, whose unit is `cri-docker` in its
 * packages, and `cri-dockerd` with Kubespray.
 */
async function findSocketUnit(host: HostFiles, runtime: string): Promise<string> {
  if (runtime !== 'docker') {
    return runtime;
  }
  return (await listUnitFiles(host)).has('cri-dockerd.service') ? 'cri-dockerd' : 'cri-docker';
}
