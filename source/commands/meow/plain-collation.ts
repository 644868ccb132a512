/** Replaces `localeCompare` from the import of this module until `restoreCollation` is called. */

const { localeCompare } = String.prototype;

String.prototype.localeCompare = function compareCodeUnits(this: string, other: string): number {
  return Number(this > other) - Number(this < other);
};

export function restoreCollation(): void {
  String.prototype.localeCompare = localeCompare;
}
