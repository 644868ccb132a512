import { join } from 'node:path';

/**
 * The directory for what the program remembers: below `$XDG_STATE_HOME`, or `~/.local/state` when that is not set or
 * relative, as the XDG Base Directory Specification says.
 */
export function stateDirectory(
  environment: Readonly<Record<string, string | undefined>>,
  home: string,
): string {
  const state = environment['XDG_STATE_HOME'];
  const base = state?.startsWith('/') === true ? state : join(home, '.local', 'state');
  return join(base, 'etcdscope');
}
