import { formatList } from '../../../base/text/format-list.js';
import { formatAge, formatCount, formatNumber, percent, perSecond } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { measureLoad } from '../../../etcd/metrics/load.js';
import { message, setting, type Text } from '../../../messages/message.js';
import { renderPlain } from '../../../messages/render.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findMeasuredMembers, type MeasuredMember } from '../../evidence/cluster/measured-members.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findMemberOnHost, findOwnLog } from '../../evidence/host/own-member.js';
import type { LoggedRefusal, RefusedUser } from '../../evidence/logs/evidence.js';
import { isHarmful, type Refusal } from '../../evidence/refusals/count.js';
import { findLastingRefusals, hasOutage } from '../../evidence/refusals/lasting.js';
import { buildTitle } from '../../evidence/title.js';
import type { Advice } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { buildSubject, defineRule, type Verdict } from '../rule.js';

export const refusalsRule = defineRule({
  id: 'refusals',
  subject: 'members',
  section: 'speed',
  traits: ['blames-no-file'],
  codes: {
    'requests-refused': {
      severities: ['remark', 'warning'],
      when: "etcd keeps [refusing a client's requests](#refused-requests). It is a warning only if the client is at fault: its token, password, permission, argument, revision or lease is wrong.",
      threshold:
        'Remark: the refusals continue for about 6 s.<br>Warning: they affect 5 % of the requests to one gRPC method.',
    },
  },
  judge: judgeRefusals,
});

const shownMax = 3;

/**
 * Only a client's fault is a warning. Other rules judge the cluster's faults by its present state, because the counters
 * still show such a fault after its repair.
 */
function judgeRefusals(evidence: ClusterEvidence): readonly Verdict<'requests-refused'>[] {
  const all = findLastingRefusals(evidence).filter(
    ({ fault }) => fault !== undefined || !hasOutage(evidence),
  );
  const harmful = all.filter(isHarmful);
  const shown = (harmful.length > 0 ? harmful : all).slice(0, shownMax);
  const [first] = shown;
  if (first === undefined) {
    return hasOutage(evidence) ? [] : judgeRefusedWatches(evidence);
  }
  const logged = listLogged(evidence, shown);
  const names = buildSubject(first.members);
  const verb = first.members.length === 1 ? 'refuses' : 'refuse';
  return [
    {
      severity: harmful.length > 0 ? 'warning' : 'ok',
      code: 'requests-refused',
      ...names,
      ...buildTitle(
        `${names.subject} ${verb} ${formatShare(first)} ${first.method} requests`,
        safeText(first.code),
      ),
      why: 'etcd responds, but a client keeps getting errors',
      evidence: [
        ...shown.map(describeCounts),
        ...logged.map((each) => describeLogged(nameOwnMember(evidence), each)),
      ],
      ...joinAdvice(suggestSearch(first, logged), [
        ...new Map(
          shown.map((each) => advise(evidence, each)).map((text) => [renderPlain(text), text]),
        ).values(),
      ]),
    },
  ];
}

function formatShare({ refused, requests }: Refusal): string {
  if (refused === requests) {
    return 'all';
  }
  return refused < requests / 100 ? 'some' : `${percent(refused / requests)} of`;
}

const describeCounts = ({ method, code, refused, requests, seconds }: Refusal): string =>
  `${formatNumber(refused)} of ${formatNumber(requests)} ${method} requests in the last ${formatAge(seconds * 1000)}: ${safeText(code)}`;

/** Every member applies a write, and logs its refusal. Only the member that was asked logs a wrong token or password. */
function listLogged(evidence: ClusterEvidence, refusals: readonly Refusal[]): readonly LoggedRefusal[] {
  const isOwn = ({ fault, members }: Refusal): boolean =>
    members.includes(nameOwnMember(evidence)) || (fault !== 'token' && fault !== 'password');
  return (findOwnLog(evidence)?.refusals ?? []).filter(({ fault }) =>
    refusals.some((each) => each.fault === fault && isOwn(each)),
  );
}

function nameOwnMember(evidence: ClusterEvidence): string {
  const own = findMemberOnHost(evidence);
  return own === undefined ? 'this host' : memberLabel(own);
}

function describeLogged(member: string, { reason, count, users = [] }: LoggedRefusal): string {
  const hidden = users.length - shownMax;
  const parts = [
    ...users.slice(0, shownMax).map(describeUser),
    ...(hidden > 0 ? [formatCount(hidden, 'more user')] : []),
  ];
  const who = parts.length === 0 ? '' : `: ${parts.join('; ')}`;
  return `${member} logged ${formatNumber(count)} × "${reason}" in a minute${who}`;
}

function describeUser({ name, keys, keyCount }: RefusedUser): string {
  const who = name === undefined ? 'no login' : `user ${name}`;
  const more = keyCount > keys.length ? [`${formatNumber(keyCount - keys.length)} more`] : [];
  return keys.length === 0
    ? who
    : `${who}, ${keyCount === 1 ? 'key' : 'keys'} ${formatList([...keys, ...more])}`;
}

