import { randomBytes } from 'node:crypto';
import { campaignOptions } from '../../../test/support/campaign-options.js';
import { readProjectFile, root } from '../files.js';
import { runAsTest, runTests } from '../process.js';
import { formatMinutes, TestSummary } from '../summary.mjs';
import { type Entry, listEntries } from './entries.js';
import { listEditedFiles, resolveCommit } from './history.js';
import { runQueue } from './run-queue.js';

const command = 'npm run test:queue --';
const options = campaignOptions({
  command,
  summary:
    "Runs a commit's share of the long tests, game-day seeds, hazard cells and real-host repairs, as CI does.",
  counts: {
    seconds: { what: 'start no entry after this time, apart from the minimum share', defaultValue: 86_400 },
    count: { what: 'run only the first N entries; 0 is all', defaultValue: 0 },
  },
  texts: { commit: 'the commit that chooses the order and the seeds, in place of HEAD' },
  switches: { list: 'only print the command of each entry, in their order' },
  examples: ['--list', '--seconds 600', '--commit a45f4baf --count 40'],
});

/** A copy without git gets a random choice, which `--commit` repeats. */
const revision = options.text('commit');
const commit = resolveCommit(revision ?? 'HEAD') ?? revision ?? randomBytes(20).toString('hex');
const queue = listEntries({ commit, editedFiles: listEditedFiles(commit) });
const chosen = queue.slice(0, options.count('count') || queue.length);

const quote = (argument: string): string => (/^[\w./-]+$/u.test(argument) ? argument : `'${argument}'`);

/** Returns the shell command that runs an entry alone. */
function formatCommand({ work }: Entry): string {
  if ('script' in work) {
    return `npm run ${work.script} -- ${work.args.map(quote).join(' ')}`;
  }
  const variables = Object.entries(work.env).map(([name, value]) => `${name}=${value}`);
  return `${variables.join(' ')} npm test -- ${work.file}`;
}

async function runChosen(): Promise<boolean> {
  const { scripts } = JSON.parse(readProjectFile('package.json')) as { scripts: Record<string, string> };
  const summary = new TestSummary(root, chosen.filter(({ work }) => 'file' in work).length);
  // Each entry has a process group of its own, which a signal from the terminal does not reach.
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.once(signal, () => stop.abort(`the queue was stopped by ${signal}`));
  }

  async function logResult(name: string, running: Promise<boolean>): Promise<boolean> {
    const startMs = performance.now();
    const hasPassed = await running;
    summary.print(`${hasPassed ? '✔' : '✖'} ${formatMinutes(performance.now() - startMs)} ${name}\n`);
    return hasPassed;
  }

  function play({ name, work }: Entry, signal: AbortSignal): Promise<boolean> {
    if ('file' in work) {
      return runTests(summary, { files: [work.file], env: work.env, signal });
    }
    // npm would build the program again, while other entries use it.
    const line = ['sh', '-c', `exec ${scripts[work.script]} "$@"`, 'sh', ...work.args];
    return runAsTest(summary, { name, command: line, signal });
  }

  const { ranCount, failed } = await runQueue(chosen, {
    isPastDeadline: () => process.uptime() >= options.count('seconds'),
    build: (name, signal) => logResult(name, runAsTest(summary, { name, command: name.split(' '), signal })),
    play: (entry, signal) => logResult(formatCommand(entry), play(entry, signal)),
    signal: stop.signal,
  });
  summary.end();
  for (const entry of failed) {
    console.log(`Failed: ${formatCommand(entry)}`);
  }
  const time = formatMinutes(1_000 * process.uptime());
  console.log(
    `${ranCount} of ${queue.length} entries ran in ${time}, and ${queue.length - ranCount} were left.`,
  );
  console.log(`Repeat this choice with: ${command} --commit ${commit} --count ${ranCount}`);
  return failed.length === 0 && !stop.signal.aborted;
}

if (options.has('list')) {
  console.log(chosen.map(formatCommand).join('\n'));
} else {
  process.exitCode = (await runChosen()) ? 0 : 1;
}
