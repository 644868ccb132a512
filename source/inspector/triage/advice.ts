/** Decides when `repair` is asked for its steps, and for how long its response applies. */

import type { TypedCommand } from '../../messages/typed-command.js';
import type { Observations } from '../../triage/evidence/observations.js';
import type { Examined } from '../../triage/result/diagnosis.js';
import { type Finding, identifyFault } from '../../triage/result/finding.js';
import { listAdviceItems } from '../../triage/result/finding-details.js';
import type { KubernetesCheck } from '../../triage/result/kubernetes-check.js';
import { needsRepairAdvice, type RepairAdvice } from '../../triage/result/repair-advice.js';
import { createShortcutAdapter, type FindingContext } from '../components/finding-shortcuts.js';
import { type Judgements, selectDiagnosis } from './diagnosis.js';

export interface AdviceState {
  /** The headline that `repair` was asked about, as `identifyFault` names it. */
  readonly headline: string;
  /** Wall time of the last response. Undefined while a request runs. */
  readonly respondedAtMs: number | undefined;
  /** The last response. It stays while the next request runs. */
  readonly found: RepairAdvice | undefined;
  /** The changes that the last response has found. Each diagnosis applies them, so that their ages advance. */
  readonly changes?: Observations['changes'];
}

type Advised = Judgements &
  Pick<FindingContext, 'commandFlags'> & { readonly advice: AdviceState | undefined };

const ageMaxMs = 10_000;

/** The steps depend on the control plane of this host, for example to restart its API server. */
const awaitsHost = (check: KubernetesCheck): boolean =>
  check.kind === 'judged'
    ? check.isReading && check.evidence.host === undefined
    : check.kind === 'searching' || check.kind === 'reading';

/**
 * Drops the advice of an earlier headline. Returns a `request` if `repair` must be asked now.
 * @param nowMs undefined if a check or a response came, and no time has passed
 */
export function renewAdvice(
  state: Advised,
  nowMs?: number,
): { readonly advice: AdviceState | undefined; readonly request?: Examined } {
  const examined = selectDiagnosis(state);
  const { headline } = examined;
  if (headline === undefined || examined.observations === undefined || !needsRepairAdvice(examined)) {
    return { advice: undefined };
  }
  const advice = state.advice?.headline === identifyFault(headline) ? state.advice : undefined;
  const isOld = nowMs !== undefined && nowMs - (advice?.respondedAtMs ?? nowMs) >= ageMaxMs;
  if ((advice !== undefined && !isOld) || awaitsHost(state.kubernetes)) {
    return { advice };
  }
  // The request looks for changes again, so its findings must not have them yet.
  const plain = examined.observations.changes ? selectDiagnosis({ ...state, advice: undefined }) : examined;
  return {
    advice: { found: undefined, ...advice, headline: identifyFault(headline), respondedAtMs: undefined },
    ...(plain.observations && { request: plain }),
  };
}

/** Returns the advice with its finding of the latest check. */
export function selectAdvice(state: Advised): RepairAdvice | undefined {
  const found = state.advice?.found;
  if (found === undefined) {
    return undefined;
  }
  const fault = identifyFault(found.finding);
  const finding = selectDiagnosis(state).findings.find((each) => identifyFault(each) === fault);
  return finding && { ...found, finding };
}

export const selectContext = (state: Advised): FindingContext => ({ ...state, advice: selectAdvice(state) });

/** The commands that `c` copies: the printed commands, or else the commands that shortcuts have replaced. */
export function listShownCommands(state: Advised, finding: Finding): readonly TypedCommand[] {
  const context = selectContext(state);
  const items = listAdviceItems(finding, context.advice, true);
  const printed = items.map(createShortcutAdapter(context, finding)).flatMap(({ commands }) => commands);
  return printed.length > 0 ? printed : items.flatMap(({ commands }) => commands);
}
