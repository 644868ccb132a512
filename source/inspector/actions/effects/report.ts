import { explainError } from '../../../base/errors/explain-error.js';
import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { collectReport } from '../../../triage/report/report.js';
import {
  describeReport,
  findExisting,
  listReportPaths,
  saveReport,
} from '../../../triage/report/save-report.js';
import { findAuditLog } from '../../effects/find-audit-log.js';
import type { Services } from '../../effects/services.js';
import { resolveUserPath } from '../../effects/user-path.js';
import { getListingPorts } from '../../keys/effects/run.js';
import type { ActionsEffect, ActionsEvent } from '../state.js';

export async function writeReport(
  { file, subject }: Extract<ActionsEffect, { type: 'write-report' }>,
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
      auditPath: findAuditLog(services),
      signal,
      nowMs: () => services.nowMs(),
    });
    await saveReport(report, { paths, isReplacing: false });
    return { type: 'report-written', texts: describeReport(report, paths) };
  } catch (error) {
    return { type: 'report-failed', problem: safeText(explainError(error)) };
  }
}
