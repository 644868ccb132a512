import type { Row } from '../../../base/text/row.js';

/** The parts of the dialog that differ between the two lists. Rows may be wider than the dialog. */
export interface ListContent {
  /** Follows the name of the dialog. */
  readonly title: Row;
  readonly heading: Row;
  readonly length: number;
  readonly rowAt: (index: number) => Row;
  /** Facts about the selected row. */
  readonly details: readonly Row[];
}
