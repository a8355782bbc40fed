/** Puts stand-ins where an object has placeholders, empty tags or encrypted values. */

import { pathOf } from '../../cluster/manifests/field-path.ts';
import { withFields } from '../../protocol/copy-object.ts';
import { isJsonObject, type JsonObject } from '../../protocol/json-object.ts';
import { findBase64Error } from '../../protocol/kubernetes/base64.ts';
import { fieldOf, type SchemaNode, schemaOf } from '../../protocol/kubernetes/schema/schema.ts';
import { fieldsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import { anyPlaceholder, type PipelineGaps, plainPlaceholder } from './pipeline-gaps.ts';

/** Fields with text for other programs, in which `$` and braces have their own meaning. */
const freeText = /^(args|command|data|stringData|binaryData|annotations|subPathExpr)$/;
const replicaCount = /^(replicas|minReplicas|minReplicaCount)$/;
/** The fields whose values decide what a fault costs. */
const decisive =
  /[rR]eplica|Probe|[sS]trategy|Grace|lifecycle|affinity|topology|minReady|Available|Unavailable|[pP]ort$/;

/** Returns an object as an API server could get it from a pipeline. */
export function filledObject(written: JsonObject, gaps: PipelineGaps): JsonObject {
  const { apiVersion, kind } = written;
  if (kind === 'CustomResourceDefinition') return written;
  const object = withoutEncryption(written);
  const filledText = (text: string, pattern: RegExp) =>
    text.replace(pattern, (found) => defaultOf(found) ?? gaps.standIn(found));

  const visit = (value: unknown, schema: SchemaNode | undefined, steps: readonly string[]): unknown => {
    const field = steps.at(-1) ?? '';
    if (freeText.test(field) && typeof value === 'object') return value;
    if (Array.isArray(value)) {
      const items = value.map((item, i) => visit(item, fieldOf(schema, `${i}`), [...steps, `${i}`]));
      return items.filter((item) => item !== undefined);
    }
    if (isJsonObject(value)) {
      const isContainer = /ontainers$/.test(steps.at(-2) ?? '');
      const fields = Object.entries(isContainer ? { ...value, image: value.image ?? '' } : value);
      const visited = fields.map(([name, inner]) => [name, visit(inner, fieldOf(schema, name), [...steps, name])]);
      return Object.fromEntries(visited.filter(([, inner]) => inner !== undefined));
    }
    if (typeof value !== 'string') return value;
    const text = filledText(value, field === 'value' ? plainPlaceholder : anyPlaceholder);
    if (field === 'image' && /ontainers$/.test(steps.at(-3) ?? '')) return usableImage(text, gaps);
    const placeholder = text === value ? gaps.placeholderIn(text) : value;
    const type = schema?.type ?? (replicaCount.test(field) ? 'integer' : 'any');
    if (placeholder === undefined || type === 'string' || type === 'any') return text;
    const played = /^\d+$/.test(text) ? Number(text) : numberFor(steps);
    if (decisive.test(steps.join(' '))) {
      const target = fieldsOf(fieldsOf(object.spec).scaleTargetRef).name ?? fieldsOf(object.metadata).name;
      const isOfPods = !/^(Service|Ingress|PodDisruptionBudget)$/.test(textOf(kind));
      const workload = isOfPods ? { name: filledText(textOf(target), anyPlaceholder) } : undefined;
      gaps.openValues.push({ workload, field: pathOf(steps), placeholder, played });
    }
    return field === 'storage' ? '1Gi' : played;
  };
  const schema = kind === 'Rollout' ? schemaOf('apps/v1', 'Deployment') : schemaOf(textOf(apiVersion), textOf(kind));
  return visit(object, schema, []) as JsonObject;
}

/** Returns the default of `${NAME:-default}` and `${NAME:=default}`. */
function defaultOf(placeholder: string): string | undefined {
  return /^\$\{\w+:?[-=](.+)\}$/.exec(placeholder)?.[1];
}

/** Returns a number for a field that needs one. All first ports get the same, so that Services find their containers. */
function numberFor(steps: readonly string[]): number | undefined {
  const [field = '', outer = '', list] = steps.toReversed();
  if (/[pP]ort$|^number$/.test(field) && !/^(node|host)Port$/.test(field))
    return 8080 + (list === 'ports' ? Number(outer) : 0);
  if (field === 'maxReplicas') return 10;
  return replicaCount.test(field) || (steps.length === 2 && /vailable$/.test(field)) ? 1 : undefined;
}

/** What `helm create` writes. It stays in many charts, whose pipelines set the real image with `--set`. */
const scaffoldImage = 'nginx:1.16.0';

/** Returns an image that can be pulled. Its name stays where it can, since it tells what the program is. */
function usableImage(image: string, gaps: PipelineGaps): string {
  if (image === scaffoldImage) return gaps.standIn(`default image ${image} of helm create`);
  const [named = '', digest] = image.split('@');
  const colon = named.lastIndexOf(':') > named.lastIndexOf('/') ? named.lastIndexOf(':') : named.length;
  const name = named.slice(0, colon);
  const tag = named.slice(colon + 1);
  const parts = name.split('/');
  const isNameValid = parts.every((part, i) => (i === 0 && parts.length > 1 ? /^[\w.:-]+$/ : validPart).test(part));
  const isTagValid = colon === named.length || /^\w[\w.-]{0,127}$/.test(tag);
  if (isNameValid && isTagValid && /^\w+:[0-9a-f]{32,}$/.test(digest ?? `a:${'0'.repeat(32)}`)) return image;
  const last = parts.at(-1) ?? '';
  const usable = isNameValid ? name : validPart.test(last) ? last : gaps.standIn('image');
  return `${usable}:${gaps.standIn('tag')}`;
}

const validPart = /^[a-z0-9](?:[a-z0-9._-]{0,250}[a-z0-9])?$/;

/** Keeps the keys of what SOPS has encrypted, and of values that are null or no base64 yet. */
function withoutEncryption(object: JsonObject): JsonObject {
  if (object.kind !== 'Secret' && object.kind !== 'ConfigMap') return withFields(object, { sops: undefined });
  const usable = (field: string) => {
    const isEncoded = field === 'data' && object.kind === 'Secret';
    const isUsable = (value: unknown) =>
      typeof value !== 'string'
        ? value !== null && object.kind === 'ConfigMap'
        : !value.startsWith('ENC[') && (!isEncoded || findBase64Error(value) === undefined);
    const values = object[field];
    if (!isJsonObject(values)) return typeof values === 'string' && values.startsWith('ENC[') ? undefined : values;
    return Object.fromEntries(Object.entries(values).map(([key, value]) => [key, isUsable(value) ? value : '']));
  };
  return withFields(object, { sops: undefined, data: usable('data'), stringData: usable('stringData') });
}
