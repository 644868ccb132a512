import { byteSize, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { type CommandFlags, pinCluster } from '../../messages/command-flags.js';
import { commandText } from '../../messages/command-text.js';
import { message, type Text } from '../../messages/message.js';
import { doubtSign } from '../../triage/result/repair-advice.js';
import { formatEdit, labelEdit } from './file-edit.js';
import type { MaintenancePlan, PlanCheck, PlanPreview } from './plan.js';
import type { SizeChange } from './steps.js';

export type PlanSection = { readonly label: string } & (
  | { readonly kind: 'text'; readonly texts: readonly Text[]; readonly commands: readonly string[] }
  /** Each check's text begins with its sign. */
  | { readonly kind: 'checks'; readonly checks: readonly PlanCheck[] }
  | { readonly kind: 'preview'; readonly preview: PlanPreview }
);

export const checkSigns: Readonly<Record<PlanCheck['result'], string>> = {
  passed: '✔',
  caution: '▲',
  failed: '✖',
};

export const listUndoCommands = (
  { undoCommands = [] }: Pick<MaintenancePlan, 'undoCommands'>,
  flags: CommandFlags,
): readonly string[] => undoCommands.map((command) => commandText(command, pinCluster(flags)));

/** Names the cluster of a plan. The id is 0 for a host whose cluster is not known. */
export function nameCluster({ confirmation, clusterId }: MaintenancePlan): string {
  const name = safeText(confirmation);
  if (clusterId === 0n) {
    return name;
  }
  const id = hexId(clusterId);
  return name.startsWith(id) ? `cluster ${name}` : `${name}, cluster ${id}`;
}

/** @param editLinesMax the rows for the lines of each edited file */
export function listPlanSections(
  plan: MaintenancePlan,
  flags: CommandFlags,
  editLinesMax = Infinity,
): readonly PlanSection[] {
  const { found, happens, sameAs, preview, backup } = plan;
  const section = (label: string, texts: readonly Text[], commands: typeof sameAs = []) => ({
    kind: 'text' as const,
    label,
    texts,
    commands: commands.map((command) => commandText(command, flags)),
  });
  const checks = plan.checks.map((check) => ({
    ...check,
    text: message`${check.doubt === undefined ? checkSigns[check.result] : `${doubtSign} --yes is not enough:`} ${check.text}`,
  }));
  return [
    ...(found === undefined || found.length === 0 ? [] : [section('Now', found)]),
    section('What happens', happens),
    ...(sameAs.length === 0 ? [] : [section('Same as', [], sameAs)]),
    { kind: 'checks', label: 'Checked now', checks },
    ...(preview === undefined ? [] : [{ kind: 'preview', label: 'Changes', preview } as const]),
    // A salvage comes late, so that a small terminal still shows it when it asks for confirmation.
    ...(plan.salvage?.sections ?? []).map(({ label, texts }) => section(label, texts)),
    { ...section('Undo', [plan.undo]), commands: listUndoCommands(plan, flags) },
    ...(backup === undefined ? [] : [section('Backup', [backup.text], [backup.command])]),
    ...(plan.instead === undefined ? [] : [section('Instead', [plan.instead])]),
    ...(plan.edits ?? [])
      .filter((edit) => formatEdit(edit).length > 0)
      .map((edit) => ({
        ...section(labelEdit(edit), []),
        commands: formatEdit(edit, editLinesMax),
      })),
  ];
}

/** Returns text such as `m1: file 412 MB → 160 MB, in use 158 MB → 158 MB`. */
export function sizeText({ member, before, after }: SizeChange): string {
  const inUse =
    before.inUse === undefined || after.inUse === undefined
      ? ''
      : `, in use ${byteSize(before.inUse)} → ${byteSize(after.inUse)}`;
  return `${member}: file ${byteSize(before.dbSize)} → ${byteSize(after.dbSize)}${inUse}`;
}
