/** What the tidy test refuses; every rule says what to do instead. */

import { exportedTypes, isTest, layerOf, mayImport, type Source, targetOf } from './sources.ts';

/** One refusal: where, what, and what to write instead. */
export interface Refusal {
  path: string;
  line: number;
  message: string;
}

/** Lines a source may have before it must be split by idea. */
const maxLines = 400;

/** Names that say nothing; what is in such a file belongs to its only user, or earns a name. */
const emptyNames = /(^|[-/])(utils?|helpers?|common|types|misc|manager|data|info)\.(tsx?|css)$/;

/** What the pure layers may not touch, and what they have instead. */
const impure: readonly { word: RegExp; instead: string }[] = [
  { word: /\bDate\b/, instead: 'self.now() for the time, toRfc3339 of protocol/time.ts to write it' },
  { word: /\bperformance\b/, instead: 'self.now()' },
  { word: /\bMath\.random\b/, instead: 'self.random()' },
  { word: /\bcrypto\b/, instead: 'self.random(), makeUid of protocol/kubernetes/uid.ts' },
  { word: /\b(setTimeout|setInterval|setImmediate|queueMicrotask)\b/, instead: "the statechart's own `after`" },
  { word: /\bconsole\./, instead: 'self.log()' },
  { word: /\b(Promise|async|await)\b/, instead: 'a request, whose answer is an event' },
  { word: /\bfunction\s*\*|\byield\b/, instead: 'data that says what is waited for' },
  { word: /\b(fetch|XMLHttpRequest|WebSocket)\s*\(/, instead: 'self.request()' },
  { word: /\b(globalThis|window)\b/, instead: "the actor's input or memory" },
];

const pureLayers = ['protocol', 'kernel', 'actors'];

/** Packages the pure layers may use; each computes and does nothing else. */
const purePackages =
  /^(xstate|msgpackr|protobufjs|re2js|tzdata|fflate|http-parser-js|diff|yaml|picocolors|@noble\/hashes\/.*)$/;

/** Checks one source by all rules. */
export function check(source: Source): Refusal[] {
  const forProduct = source.isTest ? [] : [...checkPurity(source), ...checkAddonImports(source), ...checkShape(source)];
  return [...checkLayers(source), ...checkForm(source), ...forProduct];
}

/** Files that may declare exported types of one name: a name has one meaning, and a second place is the exception. */
const declarationsMax = 2;

/** Checks that the name of each exported type has one meaning. */
export function checkTypeNames(sources: readonly Source[]): Refusal[] {
  const counts = new Map<string, number>();
  const written = sources.filter((source) => !isGenerated(source));
  const types = written.flatMap((source) => exportedTypes(source).map((type) => ({ source, ...type })));
  for (const { name } of types) counts.set(name, (counts.get(name) ?? 0) + 1);
  return types.flatMap(({ source, name, line }) => {
    const count = counts.get(name) ?? 0;
    if (count <= declarationsMax) return [];
    return [refuse(source, line, `exports the type ${name}, one of ${count} with that name: name each for what it is`)];
  });
}

function checkLayers(source: Source): Refusal[] {
  if (source.isTest) return checkTestLayers(source);
  const allowed = [source.layer, ...(mayImport[source.layer] ?? [])];
  return source.imports.flatMap(({ from, line }) => {
    const target = targetOf(source, from);
    if (from.startsWith('.')) {
      if (isTest(target) && source.layer !== 'bench')
        return [refuse(source, line, `imports ${target}, which is for tests: move what it needs out`)];
      if (allowed.includes(layerOf(target))) return [];
      const words = mayImport[source.layer]?.join(', ') || 'nothing of ours';
      return [
        refuse(source, line, `imports ${target}, but ${source.layer}/ imports ${words}: move what it needs down`),
      ];
    }
    if (!pureLayers.includes(source.layer) || purePackages.test(from)) return [];
    return [
      refuse(
        source,
        line,
        `imports "${from}": actors, kernel and protocol do no I/O; use self, or give it to the engine`,
      ),
    ];
  });
}

/** Tests and their helpers import nothing from above. They may use the layer beside their own, as an actor needs an engine. */
function checkTestLayers(source: Source): Refusal[] {
  if (source.layer === '') return [];
  return source.imports.flatMap(({ from, line }) => {
    const target = targetOf(source, from);
    const isAbove = target.startsWith('test/') || mayImport[layerOf(target)]?.includes(source.layer) === true;
    if (!from.startsWith('.') || !isAbove) return [];
    return [refuse(source, line, `imports ${target}, which is above it: move that down, or this file to test/`)];
  });
}

const addonsFolder = 'actors/addons/';

/** An add-on is known to the rest only by its definition, as a user's is. Its tests are the exception. */
function checkAddonImports(source: Source): Refusal[] {
  if (source.path.startsWith(addonsFolder)) return [];
  const doors = source.layer === 'actors' ? [] : ['addon.ts', 'built-in.ts'];
  return source.imports.flatMap(({ from, line }) => {
    const target = targetOf(source, from);
    if (!target.startsWith(addonsFolder) || doors.includes(target.slice(addonsFolder.length))) return [];
    const fix = 'send it a message, give its actor a reading, or move what both need to protocol/';
    return [refuse(source, line, `imports ${target}, which belongs to an add-on: ${fix}`)];
  });
}

function checkPurity(source: Source): Refusal[] {
  if (!pureLayers.includes(source.layer)) return [];
  return source.code.split('\n').flatMap((line, index) =>
    impure.flatMap(({ word, instead }) => {
      const found = word.exec(line);
      return found ? [refuse(source, index + 1, `uses ${found[0].trim()}: use ${instead}`)] : [];
    }),
  );
}

/** Where objects hold the state of a run. `engine/saved-state.ts` saves their fields, and cannot see #private ones. */
const savedLayers =
  /^(engine\/|cluster\/kubectl\/|lab\/controller(?!\/cluster|\/processes)\/|story\/(invariants|play)\/|.*\/(actor-states|observed-actors|container-contexts|kind-lookup|reported-omissions|service-addresses|program-errors|(actor|machine)-faults|paused-processes)\.ts)/;

function privateMembers(source: Source): Refusal[] {
  return source.code.split('\n').flatMap((line, index) => {
    const [, name = ''] = /^\s+private (?!constructor\b)(?:(?:static|readonly|async|get|set) )*(\w+)/.exec(line) ?? [];
    return name === '' ? [] : [refuse(source, index + 1, `has the member "private ${name}": name it #${name}`)];
  });
}

/** Forms that save a line at the reader's cost. */
const squeezed: readonly { form: RegExp; message: string }[] = [
  {
    form: /\.\.\.\{/,
    message: 'spreads an object literal, which hides its fields from the type checker: write the fields themselves',
  },
  {
    form: /\b(const|let) \[[^=[]*\] = \[(?!.*(\.\.\.|\]\.)).*\];$/,
    message: 'declares several values as a tuple: write one declaration a line',
  },
];

function squeezedForms(source: Source): Refusal[] {
  return source.code
    .split('\n')
    .flatMap((line, index) =>
      squeezed.filter(({ form }) => form.test(line)).map(({ message }) => refuse(source, index + 1, message)),
    );
}

/** Checks the forms that every file has in common. */
function checkForm(source: Source): Refusal[] {
  const modules = new Set<string>();
  const again = [...source.text.matchAll(/^import [^;']*from '([^']+)';/gm)].flatMap((match) => {
    const [, from = ''] = match;
    const isFirst = !modules.has(from);
    modules.add(from);
    return isFirst ? [] : [{ from, line: source.text.slice(0, match.index).split('\n').length }];
  });
  const members = savedLayers.test(source.path) ? [] : privateMembers(source);
  return [
    ...again.map(({ from, line }) =>
      refuse(source, line, `imports from ${from} twice: write import { value, type Type } from '${from}'`),
    ),
    ...members,
    ...squeezedForms(source),
  ];
}

function isGenerated({ text }: Source): boolean {
  return text.startsWith('/** Generated');
}

function checkShape(source: Source): Refusal[] {
  const refusals: Refusal[] = [];
  const lines = source.text.split('\n').length;
  if (lines > maxLines && !isGenerated(source)) {
    refusals.push(
      refuse(source, lines, `has ${lines} lines, more than ${maxLines}: split it by idea, not into part 2`),
    );
  }
  if (!/^(#![^\n]*\n)?\/\*\*/.test(source.text)) {
    refusals.push(refuse(source, 1, 'does not open with one sentence on what it is for: begin with /** ... */'));
  }
  if (!/(^|\/)[a-z0-9]+(-[a-z0-9]+)*(\.[a-z0-9-]+)?\.(tsx?|css)$/.test(source.path)) {
    refusals.push(refuse(source, 1, 'is not named as a kebab-case noun: rename it'));
  }
  if (emptyNames.test(source.path)) {
    refusals.push(refuse(source, 1, 'has a name that says nothing: name its one idea, or move it to its only user'));
  }
  return refusals;
}

function refuse(source: Source, line: number, message: string): Refusal {
  return { path: source.path, line, message };
}
