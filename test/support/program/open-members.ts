import { openShell, type Shell } from './shell.js';

/** Opens the inspector on a cluster of its own, with the Members pane in front. */
export async function openMembers(
  t: Parameters<typeof openShell>[0],
  flags: readonly string[] = [],
  env: Readonly<Record<string, string>> = {},
): Promise<Shell> {
  const shell = await openShell(t, ['local', '--members', '3', ...flags], { env });
  await shell.see(/● (?:healthy|etcd)/u);
  shell.type('4');
  await shell.see('3 of 3 members responding');
  return shell;
}
