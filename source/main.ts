#!/usr/bin/env node
import './check-node.js';
import { loadPart } from './parts.js';

const { main } = loadPart('cli', 'cli.mjs') as typeof import('./cli.js');
// A link named etcdctl or etcdutl runs `etcdscope ctl` or `etcdscope utl`.
const dropIn = /(?:^|\/)etcd(ctl|utl)$/.exec(process.argv[1] ?? '')?.slice(1) ?? [];
// All output is written by then, so an open handle must not delay the exit.
void main([...dropIn, ...process.argv.slice(2)]).then((exitCode) => process.exit(exitCode));
