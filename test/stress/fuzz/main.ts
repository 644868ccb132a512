import { campaignOptions } from '../../support/campaign-options.js';
import { findEtcd } from '../../support/etcd/etcd-binaries.js';
import { startNodeCore, startSubject } from '../../support/wire/subjects.js';
import { WireClient } from '../../support/wire/wire-client.js';
import { fuzzMessages } from './fuzz-messages.js';
import { fuzzFrames } from './fuzz-rounds.js';

const asked = campaignOptions({
  command: 'npm run fuzz --',
  summary:
    'Sends hostile HTTP/2 frames and invalid messages to a node-core process. etcd 3.6 gets the same messages.\n' +
    'node-core must keep running, answer normal clients, and refuse messages with the same status codes as etcd.',
  counts: {
    rounds: { what: 'number of rounds with frames, and of rounds with messages', defaultValue: 100 },
    seed: { what: 'seed of the frames and messages', defaultValue: undefined },
  },
  examples: ['--rounds 1000', '--rounds 1 --seed 4711'],
});
// Exits normally on a signal, so that the servers end, too.
process.once('SIGTERM', () => process.exit(1));
process.once('SIGINT', () => process.exit(1));

const options = {
  rounds: asked.count('rounds'),
  seed: asked.count('seed'),
  onRound: (round: number) => {
    if (round % 100 === 0) {
      process.stdout.write(`${round} rounds\n`);
    }
  },
};
process.stdout.write(`${options.rounds} rounds from --seed ${options.seed}\n`);
const member = await startNodeCore();
try {
  await fuzzFrames(member, options);
  process.stdout.write('frames: the server kept running and answered all other clients\n');
  process.exitCode = findEtcd('3.6') === undefined ? 0 : await compareMessages();
} finally {
  await member.stop();
}

async function compareMessages(): Promise<number> {
  const etcd = await startSubject('3.6', []);
  const [ours, theirs] = [new WireClient(member.address), new WireClient(etcd.address)];
  try {
    const differences = await fuzzMessages(ours, theirs, options);
    process.stdout.write(differences.map((line) => `${line}\n`).join(''));
    process.stdout.write(`messages: ${differences.length} differences\n`);
    return differences.length === 0 ? 0 : 1;
  } finally {
    ours.close();
    theirs.close();
    await etcd.stop();
  }
}
