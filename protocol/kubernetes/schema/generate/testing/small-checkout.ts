/** A small API with one of each: an OpenAPI document, and the Go and protobuf sources for it. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1';
const ref = (name: string) => ({ $ref: `#/definitions/${name}` });
const text = { type: 'string' };

/** Makes a type of a kind. */
function kindType(group: string, version: string, kind: string, properties: object) {
  return {
    type: 'object',
    properties: { apiVersion: text, kind: text, metadata: ref(`${meta}.ObjectMeta`), ...properties },
    'x-kubernetes-group-version-kind': [{ group, version, kind }],
  };
}

const boatSpec = {
  type: 'object',
  required: ['doors'],
  properties: {
    doors: {
      type: 'array',
      items: ref('io.k8s.api.core.v1.Door'),
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['number', 'side'],
      'x-kubernetes-patch-merge-key': 'number',
      'x-kubernetes-patch-strategy': 'merge',
    },
    engine: ref('io.k8s.api.core.v1.Engine'),
    weight: ref('io.k8s.apimachinery.pkg.api.resource.Quantity'),
    labels: { type: 'object', additionalProperties: text, 'x-kubernetes-map-type': 'atomic' },
    sail: { ...text, description: 'The sail, or */*.\n\nIt may be absent.' },
  },
};

/** The document. */
export const smallDocument = {
  swagger: '2.0',
  definitions: {
    'io.k8s.api.core.v1.Boat': kindType('', 'v1', 'Boat', { spec: ref('io.k8s.api.core.v1.BoatSpec') }),
    'io.k8s.api.core.v1.BoatList': {
      type: 'object',
      properties: {
        items: { type: 'array', items: ref('io.k8s.api.core.v1.Boat') },
        metadata: ref(`${meta}.ListMeta`),
      },
      'x-kubernetes-group-version-kind': [{ group: '', version: 'v1', kind: 'BoatList' }],
    },
    'io.k8s.api.core.v1.BoatSpec': boatSpec,
    'io.k8s.api.core.v1.Door': {
      type: 'object',
      required: ['number'],
      properties: { number: { type: 'integer', format: 'int32' }, side: text },
    },
    'io.k8s.api.core.v1.Engine': { type: 'object', properties: { power: { type: 'integer', format: 'int64' } } },
    'io.k8s.api.harbour.v1.Engine': kindType('harbour.k8s.io', 'v1', 'Engine', {}),
    'io.k8s.api.harbour.v1beta1.Pier': kindType('harbour.k8s.io', 'v1beta1', 'Pier', {}),
    'io.k8s.apimachinery.pkg.api.resource.Quantity': text,
    [`${meta}.ListMeta`]: { type: 'object', properties: { resourceVersion: text } },
    [`${meta}.ObjectMeta`]: { type: 'object', properties: { name: text } },
  },
};

