import { runProgram } from '../program/run-program.js';

export interface TriageFinding {
  readonly rule: string;
  readonly code: string;
  readonly subject: string;
  readonly ignored?: true;
  readonly severity: 'critical' | 'warning' | 'unknown' | 'ok';
  readonly title: string;
  readonly why: string;
  readonly evidence: string;
  readonly next: string;
  readonly commands: readonly string[];
}

export interface TriageResult {
  readonly code: number | null;
  readonly findings: readonly TriageFinding[];
}

/** Runs `triage` of the built program on these endpoints. `flags` are added for the connection. */
export const triage = (endpoints: readonly string[], flags: readonly string[] = []): Promise<TriageResult> =>
  runTriage(['--endpoints', endpoints.join(','), ...flags]);

/** Runs `triage` on a host with these files, which lead to the cluster. */
export const triageOnHost = (root: string, flags: readonly string[] = []): Promise<TriageResult> =>
  runTriage(flags, { ETCDSCOPE_ROOT: root, XDG_CONFIG_HOME: root });

async function runTriage(
  flags: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<TriageResult> {
  const { code, stdout, stderr } = await runProgram(['triage', '-w', 'json', ...flags], { env });
  if (stdout === '') {
    throw new Error(`triage ended with ${code}: ${stderr}`);
  }
  return { code, findings: (JSON.parse(stdout) as TriageResult).findings };
}

/** The critical findings and warnings, each as its code and its subject: `member-down m1`. */
export const problemsIn = ({ findings }: TriageResult): readonly string[] =>
  findings
    .filter(({ severity }) => severity === 'critical' || severity === 'warning')
    .map(({ code, subject }) => `${code} ${subject}`);
