using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Help;
using Orchestrator.Server;
using Orchestrator.Shim.Oci;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary>
/// The reference of commands. The checkout has only the index. The site also has a page for each first word, with what <c>--help</c> shows.
/// </summary>
internal sealed class CommandPages
{
    private const string Program = CommandTable.Program;

    private readonly Command root = CommandTable.Root([], HostCommands.CreateShell());

    /// <summary>The first command that has each flag. Later ones link to it.</summary>
    private readonly Dictionary<Flag, string> describers = [];

    internal static string BuildIndex() => new CommandPages().DescribeAll((name, _) => $"`{name}`");

    /// <summary>The site's texts by their paths below <c>docs/reference</c>.</summary>
    internal static Dictionary<string, string> BuildSite()
    {
        var site = new CommandPages();
        var index = site.DescribeAll((name, path) => $"[`{name}`](commands/{Locate($"{Program} {path}")})")
            + "## Flags before the command\n\n" + FlagTable(ListFlags(site.root));
        return Visible(site.root).Where(command => site.FindFullForm(command) is null)
            .Select(command => (Path: $"commands/{command.Name}.md", Text: site.BuildPage(command)))
            .Append((Path: "commands.md", Text: index)).ToDictionary(page => page.Path, page => page.Text, StringComparer.Ordinal);
    }

    private static string Locate(string path) => $"{path.Split(' ')[1]}.md#{path.Replace(' ', '-')}";

    private static IEnumerable<Flag> ListFlags(Command command) =>
        command.Options.Where(option => !option.Hidden).OrderBy(option => option.Name, StringComparer.Ordinal).Select(option => new Flag(
            string.Join(", ", option.Aliases.Append(option.Name).OrderBy(name => name.Length).ThenBy(name => name, StringComparer.Ordinal)),
            option.ValueType == typeof(bool) || option.ValueType == typeof(bool?) ? null : option.HelpName ?? "value",
            option.Description));

    private static IEnumerable<Flag> ListFlags(IEnumerable<RuntimeFlag> flags) => flags.Where(flag => flag.Refusal is null)
        .Select(flag => new Flag(flag.Letter is { } letter ? $"-{letter}, --{flag.Name}" : $"--{flag.Name}", flag.Value, flag.Help));

    private static string FlagTable(IEnumerable<Flag> flags) => Markdown.Table(
        ["flag", "meaning"], flags.Select(flag => new[] { $"`{$"{flag.Names} {flag.Value}".TrimEnd()}`", Markdown.Escape(flag.Help) }));

    private static IEnumerable<Command> Visible(Command command) =>
        command.Subcommands.Where(child => !child.Hidden).OrderBy(child => child.Name, StringComparer.Ordinal);

    /// <param name="mention">Gets a text and the words of the command that it stands for.</param>
    private string DescribeAll(Func<string, string, string> mention)
    {
        var commands = Visible(root).Select(command => (Command: command, FullForm: FindFullForm(command))).ToList();
        var shortForms = commands.Where(entry => entry.FullForm is not null)
            .GroupBy(entry => entry.FullForm!.Split(' ')[0], entry => mention(entry.Command.Name, entry.FullForm!), StringComparer.Ordinal)
            .Select(parent => new[] { $"`{parent.Key}`", string.Join(", ", parent) });
        return Markdown.Title("Commands")
            + "`orch COMMAND --help` shows a command's flags and examples. So do its manual page, such as `man orch-stack-deploy`, and\n"
            + "the manual's site. `orch --help` shows the flags that choose the cluster, such as `--context`.\n\n"
            + Markdown.Table(
                ["command", "what it does", "subcommands"],
                commands.Where(entry => entry.FullForm is null).Select(entry => Row(entry.Command)))
            + "## Short forms\n\nAs in Docker, some subcommands also work as a first word: `orch ps` is `orch container ls`.\n\n"
            + Markdown.Table(["command", "short forms of its subcommands"], shortForms);

        string[] Row(Command command) =>
        [
            mention(command.Name, command.Name), Markdown.Escape(command.Description),
            string.Join(", ", Visible(command).Select(child => mention(child.Name, $"{command.Name} {child.Name}"))),
        ];
    }

    /// <summary>The command of a group for which a first word is short, as <c>ps</c> is for <c>container ls</c>.</summary>
    private string? FindFullForm(Command command) => (
        from parent in Visible(root)
        from other in Visible(parent)
        where command.Subcommands.Count == 0 && other.Description == command.Description
        where ListFlags(other).SequenceEqual(ListFlags(command))
        select $"{parent.Name} {other.Name}").FirstOrDefault();

    private string BuildPage(Command command) =>
        Markdown.Title($"{Program} {command.Name}") + Describe(command, $"{Program} {command.Name}")
        + (command.Name == "runtime" ? DescribeRuntime() : "") + "[All commands, and the flags that they share](../commands.md)\n";

    private string Describe(Command command, string path) =>
        $"{Markdown.Escape(command.Description)}\n\n{string.Concat(HelpText.Usages(path, command).Select(usage => $"    {usage}\n"))}\n"
        + Markdown.Table(
            ["example", "effect"], HelpExamples.For(path).Select(example => new[] { $"`{example.Line}`", Markdown.Escape(example.Effect) }))
        + (command.Aliases.Count > 0 ? $"Aliases: {Markdown.CodeList(command.Aliases.Order(StringComparer.Ordinal))}\n\n" : "")
        + Markdown.Table(["argument", "meaning"], command.Arguments.Where(argument => !string.IsNullOrEmpty(argument.Description))
            .Select(argument => new[] { $"`{argument.Name}`", Markdown.Escape(argument.Description) }))
        + DescribeFlags(ListFlags(command), path)
        + string.Concat(Visible(command).Select(child => $"## {path} {child.Name}\n\n{Describe(child, $"{path} {child.Name}")}"));

    /// <summary><c>orch runtime</c> parses runc's command line by itself.</summary>
    private string DescribeRuntime() => DescribeFlags(ListFlags(RuntimeVerb.Global), $"{Program} runtime") + string.Concat(
        from verb in RuntimeVerb.All
        let path = $"{Program} runtime {verb.Name}"
        select $"## {path}\n\n{Markdown.Escape(verb.Help)}\n\n" + $"    {path} [OPTIONS] {verb.Arguments}".TrimEnd()
            + $"\n\n{DescribeFlags(ListFlags(verb.Flags), path)}");

    private string DescribeFlags(IEnumerable<Flag> flags, string path)
    {
        var byDescriber = flags.ToLookup(flag => describers.TryAdd(flag, path) ? path : describers[flag], StringComparer.Ordinal);
        return FlagTable(byDescriber[path]) + string.Concat(byDescriber.Where(shared => shared.Key != path).Select(shared =>
            $"As in [`{shared.Key}`]({Locate(shared.Key)}): {Markdown.CodeList(shared.Select(flag => flag.Names.Split(' ')[^1]))}\n\n"));
    }

    private sealed record Flag(string Names, string? Value, string? Help);
}
