using System.CommandLine;
using Orchestrator.Cli.Commands;

namespace Orchestrator.Server.Lab;

/// <summary>The flags that select a lab.</summary>
internal sealed class LabFlags
{
    private readonly Option<string?> name = Flags.Text("--name", $"Name of the lab (default {LabPaths.DefaultName})", "LAB");
    private readonly Option<string?> root = Flags.Text("--root", $"Folder that holds all labs (default {LabPaths.DefaultRoot})", "path");

    internal IEnumerable<Symbol> With(params Symbol[] more) => [name, root, .. more];

    internal LabPaths Paths(Invocation call)
    {
        if (!Environment.IsPrivilegedProcess)
            throw new CommandException("a lab needs namespaces, mounts and networks: run this command as root");
        return new LabPaths(
            Path.TrimEndingDirectorySeparator(call.Get(root) ?? LabPaths.DefaultRoot), call.Get(name) ?? LabPaths.DefaultName);
    }

    /// <summary>Reads the lab's state without waiting for a command that is changing it.</summary>
    internal (LabPaths Paths, LabState State) Read(Invocation call)
    {
        var paths = Paths(call);
        return (paths, LabFile.Read(paths) ?? throw None(paths));
    }

    /// <summary>Changes the lab. Other commands that change it wait.</summary>
    internal async Task<int> ChangeAsync(Invocation call, Func<LabFile, LabController, LabPaths, Task> act, CancellationToken stop)
    {
        var paths = Paths(call);
        if (!Directory.Exists(paths.Folder))
            throw None(paths);
        using var file = await LabFile.OpenAsync(paths, call.Shell.Time, stop);
        if (file.Current is null)
            throw None(paths);
        await act(file, new LabController(file, paths, call.Shell), paths);
        return 0;
    }

    internal static CommandException None(LabPaths paths)
    {
        var others = Directory.Exists(paths.Root)
            ? Directory.EnumerateDirectories(paths.Root).Select(Path.GetFileName).Order(StringComparer.Ordinal).ToList()
            : [];
        return new CommandException(others.Count == 0
            ? $"there is no lab '{paths.Name}': start one with 'orch lab up 3'"
            : $"there is no lab '{paths.Name}' in {paths.Root}, which has {string.Join(", ", others)}");
    }
}
