/**
 * Finds the types of all messages, `Message<'noun.verb', Body>`.
 *
 * The comment of a type is its description. It can end with "Reply: `a` or `b`." for a request, or with
 * "Stream: `a`, `b`." for a message that opens a stream. A message that is named there needs no comment of its own.
 * `@internal` keeps a message or a field out of the stable part of the page.
 */

import { actorDefinitions } from '../../cluster/components.ts';
import { readSources } from '../tidy/sources.ts';
import { parseFile, type TypeDeclaration, type WrittenType } from './declarations.ts';

/** A type of message, as its source declares it. */
export interface MessageType {
  readonly type: string;
  readonly file: string;
  readonly body: WrittenType;
  /** Its comment, without the replies and the stream. */
  readonly description: string;
  readonly replies: readonly string[];
  readonly stream: readonly string[];
  readonly isInternal: boolean;
}

/** The sources of the protocol and of the actors, without tests. */
export const sources = readSources(['protocol/messages', 'actors']).filter(({ isTest }) => !isTest);

/** All types of messages, in the order of their files. */
export const messageTypes: readonly MessageType[] = sources
  .filter(({ text }) => /= Message<\s*'/.test(text))
  .flatMap(({ path }) => parseFile(path).declarations.flatMap(readMessageType));

function readMessageType({ file, node, comment }: TypeDeclaration): MessageType[] {
  if (node.type !== 'TSTypeReference' || node.typeName.type !== 'Identifier' || node.typeName.name !== 'Message')
    return [];
  const [name, body] = node.typeArguments?.params ?? [];
  if (name?.type !== 'TSLiteralType' || name.literal.type !== 'Literal' || body === undefined) return [];
  const [description = '', label, list = ''] = comment.text.split(/ (Reply|Stream): /);
  const named = [...list.matchAll(/`([^`]+)`/g)].map(([, type = '']) => type);
  return [
    {
      type: String(name.literal.value),
      file,
      body: { file, node: body },
      description,
      replies: label === 'Reply' ? named : [],
      stream: label === 'Stream' ? named : [],
      isInternal: comment.isInternal,
    },
  ];
}

/** Returns the description of a message. Without a comment, it says what the message answers; else it is empty. */
export function describeMessage({ type, description }: MessageType): string {
  if (description !== '') return description;
  const sentence = (start: string, part: 'replies' | 'stream') => {
    const askers = messageTypes.filter((one) => one[part].includes(type)).map((one) => `\`${one.type}\``);
    return askers.length === 0 ? [] : [`${start} ${askers.join(' or ')}.`];
  };
  return [...sentence('A reply to', 'replies'), ...sentence('Sent on the stream of', 'stream')].join(' ');
}

/** Returns the kind of an actor as the page names it. All controllers share one statechart, and count as one. */
export function pageKindOf(kind: string): string {
  return actorDefinitions.find((one) => one.kind === kind)?.machine.id === 'controller' ? 'controllers' : kind;
}
