using System.Collections.Frozen;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Shared.Volumes;

/// <summary>The mounts of named volumes, and their settings.</summary>
/// <remarks>Apply depends on the results, so a change here needs a <see cref="ClusterCapability"/>.</remarks>
public static class VolumeMounts
{
    private const int MaxTemplateWork = 4096;

    public static IEnumerable<Mount> All(TaskSpec task) => (task.ContainerSpec?.Mounts ?? []).Where(mount => mount.Type == "volume");

    public static IReadOnlyDictionary<string, string> Labels(Mount mount) => mount.VolumeOptions?.Labels ?? Empty.Map;

    /// <summary>The mount's <see cref="VolumeLabels"/>, in the order of their names.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Settings(Mount mount) =>
        Labels(mount).Where(l => VolumeLabels.IsPolicy(l.Key)).OrderBy(l => l.Key, StringComparer.Ordinal);

    /// <summary>The settings of all mounts that <see cref="VolumeLabels.IsFailover"/>, with their targets.</summary>
    public static IEnumerable<string> FailoverSettings(TaskSpec task) =>
        from mount in All(task)
        from label in Settings(mount)
        where VolumeLabels.IsFailover(label.Key)
        select $"{mount.Target} {label.Key}={label.Value}";

    public static VolumePolicy Policy(Mount mount) => VolumeLabels.Parse(Labels(mount));

    /// <summary>Whether the settings ask for more than Swarm does.</summary>
    public static bool NeedsOwner(Mount mount) =>
        Policy(mount) is { Data: VolumeDataMode.Follow } or { Copies: > 0 } or { Backup: not null };

    /// <summary>Whether the mount names a volume whose data is in orch's data root.</summary>
    public static bool IsOwnable(Mount mount) => mount.Type == "volume" && FindBlocker(mount) is null;

    /// <summary>The mount has no options, and no stack makes its volume. So each node's volume of that name decides what it is.</summary>
    public static bool IsExternal(Mount mount) =>
        IsOwnable(mount) && !mount.Source!.Contains("{{", StringComparison.Ordinal) && !Labels(mount).ContainsKey(StackSpec.NamespaceLabel);

    public static bool IsPerSlot(Mount mount) => IsTemplateWith(mount.Source, ".Slot");

    /// <summary>Equal for the mounts of services that share a volume, or one for each slot.</summary>
    /// <param name="service">Its id or its name.</param>
    public static string Key(string service, Mount mount) =>
        IsTemplateWith(mount.Source, ".Service") ? $"{service}/{mount.Source}" : mount.Source ?? "";

    /// <summary>Whether the slots of the service can own the volume. Readers of other services then need not.</summary>
    public static bool CanOwn(Mount mount, ServiceSpec spec) => FindBlocker(mount, spec) is null && (!mount.ReadOnly || NeedsOwner(mount));

    /// <summary>The reason why the mount cannot have its settings; null if it can.</summary>
    /// <param name="hasOwner">Whether some mount of the volume <see cref="CanOwn"/> it.</param>
    public static string? RefuseSettings(Mount mount, ServiceSpec spec, Func<bool> hasOwner) =>
        NeedsOwner(mount) && FindBlocker(mount, spec) is { } blocker && !(mount.ReadOnly && IsOwnable(mount) && hasOwner())
            ? blocker
            : null;

    /// <summary>The reason why the mount's volume cannot belong to the service's slots, with what to do; null if it can.</summary>
    public static string? FindBlocker(Mount mount, ServiceSpec spec)
    {
        if (FindBlocker(mount) is { } blocker)
            return blocker;
        if (mount.IsSharedFolder)
            return mount.Source!.Contains("{{", StringComparison.Ordinal) ? "the name of a shared folder cannot have a template" : null;
        if (spec.Mode.IsGlobal)
            return "a global service has a volume of its own on each node";
        if (!HasFixedName(mount))
            return "its name must depend on nothing but {{.Service.Name}}, {{.Service.ID}} and {{.Task.Slot}}";
        return IsOfSeveralSlots(mount, spec.Mode) && ReplicaSharing.FindSpreadSetting(spec, mount) is { } setting
            ? $"several replicas mount it, and with {setting} each node has its own: remove that setting, run one replica, or "
                + ReplicaSharing.Advice
            : null;
    }

    /// <summary>Whether every task of a slot gets the same name.</summary>
    public static bool HasFixedName(Mount mount) => Render(mount.Source!, new("id"), "name", 1) is not null;

    public static bool IsOfSeveralSlots(Mount mount, ServiceMode mode) => ReplicaSharing.HasSeveralSlots(mode) && !IsPerSlot(mount);

    /// <summary>
    /// Fills in a template for a slot. Null if it fails, or depends on the task, its node or the service's labels: two samples then differ.
    /// </summary>
    public static string? Render(string text, ServiceId service, string serviceName, int slot)
    {
        if (!text.Contains("{{", StringComparison.Ordinal))
            return text;
        if (text.Length > MaxTemplateWork || IsTemplateWith(text, ".Labels") || IsTemplateWith(text, ".Node"))
            return null;
        try
        {
            return Sample("a") is var first && first == Sample("bb") ? first : null;
        }
        catch (TemplateException)
        {
            return null; // the node rejects the task with the reason
        }

        string Sample(string varied)
        {
            var task = new ServiceTask
            {
                Id = new(varied), Spec = new(), ServiceId = service, ServiceName = serviceName, Slot = slot, NodeId = new(varied),
            };
            var context = TaskTemplates.Context(task, FrozenDictionary<string, string>.Empty, varied, varied);
            return TaskTemplates.Render(text, context, new("task", MaxTemplateWork, MaxTemplateWork));
        }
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

    private static string? FindBlocker(Mount mount) => mount.Source is not { Length: > 0 } ? "it has no name"
        : VolumeDrivers.PluginOf(mount) is { } plugin ? $"the driver {plugin} keeps its data"
        : mount.VolumeOptions?.DriverConfig?.Options.Keys.Any(option => option is "device" or "type" or "o") == true
            ? "with the driver option device, type or o, orch does not store its data"
        : null;

    private static bool IsTemplateWith(string? text, string field) =>
        text is not null && text.Contains("{{", StringComparison.Ordinal) && text.Contains(field, StringComparison.Ordinal);
}
