import { auditPath } from '../../../actions/plans/audit-file.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { userHome } from '../../../base/files/user-home.js';
import { safeText } from '../../../base/text/safe-text.js';
import { formatList } from '../../../triage/etcd/responding-members.js';
import { collectReport } from '../../../triage/report/report.js';
import {
  describeReport,
  findExisting,
  listReportPaths,
  saveReport,
} from '../../../triage/report/save-report.js';
import type { Services } from '../../effects/services.js';
import { resolveUserPath } from '../../effects/user-path.js';
import { getListingPorts } from '../../keys/effects/run.js';
import type { ActionsEffect, ActionsEvent } from '../state.js';

/** Stops the report that a session is writing. */
const stops = new WeakMap<Services, AbortController>();

export function stopReport(services: Services): void {
  stops.get(services)?.abort();
}

type WriteEffect = Extract<ActionsEffect, { type: 'write-report' }>;

export async function writeReport(
  effect: WriteEffect,
  services: Services,
  dispatch: (event: ActionsEvent) => void,
): Promise<void> {
  const stop = new AbortController();
  stops.set(services, stop);
  const signal = AbortSignal.any([stop.signal, services.signal]);
  const event = await attemptReport(effect, services, signal);
  if (!signal.aborted) {
    dispatch(event);
  }
}

async function attemptReport(
  { file, subject }: WriteEffect,
  services: Services,
  signal: AbortSignal,
): Promise<ActionsEvent> {
  const { client, environment, registryRoot } = services;
  const paths = listReportPaths(resolveUserPath(file, environment));
  const existing = await findExisting(paths);
  if (existing.length > 0) {
    const problem = `${formatList(existing)} exists already, and is not replaced. Type another name.`;
    return { type: 'report-failed', problem };
  }
  try {
    const report = await collectReport(subject, {
      client,
      reads: getListingPorts(services),
      registryRoot,
      auditPath: auditPath(environment, environment['HOME'] ?? userHome()),
      signal,
      nowMs: () => services.nowMs(),
    });
    await saveReport(report, { paths, isReplacing: false });
    return { type: 'report-written', texts: describeReport(report, paths) };
  } catch (error) {
    return {
      type: 'report-failed',
      problem: safeText(explainError(error)),
    };
  }
}
