/** Reads the files of etcd's TLS settings as etcd does, and says why it could not. */

import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { errorMessage } from '../../../../../node-core/shared/error-message.js';
import { listBlocks } from '../../../../host/credentials/go-pem.js';
import { isWithin, resolveLinks } from '../../../../host/resolve-links.js';
import { describeSetting } from '../../../../host/setting-sources.js';
import type { ConfigurationDetails } from '../../../evidence/configuration/details.js';
import { type Facts, listFacts } from '../../../evidence/facts.js';
import { describeDenial, describeUser, findDenial, findEtcdUser, read } from '../files/permissions.js';
import { findVolume, lacksVolume, resolvePaths } from '../files/volumes.js';
import type { Member } from '../member.js';
import { configurationCause, type Result } from '../result.js';
import { examinePair } from './renewal.js';

export interface TlsFile {
  /** On the host. */
  readonly path: string;
  readonly blocks: readonly string[];
}

export async function readTlsFile(member: Member, flag: string): Promise<TlsFile | Result> {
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
    (launch?.image !== undefined && inside.startsWith('/etc/ssl/certs/'))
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
      { kind: 'denied-tls-file', user: user.name, parent: denial.isParent ? denial.path : undefined },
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
