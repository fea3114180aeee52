using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.ProjectFiles;

/// <summary>Judges the part of a deploy's step that changes the files in its services' volumes.</summary>
internal sealed class DeployFilesPlan(ClusterState state, IReadOnlyList<Service> services)
{
    /// <summary>A volume whose node is down shows in the verdicts of its services.</summary>
    private IEnumerable<OwnedVolume> Volumes => services.SelectMany(service => state.VolumeIndex.UsedBy(service.Id))
        .Distinct(StringComparer.Ordinal).Select(name => state.Volumes[name])
        .Where(volume => volume.Files is not null && volume.HasLivePrimary(state));

    internal DeployFailure? FindFailure() => (
        from volume in Volumes
        where volume.Status.Files is { Error: not null } && IsConfirmed(volume)
        select new DeployFailure($"volume {volume.Name} keeps its previous files: {volume.Status.Files!.Error}")).FirstOrDefault();

    internal bool IsDone() => Volumes.All(volume => IsConfirmed(volume) && volume.Status.Files?.Error is null && !AwaitsSuccessor(volume));

    private bool IsConfirmed(OwnedVolume volume) => new VolumeFilesPlan(state, volume).Next()?.Number == volume.Status.Files?.Number;

    private bool AwaitsSuccessor(OwnedVolume volume) => services.Where(service => service.UpdateStatus is { IsCompleted: true })
        .Any(service => volume.Files!.Detached.Any(id => state.Tasks.Find(id)?.ServiceId == service.Id));
}
