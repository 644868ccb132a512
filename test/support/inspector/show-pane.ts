import type { Screen } from './harness.js';

/** Shows one pane alone, by its number key, so that its frames do not depend on other panes. */
export async function showPane(screen: Screen, key: string): Promise<void> {
  await screen.press(key);
  const hasNeighbours = (screen.lines[0]?.length ?? 0) > 80;
  if (hasNeighbours) {
    await screen.press('z');
  }
}
