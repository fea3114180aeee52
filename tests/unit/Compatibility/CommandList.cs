using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Server;
using Orchestrator.Shim.Oci;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>The commands and flags of this version, as the lines of <c>commands.txt</c> and <c>flags.txt</c>.</summary>
internal static class CommandList
{
    private const string RuntimePath = "orch runtime";

    /// <summary>Lines such as <c>orch stack ls</c> and <c>orch stack ls alias list</c>.</summary>
    internal static IEnumerable<string> Commands() =>
    [
        .. from found in All()
           from line in found.Command.Aliases.Select(alias => $"{found.Path} alias {alias}").Append(found.Path)
           select line,
        .. RuntimeVerb.All.Select(verb => $"{RuntimePath} {verb.Name}"),
    ];

    /// <summary>Lines such as <c>orch run --env value visible</c> and <c>orch run --env alias -e</c>.</summary>
    internal static IEnumerable<string> Flags() =>
    [
        .. from found in All()
           from option in found.Command.Options
           from line in Lines($"{found.Path} {option.Name}", Kind(option), !option.Hidden, option.Aliases)
           select line,
        .. RuntimeVerb.Global.SelectMany(flag => Lines(RuntimePath, flag)),
        .. RuntimeVerb.All.SelectMany(verb => verb.Flags.SelectMany(flag => Lines($"{RuntimePath} {verb.Name}", flag))),
    ];

    private static IEnumerable<(string Path, Command Command)> All() => Walk("orch", CommandTable.Root([], HostCommands.CreateShell()));

    private static IEnumerable<(string Path, Command Command)> Walk(string path, Command command) =>
        command.Subcommands.SelectMany(child => Walk($"{path} {child.Name}", child)).Append((path, command));

    private static string Kind(Option option) =>
        option.ValueType == typeof(bool) || option.ValueType == typeof(bool?) || option.Arity.MaximumNumberOfValues == 0
            ? "switch"
            : "value";

    private static IEnumerable<string> Lines(string path, RuntimeFlag flag) => Lines(
        $"{path} --{flag.Name}", flag.Value is null ? "switch" : "value", flag.Refusal is null,
        flag.Letter is { } letter ? [$"-{letter}"] : []);

    /// <param name="isVisible">Whether the help shows the flag. A flag that is only defined to be refused is hidden.</param>
    private static IEnumerable<string> Lines(string flag, string kind, bool isVisible, IEnumerable<string> aliases) =>
        aliases.Select(alias => $"{flag} alias {alias}").Append(isVisible ? $"{flag} {kind} visible" : $"{flag} {kind}");
}
