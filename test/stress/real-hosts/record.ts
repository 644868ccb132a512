import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { campaignOptions } from '../../support/campaign-options.js';
import { Judge } from '../../support/real-hosts/judge.js';
import { createCluster } from '../../support/real-hosts/kubeadm.js';
import { findLabObstacle, Lab, type RealHost } from '../../support/real-hosts/lab.js';
import { machineRules, type Outage, outages } from '../../support/real-hosts/outages.js';
import { parseData, saveRecording } from '../../support/real-hosts/recording.js';
import { bootSaved, saveMasters, startKubelets } from '../../support/real-hosts/saved-hosts.js';

const options = campaignOptions({
  command: 'npm run real-hosts-outages --',
  summary:
    'Makes named outages on a real master. triage, kube triage and repair --dry-run must have the same first finding,\n' +
    'which names the cause, and the same steps.',
  counts: {},
  texts: {
    case: 'the outages, separated by commas (default: all)',
  },
  switches: {
    record: 'save the observations in test/fixtures/outages/',
    starve: 'also compare the headline while the host has a tenth of a core',
  },
  examples: ['--case api-etcd-port --starve', '--record'],
});

async function installRecorder(host: RealHost): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdscope-recorder-'));
  const recorder = join(directory, 'recorder.mjs');
  execFileSync(process.execPath, ['scripts/build.mjs', 'test/support/real-hosts/recorder.ts', recorder]);
  for (const [name, path] of Object.entries({ node: process.execPath, 'recorder.mjs': recorder })) {
    await host.run(`sudo install /dev/stdin /opt/judge/${name}`, readFileSync(path));
  }
  rmSync(directory, { recursive: true });
}

async function breakHost(host: RealHost, { script, reboots, settleSeconds = 0 }: Outage): Promise<void> {
  await host.runAsRoot(`M=/etc/kubernetes/manifests\n${script}`);
  if (reboots) {
    await host.cutPower();
    await host.up();
  }
  await pause(1_000 * (settleSeconds + (reboots ? 15 : 0)));
}

const findCode = (text: string) => /\[([a-z-]+)\]/u.exec(text.split(/\n {2}host /u)[0] ?? '')?.[1];

/** Returns the differences between the commands. */
async function compareCommands(
  host: RealHost,
  { expected }: Outage,
  text: string,
): Promise<readonly string[]> {
  const run = async (line: string) => (await host.ssh(`sudo etcdscope ${line}`)).stdout;
  const both = JSON.parse(await run('triage --kubernetes -w json'));
  const plan = JSON.parse(await run('repair --dry-run -w json'));
  const codes = {
    triage: findCode(text),
    'triage --kubernetes': both.findings.find(({ link }: { link?: string }) => link)?.code,
    'kube triage': findCode(await run('kube triage')),
    repair: /\[([a-z-]+)\]/u.exec(plan.found?.[0] ?? '')?.[1] ?? plan.findings?.[0]?.code,
  };
  const printed = both.remedy?.steps?.map(({ command }: { command: string }) => command);
  const planned = plan.sameAs?.filter(
    (line: string) => !/^(?:#|(?:sudo )?(?:mkdir -p -m 700|sh -c 'sed ))/u.test(line),
  );
  const withoutTimes = (lines?: string[]) => lines?.map((line) => line.replace(/\d{4}-?\d\d-?\d\d\S*/gu, ''));
  // The text abbreviates the evidence.
  const first = both.findings.find(({ code }: { code: string }) => code === codes.triage);
  const headline = expected === '' ? text : `${first?.title} ${first?.evidence}`;
  return [
    new Set(Object.values(codes)).size > 1 && `the first findings differ: ${JSON.stringify(codes)}`,
    !new RegExp(expected || '^● .* healthy', 'u').test(headline) && `the headline does not match ${expected}`,
    !isDeepStrictEqual(withoutTimes(printed), withoutTimes(planned)) &&
      `the steps differ: ${printed} and ${planned}`,
    text.split('\n').length > 23 && 'the text does not fit the screen',
  ].filter((each) => each !== false);
}

/** Runs triage on a terminal of 80×24, and returns what it has printed to stdout. */
async function showTriage(host: RealHost): Promise<string> {
  const line = `stty cols 80 rows 24; sudo etcdscope triage 2>/tmp/triage.err`;
  const { stdout } = await host.ssh(`script -qec '${line}' /dev/null; cat /tmp/triage.err >&2`);
  const text = stdout.replaceAll(/\r|\^@/gu, '');
  console.log(text.trimEnd().replaceAll(/^/gmu, '    '));
  return text;
}

async function playOutage(lab: Lab, judge: Judge, name: string, outage: Outage): Promise<readonly string[]> {
  const [host] = lab.hosts;
  await bootSaved(lab);
  await startKubelets(lab);
  await judge.waitUntilWorking(host);
  await host.run('kubectl wait pods --all -n kube-system --for condition=Ready --timeout 4m');
  // An operator has run triage before, so the cluster is remembered.
  await host.ssh('sudo etcdscope triage -w json');
  await breakHost(host, outage);
  const text = await showTriage(host);
  const failures = [...(await compareCommands(host, outage, text))];
  if (options.has('record')) {
    saveRecording(name, parseData(await host.run('sudo /opt/judge/node /opt/judge/recorder.mjs')));
  }
  if (options.has('starve')) {
    await host.limitCpu(0.1);
    const starved = findCode(await showTriage(host));
    failures.push(
      ...(starved === findCode(text) ? [] : [`with a tenth of a core, the headline is ${starved}`]),
    );
  }
  return failures;
}

const obstacle = findLabObstacle();
if (obstacle !== undefined) {
  console.error(obstacle);
  process.exit(1);
}
const lab = await Lab.start(1);
try {
  await createCluster(lab);
  const judge = await Judge.prepare(lab.hosts);
  await judge.waitUntilWorking(lab.hosts[0]);
  await lab.hosts[0].run(
    'sudo install -D -m 644 /dev/stdin /root/.config/etcdscope/config.json',
    JSON.stringify({ ignoredFindings: machineRules }),
  );
  if (options.has('record')) {
    await installRecorder(lab.hosts[0]);
  }
  await saveMasters(lab);
  for (const name of options.text('case')?.split(',') ?? Object.keys(outages)) {
    console.log(name);
    const outage = outages[name];
    const failures =
      outage === undefined
        ? ['no such outage']
        : await playOutage(lab, judge, name, outage).catch((error) => [String(error).slice(0, 500)]);
    console.log(failures.length === 0 ? `✔ ${name}` : `✖ ${name}: ${failures.join('; ')}`);
    process.exitCode ||= Number(failures.length > 0);
  }
} finally {
  lab.stop();
}
