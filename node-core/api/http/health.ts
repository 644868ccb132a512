/** The health checks that probes call over HTTP. */

import { AlarmType, RangeRequest } from '../../../proto/generated/etcdserverpb.js';
import type { Member } from '../../server/member.js';
import { AuthError } from '../../storage/auth/errors.js';
import type { Metric } from './exposition.js';
import { HealthCounts } from './health-counts.js';
import { errorHeaders, pageNotFound, textError, textHeaders } from './replies.js';
import type { HttpReply, HttpRequest } from './request.js';

/** Reads a key that does not exist. This shows that reads work, and costs nothing. */
const probe = RangeRequest.create({ key: Uint8Array.of(0), keysOnly: true, limit: 1 });

const alarmNames: Readonly<Record<AlarmType, string>> = {
  [AlarmType.NONE]: 'UNKNOWN',
  [AlarmType.NOSPACE]: 'NOSPACE',
  [AlarmType.CORRUPT]: 'CORRUPT',
};

/** Returns a short description of the problem, or undefined if there is none. */
type Check = () => Promise<string | undefined>;

/** Serves `/health`, `/livez` and `/readyz` with etcd's texts. */
export class Health {
  readonly #member: Member;
  readonly #describeFailure: (error: unknown) => string;
  readonly #liveness: Readonly<Record<string, Check>>;
  readonly #readiness: Readonly<Record<string, Check>>;
  readonly #counts = new HealthCounts();

  /** @param describeFailure returns the text that a client would get for a failed read */
  constructor(member: Member, describeFailure: (error: unknown) => string) {
    this.#member = member;
    this.#describeFailure = describeFailure;
    const checkSerializableRead = () => this.#readFailure(true);
    this.#liveness = { serializable_read: checkSerializableRead };
    this.#readiness = {
      data_corruption: async () => (this.#isCorrupt() ? 'alarm activated: CORRUPT' : undefined),
      serializable_read: checkSerializableRead,
      linearizable_read: () => this.#readFailure(false),
      non_learner: async () => undefined,
    };
  }

  /** `/health` returns 503 if an alarm is raised, if there is no leader, or if a read fails. */
  async check({ query }: HttpRequest): Promise<HttpReply> {
    const reason = await this.#unhealthyReason(
      new Set(query.getAll('exclude')),
      query.get('serializable') === 'true',
    );
    this.#counts.countHealthResponse(reason === '');
    const body = JSON.stringify({ health: reason === '' ? 'true' : 'false', reason });
    return reason === '' ? { status: 200, headers: textHeaders, body } : textError(503, body);
  }

  /** `/livez`, or one of its checks, shows whether this process should keep running. */
  checkLiveness(request: HttpRequest): Promise<HttpReply> {
    return this.#runChecks(request, '/livez', this.#liveness);
  }

  /** `/readyz`, or one of its checks, shows whether this member should get requests. */
  checkReadiness(request: HttpRequest): Promise<HttpReply> {
    return this.#runChecks(request, '/readyz', this.#readiness);
  }

  metrics(): Metric[] {
    return this.#counts.metrics();
  }

  /** Returns an empty text if the member is healthy. */
  async #unhealthyReason(excluded: ReadonlySet<string>, serializable: boolean): Promise<string> {
    const raised = this.#member
      .alarms()
      .map(({ alarm }) => alarmNames[alarm])
      .find((name) => !excluded.has(name));
    if (raised !== undefined) {
      return `ALARM ${raised}`;
    }
    if (!serializable && !this.#member.hasLeader()) {
      return 'RAFT NO LEADER';
    }
    const failure = await this.#readFailure(serializable);
    return failure === undefined ? '' : `RANGE ERROR:${failure}`;
  }

  #isCorrupt(): boolean {
    return this.#member.alarms().some(({ alarm }) => alarm === AlarmType.CORRUPT);
  }

  /**
   * Health checks have no user. A read that is refused for lack of permission still shows that reads work.
   */
  async #readFailure(serializable: boolean): Promise<string | undefined> {
    try {
      await this.#member.range({ ...probe, serializable });
      return undefined;
    } catch (error) {
      return error instanceof AuthError ? undefined : this.#describeFailure(error);
    }
  }

  async #runChecks(
    { path, query }: HttpRequest,
    root: string,
    checks: Readonly<Record<string, Check>>,
  ): Promise<HttpReply> {
    const names = path === root ? Object.keys(checks) : [path.slice(root.length + 1)];
    const excluded = path === root ? query.getAll('exclude') : [];
    let report = '';
    let failed = false;
    for (const name of names.filter((check) => !excluded.includes(check))) {
      const check = Object.hasOwn(checks, name) ? checks[name] : undefined;
      if (check === undefined) {
        return pageNotFound;
      }
      const failure = await check();
      this.#counts.countCheck(root.slice(1), name, failure === undefined);
      failed ||= failure !== undefined;
      report += failure === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${failure}\n`;
    }
    if (failed) {
      return textError(503, report);
    }
    return { status: 200, headers: errorHeaders, body: query.has('verbose') ? `${report}ok\n` : 'ok\n' };
  }
}
