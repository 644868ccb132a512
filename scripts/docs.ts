/**
 * Writes the parts of `docs/` that are generated from the program's own data: the index of commands,
 * the JSON fields, the findings and the causes of a failed start.
 *
 *   npm run docs
 */
import { writeFileSync } from 'node:fs';
import { readPages } from './docs/pages.js';

for (const { file, text, current } of await readPages()) {
  if (text === current) {
    continue;
  }
  writeFileSync(file, current);
  process.stdout.write(`${file}\n`);
}
