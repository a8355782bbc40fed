/** Writes the page of subjects and messages: its text, and the tables from the sources. */

import { escapeToken } from '../../protocol/subjects.ts';
import {
  allFieldsOf,
  allowsUndefined,
  type DeclaredField,
  findDeclaration,
  formatType,
  parseFile,
  shapeOf,
  type TypeDeclaration,
  type WrittenType,
} from './declarations.ts';
import { describeMessage, type MessageType, messageTypes } from './message-types.ts';
import { childSubjects, processSubjects, type SubjectRow } from './subject-table.ts';

const fileOf = (name: string) => `protocol/messages/${name}.ts`;

/** The files of each internal conversation. Messages in no list are among the others. */
const conversations: Record<string, readonly string[]> = {
  etcd: ['etcd', 'raft'].map(fileOf),
  "The kubelet's workers and server": ['pod-worker', 'manifest', 'streaming'].map(fileOf),
  'The container runtime': [fileOf('cri'), 'actors/node/runtime/image-list.ts', fileOf('registry')],
  Containers: [fileOf('container')],
  'Network and DNS': [fileOf('network'), fileOf('forwarding-rules')],
  Devices: [fileOf('device-plugin')],
  'Cloud and autoscaler': ['cloud', 'balancers', 'node-removal'].map(fileOf),
  'Outside the cluster': ['traffic', 'user', 'egress'].map(fileOf),
};

/** The body of the example request. */
export const examplePatch = {
  resource: 'nodes',
  name: 'node-1',
  patchType: 'merge',
  patch: { metadata: { labels: { disk: 'ssd' } } },
};

const stableFiles = ['api', 'informer', 'system'].map(fileOf);
const isStable = ({ file, isInternal }: MessageType) => stableFiles.includes(file) && !isInternal;

/** The messages that engines exchange about requests and streams, with the comments of their constants. */
const controlMessages = ['engine/bus/stream-control.ts', 'engine/bus/bounces.ts'].flatMap((file) => {
  const { text, commentBefore } = parseFile(file);
  return [...text.matchAll(/^export const \w+ = '(\w+\.[\w-]+)';$/gm)].map((found) => [
    code(found[1]!),
    commentBefore(found.index).text,
  ]);
});

function code(text: string): string {
  return `\`${text}\``;
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [head, head.map(() => '---'), ...rows];
  return lines.map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`).join('\n');
}

function declared(file: string, name: string): TypeDeclaration {
  const declaration = findDeclaration(file, name);
  if (declaration === undefined) throw new Error(`${file} declares no type ${name}`);
  return declaration;
}

const nameOf = ({ name, isOptional }: DeclaredField) => (isOptional ? `${name}?` : name);

function subjectTable(rows: readonly SubjectRow[]): string {
  const cells = rows.map(([subject, kinds, description]) => [code(subject), kinds.join(', '), description]);
  return table(['subject', 'kind of actor', 'description'], cells);
}

function answersOf({ replies, stream }: MessageType): string {
  return stream.length > 0 ? `stream: ${stream.map(code).join(', ')}` : replies.map(code).join(', ');
}

/** Writes a table with the fields of some types, and of all types that they use. */
function fieldTable(roots: readonly (readonly [name: string, type: WrittenType])[], known: Set<string>): string {
  const queue = [...roots];
  const rows: string[][] = [];
  const add = (types: readonly TypeDeclaration[]) => {
    for (const type of types.filter(({ name }) => !known.has(name))) {
      known.add(type.name);
      queue.push([type.name, type]);
    }
  };
  for (const [name, type] of queue) {
    const { bases, fields } = shapeOf(type);
    add(bases);
    const own = fields
      .filter(({ comment }) => !comment.isInternal)
      .map((field) => {
        const { text, uses } = formatType(field.type);
        add(uses);
        return [code(nameOf(field)), code(text), field.comment.text];
      });
    if (bases.length > 0) own.unshift(['...', bases.map((base) => code(base.name)).join(', '), 'All their fields.']);
    if (bases.length === 1) own[0]![2] = 'All its fields.';
    if (own.length > 0 && allowsUndefined(type)) own[0]![2] += ' The body is optional.';
    rows.push(...own.map((cells, i) => [i === 0 ? `**${code(name)}**` : '', ...cells.map((cell) => cell.trim())]));
  }
  return table(['message or type', 'field', 'type', 'description'], rows);
}

/** Writes the stable messages of a file, then the fields of their bodies and of some more types. */
function stableSection(name: string, more: readonly string[], known: Set<string>): string {
  const file = fileOf(name);
  const messages = messageTypes.filter((one) => one.file === file && isStable(one));
  const hasAnswers = messages.some((one) => answersOf(one) !== '');
  const rows = messages.map((one) => [code(one.type), describeMessage(one), ...(hasAnswers ? [answersOf(one)] : [])]);
  const roots = [
    ...messages.map(({ type, body }) => [type, body] as const),
    ...more.map((type) => [type, declared(file, type)] as const),
  ];
  return `${table(['message', 'description', ...(hasAnswers ? ['replies'] : [])], rows)}\n\n${fieldTable(roots, known)}`;
}

function internalSection(title: string, messages: readonly MessageType[]): string {
  const files = [...new Set(messages.map(({ file }) => code(file)))];
  const rows = messages
    .filter(({ description }) => description !== '')
    .map((one) => [code(one.type), one.description, answersOf(one)]);
  return `### ${title}\n\nSource: ${files.join(', ')}.\n\n${table(['message', 'description', 'replies'], rows)}`;
}

