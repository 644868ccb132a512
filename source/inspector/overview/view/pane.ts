import { span } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import type { PaneModel } from '../../components/pane-model.js';
import type { OverviewEvent, OverviewState } from '../reduce.js';

export const overviewPane: PaneModel<OverviewState, OverviewEvent> = {
  id: 'overview',
  name: 'Overview',
  bindings: [],
  view: ({ findings }) => ({
    title: [],
    lines: findings.map(({ severity, title }, index) => {
      const { text, tone } = severitySign(severity);
      return { key: `${index}`, row: [span(`${text} ${title}`, tone)] };
    }),
  }),
  typing: () => null,
};
