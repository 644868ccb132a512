/** Finds TLS settings with which etcd does not start, or with which its peers or clients refuse it. */

import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { errorMessage } from '../../../../../node-core/shared/error-message.js';
import { listBlocks, parseChain, parseKey } from '../../../../host/credentials/go-pem.js';
import { findMatchingKey } from '../../../../host/credentials/keys.js';
import type { FlagUrl } from '../../../../host/network/flag-urls.js';
import { isWithin, resolveLinks } from '../../../../host/resolve-links.js';
import { describeSetting } from '../../../../host/setting-sources.js';
import type {
  CertificateDetails,
  CertificateRole,
  ConfigurationDetails,
  PairFault,
} from '../../../evidence/configuration/details.js';
import { type Facts, listFacts } from '../../../evidence/facts.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import { describeDenial, describeUser, findDenial, findEtcdUser, read } from '../files/permissions.js';
import {
  configurationCause,
  findVolume,
  isEnabled,
  isResult,
  lacksVolume,
  listListeners,
  type Member,
  type Result,
  type Results,
  resolvePaths,
} from '../member.js';
import { type Authorities, checkAcceptance, examinePair, type Identity } from './acceptance.js';

export async function checkCertificates(member: Member): Promise<Results> {
  return member.isLiteral
    ? [...(await checkRole(member, 'peer')), ...(await checkRole(member, 'server'))]
    : findDeniedFiles(member);
}

const tlsFileFlag = /^(?:peer-)?(?:(?:client-)?(?:cert|key)|trusted-ca)-file$/u;

/** A container's start script may change the settings, so the log must confirm that etcd cannot use a file. */
async function findDeniedFiles(member: Member): Promise<Results> {
  const flags = member.etcd.container === undefined ? [] : [...member.settings.keys()];
  const files = await Promise.all(
    flags.filter((flag) => tlsFileFlag.test(flag)).map((flag) => readTlsFile(member, flag)),
  );
  const denied = files
    .filter(isResult)
    .filter((each) => typeof each === 'object')
    .filter(({ details }) => details?.kind === 'denied-tls-file');
  return denied
    .filter((cause) => cause === denied.find(({ path }) => path === cause.path))
    .map((cause) => ({ ...cause, needsWitness: true }));
}

export async function checkRole(member: Member, role: CertificateRole): Promise<Results> {
  const prefix = role === 'peer' ? 'peer-' : '';
  const isSet = (suffix: string) => Boolean(member.settings.get(`${prefix}${suffix}`));
  const secure = listListeners(member).find(
    ({ flag, scheme }) => scheme === 'https' && flag.includes('peer') === (role === 'peer'),
  );
  const hasPair = isSet('cert-file') || isSet('key-file');
  // etcd loads the peer files even if no URL has TLS, and the client files only if a client URL has TLS.
  if ((role === 'server' && secure === undefined) || (!hasPair && isEnabled(member, `${prefix}auto-tls`))) {
    return [];
  }
  if (!hasPair && secure !== undefined) {
    return member.isComplete ? [reportMissingPair(member, prefix, secure)] : [];
  }
  const [identity, asClient, authorities] = await Promise.all([
    hasPair ? readIdentity(member, prefix) : undefined,
    hasPair && isSet('client-cert-file') ? readIdentity(member, `${prefix}client-`) : undefined,
    isSet('trusted-ca-file') ? readAuthorities(member, `${prefix}trusted-ca-file`) : undefined,
  ]);
  const problems = [identity, asClient, authorities].filter(isResult);
  if (identity === undefined || isResult(identity) || secure === undefined) {
    return problems;
  }
  const trusted = isResult(authorities) ? undefined : authorities;
  return [...problems, ...(await checkAcceptance({ ...identity, member, role }, trusted))];
}

function reportMissingPair({ sources }: Member, prefix: string, { flag }: FlagUrl): StartCause {
  return configurationCause('certificate-file', {
    title: `--${flag} has https, but no certificate`,
    evidence: [describeSetting(sources, flag), `--${prefix}cert-file is not set`],
    details: { kind: 'no-pair', prefix },
  });
}

