import type { IncomingHttpHeaders } from 'node:http';
import { parseRecordName } from '../codec/helm-release.js';
import type { ObjectRange } from '../objects/object-source.js';
import { ApiError } from './status.js';

/**
 * Helm skips the records that it cannot decode without a word, so that masked Secrets would give an empty list. Programs
 * with its library, such as k9s, have their own user agent; kubectl and tables may use the same selector.
 * @throws ApiError when Helm asks for its Secrets
 */
export function refuseHelm(
  { kind, name = '' }: ObjectRange,
  labels: string,
  { accept = '', 'user-agent': agent = '' }: IncomingHttpHeaders,
): void {
  const isList =
    labels.split(',').includes('owner=helm') && !agent.startsWith('kubectl') && !accept.includes('as=Table');
  const isOne = /^helm\b/iu.test(agent) && parseRecordName(name) !== undefined;
  if (kind.directory === 'secrets/' && (isList || isOne)) {
    const advice = 'start etcdscope kube serve with --show-secrets';
    throw new ApiError(403, 'Forbidden', `Helm keeps its releases in Secrets, which are masked: ${advice}.`);
  }
}
