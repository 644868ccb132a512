/** Finds the stores to which k3s, RKE2 and kops' etcd-manager upload the backups of this host. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { isTrue } from '../../../node-core/shared/go-boolean.js';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { textOfUserFile } from '../../../node-core/shared/text-file.js';
import { safeText } from '../../base/text/safe-text.js';
import type { HostFiles } from '../../host/host-files.js';
import type { Variables } from '../../host/shell-words.js';
import { listManagers } from '../connect/discovery/kops/managers.js';
import { ignoreMissing } from '../connect/discovery/optional-files.js';
import { type RancherFlags, readRancherFlags } from '../connect/discovery/rancher-flags.js';
import type { StaticPod } from '../connect/discovery/static-pod.js';
import { readNamedFile } from '../connect/pem-files.js';
import type { Distribution } from '../distributions/distribution.js';
import type { StoreSettings } from '../s3/bucket.js';
import { formatS3Url, parseS3Url, type S3Location, toDirectoryPrefix } from '../s3/location.js';

export type Uploader = NonNullable<Distribution['uploader']>;

/** The uploader cannot store any backup. The message is one sentence. */
export class NoUploadError extends ExpectedError {
  override readonly name = 'NoUploadError';
}

const refuseUploads = (cause: string): NoUploadError =>
  new NoUploadError(safeText(`nothing is uploaded, because ${cause}.`));

export interface HostStore {
  readonly uploader: Uploader;
  /** Its URL, or the Secret that has the URL. It has no credentials. */
  readonly name: string;
  /** False for the stores of kops' further etcd clusters, such as `events`. */
  readonly isMain: boolean;
  /** True if etcd-manager keeps its `control/` there. */
  readonly hasControlFiles: boolean;
  /** The Secret in `kube-system` that has the settings, if one does. */
  readonly secret?: string;
  /** Reads the settings. It makes no request to the store. @throws ExpectedError */
  resolve(readObject?: ReadSystemObject): Promise<ResolvedStore>;
}

/** It holds credentials: no part of it but `location` may be shown or stored. */
export interface ResolvedStore {
  readonly location: S3Location;
  readonly settings: StoreSettings;
}

/**
 * Reads the data of an object in `kube-system`, decoded.
 * @returns undefined if there is no such object
 * @throws if it cannot be read or decrypted
 */
export type ReadSystemObject = (
  resource: 'secrets' | 'configmaps',
  name: string,
) => Promise<ReadonlyMap<string, string> | undefined>;

/** @throws ConnectionError when the uploader's files cannot be read */
export function findHostStores(host: HostFiles, uploader: Uploader): Promise<readonly HostStore[]> {
  return uploader === 'kops' ? findManagerStores(host) : findRancherStores(host, uploader);
}

/**
 * Returns the settings with which this host uploads to a bucket. Undefined if it does not, or if they cannot be read.
 * @throws ExpectedError when they name the bucket, and are wrong
 */
export async function findHostSettings(host: HostFiles, bucket: string): Promise<StoreSettings | undefined> {
  for (const uploader of ['k3s', 'rke2', 'kops'] as const) {
    const stores = await findHostStores(host, uploader).catch(() => []);
    const store = stores.find(({ name }) => name.startsWith(formatS3Url({ bucket, key: '' })));
    if (store !== undefined) {
      return (await store.resolve()).settings;
    }
  }
  return undefined;
}

/** Returns a sentence without its period, if this host's store is described in a Secret. Only triage reads that. */
export async function describeSecretSettings(host: HostFiles): Promise<string | undefined> {
  for (const uploader of ['k3s', 'rke2'] as const) {
    const [store] = await findHostStores(host, uploader).catch(() => []);
    if (store?.secret !== undefined) {
      return safeText(
        `${uploader} has its key in a Secret, with the server for AWS_ENDPOINT_URL; with the kubeconfig of this cluster, this prints them in base64: kubectl -n kube-system get secret ${shellWord(store.secret)} -o yaml`,
      );
    }
  }
  return undefined;
}

/** Returns a setting by the end of its name: `bucket` for `etcd-s3-bucket`. An empty value counts as not set. */
type ReadSetting = (name: string) => string | undefined;

const rancherVariables: Readonly<Record<string, string>> = {
  'access-key': 'AWS_ACCESS_KEY_ID',
  'secret-key': 'AWS_SECRET_ACCESS_KEY',
  'session-token': 'AWS_SESSION_TOKEN',
};
const rancherNames = {
  endpoint: 'etcd-s3-endpoint and etcd-s3-insecure',
  region: 'etcd-s3-region',
  ca: 'etcd-s3-endpoint-ca',
};
const awsEndpoint = 's3.amazonaws.com';
const awsRegion = 'us-east-1';

