#!/usr/bin/env node
import './check-node.js';
import './wake-thread-pool.js';
import { argv } from './arguments.js';
import { loadPart } from './parts.js';

const entry = argv[0] === 'ctl' || argv[0] === 'utl' ? 'drop-in.mjs' : 'cli.mjs';
const { main } = loadPart('cli', entry) as typeof import('./cli.js') | typeof import('./drop-in.js');
// All output is written by then, so an open handle must not delay the exit.
void main(argv).then((exitCode) => process.exit(exitCode));
