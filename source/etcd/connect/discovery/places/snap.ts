import { ConnectionError } from '../../connection-error.js';
import { readNamedText } from '../../pem-files.js';
import type { Candidate, Place } from '../candidate.js';
import { createRemoteCandidate, splitUrls } from '../etcd-server.js';
import type { HostFiles } from '../host-files.js';
import { ignoreMissing } from '../optional-files.js';
import { settingsFromArguments } from '../settings.js';
import { splitWords } from '../shell-words.js';

/** MicroK8s and Canonical Kubernetes. They usually keep their data in dqlite, not in etcd. */
export const microk8s: Place = createPlace('MicroK8s', '/var/snap/microk8s/current');
export const canonical: Place = createPlace('Canonical K8s', '/var/snap/k8s/common');

function createPlace(source: string, directory: string): Place {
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
    return createRemoteCandidate({
      source,
      evidence: `${source} settings ${path}`,
      endpoints,
      authority: settings.get('etcd-cafile'),
      certificate: settings.get('etcd-certfile'),
      key: settings.get('etcd-keyfile'),
      clientName: "API server's",
    });
  };
  return { source, searchedPaths: directory, detect };
}