/** A list of connections misses a client that connects for each request, so a user from the log comes first. */
function suggestSearch({ fault, members }: Refusal, logged: readonly LoggedRefusal[]): Advice {
  const name = logged.find((each) => each.fault === fault)?.users?.[0]?.name;
  if (fault === 'permission' && name !== undefined) {
    // An escaped, masked or shortened name cannot be typed.
    const typed = /^\w[\w.:@-]*$/u.test(name) ? name : 'NAME';
    return buildStep(`see which keys the user ${name} may use`, onExamined('user', 'get', typed));
  }
  return buildStep(
    `find the client, whose own log has the exact error. List the clients on the host of ${members[0]}`,
    onExamined('top', '--by', 'client', '--once'),
  );
}

const avoidLearners =
  'give the client only the URLs of voting members, because a learner refuses most requests';

/** The causes of each code are those in etcd's `rpctypes/error.go`. */
function advise(evidence: ClusterEvidence, { fault, method, code, members }: Refusal): Text {
  const learners = evidence.members.filter(({ isLearner }) => isLearner).map(memberLabel);
  // A learner of etcd 3.5 refuses with the code of an outage.
  if (code === 'Unavailable' && members.every((name) => learners.includes(name))) {
    return avoidLearners;
  }
  switch (fault ?? code) {
    case 'token':
      return 'make the client log in again, or restart it: its auth token is invalid. Tokens expire, and a restart of etcd can drop simple tokens. For JWTs, all members need the same key';
    case 'password':
      return "correct the client's user name or password";
    case 'permission':
      return "grant the client's user a role that covers its keys, or correct the client's key prefix";
    case 'revision':
      return 'make the client read the current revision, or restart it: its revision was compacted, or was lost in a restore';
    case 'argument':
      return adviseOnArgument(method);
    case 'lease':
      return 'make the client grant a new lease, or restart it: etcd answers "requested lease not found". Its lease has expired, was revoked, or was lost in a restore';
    case 'FailedPrecondition':
      return method === 'LeaseGrant'
        ? 'let etcd choose the lease id, and give the client only the URLs of voting members'
        : avoidLearners;
    case 'ResourceExhausted':
      return 'unless a NOSPACE alarm has just ended, make the client write less';
    case 'DataLoss':
      return 'check that the errors have ended with the CORRUPT alarm';
    default:
      return "unless an outage has just ended, look for elections and slow disks, and check the client's timeout";
  }
}

function adviseOnArgument(method: string): Text {
  const login = 'for "user name is empty" or "revision of auth store is old", make it log in';
  if (method !== 'Put' && method !== 'Txn') {
    return `correct the client's request: ${login}`;
  }
  const operations =
    method === 'Txn'
      ? message`; for "too many operations", split the transaction, or raise ${setting('max-txn-ops')}`
      : '';
  return message`for "request is too large", make the client write smaller values, or raise ${setting('max-request-bytes')} on all members${operations}; ${login}`;
}

const requestsMin = { count: 4, perSecond: 2 };
const loggedMin = 30;

/**
 * etcd refuses a watch in a message on its stream, so no counter shows a failure.
 * A warning needs both signs: invalid tokens in the log, and watch requests that leave no watcher. One sign is a remark.
 */
function judgeRefusedWatches(evidence: ClusterEvidence): readonly Verdict<'requests-refused'>[] {
  const logged = findOwnLog(evidence)?.refusals?.find(
    ({ fault, isRepeating, count }) => fault === 'token' && isRepeating && count >= loggedMin,
  );
  return findMeasuredMembers(evidence).flatMap((measured) => {
    const { name, member } = measured;
    const own = member === findMemberOnHost(evidence) ? logged : undefined;
    const signs = [
      own !== undefined || hasSteadyRequests(measured) ? describeVainRequests(measured) : undefined,
      own && `it logged ${formatNumber(own.count)} × "${own.reason}" in a minute`,
    ].filter((sign) => sign !== undefined);
    return signs.length === 0
      ? []
      : {
          severity: signs.length > 1 ? 'warning' : 'ok',
          code: 'requests-refused',
          subject: name,
          title: `${name} ${signs.length > 1 ? 'refuses' : 'may be refusing'} a client's watches`,
          why: 'a client whose watch is refused misses changes',
          evidence: signs,
          next: "read the client's log. If its token is invalid, make it log in again, or restart it. Otherwise check its permissions and its start revision",
        };
  });
}

/** Triage replays recent writes with short watches. Only a client keeps up such a rate since the member's start. */
function hasSteadyRequests({ metrics: { readings, uptimeMs = Infinity } }: MeasuredMember): boolean {
  const total = readings.at(-2)?.calls?.get('Watch')?.requests ?? 0;
  return total >= (requestsMin.perSecond * uptimeMs) / 1000;
}

function describeVainRequests({ metrics }: MeasuredMember): string | undefined {
  const [earlier, later] = metrics.readings.slice(-2);
  const load = earlier?.watchers === 0 && later?.watchers === 0 ? measureLoad(earlier, later) : undefined;
  const rate = load?.calls?.get('Watch')?.requests ?? 0;
  return rate >= requestsMin.perSecond && Math.round(rate * (load?.seconds ?? 0)) >= requestsMin.count
    ? `watch requests arrive at ${perSecond(rate)}, but it has no watcher`
    : undefined;
}
