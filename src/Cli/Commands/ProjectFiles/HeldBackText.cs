using System.Diagnostics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>The messages about the changes of one source that a deploy holds back.</summary>
internal sealed class HeldBackText(string place)
{
    /// <summary>One warning for the source.</summary>
    /// <param name="code">The name that the advice lists in <c>sync</c>; null if no file looks like code.</param>
    internal string Warn(IEnumerable<HeldPath> paths, string? code, string stack)
    {
        var synced = code is "" ? "." : code;
        var advice = code is null
            ? $"See: orch stack mounts {ShellQuoting.Quote(stack)}"
            : $"If {PlaceOf(code)} is code, add \"x-orch: {{sync: [{synced}]}}\" to the mount of {place}";
        return $"{string.Join("; ", Describe(paths, FolderText.List))}. {advice}";
    }

    /// <summary>For <c>stack mounts</c>, with all names.</summary>
    internal IEnumerable<string> List(IEnumerable<HeldPath> paths) =>
        Describe(paths, names => string.Join(", ", names)).Select(finding => $"Held back by the last deploy: {finding}");

    private IEnumerable<string> Describe(IEnumerable<HeldPath> paths, Func<IEnumerable<string>, string> list) =>
        from path in paths
        group PlaceOf(path.Name) by path.Change into same
        let names = list(same)
        select same.Key switch
        {
            HeldChange.Edit => $"changes to {names} are not uploaded, because they may be data",
            HeldChange.Deletion => $"files that the checkout lacks stay in the volume, because they may be data ({names})",
            HeldChange.Absence =>
                $"the services keep {names}, which no commit of the checkout had (a commit of an empty {place}/.gitkeep deletes them)",
            HeldChange.Owner => $"the new owner of {names} is not applied",
            _ => throw new UnreachableException(),
        };

    private string PlaceOf(string name) => name.Length > 0 ? $"{place}/{name}" : place;
}
