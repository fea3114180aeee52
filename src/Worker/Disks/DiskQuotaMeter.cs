using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Disks;

/// <summary>Finds and measures the volumes and running containers of the stacks under disk quotas.</summary>
internal static class DiskQuotaMeter
{
    private const string OneOffInfix = ".run.";

    /// <summary>It reads every directory of their files, and blocks.</summary>
    internal static (List<QuotaVolume> Volumes, List<QuotaContainer> Containers) Measure(
        WorkerHost host, string dataRoot, IReadOnlyList<DiskQuota> quotas, CancellationToken stop)
    {
        var stacks = quotas.SelectMany(quota => quota.Stacks).DistinctBy(stack => stack.Name, StringComparer.Ordinal).ToList();
        var byService = stacks.SelectMany(stack => stack.Services, (stack, service) => (service, stack.Name))
            .ToDictionary(StringComparer.Ordinal);
        var own = (
            from one in host.Containers.Snapshots()
            let service = FindService(one.Container)
            where service is not null && byService.ContainsKey(service)
            select (Snapshot: one, Service: service, Stack: byService[service])).ToList();
        var byContainer = own.ToDictionary(one => one.Snapshot.Id, one => one.Stack, StringComparer.Ordinal);
        var meter = new DiskMeter(dataRoot, stop);
        List<QuotaVolume> volumes =
        [
            .. from view in host.Volumes.List()
               where view.Volume is { IsDirectory: true, Kept: null }
               let stack = FindStack(view, stacks, byContainer)
               where stack is not null
               select new QuotaVolume(view.Volume.Name, stack, meter.Measure(view.Mountpoint).Footprint),
        ];
        var held = host.FolderHolds.ListHeld(PauseCause.Quota);
        var servers = from folder in host.FolderHolds.ListServed()
                      join volume in volumes on folder.Name equals volume.Name
                      select new QuotaContainer(SharePaths.ServerId(folder.Name), folder.Name, volume.Stack, 0, [folder.Name])
                      {
                          IsFolder = true, IsPaused = held.Contains(folder), IsPausedForQuota = held.Contains(folder),
                      };
        var running = own.Where(one => one.Snapshot.IsRunning).Select(one => Describe(one.Snapshot, one.Service, one.Stack));
        return (volumes, [.. running, .. servers]);


        QuotaContainer Describe(ContainerSnapshot one, string service, string stack) => new(
            one.Id, service, stack, meter.MeasureLayer(one.Id).Footprint,
            [.. DiskMeter.ListWritten(one.Container).Select(mount => mount.Name).Distinct(StringComparer.Ordinal)])
        {
            IsPaused = one.State.Paused, IsPausedForQuota = one.State.PausedForQuota,
        };
    }

    private static string? FindService(StoredContainer container) =>
        TaskLabels.IsOneOff(container) && container.Name.LastIndexOf(OneOffInfix, StringComparison.Ordinal) is > 0 and var end
            ? container.Name[..end]
            : container.Config.Labels.GetValueOrDefault(TaskLabels.ServiceName);

    /// <summary>A volume that no deploy has declared has no label. It has a name of its stack, or is anonymous.</summary>
    private static string? FindStack(VolumeView view, List<QuotaStack> stacks, Dictionary<string, string> byContainer)
    {
        if (view.Volume.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) is { } labelled)
            return stacks.Find(stack => stack.Name == labelled)?.Name;
        return view.IsAnonymous
            ? view.Users.Select(byContainer.GetValueOrDefault).FirstOrDefault(stack => stack is not null)
            : stacks.Select(stack => stack.Name).Where(stack => view.Volume.Name.StartsWith($"{stack}_", StringComparison.Ordinal))
                .MaxBy(stack => stack.Length);
    }
}
