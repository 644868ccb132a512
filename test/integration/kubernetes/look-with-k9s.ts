import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { kubernetesBinary } from '../../support/kubernetes/api-server.js';
import { openCommand, type Terminal } from '../../support/program/terminal.js';

/** Without the first setting k9s asks GitHub for its newest release. */
const settings = 'k9s: {skipLatestRevCheck: true, ui: {logoless: true, splashless: true}}\n';

/** Opens k9s on the pods of a namespace. Its settings and logs are below `home`. */
export async function openK9s(
  test: TestContext,
  { kubeconfig, home }: { readonly kubeconfig: string; readonly home: string },
  namespace: string,
): Promise<Terminal> {
  const directory = join(home, 'k9s');
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, 'config.yaml'), settings);
  const env = { HOME: home, KUBECONFIG: kubeconfig, K9S_CONFIG_DIR: directory };
  const k9s = openCommand(kubernetesBinary('k9s'), ['-n', namespace, '-c', 'pods'], {
    env,
    columns: 160,
    rows: 40,
  });
  test.after(async () => {
    k9s.kill('SIGKILL');
    await k9s.exited;
  });
  return k9s;
}
