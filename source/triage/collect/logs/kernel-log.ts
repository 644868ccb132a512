/** Finds the kernel's lines about etcd and its disk. */

import { readlink } from 'node:fs/promises';
import { posix } from 'node:path';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import type { HostFiles } from '../../../host/host-files.js';
import { readHostView } from '../../../host/host-view.js';
import { parseEntry } from '../../../host/logs/entry.js';
import { readKernelJournal } from '../../../host/logs/journal.js';
import type { Run } from '../../../host/logs/runs.js';
import { findMountOf, listMounts } from '../../../host/mount-tables.js';
import { resolveLinks } from '../../../host/resolve-links.js';
import { findUnitSetting } from '../../../host/systemd/find-setting.js';
import { kernelMessages } from '../../causes/host.js';
import { citeLine, listFacts } from '../../evidence/facts.js';
import { findCause, type StartCause } from '../../evidence/start/cause.js';

const slackMs = 2_000;

/**
 * Finds the OOM kill that has ended one of the candidates. The host may run other etcds, so the kill must follow the
 * last line of the run, and precede the next start.
 * @param candidates the runs that ended without a fatal line or a stop
 * @param sinceMs if etcd's log has no runs at all, any kill after this time counts
 */
export async function findOomKill(
  { host, etcd, runs }: { readonly host: HostFiles; readonly etcd: HostEtcd; readonly runs: readonly Run[] },
  candidates: readonly Run[],
  sinceMs: number,
  timeoutMs: number,
): Promise<{ readonly cause: StartCause | undefined; readonly problem: string | undefined }> {
  const { parts, problem } = await readKernelJournal(host, timeoutMs);
  const name = distributionOf(etcd.installation).processName ?? / \(etcd\)/u;
  const hasEndedRun = (atMs: number): boolean =>
    runs.length === 0
      ? atMs > sinceMs
      : candidates.some((run) => {
          const nextMs = runs[runs.indexOf(run) + 1]?.startMs ?? Number.POSITIVE_INFINITY;
          return atMs >= (run.endMs ?? sinceMs) - slackMs && atMs <= nextMs + slackMs;
        });
  const ofKernel = parts.flatMap(({ source, lines }) =>
    lines
      .filter(({ text, atMs = 0 }) => name.test(text) && hasEndedRun(atMs))
      // The other figures of the line would fill the screen.
      .map((line) => ({ ...line, text: line.text.replace(/, file-rss:.*/u, '') }))
      .map((line) => ({ source, entry: parseEntry(line) })),
  );
  const ofSystemd = candidates.flatMap(({ source, entries }) =>
    entries.filter(({ kind }) => kind === 'systemd').map((entry) => ({ source, entry })),
  );
  const cause = [...ofSystemd, ...ofKernel]
    .flatMap(({ source, entry }) => findCause(kernelMessages, source, entry) ?? [])
    .at(-1);
  const limit = cause && (await findMemoryLimit(host, etcd));
  return {
    cause: limit ? { ...cause, evidence: listFacts(cause.evidence, `its limit is ${limit}`) } : cause,
    problem,
  };
}

/** Returns a text such as `MemoryMax=1G in FILE`. */
export async function findMemoryLimit(host: HostFiles, etcd: HostEtcd): Promise<string | undefined> {
  const { unit } = supervisorOf(etcd);
  const limit = unit && (await findUnitSetting(host, `${unit}.service`, ['MemoryMax', 'MemoryLimit']));
  return limit && safeText(limit);
}

/** After these lines, ext4, XFS and btrfs accept no write until they are mounted again. */
const abortPattern =
  /Aborting journal|aborted journal|Journal has aborted|Remounting filesystem read-only|Shutting down filesystem|has been shut down|forced readonly/u;
const mountPattern = /mounted filesystem|Mounting V\d Filesystem|first mount of filesystem/u;

/**
 * Finds out whether the kernel has given up the file system of the member's data. ext4 may then still be listed as
 * writable, and a remount does not help.
 */
export async function findAbortedFileSystem(
  host: HostFiles,
  { dataDirectory, walDirectory }: HostEtcd,
): Promise<Pick<StartCause, 'title' | 'evidence' | 'details'> | undefined> {
  const mounts = await listMounts(await readHostView(host, dataDirectory));
  const { parts } = await readKernelJournal(host, 1_500);
  const lines = parts.flatMap(({ source, lines }) => lines.map((line) => ({ source, line })));
  for (const directory of [dataDirectory ?? [], walDirectory ?? []].flat()) {
    const mount = findMountOf(await resolveLinks(host, directory), mounts);
    if (mount === undefined) {
      continue;
    }
    const { point, device, number } = mount;
    // The kernel calls /dev/mapper/data dm-0.
    const link = await readlink(`${await host.actualPath('/sys/dev/block')}/${number}`).catch(() => device);
    const name = posix.basename(link);
    // A journal has the name of its device and its inode, such as dm-0-8.
    const ofDevice = lines.filter(({ line }) =>
      line.text.split(/[\s(),:.]+/u).some((word) => word === name || word === `${name}-8`),
    );
    const abort = ofDevice
      .slice(ofDevice.findLastIndex(({ line }) => mountPattern.test(line.text)) + 1)
      .find(({ line }) => abortPattern.test(line.text));
    if (abort !== undefined) {
      return {
        title: 'the kernel has stopped its file system after an error',
        evidence: citeLine(abort.source, parseEntry(abort.line)),
        details: { kind: 'aborted-file-system', point, device },
      };
    }
  }
  return undefined;
}
