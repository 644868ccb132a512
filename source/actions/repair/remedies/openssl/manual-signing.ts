/** Prints the signing of certificates whose CA has its key elsewhere. No private key leaves its host. */

import { dirname, parse } from 'node:path';
import { formatList } from '../../../../base/text/format-list.js';
import { dayMs } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import {
  installVerified,
  joinCommands,
  keyPlaceholder,
} from '../../../../etcd/distributions/steps/certificate-commands.js';
import { hostCommand, onExamined, type TypedCommand } from '../../../../messages/typed-command.js';
import { memberLabel } from '../../../../triage/evidence/cluster/responding-members.js';
import { isListComplete } from '../../../../triage/evidence/host/down-member.js';
import { findHostEtcd, findMemberOnHost } from '../../../../triage/evidence/host/own-member.js';
import { type Finding, isAbout } from '../../../../triage/result/finding.js';
import { hasTrait } from '../../../../triage/result/traits.js';
import type { Refusal, RemedyContext } from '../../remedy.js';
import { listMisnamed, listReissues, type Reissue } from './reissues.js';

/** Says why `repair` cannot sign the certificates of a finding. Undefined if no certificate of this host is due. */
export async function explainUnsigned(
  finding: Finding,
  context: RemedyContext,
): Promise<Refusal | undefined> {
  const all = isFixedBySigning(finding, context) ? await listReissues([], context) : [];
  const reissues = all.flatMap((each) => ('issuer' in each && each.issuerKey === undefined ? each : []));
  const obstacles = all.flatMap((each) =>
    'obstacle' in each ? `${each.path}, because ${each.obstacle}` : [],
  );
  // One placeholder stands for one key. The next run has the certificates of another CA.
  const [issuer] = reissues.map((each) => each.issuer);
  const ofIssuer = reissues.filter((each) => each.issuer === issuer);
  const reasons = [
    ...(issuer === undefined
      ? []
      : [
          `${formatList(ofIssuer.map(({ path }) => path))}, because the key of the CA ${issuer} is not in ${dirname(issuer)}`,
        ]),
    ...obstacles,
  ];
  return reasons.length === 0
    ? undefined
    : {
        reason: safeText(`repair cannot sign ${reasons.join('; nor ')}`),
        options: issuer === undefined ? [] : listSigningSteps(ofIssuer, issuer, context),
      };
}

function isFixedBySigning(finding: Finding, context: RemedyContext): boolean {
  const own = findMemberOnHost(context.etcd);
  const isOwn =
    finding.rule === 'certificate-files' ||
    finding.cause === 'certificate-expired' ||
    (finding.rule === 'certificates' && own !== undefined && isAbout(finding, memberLabel(own)));
  return (
    (finding.cause === 'certificate-names' && listMisnamed(context).length > 0) ||
    (isOwn && hasTrait(finding, 'about-dates') && hasTrait(finding, 'about-credentials'))
  );
}

/** The files are in the working directory, so that the same commands work on this host and on any other. */
function listSigningSteps(
  reissues: readonly Reissue[],
  issuer: string,
  { etcd }: RemedyContext,
): Refusal['options'] {
  // The files of several members meet on the host of the CA.
  const prefix = /^\w[\w.-]*$/u.exec(findHostEtcd(etcd)?.name ?? '')?.[0] ?? 'etcd';
  const stems = [issuer, ...reissues.map(({ path }) => path)].map((path) => parse(path).name);
  const [authority = '', ...names] = stems.map(
    (stem, index) => `${prefix}-${stem}${stems.indexOf(stem) === index ? '' : `-${index}`}`,
  );
  const files = reissues.map((each, index) => ({
    ...each,
    request: `${names[index]}.csr`,
    signed: `${names[index]}.signed`,
  }));
  const copy = `${authority}.crt`;
  const listNames = (some: readonly string[]) => safeText(formatList(some));
  const isAlone = isListComplete(etcd) && etcd.members.length === 1;
  return [
    {
      text: `First, here: write the signing ${files.length === 1 ? 'request' : 'requests'} into the working directory`,
      commands: [
        hostCommand('cp', issuer, copy),
        ...files.map(({ path, key, request }) =>
          hostCommand('openssl', 'x509', '-x509toreq', '-in', path, '-signkey', key, '-out', request),
        ),
      ],
    },
    {
      text: `Then, with these files on the host that has the key: sign, with the path of the key in place of ${keyPlaceholder}`,
      commands: files.map((each) => signRequest(each, copy)),
    },
    {
      text: `Then, with ${listNames(files.map(({ signed }) => signed))} back here: install ${files.length === 1 ? 'it' : 'them'}`,
      commands: files.map(({ path, signed }) =>
        installVerified(signed, path, ['-partial_chain', '-CAfile', issuer, signed]),
      ),
    },
    {
      text: `Last, ${isAlone ? 'here' : 'on the host of each member, because their certificates may have the same fault'}`,
      commands: [onExamined('triage')],
    },
  ];
}

/** Before OpenSSL 3, a request takes no extensions from a certificate, so they come from the standard input. */
const signRequest = (
  { request, signed, extensions, profile }: Reissue & Readonly<Record<'request' | 'signed', string>>,
  authority: string,
): TypedCommand =>
  joinCommands(
    '|',
    ['printf', String.raw`%s\n`, ...extensions],
    [
      ...['openssl', 'x509', '-req', '-sha256', '-in', request, '-CA', authority, '-CAkey', keyPlaceholder],
      ...[
        '-CAcreateserial',
        '-days',
        String(profile.lifetimeMs / dayMs),
        '-extfile',
        '/dev/stdin',
        '-out',
        signed,
      ],
    ],
  );
