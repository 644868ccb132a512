import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { readStream } from '../../../node-core/shared/read-stream.js';
import { explainError } from '../../base/errors/explain-error.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { renderForCaller } from '../../messages/caller.js';
import { formatForRoot } from '../../messages/command-text.js';
import { hostCommand, onExamined } from '../../messages/typed-command.js';
import { selectFields } from '../codec/field-selection.js';
import { parseRecordName } from '../codec/helm-release.js';
import { compactJson } from '../codec/print-json.js';
import type { KindCatalog } from '../objects/catalog.js';
import { explainStoredForm } from '../objects/conversion.js';
import { apiVersionOf, type ObjectKind, qualifiedPlural } from '../objects/kind.js';
import type { ObjectRange, ObjectSource } from '../objects/object-source.js';
import { readCatalog } from '../objects/read-catalog.js';
import { SelectorError } from '../objects/selectors.js';
import { authorize, describeAccess } from './authorization/authorize.js';
import { readImpersonation } from './authorization/identity.js';
import { review } from './authorization/reviews.js';
import {
  chooseDiscoveryForm,
  coreVersions,
  discoveryContentType,
  groupDiscovery,
  groupList,
  groupResponse,
  listGroups,
  resourceList,
} from './discovery.js';
import { openList, sendList } from './list-objects.js';
import { LiveObjects } from './live-objects.js';
import { ObjectFilter } from './object-filter.js';
import { createListWriter, createTableWriter, type ObjectWriter, parseRowObject } from './object-writer.js';
import { findProblem } from './read-object.js';
import { parseRoute, type Route } from './route.js';
import { schemaDocument, schemaIndex } from './schemas.js';
import { ServedHistory } from './served-history.js';
import { ApiError, addWarning, notFound, statusJson } from './status.js';
import { type KindAlias, listWebhookAliases, readBuiltInAliases } from './stored-versions.js';
import { addedEvent, errorEvent, initialEventsEnd, watchObjects } from './watch-objects.js';

export interface ApiOptions {
  readonly source: ObjectSource;
  readonly showsSecrets: boolean;
  /** The bearer token that every request must have. */
  readonly token: string;
  /** The server version that `kubectl version` shows, such as `v1.34.3`. */
  readonly version: string;
  readonly nowMs: () => number;
  /** Is awaited before a watch starts at a revision that the client has named, which etcd may have to replay. */
  readonly beforeReplay?: (startRevision: number) => Promise<unknown>;
  /** Returns sentences about the objects of a past range that cannot be served. */
  readonly findGaps?: ((range: ObjectRange) => Promise<readonly string[]>) | undefined;
}

type ObjectsRoute = Extract<Route, { readonly kind: 'objects' }>;

const readOnly = 'etcdscope reads from etcd and changes nothing: use an API server of the cluster for that.';
const onNode = 'etcdscope reads from etcd and cannot reach containers: on the node of the pod, use';
/** Advice in place of a request that needs a kubelet, by subresource. For a shell, k9s says only that it failed. */
const refusals: Readonly<Record<string, string>> = {
  exec: `${onNode} ${formatForRoot(hostCommand('crictl', 'ps'))} and ${formatForRoot(hostCommand('crictl', 'exec', '-it'))}.`,
  attach: `${onNode} ${formatForRoot(hostCommand('crictl', 'ps'))} and ${formatForRoot(hostCommand('crictl', 'attach'))}.`,
  portforward: `${onNode} ${formatForRoot(hostCommand('crictl', 'pods'))} and ${formatForRoot(hostCommand('crictl', 'port-forward'))}.`,
};
/** An empty body is a whole message of protobuf, without any fields. */
const emptyProtobuf = 'application/com.github.proto-openapi.spec.v2.v1.0+protobuf';
const bodyBytesMax = 100_000;
/** A watch with more unsent bytes than this is closed; the client reconnects with its last version. */
const unsentBytesMax = 16_000_000;
const watchSeconds = 1_800;
/** New kinds are rare, and a client that misses a kind asks again. */
const catalogMs = 5_000;

/** Responds as a Kubernetes API server does, from the objects of a source. It only reads. */
export class ApiHandler {
  readonly #options: ApiOptions;
  readonly #live: LiveObjects;
  readonly #stopListening: () => void;
  #history = new ServedHistory();
  #catalog: { readonly catalog: Promise<KindCatalog>; readonly readMs: number } | undefined;
  #builtInAliases: Promise<readonly KindAlias[]> | undefined;

