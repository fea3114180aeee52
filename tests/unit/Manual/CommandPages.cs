using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Help;
using Orchestrator.Server;
using Orchestrator.Shim.Oci;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary>The reference of commands: an index, and a page for each first word. Both show what <c>--help</c> shows.</summary>
internal static class CommandPages
{
    private const string Program = CommandTable.Program;

    /// <summary>The texts by their paths below <c>docs/reference</c>.</summary>
    internal static Dictionary<string, string> Build()
    {
        var root = CommandTable.Root([], HostCommands.CreateShell());
        var pages = Visible(root).Where(command => FullForm(root, command) is null).ToDictionary(
            command => $"commands/{command.Name}.md",
            command => Markdown.Title($"{Program} {command.Name}") + Describe(command, $"{Program} {command.Name}")
                + (command.Name == "runtime" ? DescribeRuntime() : "")
                + "[All commands, and the flags that they share](../commands.md)\n",
            StringComparer.Ordinal);
        pages["commands.md"] = Markdown.Title("Commands")
            + "`orch COMMAND --help` prints the same texts, and the package has them as manual pages: `man orch-stack-deploy`.\n\n"
            + Markdown.Table(["command", "what it does"], Visible(root).Select(command => IndexRow(root, command)))
            + "## Flags before the command\n\n" + FlagTable(root);
        return pages;
    }

    private static string[] IndexRow(Command root, Command command) => FullForm(root, command) is var (group, full)
        ? [$"`{command.Name}`", $"short for [`{group.Name} {full.Name}`](commands/{group.Name}.md#{Program}-{group.Name}-{full.Name})"]
        : [$"[`{command.Name}`](commands/{command.Name}.md)", Markdown.Escape(command.Description)];

    /// <summary>The command of a group for which a first word is short, as <c>ps</c> is for <c>container ls</c>.</summary>
    private static (Command Group, Command Command)? FullForm(Command root, Command command) => (
        from parent in Visible(root)
        from other in Visible(parent)
        where command.Subcommands.Count == 0 && other.Description == command.Description && FlagTable(other) == FlagTable(command)
        select ((Command, Command)?)(parent, other)).FirstOrDefault();

    private static string Describe(Command command, string path) =>
        $"{Markdown.Escape(command.Description)}\n\n{string.Concat(HelpText.Usages(path, command).Select(usage => $"    {usage}\n"))}\n"
        + Markdown.Table(
            ["example", "effect"], HelpExamples.For(path).Select(example => new[] { $"`{example.Line}`", Markdown.Escape(example.Effect) }))
        + (command.Aliases.Count > 0 ? $"Aliases: {Markdown.CodeList(command.Aliases.Order(StringComparer.Ordinal))}\n\n" : "")
        + Markdown.Table(["argument", "meaning"], command.Arguments.Where(argument => !string.IsNullOrEmpty(argument.Description))
            .Select(argument => new[] { $"`{argument.Name}`", Markdown.Escape(argument.Description) }))
        + FlagTable(command)
        + Markdown.Table(["command", "what it does"], Visible(command).Select(child =>
            new[] { $"[`{child.Name}`](#{path.Replace(' ', '-')}-{child.Name})", Markdown.Escape(child.Description) }))
        + string.Concat(Visible(command).Select(child => $"## {path} {child.Name}\n\n{Describe(child, $"{path} {child.Name}")}"));

    private static string FlagTable(Command command) => FlagTable(
        command.Options.Where(option => !option.Hidden).OrderBy(option => option.Name, StringComparer.Ordinal).Select(option => (
            string.Join(", ", option.Aliases.Append(option.Name).OrderBy(name => name.Length).ThenBy(name => name, StringComparer.Ordinal)),
            option.ValueType == typeof(bool) || option.ValueType == typeof(bool?) ? null : option.HelpName ?? "value",
            option.Description)));

    /// <summary><c>orch runtime</c> parses runc's command line by itself.</summary>
    private static string DescribeRuntime() => FlagTable(RuntimeVerb.Global) + string.Concat(RuntimeVerb.All.Select(verb =>
        $"## {Program} runtime {verb.Name}\n\n{Markdown.Escape(verb.Help)}\n\n"
        + $"    {Program} runtime {verb.Name} [OPTIONS] {verb.Arguments}".TrimEnd() + $"\n\n{FlagTable(verb.Flags)}"));

    private static string FlagTable(IEnumerable<RuntimeFlag> flags) => FlagTable(flags.Where(flag => flag.Refusal is null)
        .Select(flag => (flag.Letter is { } letter ? $"-{letter}, --{flag.Name}" : $"--{flag.Name}", flag.Value, (string?)flag.Help)));

    private static string FlagTable(IEnumerable<(string Names, string? Value, string? Help)> flags) => Markdown.Table(
        ["flag", "meaning"], flags.Select(flag => new[] { $"`{$"{flag.Names} {flag.Value}".TrimEnd()}`", Markdown.Escape(flag.Help) }));

    private static IEnumerable<Command> Visible(Command command) =>
        command.Subcommands.Where(child => !child.Hidden).OrderBy(child => child.Name, StringComparer.Ordinal);
}
