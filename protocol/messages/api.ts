/**
 * Messages of kube-apiserver: the REST verbs.
 *
 * The comments of all messages are their text in `docs/reference/subjects.md`;
 * `test/subjects-page/message-types.ts` has the conventions.
 */

import type { Message } from '../message.ts';
import type { KubernetesObject, ListMeta, Status } from '../objects.ts';

/** An authenticated user. */
export interface UserInfo {
  name: string;
  uid?: string;
  /** No group is added, not even `system:authenticated`. */
  groups?: readonly string[];
  extra?: Readonly<Record<string, readonly string[]>>;
}

/** Who makes a request. */
export interface Requester {
  /**
   * The user whom RBAC authorizes. Without one the request skips authorization, and admission sees the user of the
   * sender's address: `kubernetes-admin` for a client.
   */
  user?: UserInfo;
  /** The user to impersonate (`Impersonate-User`). The API server authorizes it like any other request. */
  impersonated?: UserInfo;
}

/** The authorization decision for a user, for the audit log. */
export interface Authorization {
  decision: 'allow' | 'forbid';
  /** Such as `RBAC: allowed by ...`; may be empty. */
  reason: string;
  /** What webhooks and admission policies add to the audit event. */
  annotations?: Readonly<Record<string, string>>;
}

/** The object or collection that a request is about. */
export interface RequestTarget extends Requester {
  /** The plural name, with the API group unless that is the core group: `pods`, `deployments.apps`. */
  resource: string;
  /** The requested API version, if a resource has several. Objects are returned in it. */
  version?: string;
  /** Empty or absent for a cluster-scoped object, and for a list or watch over all namespaces. */
  namespace?: string;
  name?: string;
  /** `status`, `scale`, `binding`, `eviction`... */
  subresource?: string;
}

/** Options common to writes. */
export interface WriteOptions {
  dryRun?: boolean;
  fieldManager?: string;
  /** What to do about unknown and duplicate fields. The default is `Strict`; over HTTP it is `Warn`. */
  fieldValidation?: 'Strict' | 'Warn' | 'Ignore';
  /** The paths of duplicate fields in the text of the object. The last value of each counts. @internal */
  duplicateFields?: readonly string[];
  /** The lines of these fields in the text. Only server-side apply shows them. @internal */
  duplicateLines?: readonly number[];
}

/** Reads one object. Reply: `request.succeeded` or `request.refused`. */
export type ObjectGet = Message<'object.get', RequestTarget & { name: string; resourceVersion?: string }>;

/** Lists objects. The `object` of the reply is a `KubernetesList`. Reply: `request.succeeded` or `request.refused`. */
export type ObjectList = Message<
  'object.list',
  RequestTarget & {
    labelSelector?: string;
    fieldSelector?: string;
    /** The size of a page. Pass the list's `metadata.continue` as `continue` to get the next one. */
    limit?: number;
    continue?: string;
    /** Absent: the most recent. `'0'`: any version in the cache. Otherwise not older than this one. */
    resourceVersion?: string;
    resourceVersionMatch?: 'Exact' | 'NotOlderThan';
  }
>;
/**
 * Creates an object, or posts to a subresource such as `binding` or `eviction`. Reply: `request.succeeded` or
 * `request.refused`.
 */
export type ObjectCreate = Message<'object.create', RequestTarget & WriteOptions & { object: KubernetesObject }>;
/**
 * Replaces an object, like PUT. An outdated `metadata.resourceVersion` is refused with 409. Reply: `request.succeeded`
 * or `request.refused`.
 */
export type ObjectReplace = Message<
  'object.replace',
  RequestTarget & WriteOptions & { name: string; object: KubernetesObject }
>;
export type PatchType = 'json' | 'merge' | 'strategic' | 'apply';
/** Patches an object. Reply: `request.succeeded` or `request.refused`. */
export type ObjectPatch = Message<
  'object.patch',
  RequestTarget &
    WriteOptions & {
      name: string;
      /** JSON Patch, JSON Merge Patch, strategic merge patch, or server-side apply. */
      patchType: PatchType;
      /** The patch as data, not as text: a list of operations for `json`, else an object. */
      patch: unknown;
      /** Lets server-side apply take over fields of other managers, instead of a conflict. */
      force?: boolean;
    }
>;
export interface DeleteOptions {
  gracePeriodSeconds?: number;
  propagationPolicy?: 'Orphan' | 'Background' | 'Foreground';
  preconditions?: { uid?: string; resourceVersion?: string };
  dryRun?: boolean;
}
/** Deletes an object. Reply: `request.succeeded` or `request.refused`. */
export type ObjectDelete = Message<'object.delete', RequestTarget & { name: string; options?: DeleteOptions }>;
/** Deletes all objects that match the selectors. Reply: `request.succeeded` or `request.refused`. */
export type ObjectDeleteCollection = Message<
  'object.delete-collection',
  RequestTarget & { labelSelector?: string; fieldSelector?: string; options?: DeleteOptions }
>;

/**
 * Opens a watch. If it is refused, the stream has one `ERROR` event and ends. Stream: `watch.opened`, `object.changed`.
 */
