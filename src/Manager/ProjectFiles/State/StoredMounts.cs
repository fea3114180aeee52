using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.State;

/// <summary>The records of a stack's sources. The plan of a change makes them, and Apply only stores them.</summary>
public sealed record StoredMounts(string Stack)
{
    public IReadOnlyList<MountRecord> Records { get; init => field = value ?? []; } = [];

    /// <summary>The services with <see cref="ServiceMounts.HasUnreadImage"/>.</summary>
    public IReadOnlyList<string> UnreadImages { get; init => field = value ?? []; } = [];

    internal bool IsEmpty => Records.Count + UnreadImages.Count == 0;

    /// <summary>The stack's records, with what the volumes' nodes have reported.</summary>
    internal static List<MountRecord> Read(ClusterState state, string stack) =>
        Read(state, stack, state.ServiceIndex.InStack(stack).Select(service => service.Spec));

    internal static List<MountRecord> Read(ClusterState state, string stack, IEnumerable<ServiceSpec> specs) => MountRecords
        .Merge(state.Mounts.GetValueOrDefault(stack)?.Records ?? [], [.. specs.Select(ServiceMounts.From)], ListVolumes(state, stack))
        .ConvertAll(record => WithReports(state, record));

    internal static bool HasUnreadImage(ClusterState state, ServiceSpec? spec) => state.Mounts.Count > 0 && spec is not null
        && state.Mounts.GetValueOrDefault(StackNames.FromLabels(spec.Labels) ?? "")?.UnreadImages.Contains(spec.Name) == true;

    /// <summary>See <see cref="StackMounts.Volumes"/>. This passes over the owned volumes.</summary>
    internal static List<Mount> ListVolumes(ClusterState state, string stack) =>
    [
        .. from volume in state.Volumes.Values
           where volume.Options is { } options && StackNames.FromLabels(options.Labels) == stack
           let labels = volume.Options!.Labels.Where(label => !VolumeLabels.IsPolicy(label.Key)).ToDictionary(StringComparer.Ordinal)
           select new Mount { Type = "volume", Source = volume.Name, VolumeOptions = new() { Labels = labels } },
    ];

    internal static List<OwnedVolume> VolumesOf(ClusterState state, MountRecord record) =>
        [.. MountRecords.ListVolumes(record, state.Volumes.ContainsKey).Select(name => state.Volumes[name])];

    private static MountRecord WithReports(ClusterState state, MountRecord record)
    {
        if (record.Kind == MountKind.NodePath)
        {
            var pin = record.Users.Select(user => state.ServiceIndex.Named(user.Service)).OfType<Service>()
                .Where(service => !NodePaths.IsOfSystem(record.NodePath!))
                .Where(service => !NodePaths.ListLocal(service.Spec.Labels).Contains(record.NodePath))
                .SelectMany(service => state.VolumeIndex.UsedBy(service.Id)).Select(name => state.Volumes[name])
                .FirstOrDefault(volume => volume.NodePath is not null);
            return record with { Node = pin?.Primary.Value, IsWritten = pin?.NodePath == record.NodePath ? pin?.Status.IsWritten : null };
        }

        if (VolumesOf(state, record) is not [var first, ..] volumes)
            return record with { IsWritten = record.Kind == MountKind.Files ? false : null };
        var plan = new VolumeFilesPlan(state, first);
        var files = record.Kind == MountKind.Folder ? first.Files?.Trial ?? plan.Wanted ?? first.Status.Files?.Image : null;
        var written = volumes.Find(volume => volume.Status.IsWritten == true) ?? volumes.Find(volume => !volume.IsUnwritten) ?? first;
        return record with { Files = files ?? record.Files, IsWritten = written.Status.IsWritten };
    }
}
