import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { ConfigurationDetails } from '../../evidence/configuration/details.js';
import type { Adviser, CauseAdvice, CorrectionTable } from '../start/cause-advice.js';
import { certificateCorrections } from './corrections/certificates.js';
import { fileCorrections } from './corrections/files.js';
import { flagCorrections } from './corrections/flags.js';
import { networkCorrections } from './corrections/network.js';
import { processCorrections } from './corrections/process.js';

const corrections: CorrectionTable<ConfigurationDetails> = {
  ...certificateCorrections,
  ...fileCorrections,
  ...flagCorrections,
  ...networkCorrections,
  ...processCorrections,
};

/** The details have names and paths from this host's files, so each correction uses `safeMessage` or `safeText`. */
export function adviseOnConfiguration(
  details: ConfigurationDetails,
  etcd: HostEtcd | undefined,
): CauseAdvice {
  const adviser = corrections[details.kind] as Adviser<ConfigurationDetails>;
  const given = typeof adviser === 'function' ? adviser(details, etcd) : adviser;
  return typeof given === 'object' && 'next' in given ? given : { next: given };
}
