using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>The work on a volume's files that needs threads of its own. The simulation has the other implementation.</summary>
internal interface ICopyEngine
{
    Task<CopyResult> SendAsync(
        ActiveVolume volume, Stream stream, CopyRequest request, Action<CopyProgress>? progress, CancellationToken stop);

    Task<bool> IsUnchangedAsync(ActiveVolume volume, CopyResult since, CancellationToken stop);

    Task ReceiveAsync(Replica replica, Stream stream, Func<CopyMark, bool> admits, Func<Task>? commit, CancellationToken stop);

    Task CommitAsync(IReadOnlyList<Replica> replicas);

    Task<bool> ScrubAsync(Replica replica, long bytesPerSecond, Func<bool> isAwaited, CancellationToken stop);

    Task<string?> FindDamageAsync(Replica replica, CancellationToken stop);

    string? FindFingerprint(Replica replica);

    bool WasRead(Replica replica);

    IAsyncEnumerable<IReadOnlyList<FilePart>> ListPartsAsync(string tree, CancellationToken stop);

    Task<PartComparison> ComparePartsAsync(string tree, IReadOnlyList<FilePart> parts, CancellationToken stop);

    Task<bool> IsEqualAsync(VolumeContext volume, CopyComparison comparison, CancellationToken stop);

    Task<long> MeasureAsync(VolumeContext volume, CancellationToken stop);
}

/// <summary>Leaves the work to <see cref="VolumeSender"/> and <see cref="Replica"/>.</summary>
internal sealed class CopyEngine(TimeProvider time) : ICopyEngine
{
    public Task<CopyResult> SendAsync(
        ActiveVolume volume, Stream stream, CopyRequest request, Action<CopyProgress>? progress, CancellationToken stop) =>
        (request.IsLast ? volume.SenderOfLastCopy : volume.Sender).SendAsync(stream, request, progress, stop);

    public Task<bool> IsUnchangedAsync(ActiveVolume volume, CopyResult since, CancellationToken stop) =>
        volume.Sender.IsUnchangedAsync(since, stop);

    public Task ReceiveAsync(Replica replica, Stream stream, Func<CopyMark, bool> admits, Func<Task>? commit, CancellationToken stop) =>
        replica.ReceiveAsync(stream, admits, commit, stop);

    public Task CommitAsync(IReadOnlyList<Replica> replicas) => Replica.CommitAsync(replicas);

    public Task<bool> ScrubAsync(Replica replica, long bytesPerSecond, Func<bool> isAwaited, CancellationToken stop) =>
        replica.ScrubAsync(bytesPerSecond, isAwaited, time, stop);

    public Task<string?> FindDamageAsync(Replica replica, CancellationToken stop) => replica.FindDamageAsync(stop);

    public string? FindFingerprint(Replica replica) => TreeFingerprint.Find(replica);

    public bool WasRead(Replica replica) => replica.WasRead;

    public IAsyncEnumerable<IReadOnlyList<FilePart>> ListPartsAsync(string tree, CancellationToken stop) => FileParts.ListAsync(tree, stop);

    public Task<PartComparison> ComparePartsAsync(string tree, IReadOnlyList<FilePart> parts, CancellationToken stop) =>
        FileParts.CompareAsync(tree, parts, stop);

    public Task<bool> IsEqualAsync(VolumeContext volume, CopyComparison comparison, CancellationToken stop) => TreeFingerprint.MatchesAsync(
        volume.Services.Store.MountpointOf(comparison.Name), Path.Combine(volume.Folder.CreateWork(), "comparison"), comparison.Fingerprint,
        comparison.SnapshotTime, stop);

    public Task<long> MeasureAsync(VolumeContext volume, CancellationToken stop) => volume.Services.Store.SizeAsync(volume.Name, stop);
}
