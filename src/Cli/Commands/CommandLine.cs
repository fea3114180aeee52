using System.CommandLine;
using System.CommandLine.Parsing;
using System.Runtime.InteropServices;
using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Registries;
using Orchestrator.Cli.Commands.Help;
using Orchestrator.Cli.Local;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Cli.Commands;

/// <summary>Parses the arguments, runs the command that they name, and turns every failure into a message and an exit code.</summary>
internal static class CommandLine
{
    /// <summary>Docker's exit code for unknown flags and invalid values.</summary>
    internal const int BadFlag = 125;

    internal static int PrintVersion(LocalTerminal terminal)
    {
        using var output = terminal.Open(LocalTerminal.Output);
        output.Write(Encoding.UTF8.GetBytes($"orch version {Release.Version}\n"));
        return 0;
    }

    internal static async Task<int> RunAsync(string[] args, Shell shell, CancellationToken stop)
    {
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        try
        {
            var code = await ParseAndRunAsync(args, shell, cancel.Token);
            await shell.Out.FlushAsync(CancellationToken.None);
            return code;
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            await shell.Out.FlushAsync(CancellationToken.None);
            return 130;
        }
        catch (CommandException e)
        {
            return await FailAsync(shell, e.Message, e.ExitCode);
        }
        catch (Exception e) when (shell.HostCommands?.Translate(e) is { } failure)
        {
            return await FailAsync(shell, failure.Message, failure.ExitCode);
        }
        catch (Exception e) when (e is EngineUnreachableException or OutdatedDaemonException)
        {
            return await FailAsync(shell, e.Message, 1);
        }
        catch (RegistryLoginException e)
        {
            return await FailAsync(shell, e.Message, 1);
        }
        catch (TemplateException e)
        {
            return await FailAsync(shell, e.Message, 1);
        }
        catch (InvalidDataException e)
        {
            return await FailAsync(shell, e.Message, 1);
        }
        catch (IOException e) when (e.HResult == BrokenPipe || e.InnerException?.HResult == BrokenPipe)
        {
            // The reader of our output closed the pipe, as `head` does in `orch logs x | head`.
            return 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return await FailAsync(shell, e.Message, 1);
        }

        void Stop(PosixSignalContext signal)
        {
            if (shell.KeepsSignals)
            {
                signal.Cancel = true;
                return;
            }

            // Only the first signal is suppressed, so that a second one ends a command that hangs while it cleans up.
            signal.Cancel = !cancel.IsCancellationRequested;
            cancel.Cancel();
        }
    }

    /// <summary>EPIPE, which .NET stores in HResult.</summary>
    private const int BrokenPipe = 32;

    /// <param name="typed">The command whose flags the problems name in place of the API's fields.</param>
    internal static string Message(EngineException e, ParseResult? typed = null) => e.Problems.Count == 0
        ? DaemonError(e, typed)
        : string.Join('\n', e.Problems.Select(p => ControlCharacters.Escape(FlagLocator.Locate(p, typed).ToString())));

    /// <summary>Docker's form of an error. Further lines are indented: they may be users' text, and must not pass for output.</summary>
    internal static string DaemonError(EngineException e, ParseResult? typed)
    {
        var message = e.Problems.Where(problem => problem.Where.Length > 0).Aggregate(
            e.Message, (text, one) => text.Replace(one.ToString(), FlagLocator.Locate(one, typed).ToString(), StringComparison.Ordinal));
        return $"Error response from daemon: {message.ReplaceLineEndings("\n  ")}"
            + (e.IsUnknownRoute ? "\n  The daemon or a manager is older than this client and has no such command: upgrade it." : "");
    }

    private static async Task<int> FailAsync(Shell shell, string message, int code)
    {
        await shell.Out.FlushAsync(CancellationToken.None);
        if (message.Length > 0)
            await shell.WriteErrorAsync(message);
        return code;
    }

