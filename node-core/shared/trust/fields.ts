/** Reads the fields of a certificate that Node does not expose (RFC 5280, section 4). */

import type { X509Certificate } from 'node:crypto';
import { type Element, parseElements } from '../der-elements.js';

export interface Fields {
  /** The encoded names, in hex. Go compares them byte by byte. */
  readonly subject: string;
  readonly issuer: string;
  /** The key id in the authority key identifier, in hex. Empty without one. */
  readonly issuerKey: string;
  readonly hasStrongDigest: boolean;
  /** A certificate of version 1 has no extensions, so it can sign only if the CA file contains it. */
  readonly signingRight: 'always' | 'if-trusted' | 'never';
  readonly intermediatesMax: number;
  /** The SANs and the name constraints, as GeneralNames. */
  readonly names: readonly Element[];
  readonly permitted: readonly Element[];
  readonly excluded: readonly Element[];
  /** The object ids of the extended key usage, in hex. */
  readonly usages: readonly string[];
  readonly hasUnknownConstraint: boolean;
}

export const nameTags = { dns: 0x82, ip: 0x87 };
const tags = {
  boolean: 1,
  integer: 2,
  keyId: 0x80,
  version: 0xa0,
  extensions: 0xa3,
  permitted: 0xa0,
  excluded: 0xa1,
};

/** The encoded object ids of extensions, below 2.5.29. */
const ids = {
  keyUsage: '551d0f',
  alternativeNames: '551d11',
  basicConstraints: '551d13',
  nameConstraints: '551d1e',
  policies: '551d20',
  extendedKeyUsage: '551d25',
};
/** Policy mappings and policy constraints. Without them, policies restrict nothing. */
const policyRules = ['551d21', '551d24'];
/** It is not in `ids`, because Go refuses it as a critical extension. */
const authorityKeyId = '551d23';
const keyCertSign = 0x04;

/** RSA and ECDSA with SHA-256, SHA-384 or SHA-512, and Ed25519. */
const strongAlgorithm = /^(?:2a864886f70d01010[bcd]|2a8648ce3d04030[234]|2b6570)$/u;
const rsaPss = '2a864886f70d01010a';
const strongHash = /^60864801650304020[123]$/u;

const listChildren = (element: Element | undefined): Element[] =>
  element ? parseElements(element.content) : [];
const unwrap = (element: Element | undefined): Element | undefined => listChildren(element)[0];
const toHex = (element: Element | undefined): string => Buffer.from(element?.content ?? []).toString('hex');
const findTag = (all: readonly Element[], tag: number) => all.find((each) => each.tag === tag);
const hasTrue = (all: readonly Element[]): boolean => Boolean(findTag(all, tags.boolean)?.content[0]);

/** Undefined for a malformed certificate. */
export function readFields({ raw }: Pick<X509Certificate, 'raw'>): Fields | undefined {
  try {
    return parseFields(listChildren(unwrap(parseElements(raw)[0])));
  } catch {
    return undefined;
  }
}

function parseFields(body: readonly Element[]): Fields {
  const hasVersion = body[0]?.tag === tags.version;
  const [, algorithm, issuer, , subject] = body.slice(hasVersion ? 1 : 0);
  const extensions = listChildren(unwrap(findTag(body, tags.extensions)))
    .map(listChildren)
    .map((parts) => ({ id: toHex(parts[0]), isCritical: hasTrue(parts), value: parts.at(-1) }));
  if (new Set(extensions.map(({ id }) => id)).size < extensions.length) {
    throw new RangeError('an extension is repeated');
  }
  const read = (id: string) => unwrap(extensions.find((each) => each.id === id)?.value);
  const listSubtrees = (tag: number) =>
    listChildren(findTag(listChildren(read(ids.nameConstraints)), tag)).flatMap((each) => unwrap(each) ?? []);
  const [permitted, excluded] = [listSubtrees(tags.permitted), listSubtrees(tags.excluded)];
  const basic = listChildren(read(ids.basicConstraints));
  const pathLength = findTag(basic, tags.integer);
  const isAuthority = hasTrue(basic) && ((read(ids.keyUsage)?.content[1] ?? keyCertSign) & keyCertSign) !== 0;
  return {
    subject: toHex(subject),
    issuer: toHex(issuer),
    issuerKey: toHex(findTag(listChildren(read(authorityKeyId)), tags.keyId)),
    hasStrongDigest: isStrong(listChildren(algorithm)),
    signingRight: hasVersion ? (isAuthority ? 'always' : 'never') : 'if-trusted',
    intermediatesMax: pathLength
      ? Buffer.from(pathLength.content).readIntBE(0, pathLength.content.length)
      : Number.POSITIVE_INFINITY,
    names: listChildren(read(ids.alternativeNames)),
    permitted,
    excluded,
    usages: listChildren(read(ids.extendedKeyUsage)).map(toHex),
    hasUnknownConstraint:
      extensions.some(
        ({ id, isCritical }) => policyRules.includes(id) || (isCritical && !Object.values(ids).includes(id)),
      ) || [...permitted, ...excluded].some(({ tag }) => !Object.values(nameTags).includes(tag)),
  };
}

/** RSA-PSS names its hash in its first parameter (RFC 4055, section 3.1). */
const isStrong = ([id, parameters]: readonly Element[]): boolean =>
  toHex(id) === rsaPss
    ? strongHash.test(toHex(unwrap(unwrap(unwrap(parameters)))))
    : strongAlgorithm.test(toHex(id));
