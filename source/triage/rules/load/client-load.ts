import { byteSize, duration, perSecond } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { message, type Text } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { type BusyLoad, busyCoresMin, measureBusyLoad } from '../../evidence/load/busy-members.js';
import { buildTitle } from '../../evidence/title.js';
import { defineRule, type Verdict } from '../rule.js';
import { describeClients, formatCores } from './culprits.js';

export const clientLoadRule = defineRule({
  id: 'clients',
  subject: 'latency',
  section: 'speed',
  codes: {
    'client-load': {
      severities: ['remark', 'warning'],
      when: 'Clients put a heavy load on a member.',
      threshold:
        'Each second, a member sends or receives 3 MB, gets 2,000 requests, or checks five passwords.',
    },
  },
  judge: judgeClientLoad,
});

/** Load is no fault, so this is a remark. `explainSymptoms` makes it a warning if the member is slow. */
function judgeClientLoad(evidence: ClusterEvidence): readonly Verdict<'client-load'>[] {
  return evidence.members.flatMap((member) => {
    // Only these metrics cover the time in which this program's own traffic was measured.
    const metrics = evidence.load?.members.find(({ name }) => name === memberLabel(member))?.metrics;
    const load = metrics && measureBusyLoad(evidence, metrics);
    return load === undefined ? [] : reportLoad(evidence, member, load);
  });
}

function reportLoad(
  evidence: ClusterEvidence,
  member: MemberEvidence,
  load: BusyLoad,
): Verdict<'client-load'> {
  const { cpuCores, requests, calls = [], seconds } = load;
  const name = memberLabel(member);
  const { figure, next } = describeLoad(load);
  const [method] = [...calls].toSorted(([, one], [, other]) => other.requests - one.requests)[0] ?? [];
  const figures = [
    `requests ${perSecond(requests)}${method === undefined ? '' : `, mostly ${safeText(method)}`}`,
    ...(cpuCores === undefined ? [] : [`etcd used ${formatCores(cpuCores)}`]),
  ];
  return {
    severity: 'ok',
    code: 'client-load',
    subject: name,
    ...((cpuCores ?? 0) >= busyCoresMin && { explainsSlowness: true }),
    ...buildTitle(`heavy client load on ${name}`, figure),
    why: 'large or frequent requests take CPU time and memory from the requests of all other clients',
    evidence: [
      `in ${duration(seconds * 1000)}: ${figures.join(', ')}`,
      ...describeClients(
        evidence,
        member,
        'most traffic',
        (client) => client.sentBytes + client.receivedBytes,
      ),
    ],
    next: message`if this load is not expected, ${next}`,
  };
}

function describeLoad({ logins, clientSentBytes = 0, clientReceivedBytes = 0 }: BusyLoad): {
  readonly figure: string;
  readonly next: Text;
} {
  if (logins !== undefined) {
    return {
      figure: `it checks passwords ${perSecond(logins)}`,
      next: 'make the client keep its connection and reuse its token, or authenticate with a certificate',
    };
  }
  // etcd counts responses and watch events together.
  return clientSentBytes >= clientReceivedBytes
    ? {
        figure: `it sends ${byteSize(clientSentBytes)}/s`,
        next: 'make the client read less or less often. If the client watches, give it fewer or narrower watches, because each watcher gets its own copy of an event',
      }
    : {
        figure: `it receives ${byteSize(clientReceivedBytes)}/s`,
        next: message`find the keys that are written with ${onExamined('top')}`,
      };
}