async function findRancherStores(host: HostFiles, uploader: 'k3s' | 'rke2'): Promise<readonly HostStore[]> {
  const flags = await readRancherFlags(host, uploader);
  if (!isTrue(flags.listValues('etcd-s3').at(-1))) {
    return [];
  }
  const read: ReadSetting = (name) =>
    flags.listValues(`etcd-s3-${name}`).at(-1) ||
    flags.variables.get(rancherVariables[name] ?? '') ||
    undefined;
  const program = uploader === 'k3s' ? 'k3s' : 'RKE2';
  const origin = `the settings of ${program}`;
  const store = { uploader, isMain: true, hasControlFiles: false };
  const secret = read('config-secret');
  if (secret !== undefined && hasOnlyDefaults(read)) {
    const name = `the store in Secret kube-system/${secret}`;
    return [{ ...store, name, secret, resolve: (readObject) => resolveSecret(secret, flags, readObject) }];
  }
  const resolve = async (): Promise<ResolvedStore> => {
    if (secret !== undefined && read('bucket') === undefined) {
      throw new NoUploadError(
        `${program} ignores etcd-s3-config-secret and uploads nothing, because it has other S3 settings or AWS_* keys, too: remove those.`,
      );
    }
    const ca = isTrue(read('skip-ssl-verify')) ? undefined : read('endpoint-ca');
    return resolveRancher(read, flags, origin, ca && (await readAuthorities(host, ca, program)));
  };
  const name = read('bucket') === undefined ? `the store of ${program}` : formatS3Url(locateRancher(read));
  return [{ ...store, name, resolve }];
}

/** k3s reads the Secret only if all these settings have their defaults. The retention does not count. */
const hasOnlyDefaults = (read: ReadSetting): boolean =>
  [
    'bucket',
    'folder',
    'access-key',
    'secret-key',
    'session-token',
    'endpoint-ca',
    'bucket-lookup-type',
    'proxy',
  ].every((name) => read(name) === undefined) &&
  !['insecure', 'skip-ssl-verify'].some((name) => isTrue(read(name))) &&
  (read('endpoint') ?? awsEndpoint) === awsEndpoint &&
  (read('region') ?? awsRegion) === awsRegion &&
  /^(?:5m|5m0s|300s)$/u.test(read('timeout') ?? '5m');

/** Go's `path.Join` drops repeated slashes. */
const toPrefix = (folder: string): string => toDirectoryPrefix(folder.split('/').filter(Boolean).join('/'));

const locateRancher = (read: ReadSetting): S3Location => ({
  bucket: read('bucket') ?? '',
  key: toPrefix(read('folder') ?? ''),
});

async function resolveRancher(
  read: ReadSetting,
  { variables }: RancherFlags,
  origin: string,
  ca: string | undefined,
): Promise<ResolvedStore> {
  if (read('bucket') === undefined) {
    throw refuseUploads(`${origin} name no bucket: set etcd-s3-bucket`);
  }
  if (/[^\w.:-]/u.test(read('bucket') ?? '')) {
    throw refuseUploads(
      `etcd-s3-bucket in ${origin} is not the bare name of a bucket: remove its scheme, and move its path to etcd-s3-folder`,
    );
  }
  if (!/^(?:none$|\w+:\/\/.)/u.test(read('proxy') ?? 'none')) {
    throw refuseUploads(`etcd-s3-proxy in ${origin} is no URL: write http://HOST:PORT`);
  }
  const address = read('endpoint') ?? awsEndpoint;
  if (/[@/]/u.test(address.replace(/\/$/u, ''))) {
    throw refuseUploads(
      `etcd-s3-endpoint in ${origin} is not HOST or HOST:PORT: remove its scheme, user and path`,
    );
  }
  const scheme = isTrue(read('insecure')) ? 'http' : 'https';
  const lookup = read('bucket-lookup-type')?.toLowerCase();
  const isVirtual = lookup === 'dns' || (lookup !== 'path' && address.includes('aliyun'));
  const proxy = read('proxy') ?? (await findUnitProxy(`${scheme}://${address}`, variables));
  return {
    location: parseS3Url(formatS3Url(locateRancher(read))),
    settings: {
      origin,
      names: rancherNames,
      // AWS has an endpoint for each region.
      endpoint: address === awsEndpoint ? undefined : `${scheme}://${address}`,
      region: read('region') ?? awsRegion,
      credentials: pairKeys(read('access-key'), read('secret-key'), read('session-token')),
      addressing: isVirtual ? 'virtual' : lookup === 'path' ? 'path' : undefined,
      ca,
      skipsVerification: isTrue(read('skip-ssl-verify')),
      proxy: proxy === 'none' ? '' : proxy,
    },
  };
}

/** A service and a shell do not share their variables. */
async function findUnitProxy(server: string, variables: Variables): Promise<string | undefined> {
  const { findProxy } = await import('../s3/agent.js');
  const url = URL.parse(server);
  return url === null ? undefined : findProxy(url, Object.fromEntries(variables));
}

