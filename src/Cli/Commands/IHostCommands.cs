using System.CommandLine;

namespace Orchestrator.Cli.Commands;

/// <summary>The commands that act on the Linux host on which they run. Only the servers' program has them.</summary>
internal interface IHostCommands
{
    /// <param name="path">One of <see cref="HostCommandNames.All"/>.</param>
    Command Create(string path, Shell shell);

    /// <summary>The message for a failure of such a command; null for any other exception.</summary>
    CommandException? Translate(Exception failure);
}

/// <summary>The commands of <see cref="IHostCommands"/>. The client knows their names, so that it can say where they run.</summary>
internal static class HostCommandNames
{
    internal static IReadOnlyList<string> All { get; } =
    [
        "daemon", "runtime", "demo", "lab", "system check", "system teardown", "system shutdown",
        "swarm import", "swarm import-helper", "swarm journal",
    ];

    /// <summary>The group's commands among them; none in the client.</summary>
    internal static IEnumerable<Command> CreateGroup(string group, Shell shell) => shell.HostCommands is not { } host
        ? []
        : All.Where(path => path.StartsWith(group + " ", StringComparison.Ordinal)).Select(path => host.Create(path, shell));

    /// <param name="line">A command's words, such as <c>orch system check</c>.</param>
    internal static string? Refusal(string line) => All.Contains(line[(CommandTable.Program.Length + 1)..], StringComparer.Ordinal)
        ? $"'{line}' needs a Linux host with orch's server package, and this program is only the client: "
            + $"run the command on a server, as in: ssh root@HOST {line}"
        : null;
}
