/** Compares `kube triage` with the probe, and types the commands that it prints. */

import { encode } from '../checks/gateway.js';
import { waitUntil } from '../limits.js';
import { Typist } from '../operator/typist.js';
import type { Invariant, Transcript } from '../transcript.js';
import type { Trouble } from './faults/fault.js';
import type { Master } from './master.js';
import { findFailure } from './probe.js';
import { plaintext, selectPrefix } from './workload.js';

const reportPath = '/tmp/kube-triage.json';
const repairLimitMs = 60_000;
const pollMs = 500;

/** The exit codes for wrong usage and for a missing program. */
const untypableCodes: readonly unknown[] = [64, 127];

interface Finding {
  readonly code: string;
  readonly severity: string;
  readonly title: string;
  readonly commands: readonly string[];
}

function isCause(finding: Finding | undefined, { codes, names }: Trouble): boolean {
  const text = JSON.stringify(finding);
  return codes.includes(finding?.code ?? '') && names.every((name) => text.includes(name));
}

export class Referee {
  /** The fault that is being played, for messages. */
  round = 'no fault';
  readonly #master: Master;
  readonly #transcript: Transcript;
  readonly #typist: Typist;

  constructor(master: Master, transcript: Transcript) {
    this.#master = master;
    this.#transcript = transcript;
    this.#typist = new Typist(transcript);
  }

  /** Returns the commands of the trouble's finding. */
  async judgeTrouble(trouble: Trouble, isOutage: boolean): Promise<readonly string[]> {
    const failure = await findFailure(this.#master);
    this.#transcript.note(`the probe: ${failure?.slice(0, 400) ?? 'all works'}`);
    if (isOutage && failure === undefined) {
      throw new Error(`${this.round} has broken nothing`);
    }
    const { code, findings } = await this.#triage();
    const finding = findings.find((each) => each.severity !== 'unknown' && isCause(each, trouble));
    const wanted = `${trouble.codes.join(' or ')} with ${trouble.names.join(', ') || 'any names'}`;
    if (failure !== undefined && code === 0) {
      this.#violate('honest-health', `triage is healthy, but this fails: ${failure}`);
    }
    if (finding === undefined) {
      this.#violate('right-cause', `no finding is ${wanted}`);
    } else if (failure !== undefined && finding !== findings[0]) {
      this.#violate('right-cause', `the first finding is "${findings[0]?.title}", not "${finding.title}"`);
    }
    return finding?.commands ?? [];
  }

  async type(commands: readonly string[]): Promise<void> {
    for (const command of commands) {
      const { code, output } = await this.#typist.type(this.#master, command);
      this.#checkSecrecy(output);
      if (untypableCodes.includes(code)) {
        this.#violate('progress', `this ends with ${code}: ${command}`);
      }
    }
  }

  /** Checks that the typed commands have helped. */
  async judgeRepair(): Promise<void> {
    if (!(await waitUntil(repairLimitMs, () => this.#isWorking(), pollMs))) {
      this.#violate('progress', 'the printed commands do not repair it');
    }
  }

  /** Waits until the control plane works. Then triage must be healthy at first, and without critical findings after a fault. */
  async judgeSound(undone?: Trouble): Promise<void> {
    const master = this.#master;
    await master.awaitReady();
    await master.waitFor('the lease of the API server', async () => {
      return (
        (await master.gateway.call('kv/range', selectPrefix('/registry/masterleases/')))?.kvs !== undefined
      );
    });
    await master.waitFor('a control plane that works', () => this.#isWorking());
    const { code, findings } = await this.#triage();
    const wrong = findings.find(
      (each) => each.severity === 'critical' || (undone !== undefined && isCause(each, undone)),
    );
    if (wrong !== undefined || (undone === undefined && code !== 0)) {
      this.#violate(
        'right-cause',
        `the control plane is sound, but triage says "${(wrong ?? findings[0])?.title}"`,
      );
    }
  }

  async #isWorking(): Promise<boolean> {
    return (await findFailure(this.#master)) === undefined;
  }

  /** Returns the findings that are not "ok". */
  async #triage(): Promise<{ code: number | undefined; findings: readonly Finding[] }> {
    const { code } = await this.#typist.type(this.#master, `etcdscope kube triage -o json >${reportPath}`);
    const report = this.#master.host.read(reportPath);
    this.#checkSecrecy(report);
    const all = report === '' ? [] : (JSON.parse(report) as { findings: readonly Finding[] }).findings;
    const findings = all.filter(({ severity }) => severity !== 'ok');
    this.#transcript.quote(findings.map((finding) => JSON.stringify(finding)).join('\n'));
    return { code, findings };
  }

  #checkSecrecy(output: string): void {
    if (
      [...this.#master.encryption.secrets, plaintext, encode(plaintext)].some((secret) =>
        output.includes(secret),
      )
    ) {
      this.#violate('no-leak', 'a key or a decrypted value was printed');
    }
  }

  #violate(invariant: Invariant, text: string): void {
    this.#transcript.violate(invariant, `${this.round}: ${text}`);
  }
}
