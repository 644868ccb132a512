import { hasCauseTrait } from '../../etcd/start/cause.js';
import { type Facts, formatFacts, listFacts } from '../../facts.js';
import type { Finding } from '../../finding.js';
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
  const cause = etcd?.start?.causes.find(({ id }) => hasCauseTrait(id, 'follows-new-version'));
  const fatal = hostApiServer?.readiness.kind === 'ready' ? undefined : hostApiServer?.log?.fatal;
  const readLastLine = (program: UpgradedProgram) => ({
    program,
    error: components?.some((each) => each.program === program && each.state === 'down')
      ? host?.staticPods.find((each) => each.program === program)?.lastLogLine
      : undefined,
  });
  const errors = [
    { program: 'etcd', error: cause && listFacts(cause.title, cause.evidence) },
    { program: 'kube-apiserver', error: fatal?.line },
    readLastLine('kube-controller-manager'),
    readLastLine('kube-scheduler'),
  ] as const;
  const { program, error } =
    errors.find(({ error }) => error && !transientErrors.test(formatFacts(error))) ?? {};
  if (program === undefined || error === undefined) {
    return undefined;
  }
  const flag =
    program === 'kube-apiserver'
      ? fatal?.flag
      : /(?<![\w-])--([a-z][a-z\d-]{0,80})/u.exec(formatFacts(error))?.[1];
  return {
    program,
    error,
    flag: flag ?? (/feature.gate/u.test(formatFacts(error)) ? 'feature-gates' : undefined),
  };
}

export function isOfFailure({ code, program }: Finding, failure: PodFailure): boolean {
  if (failure.program === 'kube-apiserver') {
    return code === 'api-server-bad-flag' || code === 'api-server-unhealthy';
  }
  return failure.program === 'etcd'
    ? hasCauseTrait(code, 'follows-new-version')
    : program === failure.program;
}
