using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>
/// Refuses a change after which a stack writes another stack's data as its own, as when a file with a fixed <c>name</c> is deployed
/// again for staging. A mount that is <c>external</c> says that the volume is somebody else's.
/// </summary>
internal sealed class ForeignDataPlan(ClusterState before, ClusterState after)
{
    /// <summary>False for most commands: their services write no path or device, and only volumes with their stack's name.</summary>
    internal static bool Concerns(Command command) => command switch
    {
        DeployStack deploy => deploy.Spec.Services.Any(MayWriteForeignData),
        CreateService create => MayWriteForeignData(create.Spec),
        UpdateService update => update.Rollback || MayWriteForeignData(update.Spec),
        _ => command is RestoreStack or RestoreService,
    };

    private static bool MayWriteForeignData(ServiceSpec spec) => StackNames.FromLabels(spec.Labels) is { } stack
        && (ListOwnPlaces(spec).Any() || ListWritten(spec).Any(mount => !IsNamedFor(stack, mount)));

    private static bool IsNamedFor(string? stack, Mount mount) => mount.Source!.StartsWith($"{stack}_", StringComparison.Ordinal);

    /// <summary><c>--force</c> lifts none of these, because some pipelines always have that flag.</summary>
    internal IEnumerable<Problem> Check() => after.Services.ChangesSince(before.Services).Select(change => change.After).OfType<Service>()
        .Where(service => StackOf(service) is not null).SelectMany(service => CheckVolumes(service).Concat(CheckPlaces(service)));

    private IEnumerable<Problem> CheckVolumes(Service service) =>
        from mount in ListWritten(service).Where(IsDeclared)
        let writer = FindForeignWriter(service, mount)
        where writer is not null
        select new Problem(
            $"services.{service.Spec.Name}",
            $"volume {mount.Source} has the data of {writer.Spec.Name}, which is in another stack. Give the volume another name, or "
                + "none. If both stacks may write it, declare it with \"external: true\"")
        {
            Member = "TaskTemplate.ContainerSpec.Mounts",
        };

    /// <summary>Different programs share a node's folder on purpose, as those for media do. Two copies of one service seldom do.</summary>
    private IEnumerable<Problem> CheckPlaces(Service service) =>
        from place in ListOwnPlaces(service).Except(ListOwnPlaces(before.Services.GetValueOrDefault(service.Id)))
        from twin in before.Services.Values
        where StackOf(twin) != StackOf(service) && KeyOf(twin) == KeyOf(service) && ListOwnPlaces(twin).Contains(place)
        where place.Server is not null || MayShareNode(service, twin)
        select new Problem(
            $"services.{service.Spec.Name}",
            $"the path {place.Path} has the data of {twin.Spec.Name}, which is in another stack. Give this stack another path. If both may "
                + "write it, give the mount \"x-orch: {shared: true}\"")
        {
            Member = "TaskTemplate.ContainerSpec.Mounts",
        };

    private static string KeyOf(Service service) => service.Spec.Name.Replace($"{StackOf(service)}_", "", StringComparison.Ordinal);

    private static IEnumerable<Place> ListOwnPlaces(Service? service) =>
        service is { PendingDelete: false } ? ListOwnPlaces(service.Spec) : [];

    /// <summary>The paths and the volumes' devices that the service writes, and that its file neither shares nor calls local.</summary>
    private static IEnumerable<Place> ListOwnPlaces(ServiceSpec spec)
    {
        var paths = PlacementGroup.FindPinned(spec.TaskTemplate) is { HasSharedPaths: false }
            ? NodePaths.Written(spec.TaskTemplate).Except(NodePaths.ListLocal(spec.Labels), StringComparer.Ordinal)
            : [];
        var devices = ListWritten(spec)
            .Where(mount => !PathMounts.IsShared(mount) && VolumeMounts.Labels(mount).GetValueOrDefault(VolumeLabels.Data) != "local");
        return paths.Select(path => new Place(path, null)).Concat(devices.Select(FindDevice).OfType<Place>());
    }

    /// <summary>Null unless the volume mounts storage that exists apart from its name.</summary>
    private static Place? FindDevice(Mount mount)
    {
        var options = mount.VolumeOptions?.DriverConfig?.Options;
        if (options?.GetValueOrDefault("device") is not { } device || !device.Contains('/', StringComparison.Ordinal))
            return null;
        var address = options.GetValueOrDefault("o")?.Split(',').FirstOrDefault(flag => flag.StartsWith("addr=", StringComparison.Ordinal));
        var isOfNode = device is ['/', not '/', ..];
        return isOfNode && NodePaths.IsOfSystem(device) ? null : new(device.TrimEnd('/'), isOfNode ? null : address ?? "");
    }

    /// <summary>The same path on another node is other data.</summary>
    private bool MayShareNode(Service service, Service twin)
    {
        var holder = before.Volumes.GetValueOrDefault(PlacementGroup.FindPinned(twin.Spec.TaskTemplate)?.Name ?? "")?.Primary;
        return holder is { } id && before.Nodes.TryGetValue(id, out var pinned)
            ? MayRun(service, pinned)
            : before.Nodes.Values.Any(node => MayRun(service, node) && MayRun(twin, node));

        static bool MayRun(Service one, Node node) => PlacementConstraint.AllHold(one.Spec.TaskTemplate.Placement, node);
    }

    private static string? StackOf(Service service) => StackNames.FromLabels(service.Spec.Labels);

    private static bool IsDeclared(Mount mount) => VolumeMounts.Labels(mount).ContainsKey(StackSpec.NamespaceLabel);

    /// <summary>A stopped service counts too, because it will start on that data.</summary>
    private static IEnumerable<Mount> ListWritten(Service service) => service.PendingDelete ? [] : ListWritten(service.Spec);

    private static IEnumerable<Mount> ListWritten(ServiceSpec spec) =>
        VolumeMounts.All(spec.TaskTemplate).Where(mount => mount is { ReadOnly: false, Source.Length: > 0 });

    /// <summary>Null also if the service's own stack wrote the volume before the change.</summary>
    private Service? FindForeignWriter(Service service, Mount mount)
    {
        var (key, stack) = (VolumeMounts.Key(service.Id.Value, mount), StackOf(service));
        if (before.Services.GetValueOrDefault(service.Id) is { } former && ListMounts(former).Any())
            return null;

        // The index lacks global services, and the volumes whose data orch does not store.
        var ids = VolumeMounts.IsOwnable(mount)
            ? before.ServiceIndex.References.Mounting(key).Select(use => use.Service).Union(before.ServiceIndex.Global.Keys)
            : before.Services.Keys;
        var writers = ids.Select(id => before.Services[id]).Where(other => StackOf(other) is not null && ListMounts(other).Any()).ToList();
        if (writers.Exists(other => StackOf(other) == stack))
            return null;

        // A guest of this stack's volume may have been deployed first.
        return writers.Find(other => !IsNamedFor(stack, mount) || ListMounts(other).Any(IsDeclared));

        IEnumerable<Mount> ListMounts(Service user) => ListWritten(user).Where(own => VolumeMounts.Key(user.Id.Value, own) == key);
    }

    /// <param name="Server">Null: the path is a node's.</param>
    private sealed record Place(string Path, string? Server);
}
