/** Finds out whether the operator has corrected a file since etcd or systemd failed to use it. */

import { posix } from 'node:path';
import { statFile } from '../../../host/host-files.js';
import { isOfCertificate, type StartCause } from '../../evidence/start/cause.js';
import type { Member } from '../configuration/member.js';

/** Some logs have whole seconds. */
export const clockSlackMs = 2_000;

/**
 * Says what has changed, such as `/var/lib/etcd exists now`. A file that merely looks right proves nothing, because a
 * sandbox, a container or SELinux can hide it from etcd.
 */
export async function describeFileChange(member: Member, cause: StartCause): Promise<string | undefined> {
  const { line = '', atMs = Infinity } = cause.witness ?? {};
  const wasMissing = /no such file or directory/iu.test(line);
  for (const path of listFiles(member, cause, line)) {
    const changedAtMs = (await statFile(member.host, path).catch(() => undefined))?.ctimeMs;
    if (changedAtMs === undefined || changedAtMs > member.nowMs + clockSlackMs) {
      continue;
    }
    // A mount brings a directory back with its old times.
    if (wasMissing && (changedAtMs > atMs || line.includes('at step CHDIR'))) {
      return `${path} exists now`;
    }
    if (changedAtMs > atMs + clockSlackMs) {
      return `${path} has changed since`;
    }
  }
  return undefined;
}

/** Lists the paths of the host that a line is about. systemd names the program, whichever step has failed. */
function listFiles(
  { launch, settings, hostPath }: Member,
  cause: StartCause,
  line: string,
): readonly string[] {
  const [, step, program = ''] = /Failed at step (\w+) spawning (\S+):/u.exec(line) ?? [];
  if (step !== undefined) {
    const byStep: Readonly<Record<string, string | undefined>> = {
      CHDIR: launch?.workingDirectory,
      EXEC: program,
      USER: '/etc/passwd',
      GROUP: '/etc/group',
    };
    return [byStep[step] ?? []].flat();
  }
  if (cause.id === 'unit-environment') {
    return launch?.missingFiles.length === 0 ? launch.files : [];
  }
  const named = findNamedPath(line);
  if (named !== undefined) {
    // etcd may have failed to create the file.
    const paths = line.includes('permission denied') ? [named, posix.dirname(named)] : [named];
    return paths.map((path) => hostPath(path));
  }
  return [...settings].flatMap(([flag, path]) =>
    isOfCertificate(cause) && flag.endsWith('-file') && path !== '' ? hostPath(path) : [],
  );
}

/** Finds the path in an error of Go, such as `open /etc/etcd/ca.crt: permission denied`. */
export const findNamedPath = (line: string): string | undefined =>
  /\b(?:open|mkdir|write|stat) (\/[^\s:]*): /u.exec(line)?.[1];