async function readIdentity(member: Member, prefix: string): Promise<Identity | Result | undefined> {
  const { settings, sources, isComplete } = member;
  const [flag, keyFlag] = [`${prefix}cert-file`, `${prefix}key-file`];
  const report = (id: StartCause['id'], title: string, details: CertificateDetails): StartCause =>
    configurationCause(id, {
      title,
      path: member.hostPath(settings.get(flag) ?? ''),
      flags: [flag, keyFlag],
      evidence: [describeSetting(sources, flag), describeSetting(sources, keyFlag)],
      details,
    });
  const reportUnusable = async (id: StartCause['id'], title: string, fault: PairFault): Promise<StartCause> =>
    report(id, title, await examinePair(member, flag, fault));
  if (!settings.get(flag) || !settings.get(keyFlag)) {
    return isComplete
      ? report('certificate-file', `--${flag} and --${keyFlag} need each other`, { kind: 'half-pair' })
      : undefined;
  }
  const [file, keyFile] = await Promise.all([readTlsFile(member, flag), readTlsFile(member, keyFlag)]);
  if (isResult(file)) {
    return file;
  }
  const chain = parseChain(file.blocks);
  const [leaf] = chain;
  if (leaf === undefined) {
    return reportUnusable('certificate-file', `${file.path} holds no certificate`, {
      kind: 'no-certificate',
    });
  }
  if (isResult(keyFile)) {
    // A user who may not read the key can still judge the certificate.
    return typeof keyFile === 'string' ? { flag, path: file.path, leaf, chain, unchecked: keyFile } : keyFile;
  }
  const key = parseKey(keyFile.blocks);
  if (key === undefined) {
    return reportUnusable('certificate-file', `${keyFile.path} holds no usable key`, { kind: 'no-key' });
  }
  if (leaf.checkPrivateKey(key)) {
    return { flag, path: file.path, leaf, chain };
  }
  const matching = await findMatchingKey(member.host, leaf, [keyFile.path, file.path]);
  return reportUnusable('key-mismatch', `${keyFile.path} is not the key of its certificate`, {
    kind: 'other-key',
    keyPath: keyFile.path,
    matching,
  });
}

async function readAuthorities(member: Member, flag: string): Promise<Authorities | Result> {
  const file = await readTlsFile(member, flag);
  if (isResult(file)) {
    return file;
  }
  const certificates = parseChain(file.blocks);
  // etcd refuses a CA file with any other block.
  return certificates.length < file.blocks.length
    ? configurationCause('certificate-file', {
        title: `${file.path} holds more than certificates`,
        path: file.path,
        flags: [flag],
        evidence: [describeSetting(member.sources, flag), 'one of its PEM blocks is a key, or is damaged'],
        details: { kind: 'mixed-ca' },
      })
    : { path: file.path, certificates };
}

interface TlsFile {
  /** On the host. */
  readonly path: string;
  readonly blocks: readonly string[];
}

/** Reads the file of a TLS setting as etcd does, or says why etcd could not. */
async function readTlsFile(member: Member, flag: string): Promise<TlsFile | Result> {
  const { host, settings, hostPath, sources, view, launch } = member;
  const inside = settings.get(flag) ?? '';
  const path = hostPath(inside);
  const report = (title: string, detail: Facts, details: ConfigurationDetails) =>
    configurationCause('certificate-file', {
      title,
      path,
      flags: [flag],
      evidence: listFacts(describeSetting(sources, flag), detail),
      details,
    });
  const volume = findVolume(member, inside);
  if (
    !path.startsWith('/') ||
    (volume !== undefined && volume.outside === undefined) ||
    // The path of a container's file is known only if a volume has it.
    (launch?.image !== undefined &&
      member.etcd.installation.kind !== 'container' &&
      inside.startsWith('/etc/ssl/certs/'))
  ) {
    return `--${flag}: ${inside} is not known to be a file of the host`;
  }
  if (lacksVolume(member, inside) || (await isLinkedOutOfVolumes(member, inside))) {
    return report(
      `${inside} is not mounted into the pod`,
      'no volumeMount has that file, or the target of its link',
      { kind: 'file-outside-volumes' },
    );
  }
  const user = await findEtcdUser(member);
  const denial = typeof user === 'object' ? await findDenial(member, user, path, read) : undefined;
  if (typeof user === 'object' && denial !== undefined) {
    return report(
      `${user.name} may not read ${path}`,
      [await describeDenial(member, denial), describeUser(member, user)],
      { kind: 'denied-tls-file', user: user.name, path, parent: denial.isParent ? denial.path : undefined },
    );
  }
  try {
    return { path, blocks: listBlocks(await host.read(path)) };
  } catch (error) {
    if (!view.hasAllFiles || !['ENOENT', 'ENOTDIR', 'EISDIR', 'ELOOP'].includes(errorCode(error) ?? '')) {
      return `--${flag}: ${path} cannot be read (${errorCode(error) ?? errorMessage(error)})`;
    }
    const title = `${path} ${errorCode(error) === 'EISDIR' ? 'is not a file' : 'does not exist'}`;
    return report(title, '', await examinePair(member, flag, { kind: 'missing-tls-file' }));
  }
}

/** A container resolves a link among its own files. */
async function isLinkedOutOfVolumes(member: Member, inside: string): Promise<boolean> {
  const outside = findVolume(member, inside)?.outside;
  if (outside === undefined) {
    return false;
  }
  const target = await resolveLinks(member.host, member.hostPath(inside));
  const volumes = (member.launch?.mounts ?? []).map((mount) => mount.outside);
  const tops = await resolvePaths(member, volumes);
  return !tops.some((top) => isWithin(target, top)) && lacksVolume(member, target);
}
