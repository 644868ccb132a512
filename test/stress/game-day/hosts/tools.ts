/** `systemctl`, `journalctl` and `crictl` on a host are one script, which passes its arguments to the host's supervisor. */

import { once } from 'node:events';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import type { Host } from './host.js';
import { gameAddress } from './network.js';
import type { Supervisor } from './supervisor.js';

export async function installTools(
  host: Host,
  supervisor: Supervisor,
  tools: readonly string[],
): Promise<void> {
  const server = createServer((socket) => {
    // The operator may kill the script. As with systemd, the job continues.
    socket.on('error', () => undefined);
    const lines = createInterface({ input: socket }).on('error', () => undefined);
    lines.once('line', async (line) => {
      const [tool = '', ...args] = line.split('\t');
      const unknown = { code: 1, output: `${tool}: the game day has no stand-in for "${args.join(' ')}"\n` };
      const { code, output } = (await supervisor.runTool(tool, args)) ?? unknown;
      socket.end(`${code}\n${output}`);
    });
  }).listen(0, gameAddress);
  await once(server, 'listening');
  const address = server.address();
  const script = `#!/bin/bash
if ((EUID != 0)) && [[ ! "\${0##*/} $1" =~ ^systemctl\\ (status|is-|show|cat) ]]; then
  echo "\${0##*/}: Permission denied" >&2
  exit 1
fi
exec 3<>/dev/tcp/${gameAddress}/${typeof address === 'object' ? address?.port : address}
IFS=$'\\t'
set -- "\${0##*/}" "$@"
echo "$*" >&3
read -r code <&3
cat <&3
exit "$code"
`;
  for (const tool of tools) {
    host.write(`/usr/bin/${tool}`, script, 0o755);
  }
}
