import { type Facts, findLogLine, listFacts } from '../../facts.js';
import { findLocal } from '../../host/own-member.js';
import { hasCauseTrait, type StartCause } from '../../start/cause.js';
import type { KubernetesEvidence } from '../evidence.js';
import type { UpgradedProgram } from './evidence.js';

/** A program exits with these errors while a program that it needs is being replaced. */
const transientErrors =
  /address already in use|connection refused|deadline exceeded|timeout|timed out|forbidden|leader ?election|PostStartHook|storage (?:factory|backend)|createTransport|^connection to /iu;

/** A static pod of this host that exits with a permanent error. */
export interface PodFailure {
  readonly program: UpgradedProgram;
  readonly error: Facts;
  /** The flag that the error names, without dashes. */
  readonly flag: string | undefined;
}

export function findPodFailure({
  etcd,
  hostApiServer,
  host,
  components,
}: KubernetesEvidence): PodFailure | undefined {
  const cause = findLocal(etcd)?.start?.causes.find(({ id }) => hasCauseTrait(id, 'follows-new-version'));
  const fatal = hostApiServer?.readiness.kind === 'ready' ? undefined : hostApiServer?.log?.fatal;
  const readLastLine = (program: UpgradedProgram): PodFailure | undefined =>
    components?.some((each) => each.program === program && each.state === 'down')
      ? readFailure(program, host?.staticPods.find((each) => each.program === program)?.lastLogLine)
      : undefined;
  const apiServer = readFailure('kube-apiserver', fatal?.line);
  return (
    (cause && readEtcdFailure(cause)) ??
    (apiServer && { ...apiServer, flag: fatal?.flag ?? findGateFlag(fatal?.line ?? '') }) ??
    readLastLine('kube-controller-manager') ??
    readLastLine('kube-scheduler')
  );
}

const findGateFlag = (line: string): string | undefined =>
  /feature.gate/u.test(line) ? 'feature-gates' : undefined;

const findFlag = (line: string): string | undefined =>
  /(?<![\w-])--([a-z][a-z\d-]{0,80})/u.exec(line)?.[1] ?? findGateFlag(line);

/** The name of a flag, such as `--election-timeout`, is no error. */
const isTransient = (line: string): boolean =>
  transientErrors.test(line.replaceAll(/(?<![\w-])-[\w-]+/gu, ''));

const readFailure = (program: UpgradedProgram, line: string | undefined): PodFailure | undefined =>
  line && !isTransient(line) ? { program, error: line, flag: findFlag(line) } : undefined;

function readEtcdFailure({ title, evidence, flags, witness }: StartCause): PodFailure | undefined {
  const line = witness?.line ?? findLogLine(evidence);
  return isTransient(line)
    ? undefined
    : { program: 'etcd', error: listFacts(title, evidence), flag: flags?.[0] ?? findFlag(line) };
}
