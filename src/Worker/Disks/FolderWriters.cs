using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Disks;

/// <summary>
/// Pauses this node's writers of a shared folder that has <see cref="VolumeStatus.OvergrownAt"/>. A container that starts later runs until
/// the folder grows again, so that it can delete files. For one loop.
/// </summary>
internal sealed class FolderWriters(Func<ContainerHost> containers, ILogger log)
{
    private Dictionary<string, DateTimeOffset?> obeyed = [];

    /// <param name="folders">All that the node mounts.</param>
    internal async Task ReconcileAsync(IEnumerable<OwnedVolume> folders, CancellationToken stop)
    {
        var orders = folders.Where(folder => folder.Status.OvergrownAt is not null)
            .ToDictionary(folder => folder.Name, folder => folder.Status.OvergrownAt, StringComparer.Ordinal);
        foreach (var one in containers().Snapshots().Where(one => one.IsRunning))
        {
            var overgrown = one.Container.Volumes.Where(mount => mount is { IsSharedFolder: true, ReadOnly: false })
                .Select(mount => mount.Name).Where(orders.ContainsKey).ToList();
            var ordered = overgrown.Find(name => orders[name] != obeyed.GetValueOrDefault(name));
            if (ordered is not null && await containers().Pauses.TryPauseAsync(one.Id, PauseCause.Folder, stop))
                log.PausedForFolder(one.Container.Name, ordered);
            var isFree = overgrown.Count == 0 && one.State.PausedForFolder;
            if (isFree && await containers().Pauses.TryResumeAsync(one.Id, PauseCause.Folder, stop))
                log.ResumedForFolder(one.Container.Name);
        }

        obeyed = orders;
    }
}
