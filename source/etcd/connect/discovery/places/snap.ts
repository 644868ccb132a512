import type { HostEtcd } from '../../../distributions/installation.js';
import { ConnectionError } from '../../connection-error.js';
import { readNamedText } from '../../pem-files.js';
import type { Candidate, Place } from '../candidate.js';
import { createRemoteCandidate, splitUrls } from '../etcd-server.js';
import type { HostFiles } from '../host-files.js';
import { ignoreMissing } from '../optional-files.js';
import { settingsFromArguments } from '../settings.js';
import { splitWords } from '../shell-words.js';

/** MicroK8s and Canonical Kubernetes. They usually keep their data in dqlite, not in etcd. */
export const microk8s: Place = createPlace(
  'MicroK8s',
  '/var/snap/microk8s/current',
  'snap.microk8s.daemon-etcd',
);
export const canonical: Place = createPlace('Canonical K8s', '/var/snap/k8s/common');

function createPlace(source: string, directory: string, unit?: string): Place {
  const path = `${directory}/args/kube-apiserver`;
  const detect = async (host: HostFiles): Promise<Candidate | undefined> => {
    const text = await ignoreMissing(readNamedText({ value: path, source }, 'file', host.read));
    if (text === undefined && !(await host.exists(directory))) {
      return undefined;
    }
    const variables = new Map([['SNAP_DATA', directory]]);
    const settings = settingsFromArguments(splitWords(text ?? '', variables));
    const endpoints = splitUrls(settings.get('etcd-servers') ?? '');
    if (endpoints.length === 0) {
      throw new ConnectionError(`${source} keeps its data in dqlite here, not in etcd.`);
    }
    const used = createRemoteCandidate({
      source,
      evidence: `${source} settings ${path}`,
      endpoints,
      authority: settings.get('etcd-cafile'),
      certificate: settings.get('etcd-certfile'),
      key: settings.get('etcd-keyfile'),
      clientName: "API server's",
    });
    const isOwn = endpoints.every((url) => /^https?:\/\/(?:127\.0\.0\.1|localhost):/u.test(url));
    const hasMember = unit !== undefined && isOwn && (await host.exists(`${directory}/args/etcd`));
    return hasMember ? { ...used, etcd: describeMember(unit, endpoints) } : used;
  };
  return { source, searchedPaths: directory, detect };
}

/** The arguments of the snap's etcd have variables that only its start script knows. Its unit leads to its log. */
function describeMember(unit: string, clientUrls: readonly string[]): HostEtcd {
  const installation = { kind: 'service', unit } as const;
  return { installation, name: undefined, peerUrls: [], clientUrls, metricsUrls: [], quotaBytes: undefined };
}
