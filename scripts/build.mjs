/**
 * Builds dist/, which contains the whole program.
 *
 *   node scripts/build.mjs [--portable | ENTRY OUTFILE]
 *
 * With --portable, the bundled server in dist/ also runs on other platforms. That build may need the npm registry.
 * With ENTRY and OUTFILE, it builds another program with the same settings, for comparison in benchmarks.
 */

import { buildFile, buildProgram } from './build/program.mjs';

const [entry, outfile] = process.argv.slice(2);
const isPortable = entry === '--portable';
await (entry === undefined || isPortable ? buildProgram({ isPortable }) : buildFile(entry, outfile));
