import { isIP } from 'node:net';
import { safeText } from '../../base/text/safe-text.js';
import type { BucketOptions, SettingNames, StoreSettings } from './bucket.js';
import type { Profile } from './profile.js';
import { S3Error } from './s3-error.js';
import { readSettingsFile } from './settings-file.js';

export interface Target {
  /** Undefined for AWS, whose host follows from the region. */
  readonly endpoint: URL | undefined;
  readonly region: string;
  readonly addressing: StoreSettings['addressing'];
  readonly ca: string | undefined;
  /** The host's settings, unless the operator has named a different server. */
  readonly host: StoreSettings | undefined;
  readonly names: SettingNames;
}

const awsNames = { endpoint: 'AWS_ENDPOINT_URL', region: 'AWS_REGION', ca: 'AWS_CA_BUNDLE' };

export const isRegion = (text: string): boolean => /^[\w-]{1,63}$/u.test(text);

export const formatAwsHost = (service: string, region: string): string =>
  `${service}.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`;

/** Takes https where no scheme is given. @throws S3Error, which does not quote the text: it may hold a password */
export function parseEndpoint(text: string, setting: string): URL {
  const url = URL.parse(text.includes('://') ? text.trim() : `https://${text.trim()}`);
  if (url === null || !/^https?:$/u.test(url.protocol) || url.username !== '') {
    throw new S3Error(
      `the endpoint in ${setting} is not valid: write it as https://HOST:PORT, without credentials.`,
    );
  }
  return url;
}

/** Takes each setting from the first of: the variables, a chosen profile, the host, the default profile. @throws S3Error */
export async function findTarget(
  options: BucketOptions,
  { values, name, isChosen }: Profile,
): Promise<Target> {
  const { environment, hostSettings, signal } = options;
  const parse = (text: string | undefined, setting: string): URL | undefined =>
    text ? parseEndpoint(text, setting) : undefined;
  const ofProfile = parse(values.get('s3.endpoint_url') ?? values.get('endpoint_url'), `the profile ${name}`);
  const ofHost = hostSettings && parse(hostSettings.endpoint, hostSettings.origin);
  const named =
    parse(environment['AWS_ENDPOINT_URL_S3'], 'AWS_ENDPOINT_URL_S3') ??
    parse(environment['AWS_ENDPOINT_URL'], 'AWS_ENDPOINT_URL') ??
    (isChosen ? ofProfile : undefined);
  const host =
    named === undefined || ofHost === undefined || named.href === ofHost.href ? hostSettings : undefined;
  const endpoint = named ?? ofHost ?? ofProfile;
  const region = (
    environment['AWS_REGION'] ||
    environment['AWS_DEFAULT_REGION'] ||
    (isChosen && values.get('region')) ||
    host?.region ||
    values.get('region') ||
    'us-east-1'
  ).trim();
  if (!isRegion(region)) {
    throw new S3Error(`"${safeText(region)}" is no region: set AWS_REGION to one such as eu-central-1.`);
  }
  const style = values.get('s3.addressing_style');
  const caFile = environment['AWS_CA_BUNDLE'] || values.get('ca_bundle');
  return {
    endpoint: endpoint !== undefined && awsEndpoint.test(endpoint.href) ? undefined : endpoint,
    region: awsEndpoint.exec(endpoint?.href ?? '')?.[1] ?? region,
    addressing: host?.addressing ?? (style === 'path' || style === 'virtual' ? style : undefined),
    ca: caFile ? await readAuthorities(caFile, signal) : host?.ca,
    host,
    names: { ...awsNames, ...(named === undefined && host?.names) },
  };
}

/** The ordinary endpoints of AWS. A bucket in another region needs that region's endpoint. */
const awsEndpoint = /^https:\/\/s3(?:[.-]([a-z]+(?:-[a-z]+)+-\d+))?\.amazonaws\.com(?:\.cn)?\/$/u;

async function readAuthorities(path: string, signal: AbortSignal): Promise<string> {
  const text = await readSettingsFile(path, 'the CA bundle for S3', signal);
  if (!text.includes('-----BEGIN CERTIFICATE-----')) {
    throw new S3Error(
      `${safeText(path)} holds no PEM certificate: name the CA of the S3 server in AWS_CA_BUNDLE.`,
    );
  }
  return text;
}

/** Providers that want the bucket in the host's name. Private servers seldom have the DNS records for that. */
const virtualHosts = /\.(?:amazonaws\.com(?:\.cn)?|aliyuncs\.com|myqcloud\.com)$/u;

/** Returns the bucket's URL. Its path ends with a slash. */
export function locateBucket(bucket: string, { endpoint, region, addressing }: Target): URL {
  const url = new URL(endpoint ?? `https://${formatAwsHost('s3', region)}`);
  // A wildcard certificate does not cover a name with dots.
  const isVirtual = addressing
    ? addressing === 'virtual' && isIP(url.hostname) === 0
    : virtualHosts.test(url.hostname) && /^[a-z\d-]+$/u.test(bucket);
  url.hostname = isVirtual ? `${bucket}.${url.hostname}` : url.hostname;
  url.pathname = `${url.pathname.replace(/\/$/u, '')}/${isVirtual ? '' : `${bucket}/`}`;
  return url;
}