  constructor(options: ApiOptions) {
    this.#options = options;
    this.#live = new LiveObjects(options.source, options.nowMs);
    this.#stopListening = options.source.onDiscontinuity((found) => {
      this.#history = this.#history.end(found);
      [this.#catalog, this.#builtInAliases] = [undefined, undefined];
    });
  }

  close(): void {
    this.#stopListening();
    this.#live.close();
  }

  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const ending = new AbortController();
    response.once('close', () => ending.abort());
    try {
      await this.#route(request, response, ending.signal);
    } catch (error) {
      if (ending.signal.aborted) {
        return;
      }
      if (response.headersSent) {
        response.destroy();
      } else {
        const failure = toApiError(error);
        response.writeHead(failure.code, { 'Content-Type': 'application/json' });
        response.end(statusJson(failure));
      }
    }
  }

  async #route(request: IncomingMessage, response: ServerResponse, signal: AbortSignal): Promise<void> {
    const url = new URL(request.url ?? '/', 'https://localhost');
    if (request.headers.authorization !== `Bearer ${this.#options.token}`) {
      throw new ApiError(401, 'Unauthorized', 'Use the kubeconfig that kube serve wrote.');
    }
    const route = parseRoute(url.pathname);
    const { method = '' } = request;
    const isReview = method === 'POST' && route.kind === 'objects' && route.group === 'authorization.k8s.io';
    if (method !== 'GET' && !isReview) {
      const subresource = route.kind === 'objects' ? route.subresource : '';
      throw new ApiError(405, 'MethodNotAllowed', refusals[subresource] ?? readOnly);
    }
    const { source } = this.#options;
    const identity = readImpersonation(request);
    if (identity !== undefined) {
      await authorize(source, identity, describeAccess(method, route, url), signal);
    }
    if (isReview) {
      const warn = (text: string) => addWarning(response, text);
      const body = await readStream(
        request,
        bodyBytesMax,
        () => new ApiError(413, 'RequestEntityTooLarge', readOnly),
      );
      sendJson(response, await review({ source, plural: route.plural, body, identity, warn, signal }), {
        status: 201,
      });
      return;
    }
    if (route.kind === 'objects') {
      await this.#serveObjects(route, url.searchParams, request, response, signal);
      return;
    }
    await this.#serveDiscovery(route, request, response);
  }

  async #serveDiscovery(route: Route, request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (route.kind === 'healthy') {
      addWarning(
        response,
        `this is etcdscope, and no API server was checked: run ${renderForCaller(onExamined('kube', 'triage'))}`,
      );
      response.end('ok');
      return;
    }
    if (route.kind === 'old-schemas') {
      // kubectl asks for them to check a `kind: List` itself. Without any it sends the objects, which are then refused.
      response.setHeader('Content-Type', emptyProtobuf);
      response.end();
      return;
    }
    if (route.kind === 'version') {
      sendJson(response, describeVersion(this.#options.version));
      return;
    }
    const catalog = await this.#readCatalog();
    if (catalog.gap !== undefined) {
      addWarning(response, `Kinds are missing, because ${catalog.gap}`);
    }
    const groups = listGroups(catalog, await this.#readAliases(catalog));
    const kindsOf = ({ group, version }: { readonly group: string; readonly version: string }) =>
      groups.find((each) => each.group === group)?.versions.get(version);
    switch (route.kind) {
      case 'core-versions':
      case 'groups': {
        const isCore = route.kind === 'core-versions';
        const form = chooseDiscoveryForm(request.headers.accept ?? '');
        const wanted = groups.filter(({ group }) => (group === '') === isCore);
        const plain = isCore ? coreVersions : groupList(wanted);
        const body = form === 'plain' ? plain : groupDiscovery(wanted, form);
        sendJson(response, body, { contentType: discoveryContentType(form) });
        return;
      }
      case 'group': {
        const group = groups.find((each) => each.group === route.group);
        if (group !== undefined) {
          sendJson(response, groupResponse(group));
          return;
        }
        break;
      }
      case 'resources': {
        const kinds = kindsOf(route);
        if (kinds !== undefined) {
          sendJson(response, resourceList(apiVersionOf(route), kinds));
          return;
        }
        break;
      }
      case 'schemas':
        sendJson(response, schemaIndex(catalog.kinds));
        return;
      case 'schema':
        response.setHeader('Content-Type', 'application/json');
        response.end(compactJson(schemaDocument(kindsOf(route) ?? [])));
        return;
      default:
        break;
    }
    throw notFound('the server could not find the requested resource');
  }

  async #serveObjects(
    route: ObjectsRoute,
    parameters: URLSearchParams,
    request: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
  ): Promise<void> {
    const kind = await this.#findKind(route, response);
    if (route.subresource === 'log') {
      sendLogNotice(response, this.#options.nowMs());
      return;
    }
    if (route.subresource !== '' && route.subresource !== 'status') {
      throw new ApiError(405, 'MethodNotAllowed', refusals[route.subresource] ?? readOnly);
    }
    const range = { kind, namespace: route.namespace, name: route.name };
    const filter = new ObjectFilter(kind, parameters);
    if (!this.#options.showsSecrets) {
      refuseHelm(range, parameters.get('labelSelector') ?? '', request.headers);
    }
    const writer = this.#createWriter(kind, parameters, request.headers.accept ?? '', filter.isSet);
    if (route.name !== undefined) {
      await this.#serveObject(range, writer, response, signal);
      return;
    }
    await this.#warnOfGaps(range, response);
    const list = { range, filter, writer, signal };
    if (parameters.get('watch') === 'true' || parameters.get('watch') === '1') {
      await this.#serveWatch(list, parameters, response);
      return;
    }
    const limit = Number(parameters.get('limit')) || Number.POSITIVE_INFINITY;
    const token = parameters.get('continue') ?? '';
    const options = { ...list, matches: filter.matches, history: this.#history, limit, token };
    const { text, silentSinceMs } = await openList(this.#options.source, this.#live, options);
    if (silentSinceMs !== undefined) {
      addWarning(response, describeSilence(silentSinceMs));
    }
    await sendList(text, filter, response, signal);
  }

  #createWriter(
    kind: ObjectKind,
    parameters: URLSearchParams,
    accept: string,
    isFiltered: boolean,
  ): ObjectWriter {
    if (!accept.includes('as=Table')) {
      return createListWriter(kind, this.#options);
    }
    const filter = isFiltered ? undefined : selectFields([]);
    return createTableWriter(kind, parseRowObject(parameters.get('includeObject')), filter, this.#options);
  }

  async #serveObject(
    range: ObjectRange,
    writer: ObjectWriter,
    response: ServerResponse,
    signal: AbortSignal,
  ): Promise<void> {
    for await (const { objects } of this.#options.source.readPages(range, { signal })) {
      for (const object of objects.map((stored) => writer.read(stored))) {
        const warning = findProblem(object) ?? explainStoredForm(range.kind, object);
        if (warning !== undefined) {
          addWarning(response, warning);
        }
        response.setHeader('Content-Type', 'application/json');
        response.end(writer.single(object));
        return;
      }
    }
    await this.#warnOfGaps(range, response);
    const { kind, name = '' } = range;
    const details = { name, group: kind.group, kind: kind.plural };
    throw notFound(`${qualifiedPlural(kind)} ${JSON.stringify(name)} not found`, details);
  }

  async #warnOfGaps(range: ObjectRange, response: ServerResponse): Promise<void> {
    for (const warning of (await this.#options.findGaps?.(range)) ?? []) {
      addWarning(response, warning);
    }
  }

  async #serveWatch(
    list: Pick<Parameters<typeof watchObjects>[0], 'range' | 'filter' | 'writer' | 'signal'>,
    parameters: URLSearchParams,
    response: ServerResponse,
  ): Promise<void> {
    const { range, filter, writer, signal } = list;
    const { source } = this.#options;
    const wantsInitial = parameters.get('sendInitialEvents') === 'true';
    const history = this.#history;
    let version = parameters.get('resourceVersion') ?? '';
    const send = (event: string): boolean => {
      if (response.writableEnded) {
        return false;
      }
      response.write(event);
      return response.writableLength < unsentBytesMax;
    };
    response.setHeader('Content-Type', 'application/json');
    const isResumed = Boolean(Number(version)) && !wantsInitial;
    if (!isResumed) {
      for await (const page of source.readPages(range, { signal })) {
        version = history.formatVersion(page.revision);
        for (const object of page.objects.map((stored) => writer.read(stored)).filter(filter.matches)) {
          send(addedEvent(writer, object));
        }
      }
    }
    const revision = filter.failure ?? history.parseVersion(version);
    if (revision instanceof ApiError) {
      response.end(errorEvent(revision));
      return;
    }
    if (isResumed) {
      await this.#options.beforeReplay?.(revision + 1);
    }
    if (wantsInitial) {
      send(initialEventsEnd(writer, version));
    }
    response.flushHeaders();
    const seconds = Math.min(watchSeconds, Number(parameters.get('timeoutSeconds')) || watchSeconds);
    const timer = setTimeout(() => response.end(), seconds * 1000);
    signal.addEventListener('abort', () => clearTimeout(timer), { once: true });
    watchObjects({ source, range, filter, writer, revision, send, end: () => response.end(), signal });
  }

  async #findKind({ group, version, plural }: ObjectsRoute, response: ServerResponse): Promise<ObjectKind> {
    const catalog = await this.#readCatalog();
    const kind = catalog.findServed(group, plural);
    if (kind?.version === version) {
      return kind;
    }
    const alias = (await this.#readAliases(catalog)).find(
      (each) => each.group === group && each.plural === plural && each.version === version,
    );
    if (alias !== undefined) {
      addWarning(response, `${qualifiedPlural(alias)} are shown as stored, and not converted to ${version}`);
      return alias.original;
    }
    if (kind !== undefined) {
      throw notFound(
        `etcdscope serves ${qualifiedPlural(kind)} only in ${kind.version}, and cannot convert them to ${version}.`,
      );
    }
    throw catalog.gap === undefined
      ? notFound('the server could not find the requested resource')
      : new ApiError(500, 'InternalError', `The kind is unknown, but ${catalog.gap}`);
  }

  async #readAliases({ kinds }: KindCatalog): Promise<readonly KindAlias[]> {
    this.#builtInAliases ??= readBuiltInAliases(this.#options.source).catch((error: unknown) => {
      this.#builtInAliases = undefined;
      throw error;
    });
    return [...(await this.#builtInAliases), ...listWebhookAliases(kinds)];
  }

  #readCatalog(): Promise<KindCatalog> {
    const now = this.#options.nowMs();
    if (this.#catalog === undefined || now - this.#catalog.readMs > catalogMs) {
      const catalog = readCatalog(this.#options.source);
      this.#catalog = { catalog, readMs: now };
      catalog.catch(() => {
        this.#catalog = undefined;
      });
    }
    return this.#catalog.catalog;
  }
}

