/** The operator's account without root, and a stand-in for sudo. */

import type { Host } from '../hosts/host.js';

const [name, id, home] = ['oncall', 1500, '/home/oncall'];

/** A copy of setpriv with the setuid bit. It exists only in the host's own file system. */
const becomeRoot = '/usr/local/become-root';

/** Like sudo, it drops the caller's variables, and takes assignments before the command. */
const sudo = `#!/bin/bash
exec ${becomeRoot} --reuid=0 --regid=0 --clear-groups env --ignore-environment PATH="$PATH" TERM="$TERM" LANG="$LANG" \\
  HOME=/root USER=root SUDO_USER="$USER" SUDO_UID=$UID SUDO_GID=$UID SUDO_COMMAND="$*" "$@"
`;

export async function addUser(host: Host): Promise<void> {
  host.write('/usr/local/bin/sudo', sudo, 0o755);
  await host.run(`echo '${name}:x:${id}:${id}::${home}:/bin/bash' >>/etc/passwd; echo '${name}:x:${id}:' >>/etc/group
    install -d -o ${id} -g ${id} ${home}; chmod 700 /root; install -g ${id} -m 4750 /usr/bin/setpriv ${becomeRoot}`);
  // Outside of the PATH that every sudo has, the program would print its full path.
  await host.run('mv /usr/local/bin/etcdscope /usr/bin');
}

/** Runs the program that follows as the user, in the user's home. */
export const asUser: readonly string[] = [
  ...['setpriv', `--reuid=${id}`, `--regid=${id}`, '--clear-groups'],
  ...['env', `--chdir=${home}`, `HOME=${home}`, `USER=${name}`],
];