export type ObjectWatch = Message<
  'object.watch',
  RequestTarget & {
    labelSelector?: string;
    fieldSelector?: string;
    /**
     * The watch has the changes after this version. If it is absent or `'0'`, the existing objects come first, as
     * `ADDED`.
     */
    resourceVersion?: string;
    allowWatchBookmarks?: boolean;
    sendInitialEvents?: boolean;
    /** When the server ends the watch. By default between `--min-request-timeout` and twice that. */
    timeoutSeconds?: number;
    /** Whether the first message is `watch.opened`, unless the watch is refused. */
    announce?: boolean;
    /** Whether several `MODIFIED` events may come in one message, up to 100 ms late. */
    acceptsBatches?: boolean;
  }
>;
/** The first message of a watch that was opened with `announce`. */
export type WatchOpened = Message<'watch.opened', { authorization?: Authorization } | undefined>;

/** A request succeeded. */
export type RequestSucceeded = Message<
  'request.succeeded',
  {
    /** The HTTP status, such as 200 or 201. */
    code: number;
    /** What the verb returns: an object, a list, or a `Status` of success. */
    object: KubernetesObject;
    warnings?: readonly string[];
    /** Absent if the request had no `user`. */
    authorization?: Authorization;
    /** The claims of a requested token. The API server decides them, and the owner of the key signs them. @internal */
    claims?: Readonly<Record<string, unknown>>;
    /** How often the server has started, for a `path.check` with `wantsIncarnation`. @internal */
    incarnation?: number;
  }
>;
/** A request failed. `status` has the HTTP `code`, the `reason` and the `message`. */
export type RequestRefused = Message<
  'request.refused',
  { status: Status; warnings?: readonly string[]; authorization?: Authorization }
>;

/**
 * Asks where to connect for `log`, `exec`, `attach` or `portforward` of a Pod, or `proxy` of a Pod, Service or Node.
 * The API server authorizes the request and validates its options. The data does not pass through it. Reply:
 * `object.connected` or `request.refused`.
 *
 * @internal
 */
export type ObjectConnect = Message<
  'object.connect',
  RequestTarget & {
    name: string;
    subresource: string;
    /** `get` for a log, else the verb of the HTTP method: `create`, `get`... */
    verb: string;
    options: Readonly<Record<string, unknown>>;
  }
>;

/**
 * The target of a connection: a container or a whole pod, through its kubelet, or an address and port.
 *
 * @internal
 */
export type ObjectConnected = Message<
  'object.connected',
  (
    | {
        to: 'pod';
        kubelet: string;
        node: string;
        namespace: string;
        pod: string;
        uid: string;
        container: string;
      }
    | { to: 'address'; node: string; ip: string; port: number; scheme: 'http' | 'https' }
  ) & { authorization?: Authorization }
>;

/**
 * Reads a resource of an aggregated API from its server. Reply: `request.succeeded` or `request.refused`.
 *
 * @internal
 */
export type AggregatedGet = Message<
  'aggregated.get',
  RequestTarget & {
    /** The API group, which ends the `resource`: names of metrics contain dots too. */
    group: string;
    /** The versions that the client reads, the best first. */
    versions: readonly string[];
    /** The parameters after the path. */
    query: Readonly<Record<string, string>>;
  }
>;

/**
 * Asks whether a user may do `verb` on a non-resource path, such as `/metrics`. Reply: `request.succeeded` or
 * `request.refused`.
 *
 * @internal
 */
export type PathCheck = Message<'path.check', Requester & { verb: string; path: string; wantsIncarnation?: true }>;

/**
 * Asks whether a user may do `verb` on objects that this API server does not serve itself. Reply: `request.succeeded`
 * or `request.refused`.
 *
 * @internal
 */
export type AccessCheck = Message<'access.check', RequestTarget & { verb: string }>;

/**
 * Passes on the head of an HTTP request, for a client in a pod that sends the messages about objects itself. Reply:
 * `request.routed`.
 *
 * @internal
 */
export type RequestRoute = Message<
  'request.route',
  { method: string; path: string; headers: Readonly<Record<string, string | undefined>> }
>;
/**
 * The user and the kind of a request about objects. Any other request, and one that is refused, gets its response.
 *
 * @internal
 */
export type RequestRouted = Message<
  'request.routed',
  Requester & {
    kind?: object;
    response?: { status: number; headers: Readonly<Record<string, string>>; content: string };
  }
>;

export type WatchEventType = 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
/** The next event of a watch. The `object` of an `ERROR` is a `Status`; after 410 `Expired`, list again. */
export type ObjectChanged = Message<
  'object.changed',
  {
    type: WatchEventType;
    object: KubernetesObject;
    /** With `acceptsBatches`: the objects of the `MODIFIED` events before this one, in order. */
    earlier?: readonly KubernetesObject[];
  }
>;

/**
 * Shuts down an API server as SIGTERM does: it refuses new requests, ends its watches, finishes pending requests, and
 * stops.
 *
 * @internal
 */
export type ServerDrain = Message<'server.drain', undefined>;

/** The result of `object.list`. */
export interface KubernetesList {
  apiVersion: string;
  kind: string;
  metadata: ListMeta;
  items: readonly KubernetesObject[];
}

/** Any request to the API server. */
export type ApiRequest =
  | AggregatedGet
  | ObjectGet
  | ObjectList
  | ObjectCreate
  | ObjectReplace
  | ObjectPatch
  | ObjectDelete
  | ObjectDeleteCollection;

/**
 * A fault: the server gets changes from etcd this many ms late, so that its caches are stale; 0 ends the fault.
 *
 * @internal
 */
export type CacheLag = Message<'cache.lag', { byMs: number }>;
