/** A request to the Kubernetes API, parsed from its path. */
export type Route =
  | { readonly kind: 'version' | 'core-versions' | 'groups' | 'healthy' | 'schemas' | 'old-schemas' }
  | { readonly kind: 'group'; readonly group: string }
  | { readonly kind: 'resources' | 'schema'; readonly group: string; readonly version: string }
  | {
      readonly kind: 'objects';
      readonly group: string;
      readonly version: string;
      readonly plural: string;
      readonly namespace: string | undefined;
      readonly name: string | undefined;
      /** `log`, `status`, `scale`; empty for the object itself. */
      readonly subresource: string;
    }
  | { readonly kind: 'unknown' };

const unknown: Route = { kind: 'unknown' };
const plainRoutes: ReadonlyMap<string, Route> = new Map<string, Route>([
  ['/version', { kind: 'version' }],
  ['/api', { kind: 'core-versions' }],
  ['/apis', { kind: 'groups' }],
  ['/openapi/v3', { kind: 'schemas' }],
  ['/openapi/v2', { kind: 'old-schemas' }],
  ...['/healthz', '/livez', '/readyz'].map((path): [string, Route] => [path, { kind: 'healthy' }]),
]);

/** @param pathname of a URL, still encoded */
export function parseRoute(pathname: string): Route {
  const path = pathname.replace(/\/+$/u, '');
  const plain = plainRoutes.get(path);
  if (plain !== undefined) {
    return plain;
  }
  const parts = decodeParts(path);
  const [first, second = '', third, ...rest] = parts;
  if (first === 'openapi') {
    return parseSchemaRoute(parts.slice(2));
  }
  if (first === 'api') {
    return third === undefined ? resources('', second) : parseObjects('', second, [third, ...rest]);
  }
  if (first !== 'apis') {
    return unknown;
  }
  if (third === undefined) {
    return { kind: 'group', group: second };
  }
  return rest.length === 0 ? resources(second, third) : parseObjects(second, third, rest);
}

function decodeParts(path: string): readonly string[] {
  try {
    return path.split('/').slice(1).map(decodeURIComponent);
  } catch {
    return [];
  }
}

const resources = (group: string, version: string): Route => ({ kind: 'resources', group, version });

function parseSchemaRoute([first, second = '', third = '']: readonly string[]): Route {
  if (first === 'api') {
    return { kind: 'schema', group: '', version: second };
  }
  return first === 'apis' ? { kind: 'schema', group: second, version: third } : unknown;
}

function parseObjects(group: string, version: string, parts: readonly string[]): Route {
  const [first = '', second, third, ...rest] = parts;
  const isInside = first === 'namespaces' && group === '' ? isNamespacedPath(third) : first === 'namespaces';
  const [plural = '', name, subresource = ''] = isInside ? [third, ...rest] : [first, second, third];
  const namespace = isInside ? second : undefined;
  return { kind: 'objects', group, version, plural, namespace, name, subresource };
}

/** `/namespaces/shop/pods` has objects of a namespace; `/namespaces/shop/status` is about the namespace. */
function isNamespacedPath(third: string | undefined): boolean {
  return third !== undefined && third !== 'status' && third !== 'finalize';
}
