import { describe, expect, it } from 'vitest';
import type { CommandTerminal } from '../kubectl-context.ts';
import { type Pipeline, parseCommandLine } from './command-line.ts';
import { runPipeline } from './run-pipeline.ts';

const wordsOf = (text: string) => [...parseCommandLine(text)].map(({ commands }) => commands.map(({ words }) => words));

describe('a command line', () => {
  it('keeps quoted words together, as a shell does', () => {
    expect(wordsOf(`kubectl get -o jsonpath='{.a b}' "x \\"y\\"" a\\ b '' c"d"e`)).toEqual([
      [['kubectl', 'get', '-o', 'jsonpath={.a b}', 'x "y"', 'a b', '', 'cde']],
    ]);
  });

  it('may be pasted with its prompts, comments and broken lines', () => {
    const text = '$ kubectl get pods \\\n  -o wide # all of them\n\n# nothing\n$ k get nodes';
    expect(wordsOf(text)).toEqual([[['kubectl', 'get', 'pods', '-o', 'wide']], [['k', 'get', 'nodes']]]);
  });

  it('takes here-documents as input, also before a pipe', () => {
    const text = "kubectl apply -f - <<'EOF' | grep a\nkind: $X\n  b\nEOF\nkubectl get pods";
    const [first, second] = [...parseCommandLine(text)] as [Pipeline, Pipeline];
    expect(first.input).toBe('kind: $X\n  b\n');
    expect(first.commands.map(({ words }) => words[0])).toEqual(['kubectl', 'grep']);
    expect(second.commands[0]?.words).toEqual(['kubectl', 'get', 'pods']);
  });

  it('runs what follows a here-document on its line', () => {
    // Regression: the rest of the line was skipped.
    const text = 'k apply -f - <<EOF && k get pods -l a in (b)\nargs: [$(NAME)]\nEOF';
    expect([...parseCommandLine(text)]).toMatchObject([
      { input: 'args: [$(NAME)]\n' },
      { condition: '&&', commands: [{ words: ['k', 'get', 'pods', '-l', 'a', 'in', '(b)'] }] },
    ]);
  });

  it('says what it does not know, after what stands before it has been read', () => {
    const pipelines = parseCommandLine('kubectl get pods; kubectl get $(x)');
    expect(pipelines.next().value).toMatchObject({ condition: ';' });
    expect(() => pipelines.next()).toThrow('a command inside a command is not known here');
    expect(() => wordsOf("kubectl get 'pods")).toThrow("a ' is not closed");
    expect(() => wordsOf('kubectl apply -f - <<EOF\na')).toThrow('the here-document has no end');
  });
});

describe('a pipe', () => {
  const output = `NAME   STATUS\n${['web-1', 'web-2', 'api-1', 'db'].map((name) => `${name}   Running\n`).join('')}`;

  async function run(text: string): Promise<[string, number]> {
    let printed = '';
    const terminal: CommandTerminal = {
      write: (part) => {
        printed += part;
      },
      input: (async function* () {})(),
      signal: new AbortController().signal,
      columns: 80,
    };
    const [pipeline] = parseCommandLine(text);
    const code = await runPipeline(pipeline!, undefined, terminal, async (words, stdin, inner) => {
      inner.write(words[1] === 'again' ? `got ${stdin}` : output, 'stdout');
      return 0;
    });
    return [printed, code];
  }

  it.each([
    ['k get | grep web', 'web-1   Running\nweb-2   Running\n', 0],
    ['k get | grep -v Running | wc -l', '1\n', 0],
    ["k get | grep -iE '^(API|db)' | sort -r", 'db   Running\napi-1   Running\n', 0],
    ["k get | grep 'web-1\\|db'", 'web-1   Running\ndb   Running\n', 0],
    ['k get | grep -c nothing', '0\n', 1],
    ['k get | head -2', 'NAME   STATUS\nweb-1   Running\n', 0],
    ['k get | tail -n +5', 'db   Running\n', 0],
    ['k get | tail -1', 'db   Running\n', 0],
    ['k get | grep db | k again', 'got db   Running\n', 0],
  ])('%s', async (text, expected, code) => {
    expect(await run(text)).toEqual([expected, code]);
  });

  it('refuses other programs by name', async () => {
    await expect(run('k get | awk x')).rejects.toThrow('awk: command not found: after a pipe this terminal knows grep');
  });
});
