import { dropPeriod } from '../../../base/text/sentence.js';
import { chainFacts, findLogLine, mapObservations } from '../../evidence/facts.js';
import type { Examination, StartCause } from '../../evidence/start/cause.js';
import type { CauseId } from '../../evidence/start/cause-ids.js';

/** The failures that follow if a flag, or a section of the configuration file, is not set. */
const consequences: readonly (readonly [flags: RegExp, ids: readonly CauseId[]])[] = [
  [/^(?:name|initial-cluster|initial-advertise-peer-urls)$/u, ['initial-cluster', 'member-list']],
  [/^initial-cluster$/u, ['peers-unreachable']],
  [/^(?:peer-)?(?:cert-file|key-file|auto-tls)$|-transport-security$/u, ['certificate-file']],
  [/^peer-(?:trusted-ca-file|transport-security)$/u, ['certificate-authority']],
  [/^listen-peer-urls$/u, ['no-quorum']],
];

function explains({ remark }: StartCause, { id, path, flags: cited, evidence }: StartCause): boolean {
  const flag = remark?.unsetFlag;
  if (flag === undefined) {
    return false;
  }
  // These causes concern particular settings, which a check or etcd’s own message names.
  return id === 'invalid-flag' ||
    id === 'conflicting-flags' ||
    (id === 'certificate-file' && path !== undefined)
    ? [...(cited ?? []), ...findLogLine(evidence).split(/[^\w-]|--/u)].includes(flag)
    : consequences.some(([flags, ids]) => flags.test(flag) && ids.includes(id));
}

/** Puts an ignored key in the place of the causes that it explains. The other keys stay remarks. */
export function blameIgnoredKeys(
  causes: readonly StartCause[],
  remarks: readonly StartCause[] = [],
): Pick<Examination, 'causes' | 'remarks'> {
  const blamed = remarks.flatMap((key) => {
    const cause = causes.find((each) => explains(key, each));
    return cause === undefined
      ? []
      : {
          ...key,
          evidence: chainFacts(
            key.evidence,
            `. As a result, ${cause.title}: `,
            mapObservations(cause.evidence, dropPeriod),
          ),
        };
  });
  // The cause about a directory has the same title as the remark about its key.
  const rest = remarks.filter(
    (key) => !causes.some((cause) => explains(key, cause) || cause.title === key.title),
  );
  return {
    causes: [...blamed, ...causes.filter((cause) => !remarks.some((key) => explains(key, cause)))],
    ...(rest.length > 0 && { remarks: rest }),
  };
}
