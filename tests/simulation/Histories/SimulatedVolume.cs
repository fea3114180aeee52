using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.ProjectFiles;
using Orchestrator.Worker.Engine.ProjectFiles;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>Stands for the agent's runner of one owned volume: it calls the real <see cref="FolderVolume"/> as that does.</summary>
internal sealed class SimulatedVolume(SimulatedCluster cluster, SimulatedHost host, OwnedVolume first) : IVolumeGuard
{
    private OwnedVolume record = first;
    private VolumeStatus observed = new();
    private (ulong? Order, bool HasUsers)? job;
    private (OwnedVolume? Record, int Events) seen;
    private bool isScanDue;
    private byte[] reported = [];

    public string? Refusal => null;

    public bool IsInUse => record.IsUsed;

    public bool HasBackups => record.Policy.Backup is not null;

    public bool HasFilesOrder => IsPrimary && record.Files is not null;

    public TimeSpan FrozenTime => TimeSpan.Zero;

    private bool IsPrimary => record.Primary == host.Id;

    /// <summary>The record lists a copy that this node has to retire. The agent responds to that also if its copies are the same.</summary>
    private bool IsReportAwaited => record.IsActive && record.FormerCopies.Any(copy => copy.Node == host.Id && copy.KeptAs is null);

    private FolderVolume Folder => host.Folders[record.Name];

    private StoredVolume? Local => host.Store.Find(record.Name)?.Volume;

    private IReadOnlyDictionary<string, string> Labels => (record.Options ?? new()).Labels;

    public Task MountingAsync(string container) => Task.CompletedTask;

    public void Removing(StoredVolume volume) => throw new NotSupportedException();

    public void Changed() => seen = default;

    /// <summary>Returns null if there is nothing new to report.</summary>
    internal async Task<VolumeReport?> StepAsync(OwnedVolume newest)
    {
        if (ReferenceEquals(seen.Record, newest) && seen.Events == host.Events)
            return null;
        isScanDue |= seen.Events != host.Events;
        (record, seen) = (newest, (newest, host.Events));
        var isCurrent = Local?.Owner?.IsOf(record) == true;
        if (!isCurrent && (IsPrimary || record.IsActive))
            await BeginEpochAsync();
        var kept = from view in host.Store.KeptCopiesOf(record.Name)
                   let copy = view.Volume.Kept!
                   select new FormerCopy { Node = host.Id, Epoch = copy.Epoch, Kind = copy.Kind, KeptAs = view.Volume.Name };
        var report = new VolumeReport
        {
            Name = record.Name, Id = record.Id, Epoch = record.Epoch, Status = IsPrimary ? await ServeAsync() : null,
            FormerCopies = record.IsActive ? [.. kept] : null,
            Restore = record.Restore is { IsDownloading: true } restore ? restore with { IsDownloaded = true } : null,
        };
        (var last, reported) = (reported, ModelJson.Write(report));
        return last.SequenceEqual(reported) && !IsReportAwaited ? null : report;
    }

    private async Task BeginEpochAsync()
    {
        (observed, job) = (new(), null);
        if (Local is { } former && record.Origin.Kind != VolumeOriginKind.Existing)
        {
            var kind = record.Origin.Kind == VolumeOriginKind.Move ? FormerCopyKind.Source : FormerCopyKind.Diverged;
            await host.Store.RetireAsync(new(record.Name, record.Id, former.Owner?.Epoch ?? 0, kind));
        }

        if (!IsPrimary)
            return;
        await host.Store.ClaimAsync(new() { Name = record.Name, Labels = Labels }, new(record.Id, record.Epoch));
        cluster.Copies.Fill(record, host.Store.MountpointOf(record.Name));
    }

    private async Task<VolumeStatus> ServeAsync()
    {
        if (record.Files is null || record.Move is { IsFinal: true })
            await Folder.EndTrialsAsync(FilesJob.StackOf(record), CancellationToken.None);
        else if (job != (record.Files.Number, IsInUse))
            observed = observed with { Files = await ApplyAsync(record.Files) };
        isScanDue |= job != (record.Files?.Number, IsInUse);
        if (isScanDue && record.Status.IsWritten != true)
            observed = observed with { IsWritten = await IsWrittenAsync() ?? observed.IsWritten };
        (job, isScanDue) = ((record.Files?.Number, IsInUse), false);
        return observed with
        {
            ActiveEpoch = record.Epoch, IsServerStopped = record is { Share: not null, Reset: not null },
            Move = record.Move is { } move ? new() { Number = move.Number, IsCaughtUp = true, IsComplete = move.IsFinal } : null,
            Standbys = [.. record.Standbys.Select(node => new StandbyStatus { Node = node, Epoch = record.Epoch, Sequence = 1 })],
        };
    }

    private Task<VolumeFilesStatus> ApplyAsync(VolumeFiles order) =>
        Folder.ApplyAsync(order with { IsForSharedFolder = record.Share is not null }, CancellationToken.None);

    private async Task<bool?> IsWrittenAsync()
    {
        if (!Labels.TryGetValue(PathMounts.PlacementLabel, out var placement))
            return await Folder.IsWrittenAsync(FilesJob.StackOf(record), CancellationToken.None) ?? true;
        if (placement == PathMounts.GroupPlacement)
            return null;
        var path = host.Top + Labels[PathMounts.PathLabel];
        return host.Folders.ListBinds(path).Any() ? PathInspector.HasContent(path) : null;
    }
}
