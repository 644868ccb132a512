import { type KubeTree, listAt, mapAt, textAt } from '../../codec/tree.js';

/** `app=web,tier=front`; `<none>` for no labels. */
export function formatLabels(labels: KubeTree | undefined): string {
  return (
    [...mapAt(labels)]
      .map(([name, value]) => `${name}=${String(value)}`)
      .toSorted()
      .join(',') || '<none>'
  );
}

/** A LabelSelector in the form that `kubectl -l` takes: `app=web,tier in (edge,front)`; empty when it selects all. */
export function formatSelector(selector: KubeTree | undefined): string {
  const requirements = [
    ...[...mapAt(selector, 'matchLabels')].map(([key, value]) => ({ key, text: `${key}=${String(value)}` })),
    ...listAt(selector, 'matchExpressions').map((expression) => ({
      key: textAt(expression, 'key'),
      text: formatRequirement(expression),
    })),
  ];
  return requirements
    .toSorted((one, other) => (one.key < other.key ? -1 : one.key > other.key ? 1 : 0))
    .map(({ text }) => text)
    .join(',');
}

function formatRequirement(expression: KubeTree): string {
  const key = textAt(expression, 'key');
  const values = listAt(expression, 'values').map(String).toSorted().join(',');
  switch (textAt(expression, 'operator')) {
    case 'In':
      return `${key} in (${values})`;
    case 'NotIn':
      return `${key} notin (${values})`;
    case 'DoesNotExist':
      return `!${key}`;
    default:
      return key;
  }
}