const pairKeys = (accessKeyId?: string, secretAccessKey?: string, sessionToken?: string) =>
  accessKeyId && secretAccessKey ? { accessKeyId, secretAccessKey, sessionToken } : undefined;

/** The setting has paths, or PEM in base64, separated by spaces. */
async function readAuthorities(host: HostFiles, setting: string, source: string): Promise<string> {
  const name = `etcd-s3-endpoint-ca of ${source}`;
  if (setting.includes('-----BEGIN')) {
    throw refuseUploads(`${name} is PEM text: write the path of its file, or the output of base64 -w0`);
  }
  const texts = setting
    .split(' ')
    .filter(Boolean)
    .map(async (value) => {
      const decoded = Buffer.from(value, 'base64').toString();
      if (decoded.includes('-----BEGIN')) {
        return decoded;
      }
      const reading = readNamedFile({ value, source: name }, 'CA file', host.read, textOfUserFile);
      // A relative path may exist in the service's directory.
      const text = await (value.startsWith('/') ? ignoreMissing(reading) : reading);
      if (text === undefined) {
        throw refuseUploads(`${value} in ${name} does not exist: correct the path`);
      }
      return text;
    });
  const all = (await Promise.all(texts)).join('\n');
  if (!all.includes('-----BEGIN CERTIFICATE')) {
    throw refuseUploads(`${name} has no certificate: name a file in PEM`);
  }
  return all;
}

async function resolveSecret(
  name: string,
  flags: RancherFlags,
  readObject: ReadSystemObject | undefined,
): Promise<ResolvedStore> {
  const origin = `the settings in Secret kube-system/${name}`;
  if (readObject === undefined) {
    throw new ExpectedError(`${origin} cannot be read while etcd does not respond.`);
  }
  const data = await readObject('secrets', name);
  if (data === undefined) {
    throw refuseUploads(`Secret kube-system/${name} does not exist: create it`);
  }
  const read: ReadSetting = (setting) => data.get(`etcd-s3-${setting}`) || undefined;
  const bundleName = read('endpoint-ca-name');
  const bundle = bundleName === undefined ? undefined : await readObject('configmaps', bundleName);
  const ca = [read('endpoint-ca') ?? '', ...(bundle?.values() ?? [])].join('\n').trim();
  return resolveRancher(read, flags, origin, ca || undefined);
}

async function findManagerStores(host: HostFiles): Promise<readonly HostStore[]> {
  const stores = new Map<string, HostStore>();
  for await (const pod of listManagers(host)) {
    const store = describeManagerStore(pod);
    if (store !== undefined && !stores.has(store.name)) {
      stores.set(store.name, store);
    }
  }
  return [...stores.values()].toSorted((one, other) => Number(other.isMain) - Number(one.isMain));
}

/** kops' names for S3 at AWS, DigitalOcean, Hetzner, Linode and Scaleway. `S3_ENDPOINT` names the server. */
const s3Schemes: ReadonlySet<string> = new Set(['s3', 'do', 'hos', 'linode', 'scw']);

/** Undefined for a directory on this host. */
function describeManagerStore({ settings, variables }: StaticPod): HostStore | undefined {
  const [, scheme = 'file', bucket = '', folder = ''] =
    /^(\w+):\/\/(?:[^/]*@)?([^/]*)([^?]*)/u.exec(settings.get('backup-store') ?? '') ?? [];
  if (scheme === 'file') {
    return undefined;
  }
  const name = `${s3Schemes.has(scheme) ? 's3' : scheme}://${bucket}/${toPrefix(folder)}`;
  const endpoint = variables.get('S3_ENDPOINT') || undefined;
  const resolve = async (): Promise<ResolvedStore> => {
    if (!s3Schemes.has(scheme)) {
      throw new ExpectedError(`etcdscope reads S3, and not ${scheme}://.`);
    }
    if (scheme !== 's3' && endpoint === undefined) {
      throw new ExpectedError(`the manifest of etcd-manager has no S3_ENDPOINT for ${scheme}://.`);
    }
    const origin = 'the manifest of etcd-manager';
    const own: Omit<StoreSettings, 'origin'> =
      endpoint === undefined
        ? { region: variables.get('AWS_REGION') || undefined }
        : {
            endpoint: endpoint.includes('://') ? endpoint : `https://${endpoint}`,
            region: variables.get('S3_REGION') || awsRegion,
            credentials: pairKeys(variables.get('S3_ACCESS_KEY_ID'), variables.get('S3_SECRET_ACCESS_KEY')),
            addressing: 'path',
            names: { endpoint: 'S3_ENDPOINT of etcd-manager', region: 'S3_REGION of etcd-manager' },
          };
    return { location: parseS3Url(name), settings: { origin, ...own } };
  };
  return {
    uploader: 'kops',
    name,
    isMain: (settings.get('cluster-name') ?? 'etcd') === 'etcd',
    hasControlFiles: !settings.get('static-config'),
    resolve,
  };
}
