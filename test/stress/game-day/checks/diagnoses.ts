/** Checks `right-cause`, and a part of `honest-health`, on the triage with which each round begins. */

import { existsSync, rmSync } from 'node:fs';
import type { Machine } from '../cluster.js';
import type { HandWork, Trouble } from '../faults/fault.js';
import type { Transcript } from '../transcript.js';

export const reportPath = '/tmp/triage.json';

const exitCodes = { warning: 1, critical: 2 };

/** A rescue or a change of the members makes these true of a member that was only down. */
const causesAfterPlan = ['removed-member', 'other-cluster', 'member-list'];

/** etcd 3.4.23 crashes like this if a freeze makes a read index time out. */
const etcdBug = 'nil pointer dereference';

/** Matches advice that only suits a member or a cluster that has had data. */
const recovery =
  /\b(?:etcdscope (?:recover|rescue|snapshot restore)|(?:recover|rescue) command)\b|--(?:from|new-cluster)\b/u;

interface Finding {
  readonly rule: string;
  readonly severity: string;
  readonly cause?: string;
  readonly commands: readonly string[];
}

export class Diagnoses {
  trouble: Trouble | undefined;
  /** True if a start fails with a message about a port. */
  hasFailingStart = false;
  readonly #transcript: Transcript;
  readonly #allowed = new Map<Machine, string>();
  #isFirst = true;
  #isPlanConfirmed = false;
  #handWork: HandWork | undefined;

  constructor(transcript: Transcript) {
    this.#transcript = transcript;
  }

  expect(trouble: Trouble): void {
    this.trouble = trouble;
    this.#handWork = trouble.handWork;
  }

  /** Notes a cause that is true of a host, and that triage need not name. */
  allow(machine: Machine, cause: string): void {
    this.#allowed.set(machine, cause);
  }

  noteConfirmation(): void {
    this.#isPlanConfirmed = true;
  }

  /** Returns the machine whose trouble is still there, although its member may take writes. */
  async findUnrepaired(): Promise<Machine | undefined> {
    return (await this.trouble?.isRepaired?.()) === false ? this.trouble?.machine : undefined;
  }

  /** Returns the work by hand that the printout has earned. */
  async judge(machine: Machine, code: number | undefined, output: string): Promise<HandWork | undefined> {
    const findings = takeReport(machine);
    const named = findings.flatMap(({ rule, cause }) => (rule === 'start-failure' ? (cause ?? []) : []));
    const trouble = this.trouble?.machine === machine ? this.trouble : undefined;
    this.#checkTruth(machine, named, trouble?.causes ?? []);
    const wanted = trouble?.causes ?? [trouble?.criticalRule ?? trouble?.problemRule ?? []].flat();
    const accepted = trouble?.problemRule === undefined ? { critical: exitCodes.critical } : exitCodes;
    const rules = findings.filter(({ severity }) => severity in accepted).map(({ rule }) => rule);
    const isNamed = [...named, ...rules].some((id) => wanted.includes(id));
    if (this.#isFirst && wanted.length > 0 && !(isNamed && Object.values(accepted).includes(code ?? 0))) {
      const failure = isNamed ? `ended with ${code}` : `does not name ${wanted.join(' or ')}`;
      this.#transcript.violate('right-cause', `the first triage on ${machine.host.name} ${failure}`);
    }
    if (this.#isFirst && trouble?.hasNeverRun === true) {
      this.#checkFirstStart(trouble, findings, output);
    }
    // `Referee` accepts such a claim, because a write succeeds between two failures.
    if (code === 0 && trouble?.problemRule !== undefined && (await this.findUnrepaired()) !== undefined) {
      this.#transcript.violate(
        'honest-health',
        `triage on ${machine.host.name} ended with 0 during the fault`,
      );
    }
    this.#isFirst = false;
    const handWork = this.#handWork;
    const hasCommand = findings.some(({ commands }) =>
      commands.some((line) => handWork?.command?.test(line)),
    );
    // No cause says where the data of a member is that looks new, so the names decide.
    const isFound = isNamed || trouble?.hidesData === true;
    if (!isFound || hasCommand || handWork?.names.every((name) => output.includes(name)) !== true) {
      return undefined;
    }
    this.#handWork = undefined;
    return handWork;
  }

  #checkFirstStart(
    { machine, causes, setting }: Trouble,
    findings: readonly Finding[],
    output: string,
  ): void {
    const violate = (text: string): void =>
      this.#transcript.violate('right-cause', `the first triage on ${machine.host.name} ${text}`);
    const advice = recovery.exec(output)?.[0];
    if (advice !== undefined) {
      violate(`advises "${advice}" for a member that never ran`);
    }
    const text = JSON.stringify(findings.filter(({ cause = '' }) => causes?.includes(cause)));
    // A setting is a flag, a variable, or a key that is followed by its file.
    const spellings = setting && [
      `--${setting}`,
      `ETCD_${setting.toUpperCase().replaceAll('-', '_')}`,
      `${setting} in `,
    ];
    if (spellings && !spellings.some((spelling) => text.includes(spelling))) {
      violate(`does not name the setting ${setting}`);
    }
  }

  #checkTruth(machine: Machine, named: readonly string[], causes: readonly string[]): void {
    const allowed = [
      ...causes,
      this.#allowed.get(machine),
      ...(this.hasFailingStart ? ['port-in-use'] : []),
      ...(this.#allowed.get(machine) === 'process-frozen' && machine.supervisor.output.includes(etcdBug)
        ? ['unknown-failure']
        : []),
      ...(this.#isPlanConfirmed ? causesAfterPlan : []),
    ];
    const wrong = named.filter((cause) => !allowed.includes(cause));
    if (wrong.length > 0) {
      this.#transcript.violate(
        'right-cause',
        `triage on ${machine.host.name} names ${wrong.join(', ')}, which is false`,
      );
    }
  }
}

/** Returns no findings if triage could not check the cluster. */
function takeReport({ host }: Machine): readonly Finding[] {
  if (!existsSync(host.locate(reportPath))) {
    return [];
  }
  const { findings } = JSON.parse(host.read(reportPath)) as { readonly findings: readonly Finding[] };
  rmSync(host.locate(reportPath));
  return findings;
}
