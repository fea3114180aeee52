using System.CommandLine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Help;

/// <summary><c>orch help</c>, and the error for a word that is not a command.</summary>
internal static class HelpCommand
{
    internal const string Name = "help";

    /// <summary>The groups whose commands are offered for a word without its group, such as <c>deploy</c>.</summary>
    private static readonly string[] Groups = ["stack", "service", "swarm", "node", "system"];

    internal static Command Create(Shell shell)
    {
        var words = new Argument<string[]>("COMMAND") { Arity = ArgumentArity.ZeroOrMore };
        return new Command(Name, "Show help for a command").WithAction(shell, [words], async (call, _) =>
        {
            var (path, command) = (CommandTable.Program, CommandTable.Root(call.Get(words), shell));
            foreach (var word in call.Get(words))
            {
                command = command.Subcommands.FirstOrDefault(c => c.Name == word || c.Aliases.Contains(word))
                    ?? throw Unknown(path, command, word, call.Get(words));
                path = $"{path} {command.Name}";
            }

            await shell.Out.WriteAsync(HelpText.Write(path, command, shell.Screen));
            return 0;
        });
    }

    /// <param name="command">The command that has no subcommand <paramref name="word"/>.</param>
    internal static CommandException Unknown(string path, Command command, string word, IEnumerable<string> arguments)
    {
        if (HostCommandNames.Refusal($"{path} {word}") is { } refusal)
            return new(refusal);
        if (CommandTable.IsRoot(command) && UnsupportedCommands.Reason(word, arguments.SkipWhile(earlier => earlier != word)) is { } reason)
            return new($"orch has no command '{word}': {reason}");
        var known = command.Subcommands.Where(c => !c.Hidden).ToList();
        var meant = (CommandTable.IsRoot(command) ? Groups : [])
            .Where(group => known.Exists(c => c.Name == group && c.Subcommands.Any(s => s.Name == word || s.Aliases.Contains(word))))
            .Select(group => $"{group} {word}").ToList();
        if (Spelling.Nearest(word, known.Select(c => c.Name)) is { } near && (meant.Count == 0 || word == near + "s"))
            meant.Insert(0, near);
        var hint = meant.Count == 0 ? "" : $", did you mean {string.Join(" or ", meant.Select(name => $"'{name}'"))}?";
        if (path is CommandTable.Program or "orch stack" && ComposeHabits.Find(word) is { } habit)
            hint = $". Instead of 'docker compose {word}', run: {habit}";
        return new($"orch: unknown command: {path} {word}{hint}\n{Footer(path, command)}");
    }

    /// <summary>The lines below an error in the use of a command.</summary>
    internal static string Footer(string path, Command command) =>
        $"\nUsage:  {CommandLine.Usage(path, command)}\n\nRun '{path} --help' for more information";
}
