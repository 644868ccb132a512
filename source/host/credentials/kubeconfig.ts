import type { X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import { listCertificates } from '../../../node-core/shared/trust/parse-certificates.js';
import type { FileYaml, HostReader } from '../host-reader.js';
import { findYamlValue, itemsOf, textOf, type YamlValue } from '../yaml/yaml-value.js';

/** The current context of a kubeconfig. It holds a private key, so it is never a part of the evidence. */
export interface Kubeconfig {
  readonly state: FileYaml['kind'];
  /**
   * Set if `current-context` selects nothing, so that kubectl cannot use the file. The other fields then describe the
   * first entries, which still lead to the cluster.
   */
  readonly unselected: { readonly current: string; readonly contexts: readonly string[] } | undefined;
  readonly server: string | undefined;
  readonly serverName: string | undefined;
  readonly hasProxy: boolean;
  /** PEM texts. Each is undefined if the kubeconfig has no such field, and empty if the file that it names is unreadable. */
  readonly authority: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
  /** The file that holds the client certificate. */
  readonly certPath: string;
  /** The first certificate in `cert`. */
  readonly certificate: X509Certificate | undefined;
}

/** Tokens and credential plugins are not used: a certificate gives the server nothing that it could reuse. */
export async function readKubeconfig(host: HostReader, path: string): Promise<Kubeconfig> {
  const file = await host.readYaml(path);
  const root = file.kind === 'yaml' ? file.value : null;
  const findEntry = (list: string, name: string | undefined): YamlValue | undefined => {
    const entries = itemsOf(findYamlValue(root, `${list}s`));
    const entry = entries.find((each) => name === undefined || textOf(findYamlValue(each, 'name')) === name);
    return findYamlValue(entry, list);
  };
  const listNames = (list: string) =>
    itemsOf(findYamlValue(root, list)).map((each) => textOf(findYamlValue(each, 'name')) ?? '');
  const [current, contexts] = [textOf(findYamlValue(root, 'current-context')) ?? '', listNames('contexts')];
  // client-go looks up a missing name as the empty name.
  const isSelected = contexts.includes(current) || (current === '' && listNames('clusters').includes(''));
  const context = findEntry('context', current || undefined);
  const [cluster, user] = ['cluster', 'user'].map((list) =>
    findEntry(list, textOf(findYamlValue(context, list))),
  );
  const findPath = (holder: YamlValue | undefined, field: string): string | undefined => {
    const named = textOf(findYamlValue(holder, field));
    return named ? posix.resolve(posix.dirname(path), named) : undefined;
  };
  const readPem = async (holder: YamlValue | undefined, field: string) => {
    const [data, named] = [textOf(findYamlValue(holder, `${field}-data`)), findPath(holder, field)];
    return data === undefined ? named && host.readOrEmpty(named) : Buffer.from(data, 'base64').toString();
  };
  const cert = await readPem(user, 'client-certificate');
  return {
    state: file.kind,
    unselected: isSelected ? undefined : { current, contexts },
    server: textOf(findYamlValue(cluster, 'server')),
    serverName: textOf(findYamlValue(cluster, 'tls-server-name')),
    hasProxy: textOf(findYamlValue(cluster, 'proxy-url')) !== undefined,
    authority: await readPem(cluster, 'certificate-authority'),
    cert,
    key: await readPem(user, 'client-key'),
    certPath: findPath(user, 'client-certificate') ?? path,
    certificate: listCertificates(cert ?? '')[0],
  };
}
