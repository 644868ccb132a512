#!/usr/bin/env node
import './check-node.js';
import './wake-thread-pool.js';
import { loadPart } from './parts.js';

// A link named etcdctl or etcdutl runs `etcdscope ctl` or `etcdscope utl`.
const linked = /(?:^|\/)etcd(ctl|utl)$/.exec(process.argv[1] ?? '')?.slice(1) ?? [];
const argv = [...linked, ...process.argv.slice(2)];
const entry = argv[0] === 'ctl' || argv[0] === 'utl' ? 'drop-in.mjs' : 'cli.mjs';
const { main } = loadPart('cli', entry) as typeof import('./cli.js') | typeof import('./drop-in.js');
// All output is written by then, so an open handle must not delay the exit.
void main(argv).then((exitCode) => process.exit(exitCode));
