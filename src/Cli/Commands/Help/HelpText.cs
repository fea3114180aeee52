using System.CommandLine;
using System.Globalization;
using System.Text;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Help;

/// <summary>The text of <c>--help</c>: description, examples, usage, and the groups of commands and options.</summary>
internal static class HelpText
{
    /// <summary>The width through a pipe, and on wider terminals: longer lines are hard to read.</summary>
    internal const int MaxColumns = 100;

    private const int MinColumns = 40;

    /// <summary>The description of a longer term begins on the next line.</summary>
    private const int MaxTermLength = 32;

    private const string Indent = "  ";

    /// <param name="path">The command's full name, such as <c>orch stack deploy</c>.</param>
    internal static string Write(string path, Command command, Screen? screen)
    {
        var columns = Math.Clamp(screen?.Columns ?? MaxColumns, MinColumns, MaxColumns);
        var text = new StringBuilder().AppendJoin('\n', WordWrap.Fit(command.Description ?? "", columns)).Append('\n');
        Section(text, path == CommandTable.Program ? "How to" : "Examples", Examples(HelpExamples.For(path), columns));
        Section(text, "Usage", Usages(path, command).SelectMany(usage => WordWrap.Fit(usage, columns - Indent.Length)));
        Section(text, "Aliases", command.Aliases.Count == 0 ? [] : [string.Join(", ", command.Aliases.Order(StringComparer.Ordinal))]);
        Terms(text, columns, [("Arguments", [.. command.Arguments.Where(a => a.Description is { Length: > 0 }).Select(Describe)])]);

        var commands = HelpGroups.Commands(path, command);
        Terms(text, columns, [.. commands.Where(g => !g.IsBrief).Select(g => (g.Title, g.Members.Select(Describe).ToList()))]);
        foreach (var group in commands.Where(g => g.IsBrief))
            Section(text, group.Title, WordWrap.Fit(string.Join(Indent, group.Members.Select(c => c.Name)), columns - Indent.Length));
        Terms(text, columns, [.. HelpGroups.Options(command).Select(g => (g.Title, g.Members.Select(Describe).ToList()))]);
        if (commands.Count > 0)
            text.Append($"\nMore about a command: {path.Insert(CommandTable.Program.Length, " help")} COMMAND\n");
        return text.ToString();
    }

    /// <summary>The options come before the arguments: the words after an image are the program's.</summary>
    internal static IReadOnlyList<string> Usages(string path, Command command)
    {
        var arguments = command.Arguments.Select(a => a.Arity.MinimumNumberOfValues == 0 ? $" [{a.Name}]" : $" {a.Name}");
        var own = $"{path} [OPTIONS]{string.Concat(arguments)}";
        return command.Subcommands.Count == 0 ? [own] : command.Arguments.Count == 0 ? [$"{path} COMMAND"] : [own, $"{path} COMMAND"];
    }

    /// <summary>The effects are comments, so that a line can be copied. On a narrow terminal they stand above the commands.</summary>
    private static IEnumerable<string> Examples(IReadOnlyList<HelpExample> examples, int columns)
    {
        var width = examples.Select(e => e.Line.Length).DefaultIfEmpty().Max();
        return examples.All(e => $"{Indent}  # {e.Effect}".Length + width <= columns)
            ? examples.Select(e => $"{e.Line.PadRight(width)}  # {e.Effect}")
            : examples.SelectMany(e => (string[])[$"# {e.Effect}", e.Line]);
    }

    /// <summary>Writes sections whose descriptions all begin in the same column.</summary>
    private static void Terms(StringBuilder text, int columns, List<(string Title, List<Entry> Entries)> sections)
    {
        var maxLength = Math.Min(MaxTermLength, columns * 2 / 5);
        var width = sections.SelectMany(s => s.Entries).Select(e => e.Term.Length).Where(length => length <= maxLength).DefaultIfEmpty(4)
            .Max() + Indent.Length;
        foreach (var (title, entries) in sections)
            Section(text, title, entries.SelectMany(Lines));

        IEnumerable<string> Lines(Entry entry)
        {
            var lines = WordWrap.Fit(entry.Description.ReplaceLineEndings(" "), columns - Indent.Length - width);
            return entry.Term.Length > maxLength
                ? lines.Select(line => new string(' ', width) + line).Prepend(entry.Term)
                : lines.Select((line, i) => (i == 0 ? entry.Term : "").PadRight(width) + line);
        }
    }

    private static void Section(StringBuilder text, string title, IEnumerable<string> lines)
    {
        var body = string.Concat(lines.Select(line => $"{(Indent + line).TrimEnd()}\n"));
        if (body.Length > 0)
            text.Append($"\n{title}:\n{body}");
    }

    private static Entry Describe(Command command) => new(command.Name, command.Description ?? "");

    private static Entry Describe(Argument argument) => new(argument.Name, argument.Description ?? "");

    private static Entry Describe(Option option)
    {
        var names = string.Join(", ", option.Aliases.Append(option.Name).Distinct(StringComparer.Ordinal).OrderBy(name => name.Length));
        var value = ArgumentNormalizer.IsSwitch(option) ? "" : $" {option.HelpName ?? "value"}";
        var preset = (option.HasDefaultValue ? option.GetDefaultValue() : null) switch
        {
            null or false or "" or Array => "",
            true => " (default true)",
            var other => string.Create(CultureInfo.InvariantCulture, $" (default {other})"),
        };
        return new($"{(names.StartsWith("--", StringComparison.Ordinal) ? "    " : "")}{names}{value}", option.Description + preset);
    }

    private sealed record Entry(string Term, string Description);
}
