using System.CommandLine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Completions;

/// <summary><c>orch completion SHELL</c>, and the hidden command that the completion scripts call.</summary>
internal static class CompletionCommand
{
    /// <summary>The hidden command. Its arguments are the words after <c>orch</c>; the last one is still being typed.</summary>
    internal const string Hidden = "__complete";

    /// <summary>The line that asks the script to complete file names.</summary>
    internal const string FilesMark = ":files";

    internal static Command Create(Shell shell)
    {
        var name = Flags.One("SHELL");
        name.AcceptOnlyFromAmong("bash", "zsh", "fish", "powershell");
        return new Command("completion", "Print the completion script for bash, zsh, fish or powershell")
            .WithAction(shell, [name], async (call, _) =>
        {
            await shell.Out.WriteAsync(Script(call.Get(name)));
            return 0;
        });
    }

    internal static Command Words(Shell shell)
    {
        var words = new Argument<string[]>("WORD") { Arity = ArgumentArity.ZeroOrMore };
        return new Command(Hidden, "") { Hidden = true }.WithAction(shell, [words], async (call, stop) =>
        {
            var given = call.Get(words);
            var root = CommandTable.Root([.. given], shell);
            var plan = CompletionPlan.Create(root, given);
            foreach (var (word, what) in plan.Words)
                await shell.Out.WriteLineAsync($"{word}\t{what.ReplaceLineEndings(" ")}");
            if (plan.Noun is { } noun)
            {
                // If the line contains -H, ask the daemon that it names.
                using var line = new Invocation(root.Parse([.. given.TakeWhile(w => w != "--").SkipLast(1)]), shell);
                var asked = given.Any(w => w.StartsWith("-H", StringComparison.Ordinal) || w.StartsWith("--host", StringComparison.Ordinal))
                    ? line
                    : call;
                var partial = given.Length > 0 ? given[^1] : "";
                foreach (var found in (await CompletionNames.FetchAsync(asked, noun, stop))
                    .Where(n => n.StartsWith(partial, StringComparison.Ordinal) && !n.Any(ControlCharacters.Includes))
                    .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal))
                    await shell.Out.WriteLineAsync($"{found}\t");
            }
            if (plan.Files)
                await shell.Out.WriteLineAsync(FilesMark);
            return 0;
        });
    }

    private static string Script(string shell)
    {
        using var stream = typeof(CompletionCommand).Assembly.GetManifestResourceStream($"completion.{shell}")
            ?? throw new InvalidOperationException($"this build of orch contains no completion script for {shell}");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
