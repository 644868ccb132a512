/**
 * `npm run bench [-- NAME...]` runs each benchmark in turns with a peer on this machine, and prints the
 * ratio. Absolute numbers depend on the machine and its load, so compare the ratios.
 */
import type { Bench, BenchRow } from './bench.js';
import { catchUp } from './catch-up.js';
import { clusterFailover } from './cluster-failover.js';
import { clusterPuts, clusterReads } from './cluster-load.js';
import { clusterNewMember } from './cluster-new-member.js';
import { coldStart } from './cold-start.js';
import { ctlGet } from './ctl-get.js';
import { decoder } from './decoder.js';
import { du } from './du.js';
import { durablePuts } from './durable-puts.js';
import { graphs } from './graphs.js';
import { history } from './history.js';
import { idle } from './idle.js';
import { jobs } from './jobs/jobs.js';
import { k9s } from './k9s.js';
import { keyToScreen } from './key-to-screen.js';
import { kubeEncrypted } from './kube-encrypted.js';
import { kubeGet } from './kube-get.js';
import { logins } from './logins.js';
import { countPrefix, memoryOfKeys, startWithKeys } from './million-keys.js';
import { openAfterDeletion } from './open-after-deletion.js';
import { openLargeFile } from './open-file.js';
import { podTail } from './pod-tail.js';
import { manyKeyRanges, oneKeyRanges } from './ranges.js';
import { readAll } from './read-all.js';
import { repair } from './repair.js';
import { rescue } from './rescue.js';
import { restore } from './restore.js';
import { s3 } from './s3.js';
import { slowLink } from './slow-link.js';
import { treeLive } from './tree-live.js';
import { treeMemory } from './tree-memory.js';
import { treeOpenNode, treeOpenPlain, treeOpenRegistry } from './tree-open.js';
import { triage } from './triage.js';
import { valueBig } from './value-big.js';
import { verdict } from './verdict.js';
import { watchAbsorb } from './watch-absorb.js';
import { watchEvents } from './watch-events.js';

const inspector: readonly Bench[] = [
  coldStart,
  ctlGet,
  verdict,
  triage,
  decoder,
  idle,
  k9s,
  slowLink,
  graphs,
  keyToScreen,
  treeOpenRegistry,
  treeOpenPlain,
  treeOpenNode,
  treeLive,
  treeMemory,
  watchAbsorb,
  valueBig,
  du,
  readAll,
  kubeGet,
  podTail,
  kubeEncrypted,
  history,
  openAfterDeletion,
  jobs,
];
const server: readonly Bench[] = [
  durablePuts,
  oneKeyRanges,
  manyKeyRanges,
  watchEvents,
  catchUp,
  logins,
  countPrefix,
  memoryOfKeys,
  startWithKeys,
  restore,
  s3,
  rescue,
  repair,
  openLargeFile,
  clusterPuts,
  clusterReads,
  clusterFailover,
  clusterNewMember,
];

const benches = [...inspector, ...server];

const formatValue = (value: number, unit: string): string => {
  const digits = value >= 100 ? 0 : value >= 10 ? 1 : 2;
  return `${value.toLocaleString('en', { maximumFractionDigits: digits })} ${unit}`;
};

function formatRow(row: BenchRow): string {
  const { what, ours, peer, peerName, unit, note } = row;
  // There is no ratio to a peer with the value 0.
  const ratio = peer === 0 ? `against ${peerName}` : `${(ours / peer).toFixed(2)} × ${peerName}`;
  const cells = [
    what.padEnd(44),
    formatValue(ours, unit).padStart(14),
    formatValue(peer, unit).padStart(14),
    ratio.padStart(24),
  ];
  return `${cells.join('  ')}  (${describeVerdict(row)})${note === undefined ? '' : `  ${note}`}`;
}

function describeVerdict({ ours, peer, unit, better, goal, limit }: BenchRow): string {
  if (limit !== undefined) {
    const isReached = better === 'more' ? ours >= limit : ours <= limit;
    return `${isReached ? 'reached' : 'SHORT'}: must ${limit} ${unit}, ${better} is better`;
  }
  if (goal === undefined) {
    return `${better} is better`;
  }
  const { must, aim } = goal;
  const ratio = ours / peer;
  const reaches = (bound: number): boolean => (better === 'more' ? ratio >= bound : ratio <= bound);
  if (must === undefined) {
    return `aim ${reaches(aim) ? 'reached' : 'missed'}: ${aim} ×, ${better} is better`;
  }
  const verdict = reaches(aim) ? 'aim reached' : reaches(must) ? 'reached' : 'SHORT';
  return `${verdict}: must ${must} ×, aim ${aim} ×, ${better} is better`;
}

const asked = process.argv.slice(2);
const unknown = asked.filter((name) => !benches.some((bench) => bench.name === name));
if (unknown.length > 0) {
  process.stderr.write(
    `bench: unknown benchmark ${unknown.join(', ')}. Choose from ${benches.map(({ name }) => name).join(', ')}\n`,
  );
  process.exit(64);
}
for (const bench of benches.filter(({ name }) => asked.length === 0 || asked.includes(name))) {
  process.stdout.write(`\n${bench.name}: ${bench.summary}\n`);
  process.stdout.write(`${''.padEnd(44)}  ${'etcdscope'.padStart(14)}  ${'peer'.padStart(14)}\n`);
  try {
    await bench.run((row) => process.stdout.write(`${formatRow(row)}\n`));
  } catch (error) {
    process.stdout.write(`not run: ${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = 1;
  }
}
for (const bench of benches) {
  await bench.release?.();
}
process.exit();
