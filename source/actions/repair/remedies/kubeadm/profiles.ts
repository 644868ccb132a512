/** Finds the key type and the lifetime of the old certificates, and the settings with which kubeadm keeps them. */

import type { X509Certificate } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { dayMs, hourMs } from '../../../../base/text/quantities.js';
import type { CertificateProfile } from '../../../../etcd/distributions/steps/host-effect.js';
import { readKubeadmVersion } from '../../../../host/programs.js';
import type { RemedyContext } from '../../remedy.js';
import type { Credential } from './credentials.js';

const defaults: CertificateProfile = { keyType: 'RSA-2048', lifetimeMs: 365 * dayMs };

/**
 * Returns the key type and lifetime for the replacement of each credential. A certificate that is lost, or from another
 * CA, gets the most common profile of the other certificates.
 */
export async function readProfiles(
  credentials: readonly Credential[],
  context: RemedyContext,
): Promise<(credential: Credential) => CertificateProfile> {
  const profiles = new Map<Credential, CertificateProfile>();
  for (const each of credentials) {
    // The kubelet chooses its own key, and the controller manager chooses the lifetime.
    if (each.certificate !== undefined && each.isSigned && each.name !== 'kubelet') {
      profiles.set(each, await readProfile(each, each.certificate, context));
    }
  }
  return (credential) =>
    profiles.get(credential) ??
    findMostCommon(
      [...profiles].flatMap(([each, profile]) => (each.authority === credential.authority ? profile : [])),
    ) ??
    findMostCommon([...profiles.values()]) ??
    defaults;
}

type IssuedFile = Pick<Credential, 'path' | 'authorities'>;

export async function readProfile(
  file: IssuedFile,
  certificate: X509Certificate,
  context: RemedyContext,
): Promise<CertificateProfile> {
  const lifetimeMs = await readLifetime(file, certificate, context);
  return {
    keyType: nameKeyType(certificate),
    // A shorter lifetime is not kept, because the cluster would fail again within a day.
    lifetimeMs: lifetimeMs > dayMs ? lifetimeMs : defaults.lifetimeMs,
  };
}

const findMostCommon = (profiles: readonly CertificateProfile[]): CertificateProfile | undefined =>
  [...Map.groupBy(profiles, (each) => JSON.stringify(each)).values()].toSorted(
    (a, b) => b.length - a.length,
  )[0]?.[0];

const curves: Readonly<Record<string, string>> = { prime256v1: 'P256', secp384r1: 'P384', secp521r1: 'P521' };

function nameKeyType({
  publicKey: { asymmetricKeyType: type, asymmetricKeyDetails },
}: X509Certificate): string {
  const { modulusLength, namedCurve = '' } = asymmetricKeyDetails ?? {};
  if (type === 'ec') {
    return `ECDSA-${curves[namedCurve] ?? namedCurve}`;
  }
  return type === 'rsa' ? `RSA-${modulusLength}` : String(type);
}

/**
 * Up to 1.30, kubeadm gives a certificate the start date of its CA, so the validity period grows with each renewal.
 * The time of the file then says when it was issued. The result has whole days, because issuers backdate by minutes.
 */
async function readLifetime(
  { path, authorities }: IssuedFile,
  { validFrom, validTo }: X509Certificate,
  { host }: RemedyContext,
): Promise<number> {
  const roundToDays = (ms: number): number => Math.round(ms / dayMs) * dayMs;
  const periodMs = Date.parse(validTo) - Date.parse(validFrom);
  const isWholeDays = Math.abs(periodMs - roundToDays(periodMs)) < hourMs / 6;
  if (isWholeDays || !authorities.some((each) => each.validFrom === validFrom)) {
    return roundToDays(periodMs);
  }
  const { mtimeMs } = await stat(await host.actualPath(path));
  // A later edit or copy of the file makes the lifetime look shorter.
  return Math.max(defaults.lifetimeMs, roundToDays(Math.min(periodMs, Date.parse(validTo) - mtimeMs)));
}

/** Returns the minor version. A kubeadm that cannot be asked counts as new; the checks of the plan report it. */
export async function readKubeadmMinor({ host, environment }: RemedyContext): Promise<number> {
  return Number(/^v1\.(\d+)/u.exec(await readKubeadmVersion(host, environment))?.[1] ?? Infinity);
}

/** The first minor version of kubeadm that generates each key type. */
const keyTypes = new Map([
  ['RSA-2048', 0],
  ['ECDSA-P256', 18],
  ['RSA-3072', 31],
  ['RSA-4096', 31],
  ['ECDSA-P384', 34],
]);
/** The first minor version with the API v1beta4. */
const v1beta4 = 31;

/** Returns the nearest profile that this version of kubeadm can issue. */
export function limitProfile(
  { keyType, lifetimeMs }: CertificateProfile,
  version: number,
): CertificateProfile {
  const canGenerate = (type: string) => version >= (keyTypes.get(type) ?? Number.NaN);
  const nearest = keyType.startsWith('ECDSA') && canGenerate('ECDSA-P256') ? 'ECDSA-P256' : defaults.keyType;
  return {
    keyType: canGenerate(keyType) ? keyType : nearest,
    lifetimeMs: version >= v1beta4 ? lifetimeMs : defaults.lifetimeMs,
  };
}

/** Returns the fields of the ClusterConfiguration for a result of `limitProfile`. */
export function formatProfile(
  { keyType, lifetimeMs }: CertificateProfile,
  version: number,
): Readonly<Record<string, unknown>> {
  const isDefaultKey = keyType === defaults.keyType;
  if (version < v1beta4) {
    return isDefaultKey ? {} : { featureGates: { PublicKeysECDSA: true } };
  }
  return {
    encryptionAlgorithm: isDefaultKey ? undefined : keyType,
    certificateValidityPeriod: lifetimeMs === defaults.lifetimeMs ? undefined : `${lifetimeMs / hourMs}h`,
  };
}
