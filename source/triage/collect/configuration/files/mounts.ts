/** Finds data that is not mounted, or mounted read-only: on the host, or into the pod. */

import { maskQuote } from '../../../../base/credentials/mask-text.js';
import { findAbsentMounts } from '../../../../host/absent-mounts.js';
import { findMountOf, listMounts, type Mount, type PlannedMount } from '../../../../host/mount-tables.js';
import { describeSetting, locateWord } from '../../../../host/setting-sources.js';
import { createMountCause, describeAbsentMounts } from '../../../evidence/disk/mounts.js';
import { formatFacts } from '../../../evidence/facts.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import {
  configurationCause,
  findVolume,
  hasName,
  hostCause,
  lacksVolume,
  type Member,
  type Result,
  resolvePaths,
} from '../member.js';

export async function checkMounts(member: Member): Promise<readonly Result[]> {
  const { dataDirectory, walDirectory } = member.etcd;
  if (dataDirectory === undefined) {
    return ["mounts and owner of the data: this host's files name no data directory"];
  }
  const directories = await resolvePaths(member, [dataDirectory, walDirectory]);
  const mounts = await listMounts(member.view);
  const absent = await findAbsentMounts(member.host, member.etcd);
  return [
    ...(absent.length > 0 ? [await reportAbsent(member, absent)] : findReadOnly(directories, mounts)),
    ...checkVolumes(member),
  ];
}

/** A WAL on a disk of its own is still there when the disk of the database is not. */
async function describeLack({ hasWal, host, etcd }: Member): Promise<string | undefined> {
  if (hasWal === false) {
    return `${etcd.walDirectory ?? etcd.dataDirectory} has no WAL`;
  }
  const hasDatabase = await hasName(host, etcd.dataDirectory ?? '', /^member$/u);
  return hasDatabase === false ? `${etcd.dataDirectory} has no database` : undefined;
}

async function reportAbsent(member: Member, absent: readonly PlannedMount[]): Promise<Result> {
  const lack = await describeLack(member);
  // The line may be obsolete, or etcd has begun a new member on the disk below. Only the cluster shows which.
  return lack === undefined
    ? `whether ${member.etcd.dataDirectory} has the member's own data: ${formatFacts(describeAbsentMounts(absent))}`
    : createMountCause(absent, lack);
}

function findReadOnly(directories: readonly string[], mounts: readonly Mount[]): readonly StartCause[] {
  const holding = directories.map((directory) => findMountOf(directory, mounts));
  return [...new Set(holding)].flatMap((mount) =>
    mount?.isReadOnly
      ? hostCause('read-only-directory', {
          title: 'the file system of its data is read-only',
          evidence: `${maskQuote(mount.device)} is mounted read-only on ${mount.point}`,
          details: { kind: 'read-only-mount', point: mount.point },
        })
      : [],
  );
}

export function checkVolumes(member: Member): readonly StartCause[] {
  const { settings, sources, hasWal, isLiteral } = member;
  return ['data-dir', 'wal-dir'].flatMap((flag) => {
    const path = isLiteral ? settings.get(flag) : undefined;
    if (path !== undefined && findVolume(member, path)?.isReadOnly) {
      return configurationCause('read-only-directory', {
        title: 'the pod mounts its data read-only',
        evidence: `the volume for ${path} in ${locateWord(sources, 'volumeMounts')} has readOnly`,
        details: { kind: 'read-only-volume' },
      });
    }
    if (path === undefined || !lacksVolume(member, path)) {
      return [];
    }
    if (hasWal !== true && member.isServing === true) {
      return configurationCause('missing-volume', {
        title: 'it keeps its data inside its container',
        evidence: `${describeSetting(sources, flag)} is ${path}, which is in no volumeMount`,
        details: { kind: 'data-in-container', flag, path },
      });
    }
    return hasWal === true
      ? configurationCause('missing-volume', {
          title: 'its data is not mounted into the pod',
          evidence: `${describeSetting(sources, flag)} is ${path}, which has data on the host, but is in no volumeMount`,
          details: { kind: 'data-outside-volumes', flag, path },
        })
      : [];
  });
}
