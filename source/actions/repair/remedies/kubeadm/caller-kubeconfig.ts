/**
 * Updates the kubeconfig of the user who runs `repair`, such as ~/.kube/config, if it is an outdated copy of
 * admin.conf.
 */

import { stat } from 'node:fs/promises';
import { isSignedBy } from '../../../../../node-core/shared/trust/chain.js';
import { listCertificates } from '../../../../../node-core/shared/trust/parse-certificates.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { findCallerKubeconfig } from '../../../../host/credentials/caller-kubeconfig.js';
import { isExpired } from '../../../../host/credentials/certificates.js';
import { readKubeconfig } from '../../../../host/credentials/kubeconfig.js';
import { HostReader } from '../../../../host/host-reader.js';
import { findYamlValue, itemsOf } from '../../../../host/yaml/yaml-value.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import type { Remedy, RemedyContext } from '../../remedy.js';
import type { Credential } from './credentials.js';
import { addLinkTargets } from './issue-steps.js';

/** Overwrites the file only if it holds nothing but this cluster's administrator. */
export async function planCallerCopy(
  credentials: readonly Credential[],
  replaced: readonly Credential[],
  context: RemedyContext,
): Promise<Required<Pick<Remedy, 'steps' | 'afterwards'>>> {
  const { host, environment, etcd } = context;
  const nothing = { steps: [], afterwards: [] };
  const admin = credentials.find(({ name }) => name === 'admin');
  const { path } = (await findCallerKubeconfig(host, environment)) ?? {};
  if (admin === undefined || path === undefined) {
    return nothing;
  }
  const reader = new HostReader(host);
  const config = await readKubeconfig(reader, path);
  const { certificate } = config;
  const isAdmin =
    certificate?.subject.split('\n').includes(`CN=${admin.identity}`) === true &&
    isSignedBy([certificate], admin.authorities);
  const isOutdated =
    (admin.state === 'expired' && replaced.includes(admin) && config.cert === admin.config?.cert) ||
    [certificate, ...listCertificates(config.authority ?? '').slice(0, 1)].some(
      (each) => each !== undefined && isExpired(each, etcd.probedAtMs),
    );
  if (!isAdmin || !isOutdated || (await isSameFile(host, path, admin.path))) {
    return nothing;
  }
  const file = await reader.readYaml(path);
  const isCopy =
    file.kind === 'yaml' &&
    ['clusters', 'users', 'contexts'].every(
      (list) => itemsOf(findYamlValue(file.value, list)).length === 1,
    ) &&
    config.server === (admin.config?.server ?? config.server) &&
    !config.hasProxy;
  const [shown, command] = [safeText(path), hostCommand('cp', admin.path, path)];
  const text = `${shown} has the old credentials of the administrator, and settings of its own. Copy the user and the CA from ${admin.path} into it`;
  // cp writes into the existing file, which keeps its owner and its mode.
  return isCopy
    ? {
        steps: [
          { text: `Copy admin.conf to ${shown}`, command, changes: await addLinkTargets([path], context) },
        ],
        afterwards: [],
      }
    : { steps: [], afterwards: [{ text, commands: [] }] };
}

/** The caller's file may be a link to admin.conf. */
async function isSameFile(host: RemedyContext['host'], ...paths: readonly string[]): Promise<boolean> {
  const [one, other] = await Promise.all(
    paths.map(async (path) => stat(await host.actualPath(path)).catch(() => undefined)),
  );
  return one?.ino === other?.ino && one?.dev === other?.dev;
}