    private static async Task<int> ParseAndRunAsync(string[] args, Shell shell, CancellationToken stop)
    {
        var root = CommandTable.Root(args, shell);
        if (args.Length == 0)
            args = ["--help"];
        var words = ArgumentNormalizer.Normalize(root, args);
        if (words.Unknown is HelpCommand.Name)
            return await WriteHelpAsync(words, shell);
        if (words.Unknown is { } unknown)
            throw HelpCommand.Unknown(words.Path, words.Command, unknown, args);
        var parsed = root.Parse(words.Tokens, new ParserConfiguration { ResponseFileTokenReplacer = null, EnablePosixBundling = true });
        if (UnknownFlag(parsed) is { } flag)
            return await RefuseAsync(parsed, shell, flag);
        if (parsed.Action is System.CommandLine.Help.HelpAction)
            return await WriteHelpAsync(words, shell);
        if (parsed.Errors.Count > 0)
            return await RefuseAsync(parsed, shell, unknownFlag: null);
        return await parsed.InvokeAsync(
            new InvocationConfiguration
            {
                EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null, Output = shell.Out, Error = shell.Error,
            },
            stop);
    }

    private static async Task<int> WriteHelpAsync(NormalizedArguments words, Shell shell)
    {
        await shell.Out.WriteAsync(HelpText.Write(words.Path, words.Command, shell.Screen));
        return 0;
    }

    /// <summary>
    /// In a command that takes arguments, the parser accepts an unknown flag as an argument. That is right only after <c>--</c>.
    /// </summary>
    private static string? UnknownFlag(ParseResult parsed)
    {
        var arguments = parsed.CommandResult.Command.Arguments.SelectMany(a => parsed.GetResult(a)?.Tokens ?? [])
            .ToHashSet(ReferenceEqualityComparer.Instance);
        return parsed.Tokens.TakeWhile(t => t.Type != TokenType.DoubleDash)
            .FirstOrDefault(t => t.Value.Length > 1 && t.Value[0] == '-' && arguments.Contains(t))?.Value
            ?? parsed.UnmatchedTokens.FirstOrDefault(t => t.StartsWith('-') && t.Length > 1);
    }

    private static async Task<int> RefuseAsync(ParseResult parsed, Shell shell, string? unknownFlag)
    {
        var names = new List<string>();
        for (SymbolResult? result = parsed.CommandResult; result is not null; result = result.Parent)
        {
            if (result is CommandResult { Command: { } command })
                names.Insert(0, command.Name);
        }
        var path = string.Join(' ', names);
        var current = parsed.CommandResult.Command;
        if (unknownFlag is not null)
        {
            var hint = Spelling.Nearest(unknownFlag, current.Options.Where(o => !o.Hidden).Select(o => o.Name)) is { } near
                ? $", did you mean {near}?"
                : "";
            await shell.Error.WriteLineAsync($"unknown flag: {unknownFlag}{hint}");
        }
        else if (current is { Subcommands.Count: > 0, Arguments.Count: 0 })
        {
            await shell.Error.WriteLineAsync($"orch: '{path}' needs a command");
        }
        else
        {
            await shell.Error.WriteLineAsync(Arguments(parsed, path, current));
        }
        await shell.Error.WriteLineAsync(HelpCommand.Footer(path, current));
        return unknownFlag is null ? 1 : BadFlag;
    }

    private static string Arguments(ParseResult parsed, string path, Command current)
    {
        var min = current.Arguments.Sum(a => a.Arity.MinimumNumberOfValues);
        var max = current.Arguments.Sum(a => a.Arity.MaximumNumberOfValues);
        if (parsed.UnmatchedTokens.Count > 0)
            return max == 0 ? $"orch: '{path}' accepts no arguments" : $"orch: '{path}' accepts at most {Count(max)}";
        var given = current.Arguments.Sum(a => parsed.GetResult(a)?.Tokens.Count ?? 0);
        return given < min
            ? $"orch: '{path}' requires {(max > min ? "at least " : "")}{Count(min)}"
            : string.Join('\n', parsed.Errors.Select(e => e.Message));
    }

    private static string Count(int arguments) => Humanized.Count(arguments, "argument");

    internal static string Usage(string path, Command command) => HelpText.Usages(path, command)[0];
}
