using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Changes;

/// <summary>
/// Judges the move of a source's data to a volume with a device or a plugin, such as one on a file server. That volume cannot take over the
/// former one, so the user copies the files, and <c>moved_from</c> is accepted once the data's node has found them all in the new volume.
/// </summary>
/// <param name="Successor">The mount of the new volume.</param>
/// <param name="IsStated">One of its mounts has <c>moved_from</c>.</param>
internal sealed record DeviceMovePlan(ClusterState Before, string Stack, SourceChange Change, Mount Successor, bool IsStated)
{
    private List<OwnedVolume> Sources => StoredMounts.VolumesOf(Before, Change.Record);

    /// <summary>Null if each node or each slot has its own data.</summary>
    private NodeId? Holder => (Sources, Change.Record) switch
    {
        (_, { Kind: MountKind.NodePath, Node: { } node }) => new(node),
        ([var only], _) => only.Primary,
        _ => null,
    };

    /// <summary>A node can mount a device for a moment. A plugin would create a volume, and a template needs a task.</summary>
    private bool IsComparable => Holder is { } node && Before.Nodes.ContainsKey(node) && VolumeDrivers.PluginOf(Successor) is null
        && !Options.Values.Any(option => option.Contains("{{", StringComparison.Ordinal));

    private IReadOnlyDictionary<string, string> Options => Successor.VolumeOptions!.DriverConfig!.Options;

    /// <summary>Null unless such a volume takes the place of the changed source.</summary>
    internal static DeviceMovePlan? Find(
        ClusterState before, ClusterState after, string stack, SourceChange change, IReadOnlyList<StatedSource> stated)
    {
        var uses = (
            from service in after.ServiceIndex.InStack(stack)
            from mount in VolumeMounts.All(service.Spec.TaskTemplate)
            where mount.Source is not null && mount.Source == change.Successor?.Volume && !VolumeMounts.IsOwnable(mount)
            select (Service: service.Spec.Name, Mount: mount)).ToList();
        var keys = uses.Select(use => StatedSource.KeyOf(use.Service[Math.Min(use.Service.Length, stack.Length + 1)..], use.Mount.Target));
        var isStated = stated.IntersectBy(keys, source => source.Key, StringComparer.Ordinal).Any(source => source.MovedFrom is not null);
        var target = change.Successor?.Users[0].Target;
        var own = uses.Find(use => use.Service == change.User.Service && use.Mount.Target.TrimEnd('/') == target);
        return own.Mount is null ? null : new(before, stack, change, own.Mount, isStated);
    }

    /// <summary>The question for the node that has the data; null if its response could not allow the move.</summary>
    internal (NodeId Node, PathQuery Query)? BuildQuery()
    {
        if (!IsStated || !IsComparable)
            return null;
        var inside = ProjectPath.Below(Change.Successor!.Users[0].Target, Change.Target) ?? "";
        var copy = new DeviceCopyQuery(Change.Part, Path.Join(Successor.VolumeOptions!.Subpath, inside))
        {
            Volume = Change.Record.Kind == MountKind.NodePath ? null : Sources[0].Name, Options = Options,
        };
        return (Holder!.Value, new() { DeviceCopy = copy });
    }

    /// <summary>The way to keep the data, for a move that is not accepted.</summary>
    /// <param name="report">The response to <see cref="BuildQuery"/>.</param>
    /// <param name="key">The setting <c>moved_from</c> for the former source.</param>
    internal string Advise(PathReport? report, string key)
    {
        var files = Change.Record.Kind == MountKind.NodePath || Sources is not [var source]
            ? "copy the files"
            : $"download the files with \"orch volume cp {Path.Join(source.Name + ":/", Change.Part, ".")} DIRECTORY\", copy them";
        var steps = $"run \"orch stack stop {ShellQuoting.Quote(Stack)}\", {files} to the new volume's storage, and deploy with";
        if (!IsComparable)
            return $"to keep the data, {steps} --force, because orch cannot check that copy";
        if (report is null)
            return $"to keep the data, {steps} {key} on the new mount";
        if ((report.Problem ?? report.DeviceCopy?.Error) is { } error)
            return $"node {report.Hostname} cannot check the copy: {error}. Correct that, or {steps} --force";
        var missing = string.Join(", ", report.DeviceCopy?.Missing ?? []);
        return $"the new volume lacks files, or has other versions of them, such as {missing}: {steps} the same file";
    }

    /// <summary>The warnings of a move that is accepted.</summary>
    internal IEnumerable<string> ListNotices()
    {
        var former = Change.Record.Kind == MountKind.NodePath ? Change.Record.NodePath : $"volume {Sources[0].Name}";
        yield return $"The data of {Change.User.Service} at {Change.Target} is in volume {Successor.Source} now, and {former} is kept";
        if (Sources.Exists(volume => volume.Policy is { Copies: > 0 } or { Backup: not null }))
            yield return $"WARNING: the standby copies and backups of {former} do not cover volume {Successor.Source}";
        if (Before.ServiceIndex.Named(Change.User.Service) is { } service && Before.Tasks.IndexFor(service.Id).Counts.Live > 0)
        {
            yield return $"WARNING: {Change.User.Service} runs, so files that it writes until its update has ended stay in {former}. "
                + "Look there for new files afterwards";
        }
    }
}
