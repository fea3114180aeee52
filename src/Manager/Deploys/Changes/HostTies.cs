using Orchestrator.Manager.Deploys.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Model.Settings;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>The mounts of placement volumes that <see cref="HostTiePlan"/> gives to services.</summary>
internal static class HostTies
{
    internal static IEnumerable<Mount> ListGroups(ServiceSpec service) => VolumeMounts.All(service.TaskTemplate)
        .Where(mount => PathMounts.Label(mount, PathMounts.PlacementLabel) == PathMounts.GroupPlacement);

    /// <summary>The tie between the stack's own services.</summary>
    /// <param name="node">The node on which they begin; null: any.</param>
    internal static Mount ForStack(string stack, NodeId? node) => Create(
        NameOf(stack), (VolumeLabels.Data, "follow"), (StackSpec.NamespaceLabel, stack), (PathMounts.NodeLabel, node?.Value));

    /// <summary>The tie to a group of another stack. It has no settings, because those are the owner's.</summary>
    internal static Mount ForGuest(string volume) => Create(volume);

    internal static bool IsOfGuest(Mount group) => PathMounts.Label(group, StackSpec.NamespaceLabel) is null;

    internal static string NameOf(string stack) => $"{stack}_host-group";

    internal static bool IsSingle(ServiceSpec service) =>
        !service.Mode.IsGlobal && !ReplicaSharing.HasSeveralSlots(service.Mode) && AutoscaleOptions.Effective(service)?.Max is not > 1;

    internal static bool HasPlacement(ServiceSpec service) =>
        service.TaskTemplate.Placement is { Constraints.Count: > 0 } or { Preferences.Count: > 0 } or { MaxReplicas: > 0 };

    internal static ServiceSpec Add(ServiceSpec service, Mount tie) => WithMounts(service, mounts => mounts.Append(tie));

    /// <summary>A service that a command gives more replicas leaves its stack's tie, because they may need the same ports.</summary>
    internal static ServiceSpec ReleaseReplicas(ServiceSpec service)
    {
        var name = NameOf(StackNames.FromLabels(service.Labels) ?? "");
        return !IsSingle(service) && ListGroups(service).Any(mount => mount.Source == name)
            ? WithMounts(service, mounts => mounts.Where(mount => mount.Source != name))
            : service;
    }

    private static ServiceSpec WithMounts(ServiceSpec service, Func<IEnumerable<Mount>, IEnumerable<Mount>> edit)
    {
        var container = service.TaskTemplate.ContainerSpec!;
        container = container with { Mounts = [.. edit(container.Mounts)] };
        return service with { TaskTemplate = service.TaskTemplate with { ContainerSpec = container } };
    }

    private static Mount Create(string volume, params (string Name, string? Value)[] labels)
    {
        var all = new SortedDictionary<string, string>(StringComparer.Ordinal) { [PathMounts.PlacementLabel] = PathMounts.GroupPlacement };
        foreach (var (name, value) in labels.Where(label => label.Value is not null))
            all[name] = value!;
        return new()
        {
            Type = "volume", Source = volume, Target = $"/.orch/{volume}", ReadOnly = true, VolumeOptions = new() { Labels = all },
        };
    }
}
