using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>The mounts of named volumes, and their settings.</summary>
/// <remarks>Apply depends on the results, so a change here needs a <see cref="ClusterCapability"/>.</remarks>
public static class VolumeMounts
{
    /// <summary>Types of the local driver whose data is on a server, or does not outlive its container.</summary>
    private static readonly string[] NotStoredHere = ["nfs", "nfs4", "cifs", "smb3", "ceph", "glusterfs", "lustre", "tmpfs"];

    public static IEnumerable<Mount> All(TaskSpec task) => (task.ContainerSpec?.Mounts ?? []).Where(mount => mount.Type == "volume");

    public static IReadOnlyDictionary<string, string> Labels(Mount mount) => mount.VolumeOptions?.Labels ?? Empty.Map;

    /// <summary>The mount's <see cref="VolumeLabels"/>, in the order of their names.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Settings(Mount mount) =>
        Labels(mount).Where(l => VolumeLabels.IsPolicy(l.Key)).OrderBy(l => l.Key, StringComparer.Ordinal);

    public static VolumePolicy Policy(Mount mount) => VolumeLabels.Parse(Labels(mount));

    /// <summary>Whether the settings ask for more than Swarm does.</summary>
    public static bool NeedsOwner(Mount mount) =>
        Policy(mount) is { Data: VolumeDataMode.Follow } or { Copies: > 0 } or { Backup: not null };

    /// <summary>The reason why the mount's volume cannot belong to a slot, with what to do; null if it can.</summary>
    public static string? FindBlocker(Mount mount, ServiceMode mode)
    {
        var name = mount.Source ?? "";
        if (name.Length == 0)
            return "it has no name";
        if (VolumeDrivers.PluginOf(mount) is { } plugin)
            return $"the driver {plugin} keeps its data";
        if (mount.VolumeOptions?.DriverConfig?.Options.GetValueOrDefault("type") is { } type && NotStoredHere.Contains(type))
            return $"a volume of the type {type} has no data on the node";
        if (mode.IsGlobal)
            return "a global service has a volume of its own on each node";
        if (name.Contains(".Task.ID", StringComparison.Ordinal) || name.Contains(".Task.Name", StringComparison.Ordinal)
            || name.Contains(".Node.", StringComparison.Ordinal))
            return "its name changes with the task or the node: use {{.Task.Slot}}";
        var slots = mode.ReplicatedJob is { } job ? job.TotalCompletions ?? job.MaxConcurrent : mode.Replicated?.Replicas;
        return slots > 1 && !name.Contains(".Task.Slot", StringComparison.Ordinal)
            ? "several replicas mount it: run one, or put {{.Task.Slot}} into the volume's name"
            : null;
    }

    /// <summary>The template without its volumes' settings. They configure the volumes' records, and nothing in a container.</summary>
    public static TaskSpec WithoutSettings(TaskSpec task) => !All(task).Any(mount => Settings(mount).Any()) ? task : task with
    {
        ContainerSpec = task.ContainerSpec! with
        {
            Mounts = [.. task.ContainerSpec.Mounts.Select(mount => mount.VolumeOptions is not { } options ? mount : mount with
            {
                VolumeOptions = options with
                {
                    Labels = options.Labels.Where(l => !VolumeLabels.IsPolicy(l.Key)).ToDictionary(StringComparer.Ordinal),
                },
            })],
        },
    };
}