function toApiError(error: unknown): ApiError {
  if (error instanceof ApiError) {
    return error;
  }
  if (error instanceof SelectorError) {
    return new ApiError(400, 'BadRequest', error.message);
  }
  if (error instanceof EtcdError) {
    const isCompacted = error.kind === 'compacted';
    return isCompacted
      ? new ApiError(410, 'Expired', 'The revision of this list was compacted: list again.')
      : new ApiError(503, 'ServiceUnavailable', `etcd: ${error.message}`);
  }
  return new ApiError(500, 'InternalError', explainError(error));
}

function sendJson(
  response: ServerResponse,
  body: unknown,
  { status = 200, contentType = 'application/json' } = {},
): void {
  response.writeHead(status, { 'Content-Type': contentType });
  response.end(JSON.stringify(body));
}

/** kubectl and k9s print it as the log. k9s cuts off the first word, which is a time, and wraps no line. */
function sendLogNotice(response: ServerResponse, nowMs: number): void {
  response.setHeader('Content-Type', 'text/plain');
  const where = `logs are on the node and not in etcd: run ${formatForRoot(hostCommand('crictl', 'ps'))} and ${formatForRoot(hostCommand('crictl', 'logs'))} there`;
  response.end(`${new Date(nowMs).toISOString()} ${where}\n`);
}

