/** Says what follows from the files that etcd has not loaded. etcd reads its settings and its trusted CAs only at the start. */

import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { findLocal } from '../host/own-member.js';
import { type BrokenPath, listBrokenPaths } from '../peers/broken-paths.js';
import type { CertificateRefusal } from '../peers/evidence.js';
import { findPeerRow } from '../peers/responses.js';
import type { ChangedFile, ChangedFiles, EditedSetting } from './changed-files.js';
import type { CertificateRole } from './details.js';

/** Undefined if the process was not seen. */
export const findChangedFiles = (evidence: ClusterEvidence): ChangedFiles | undefined =>
  findValue(findLocal(evidence)?.checks?.changedFiles);

export const authorityFlags = { server: 'trusted-ca-file', peer: 'peer-trusted-ca-file' } as const;

export const findEdit = (changed: ChangedFiles | undefined, flag: string): EditedSetting | undefined =>
  changed?.edited.find((each) => each.flag === flag);

/** Returns the file whose change can have given a port other CAs: the CA file, or the settings that name it. */
export function findUnloadedAuthority(
  changed: Pick<ChangedFiles, 'settings' | 'edited' | 'authorities'>,
  role: CertificateRole,
): ChangedFile | undefined {
  const { settings, edited, authorities } = changed;
  const mayBeRenamed = edited.length === 0 || edited.some(({ flag }) => flag === authorityFlags[role]);
  return authorities[role] ?? (mayBeRenamed ? settings[0] : undefined);
}

const refusesAuthority = (refusal: CertificateRefusal | undefined): boolean =>
  refusal?.by === 'this-host' && refusal.reason === 'authority';

/** Lists the paths on which etcd logs that it does not know a peer's CA, although its changed files accept that peer. */
export function listPathsOfOldAuthority(evidence: ClusterEvidence): readonly BrokenPath[] {
  const changed = findChangedFiles(evidence);
  if (changed === undefined || findUnloadedAuthority(changed, 'peer') === undefined) {
    return [];
  }
  return listBrokenPaths(evidence).filter(({ member }) => {
    const { response, dialError, rejected } = findPeerRow(evidence, member) ?? {};
    const isAccepted =
      response?.kind === 'member' || (response?.kind === 'tls-fails' && response.refusal.by === 'peer');
    return isAccepted && [dialError?.refusal, rejected?.refusal].some(refusesAuthority);
  });
}

/** True if the files may have a client URL that the process does not serve yet. The connection comes from those files. */
export function hasNewClientUrls(evidence: ClusterEvidence): boolean {
  const changed = findChangedFiles(evidence);
  return changed?.edited.length === 0
    ? changed.settings.length > 0
    : findEdit(changed, 'listen-client-urls') !== undefined;
}
