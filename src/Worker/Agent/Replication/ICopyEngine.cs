using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>The work on a volume's files that needs threads of its own. The simulation has the other implementation.</summary>
internal interface ICopyEngine
{
    Task<CopyResult> SendAsync(
        ActiveVolume volume, Stream stream, CopyRequest request, Action<CopyProgress>? progress, CancellationToken stop);

    Task<bool> IsUnchangedAsync(ActiveVolume volume, CopyResult since, CancellationToken stop);

    Task ReceiveAsync(ReceivedCopy received, Stream stream, Func<CopyMark, bool> admits, Func<Task>? commit, CancellationToken stop);

    Task CommitAsync(IReadOnlyList<ReceivedCopy> replicas);

    Task<bool> ScrubAsync(ReceivedCopy received, long bytesPerSecond, Func<bool> isAwaited, CancellationToken stop);

    Task<string?> FindDamageAsync(ReceivedCopy received, CancellationToken stop);

    string? FindFingerprint(ReceivedCopy received);

    bool WasRead(ReceivedCopy received);

    IAsyncEnumerable<IReadOnlyList<FilePart>> ListPartsAsync(string tree, CancellationToken stop);

    Task<PartComparison> ComparePartsAsync(string tree, IReadOnlyList<FilePart> parts, CancellationToken stop);

    Task<bool> IsEqualAsync(VolumeContext volume, CopyComparison comparison, CancellationToken stop);

    Task<long> MeasureAsync(VolumeContext volume, CancellationToken stop);

    /// <inheritdoc cref="LastWrite.FindAsync"/>
    Task<DateTimeOffset> FindLastWriteAsync(string tree, CancellationToken stop);
}

/// <summary>Leaves the work to <see cref="VolumeSender"/> and <see cref="ReceivedCopy"/>.</summary>
internal sealed class CopyEngine(TimeProvider time) : ICopyEngine
{
    public Task<CopyResult> SendAsync(
        ActiveVolume volume, Stream stream, CopyRequest request, Action<CopyProgress>? progress, CancellationToken stop) =>
        (request.IsLast ? volume.SenderOfLastCopy : volume.Sender).SendAsync(stream, request, progress, stop);

    public Task<bool> IsUnchangedAsync(ActiveVolume volume, CopyResult since, CancellationToken stop) =>
        volume.Sender.IsUnchangedAsync(since, stop);

    public Task ReceiveAsync(
        ReceivedCopy received, Stream stream, Func<CopyMark, bool> admits, Func<Task>? commit, CancellationToken stop) =>
        received.ReceiveAsync(stream, admits, commit, stop);

    public Task CommitAsync(IReadOnlyList<ReceivedCopy> replicas) => ReceivedCopy.CommitAsync(replicas);

    public Task<bool> ScrubAsync(ReceivedCopy received, long bytesPerSecond, Func<bool> isAwaited, CancellationToken stop) =>
        received.ScrubAsync(bytesPerSecond, isAwaited, time, stop);

    public Task<string?> FindDamageAsync(ReceivedCopy received, CancellationToken stop) => received.FindDamageAsync(stop);

    public string? FindFingerprint(ReceivedCopy received) => TreeFingerprint.Find(received);

    public bool WasRead(ReceivedCopy received) => received.WasRead;

    public IAsyncEnumerable<IReadOnlyList<FilePart>> ListPartsAsync(string tree, CancellationToken stop) => FileParts.ListAsync(tree, stop);

    public Task<PartComparison> ComparePartsAsync(string tree, IReadOnlyList<FilePart> parts, CancellationToken stop) =>
        FileParts.CompareAsync(tree, parts, stop);

    public Task<bool> IsEqualAsync(VolumeContext volume, CopyComparison comparison, CancellationToken stop) => TreeFingerprint.MatchesAsync(
        volume.Services.Store.MountpointOf(comparison.Name), Path.Combine(volume.Folder.CreateWork(), "comparison"), comparison.Fingerprint,
        comparison.SnapshotTime, stop);

    public Task<long> MeasureAsync(VolumeContext volume, CancellationToken stop) => volume.Services.Store.SizeAsync(volume.Name, stop);

    public Task<DateTimeOffset> FindLastWriteAsync(string tree, CancellationToken stop) => LastWrite.FindAsync(tree, stop);
}