function internalSections(): string {
  const internal = messageTypes.filter((one) => !isStable(one));
  const listed = Object.values(conversations).flat();
  const others = internal.filter(({ file }) => !listed.includes(file));
  const sections = Object.entries(conversations).map(([title, files]) =>
    internalSection(
      title,
      files.flatMap((file) => internal.filter((one) => one.file === file)),
    ),
  );
  return [...sections, internalSection('Others', others)].join('\n\n');
}

/** Writes the whole page. */
export function writePage(): string {
  const known = new Set<string>();
  const envelope = allFieldsOf(declared('protocol/message.ts', 'Message')).map((field) => {
    const { text } = formatType(field.type);
    const type = { Type: 'string', Body: 'unknown' }[text] ?? text;
    return [code(nameOf(field)), code(type), field.comment.text];
  });
  return `# Subjects and messages

<!-- Generated by test/subjects-page/subjects-page.test.ts. Edit the comments in protocol/, then run npm run update. -->

This is the protocol that the [actors](../concepts/actors.md) of a cluster speak, for authors of actors and of NATS clients. For connections and permissions, see [NATS](nats.md).

| part | in later releases |
| --- | --- |
| [The envelope](#the-envelope), [delivery](#delivery) and [subjects](#subjects) | **stable** |
| Messages of [the API server](#the-api-server), of [informers and leader election](#informers-and-leader-election), and [from the engine](#from-the-engine) | **stable** |
| [Internal messages](#internal-messages), and fields that this page omits | may change |

The stable parts keep their names and meanings. They can gain messages, fields and reasons, so ignore those that you do not know. Types are written in TypeScript, and \`?\` marks an optional field.

## The envelope

Every message has these fields. For an actor, the message is the XState event.

${table(['field', 'type', 'description'], envelope)}

## Delivery

| pattern | an actor calls | what happens |
| --- | --- | --- |
| one-way message | \`self.send\` | It arrives or is lost, and the sender is not told. |
| request | \`self.request\` | The receiver answers with \`self.reply\`. The reply has the request's number in \`request\`. Without a reply the sender gets \`request.expired\`, by default after 45 s. A request is sent once, unless it has \`retries\`. |
| stream | \`self.openStream\` | The server sends messages with \`self.sendToStream\`, numbered in \`place\`. They arrive in order and without gaps, or the reader gets \`stream.broken\`. An idle stream has a keep-alive every 30 s, and breaks after 45 s of silence. |
| queue group | \`self.subscribe\` with \`queue\` | One member, chosen at random, gets each message, request or stream that is sent to the subject. It answers from its own address. A component that has reached an API server stays with it, and from another host sends to that address. |
| publication | \`self.publish\` | Every actor that subscribes to a matching pattern gets the message. As in NATS, \`*\` matches one token, and \`>\` all the rest. |

Within a process, messages arrive at once, in order and always. Between processes they take time, and faults can drop, delay or duplicate them. An actor ignores a message for which its current state has no transition: such a request expires, and such a stream breaks.

## Subjects

An actor's address is a NATS subject: tokens with dots between them. The first token is the name of the cluster, \`c\` by default. Below, a word in capitals stands for one token. The kind \`puppet\` is code without a statechart, such as the gateway or a story.

A name becomes a token by percent-encoding the UTF-8 bytes of \`.\`, \`*\`, \`>\`, \`%\`, white space and control characters, in upper case. The node \`ip-10.0.0.1\` is ${code(escapeToken('ip-10.0.0.1'))}, the resource \`deployments.apps\` is ${code(escapeToken('deployments.apps'))}, and an empty name is ${code(escapeToken(''))}. Names in bodies are not encoded.

${subjectTable(processSubjects)}

These actors run in the process of their parent. \`PARENT\` stands for a whole address.

${subjectTable(childSubjects)}

## The API server

Send these requests to \`c.master.apiserver\`. They are the verbs of the [Kubernetes API](kubernetes-api.md), with the same admission and validation as over HTTP. A \`KubernetesObject\` is any API object as in JSON, with \`apiVersion\`, \`kind\` and \`metadata\`. \`Status\` and \`ListMeta\` are those of Kubernetes. Source: ${code(fileOf('api'))}.

For example, this body of an \`object.patch\` labels a node:

\`\`\`json
${JSON.stringify(examplePatch)}
\`\`\`

${stableSection('api', ['KubernetesList'], known)}

## Informers and leader election

Both are children of the actor that needs them. \`startInformer\` takes an \`InformerInput\`. For an election, spawn the kind \`leader-election\` with a \`LeaderElectionInput\`. An informer lists and watches one resource, and recovers from broken watches as in client-go. Source: ${code(fileOf('informer'))}.

${stableSection('informer', ['InformerInput', 'LeaderElectionInput'], known)}

## From the engine

The engine sends these to an actor about its own requests, streams, children, disk and processor. They never travel between hosts. Source: ${code(fileOf('system'))}.

${stableSection('system', [], known)}

## Internal messages

The built-in actors send these to each other. They appear in traces, and faults can select them by type. Their fields may change in any release, so they are described only in the source. A reply that needs no description has no row of its own.

${internalSections()}

### Between engines

These keep streams alive and report missing receivers. No actor sees them.

${table(['message', 'description'], controlMessages)}
`;
}
