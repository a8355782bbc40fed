/** Replaces the passwords that objects other than Secrets have in plain text. */

import { isJsonObject } from '../../protocol/json-object.ts';
import { isReference, replaceUrlPasswords } from '../../protocol/text/url-passwords.ts';

/** It is also the password in a Secret, so clients and servers still agree. */
export const placeholder = 'placeholder';

/** Such a name is that of a credential wherever it stands. */
const passwordName =
  /(passw(or)?d|passphrase|requirepass|masterauth|(?<![a-z])(pass|pwd)|token|(api|access|secret|private|license)[_.-]?key|client[_.-]?secret|authorization)$/i;
/** Among settings, so is such a name. In a field of an object, it more often holds the name of a Secret. */
const settingName = /(secret|credentials?|(app|auth|encryption|master|signing|session)[_.-]?key|key[_.-]?base)$/i;
/** These values of such a name are a switch, or the file that has the credential. */
const harmlessValue =
  /^(|true|false|yes|no|null|~|[|>][+-]?|(\.{1,2}|\/(etc|run|var|mnt|opt|home|tmp|app|vault|secrets?))\/.*)$/i;

/** The fields whose keys are settings, and those whose keys are never the names of credentials. */
const settingFields = /^(env|data|args|command|httpHeaders|stringData)$/;
const labelFields = /^(labels|matchLabels|selector|nodeSelector)$/;

/** `NAME=`, `name: ` or `"name": `, and the options and directives that take their value after a space. */
const assignmentPattern =
  /(?<![\w.-])(?:([\w.-]{1,80})\\?["']?[ \t]{0,40}[=:][ \t]{0,40}|(--[\w.-]{1,80}|requirepass|masterauth)[ \t]{1,40}(?!-))/g;
/** The value after that: in quotes, or else up to the end of the word. After `name: ` it takes the rest of the line. */
const quotedPattern = /^(\\?["'])((?:(?!\1)(?:\\.|[^\n\\]))*)\1/;
const wordPattern = /^(?:(?:Bearer|Basic) )?(?:\{\{[^}\n]*\}\}|[^\s"']+)/;
const keyPattern = /(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[^-]{0,20000}(?=-----END)/g;

function isCredential(name: string, value: string, isSetting: boolean): boolean {
  const words = name.replace(/([a-z])([A-Z])/g, '$1_$2');
  const isNamed = passwordName.test(words) || (isSetting && settingName.test(words));
  return isNamed && !harmlessValue.test(value) && !isReference(value.replace(/^(Bearer|Basic) /, ''));
}

/** Returns a script, a file or a connection string without its passwords. */
function replaceInText(given: string): string {
  const text = replaceUrlPasswords(given, placeholder).replace(keyPattern, `$1${placeholder}`);
  let replaced = '';
  let from = 0;
  for (const { 0: whole, 1: key, 2: option, index } of text.matchAll(assignmentPattern)) {
    const name = key ?? option ?? '';
    if (index < from || !isCredential(name, placeholder, true)) continue;
    const start = index + whole.length;
    const [quote, value] = valueAt(text.slice(start, start + 10_000), text[index - 1], whole);
    if (!isCredential(name, value, true)) continue;
    replaced += text.slice(from, start + quote.length) + placeholder;
    from = start + quote.length + value.length;
  }
  return replaced + text.slice(from);
}

/** Returns the quote and the value with which a text begins. `mark` stands before its name, and `head` has that name. */
function valueAt(text: string, mark: string | undefined, head: string): [string, string] {
  const [, quote, quoted = ''] = quotedPattern.exec(text) ?? [];
  if (quote !== undefined) return [quote, quoted];
  // JSON has its passwords in quotes, and a structure is no password.
  if (mark === '"' && head.includes('"')) return ['', ''];
  const isLine = /[ \t]$/.test(head) && /[=:]/.test(head) && mark !== '"' && mark !== "'";
  const [value = ''] = (isLine ? /^[^\r\n]*/ : wordPattern).exec(text) ?? [];
  const separator = mark === ';' ? ';' : mark === '?' || mark === '&' ? '&' : '\n';
  return ['', value.split(separator, 1)[0] ?? ''];
}

/** Replaces passwords, and counts them. What has none is returned as it is, so objects go on sharing their parts. */
export class PasswordReplacer {
  /** The texts that it has changed. */
  readonly found = new Set<string>();
  readonly #done = new WeakMap<object, unknown>();

  replace<Value>(value: Value): Value {
    return this.#replace(value, '', false) as Value;
  }

  /** For the texts of a story outside of its objects, where `password=` may be a part of a claim. */
  replaceInUrls(text: string): string {
    const replaced = replaceUrlPasswords(text, placeholder);
    if (replaced !== text) this.found.add(text);
    return replaced;
  }

  /** `name` is the key of a value, the name of its variable, or the option before it. */
  #replace(value: unknown, name: string, isSetting: boolean): unknown {
    if (typeof value === 'string') {
      const replaced = isCredential(name, value, isSetting) ? placeholder : this.#replaceInText(value);
      if (replaced !== value) this.found.add(value);
      return replaced;
    }
    if (typeof value !== 'object' || value === null || labelFields.test(name)) return value;
    if (!this.#done.has(value)) this.#done.set(value, this.#replaceParts(value, isSetting || settingFields.test(name)));
    return this.#done.get(value);
  }

  #replaceParts(value: object, isSetting: boolean): unknown {
    const entries = Object.entries(value);
    const nameOf = (key: string, part: unknown) => {
      if (!Array.isArray(value)) return key === 'value' && 'name' in value ? String(value.name) : key;
      const before = String(value[Number(key) - 1]);
      return /^--?[\w.-]+$/.test(before) && !String(part).startsWith('-') ? before : '';
    };
    const parts = entries.map(([key, part]) => [key, this.#replace(part, nameOf(key, part), isSetting)] as const);
    if (parts.every(([, part], i) => part === entries[i]?.[1])) return value;
    return Array.isArray(value) ? parts.map(([, part]) => part) : Object.fromEntries(parts);
  }

  /** Tools keep whole objects as JSON in annotations. */
  #replaceInText(text: string): string {
    const parsed = /^\s*[{[]/.test(text) ? parseJson(text) : undefined;
    if (parsed === undefined) return replaceInText(text);
    const replaced = new PasswordReplacer().#replace(parsed, '', isJsonObject(parsed) && !('kind' in parsed));
    return replaced === parsed ? text : JSON.stringify(replaced);
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