function describeVersion(version: string): unknown {
  const [, major = '1', minor = '0'] = /^v?(\d+)\.(\d+)/u.exec(version) ?? [];
  return { major, minor, gitVersion: version, gitTreeState: 'clean', platform: 'linux' };
}

const describeSilence = (sinceMs: number): string =>
  `changes in etcd cannot be followed: objects are as of ${new Date(sinceMs).toISOString()}`;

/**
 * Helm silently skips the records that it cannot decode, so masked Secrets would give an empty list. Programs
 * with its library, such as k9s, have their own user agent; kubectl and tables may use the same selector.
 * @throws ApiError when Helm asks for its Secrets
 */
function refuseHelm(
  { kind, name = '' }: ObjectRange,
  labels: string,
  { accept = '', 'user-agent': agent = '' }: IncomingHttpHeaders,
): void {
  const isList =
    labels.split(',').includes('owner=helm') && !agent.startsWith('kubectl') && !accept.includes('as=Table');
  const isOne = /^helm\b/iu.test(agent) && parseRecordName(name) !== undefined;
  if (kind.directory === 'secrets/' && (isList || isOne)) {
    const advice = 'start kube serve with --show-secrets';
    throw new ApiError(403, 'Forbidden', `Helm keeps its releases in Secrets, which are masked: ${advice}.`);
  }
}
