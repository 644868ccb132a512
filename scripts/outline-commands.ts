/** Prints the data that the build gives to the shell completion. */

import { outlineCommands } from '../source/commands/program/completion/outlines.js';
import { loadCommands } from '../source/commands/registry.js';

process.stdout.write(JSON.stringify(await outlineCommands(await loadCommands())));
