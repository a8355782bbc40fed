/** A kubectl that runs in a browser's worker: it takes command lines, and prints what the real one prints. */

import { checkRequired, parseArguments } from '../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, formatError } from '../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { Discovery } from './api/discovery.ts';
import { RestClient } from './api/rest-client.ts';
import { completeLine } from './completion.ts';
import { helpText } from './help.ts';
import { globalFlags, Invocation, type KubectlSession } from './invocation.ts';
import type { CommandRunner, CommandTerminal, Completion, KubectlContext } from './kubectl-context.ts';
import { KubectlFiles } from './kubectl-files.ts';
import { type Pipeline, parseCommandLine } from './shell/command-line.ts';
import { redirect, runPipeline, unknownProgram } from './shell/run-pipeline.ts';
import type { Verb } from './verb.ts';
import { findVerb, root } from './verb-lookup.ts';

/** The exit code of a program that Ctrl-C ended. */
const interruptedCode = 130;

/** A user's kubectl with its namespace and files. */
export class Kubectl implements CommandRunner, KubectlSession {
  namespace = 'default';
  readonly context: KubectlContext;
  readonly files: KubectlFiles;
  readonly discovery = new Discovery();

  constructor(context: KubectlContext) {
    this.context = context;
    this.files = new KubectlFiles(context);
  }

  /**
   * Runs what the user typed or pasted: one or several lines, with pipes and here-documents. Returns the exit code of the
   * last command. Never rejects: every error is printed.
   */
  async run(line: string, terminal: CommandTerminal): Promise<number> {
    let exitCode = 0;
    try {
      for (const pipeline of parseCommandLine(line)) {
        if (pipeline.condition === '&&' && exitCode !== 0) continue;
        if (pipeline.condition === '||' && exitCode === 0) continue;
        exitCode = await this.#runPipeline(pipeline, terminal);
        if (terminal.signal.aborted) return interruptedCode;
      }
    } catch (error) {
      return reportError(error, terminal);
    }
    return exitCode;
  }

  /** Returns what can stand at the end of a line. Never rejects: without an answer there is nothing to complete. */
  complete(line: string): Promise<Completion> {
    return completeLine(this, line);
  }

  async #runPipeline(pipeline: Pipeline, terminal: CommandTerminal): Promise<number> {
    const { input, inputFile, outputFile } = pipeline;
    const stdin = inputFile === undefined ? input : this.files.read(inputFile);
    if (inputFile !== undefined && stdin === undefined)
      throw new CommandError(`${inputFile}: No such file or directory`);
    if (outputFile === undefined) return runPipeline(pipeline, stdin, terminal, this.#runProgram);
    const { path, appends } = outputFile;
    let text = appends ? (this.files.read(path) ?? '') : '';
    const append = (part: string) => {
      text += part;
    };
    const exitCode = await runPipeline(pipeline, stdin, redirect(terminal, append), this.#runProgram);
    this.files.write(path, text);
    return exitCode;
  }

  readonly #runProgram = async (
    [program = '', ...words]: readonly string[],
    stdin: string | undefined,
    terminal: CommandTerminal,
  ): Promise<number> => {
    try {
      if (program === 'kubectl' || program === 'k') await this.#runVerb(words, stdin, terminal);
      else this.#runSmallProgram(program, words, terminal);
      return 0;
    } catch (error) {
      return terminal.signal.aborted ? interruptedCode : reportError(error, terminal);
    }
  };

  async #runVerb(words: readonly string[], stdin: string | undefined, terminal: CommandTerminal): Promise<void> {
    const asksForHelp = words[0] === 'help';
    const { verb, path, rest } = findVerb(asksForHelp ? words.slice(1) : words);
    const parsed = parseArguments(rest, { ...globalFlagsOf(verb), ...verb.flags }, path);
    if (asksForHelp || parsed.flags.help || verb === root) {
      terminal.write(helpText(verb, path), 'stdout');
      return;
    }
    if (verb.run === undefined) {
      terminal.write(helpText(verb, path), 'stderr');
      throw new CommandError('');
    }
    checkRequired(verb.flags ?? {}, parsed.given);
    const headers = parsed.flags.as === '' ? {} : { 'impersonate-user': parsed.flags.as };
    const warn = (line: string) => terminal.write(`${line}\n`, 'stderr');
    const client = new RestClient(this.context.request, terminal.signal, warn, headers);
    await verb.run(new Invocation(path, parsed, { session: this, client, terminal, stdin }));
    const { warningCount } = client;
    if (parsed.flags['warnings-as-errors'] && warningCount > 0)
      throw new CommandError(`${warningCount} warning${warningCount === 1 ? '' : 's'} received`);
  }

  /** `cat`, `ls` and `echo`, which people use with files for kubectl. */
  #runSmallProgram(program: string, words: readonly string[], terminal: CommandTerminal): void {
    const write = (text: string) => terminal.write(text, 'stdout');
    if (program === 'echo') write(`${words.join(' ')}\n`);
    else if (program === 'ls')
      write(
        this.files
          .paths()
          .map((path) => `${path}\n`)
          .join(''),
      );
    else if (program === 'help') write(helpText(root, root.name));
    else if (program === 'cat') {
      for (const path of words) {
        const text = this.files.read(path);
        if (text === undefined) throw new CommandError(`cat: ${path}: No such file or directory`);
        write(text);
      }
    } else throw unknownProgram(program, findVerb([program], false).verb !== root);
  }
}

/** Returns the global flags. A letter that a verb uses itself, such as `-s`, stands for the verb's own flag. */
function globalFlagsOf(verb: Verb): typeof globalFlags {
  const own = new Set(Object.values(verb.flags ?? {}).map(({ short }) => short));
  return Object.fromEntries(
    Object.entries(globalFlags).map(([name, flag]) => {
      if (flag.short === undefined || !own.has(flag.short)) return [name, flag];
      const { short: _, ...others } = flag;
      return [name, others];
    }),
  ) as typeof globalFlags;
}

function reportError(error: unknown, terminal: CommandTerminal): number {
  const text = formatError(error);
  if (text !== '') terminal.write(text, 'stderr');
  return error instanceof CommandError ? error.exitCode : 1;
}
