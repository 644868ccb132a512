/** Decides `typeable`. A command may fail for the state of the cluster, but not for its flags or rights. */

import type { Outcome } from '../operator/typist.js';

const usageExitCode = 64;
/** A repeated removal has that exit code too, although only the member list has changed. */
const removedMember = /no member is called "[\da-f]+"/u;

const missingLogin = /requires a login, give|no password for user|user name is empty/u;
/** Only a program's own error counts, because a diagnosis may quote such words from etcd's log. */
const refusal =
  /^[\w-]+: .*(?:unknown (?:shorthand )?flag|is shadowed by|no context|permission denied|not permitted|superuser|with sudo|as root)/iu;

/** Returns the line that refuses a command. */
export function findRefusal({ code = 0, output }: Outcome): string | undefined {
  const lines = code === 0 ? [] : output.trim().split('\n');
  return code === usageExitCode && !removedMember.test(output)
    ? lines.at(-1)
    : lines.find((line) => missingLogin.test(line) || refusal.test(line));
}
