import { span } from '../../../base/text/rows.js';
import type { PaneContent } from '../../components/pane-model.js';
import { formatStale, markStaleContent } from '../../components/stale.js';
import type { PaneId } from '../../state/intent.js';
import { findAge } from '../../state/staleness.js';
import type { AppState } from '../reduce.js';

interface PaneAges {
  readonly ageMs?: number | undefined;
  /** The age of the objects behind the findings about Kubernetes. */
  readonly objectsAgeMs?: number | undefined;
}

export function selectPaneAges({ staleness, ui, triage: { kubernetes } }: AppState, id: PaneId): PaneAges {
  switch (id) {
    case 'keys':
    case 'value':
    case 'objects':
      // The past does not change.
      return { ageMs: ui.moment === undefined ? findAge(staleness, ['watch']) : undefined };
    case 'members':
    case 'actions':
      return { ageMs: findAge(staleness, ['probe']) };
    case 'triage': {
      const hasObjects = kubernetes.kind === 'judged' && kubernetes.root !== undefined;
      return {
        ageMs: findAge(staleness, ['probe']),
        objectsAgeMs: hasObjects ? findAge(staleness, ['watch']) : undefined,
      };
    }
    default:
      return {};
  }
}

export function markStalePane(content: PaneContent, { ageMs, objectsAgeMs }: PaneAges): PaneContent {
  if (ageMs !== undefined || objectsAgeMs === undefined) {
    return markStaleContent(content, ageMs);
  }
  const label = span(`Kubernetes ${formatStale(objectsAgeMs)}`, 'warning', true);
  return { ...content, title: [label, span(' ─ ', 'dim'), ...content.title] };
}