const goSources: Readonly<Record<string, string>> = {
  'api/core/v1': `package v1

// Boat is a kind.
type Boat struct {
	metav1.TypeMeta \`json:",inline"\`
	metav1.ObjectMeta \`json:"metadata,omitempty" protobuf:"bytes,1,opt,name=metadata"\`
	// Spec has a comment.
	// +optional
	Spec BoatSpec \`json:"spec,omitempty" protobuf:"bytes,2,opt,name=spec"\`
}

type BoatSpec struct {
	Doors []Door \`json:"doors" protobuf:"bytes,1,rep,name=doors"\`
	Engine *Engine \`json:"engine,omitempty" protobuf:"bytes,2,opt,name=engine"\`
	Rig \`json:",inline" protobuf:"bytes,3,opt,name=rig"\`
	Weight resource.Quantity \`json:"weight,omitempty" protobuf:"bytes,4,opt,name=weight"\`
}

type Rig struct {
	Labels map[string]string \`json:"labels,omitempty" protobuf:"bytes,1,rep,name=labels"\`
	Sail SailType \`json:"sail,omitempty" protobuf:"bytes,2,opt,name=sail,casttype=SailType"\`
}

// SailType says which sail there is.
// +enum
type SailType string

const (
	// SailSquare is old.
	SailSquare SailType = "Square"
	SailLateen          = SailType("Lateen")
	SailNone            = SailType(metav1.Nothing)
)

type Door struct {
	Number int32 \`json:"number" protobuf:"varint,1,opt,name=number"\`
	// +default="Port"
	Side string \`json:"side,omitempty" protobuf:"bytes,2,opt,name=side"\`
}

type Engine struct {
	Power int64 \`json:"power,omitempty" protobuf:"varint,1,opt,name=power"\`
}
`,
  'api/harbour/v1': `package v1

type Engine struct {
	metav1.TypeMeta \`json:",inline"\`
	metav1.ObjectMeta \`json:"metadata,omitempty" protobuf:"bytes,1,opt,name=metadata"\`
}
`,
  'apimachinery/pkg/apis/meta/v1': `package v1

const Nothing string = "None"

type ObjectMeta struct {
	Name string \`json:"name,omitempty" protobuf:"bytes,1,opt,name=name"\`
}

type ListMeta struct {
	ResourceVersion string \`json:"resourceVersion,omitempty" protobuf:"bytes,2,opt,name=resourceVersion"\`
}

type PartialObjectMetadata struct {
	ObjectMeta \`json:"metadata,omitempty" protobuf:"bytes,1,opt,name=metadata"\`
}
`,
  'apiextensions-apiserver/pkg/apis/apiextensions/v1': `package v1

type JSONSchemaPropsOrArray struct {
	JSONSchemas []JSONSchemaProps \`protobuf:"bytes,2,rep,name=jSONSchemas"\`
}

type JSONSchemaPropsOrBool struct {
	Allows bool \`protobuf:"varint,1,opt,name=allows"\`
}

type JSONSchemaPropsOrStringArray struct {
	Property []string \`protobuf:"bytes,2,rep,name=property"\`
}
`,
};

const messages = `syntax = "proto3";

message Document {
  // The version.
  string swagger = 1;
  repeated Tag tags = 14;
  google.protobuf.Any value = 15;
}
`;

const verbs = ['create', 'delete', 'get'];

/** The discovery documents. Engines of harbours have the hash of the stored form `v1 Engine`. */
const discovery = {
  api__v1: {
    groupVersion: 'v1',
    resources: [
      { name: 'boats', kind: 'Boat', namespaced: true, verbs, storageVersionHash: 'other', shortNames: ['bo'] },
      { name: 'boats/status', kind: 'Boat', namespaced: true, verbs },
      { name: 'looks', kind: 'Look', namespaced: false, verbs: ['create'] },
    ],
  },
  'apis__harbour.k8s.io__v1': {
    groupVersion: 'harbour.k8s.io/v1',
    resources: [{ name: 'engines', kind: 'Engine', namespaced: true, verbs, storageVersionHash: 'tkx1hroj6pE=' }],
  },
  'apis__harbour.k8s.io__v1beta1': { groupVersion: 'harbour.k8s.io/v1beta1', resources: [] },
};

/** Writes the sources into a folder laid out like a Kubernetes checkout. Returns the path of the document. */
export function writeSmallCheckout(folder: string): string {
  const write = (path: string, content: string) => {
    const file = join(folder, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
    return file;
  };
  const imports = '\nimport (\n\tmetav1 "k8s.io/apimachinery/pkg/apis/meta/v1"\n)\n';
  for (const [path, source] of Object.entries(goSources)) {
    write(`staging/src/k8s.io/${path}/types.go`, source.replace('package v1\n', `package v1\n${imports}`));
  }
  for (const version of [2, 3]) {
    write(`vendor/github.com/google/gnostic-models/openapiv${version}/OpenAPIv${version}.proto`, messages);
  }
  for (const [name, document] of Object.entries(discovery)) {
    write(`api/discovery/${name}.json`, JSON.stringify(document));
  }
  return write('api/openapi-spec/swagger.json', JSON.stringify(smallDocument));
}
