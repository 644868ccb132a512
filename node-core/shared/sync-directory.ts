import { open } from 'node:fs/promises';

/** Windows cannot open directories. Its file systems keep names in a journal. */
export async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') {
    return;
  }
  const handle = await open(path, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
