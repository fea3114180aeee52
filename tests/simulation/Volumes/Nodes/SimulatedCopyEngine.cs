using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>Copies a volume of one file into a real received copy, without threads. The real engine has its own tests of crashes.</summary>
internal sealed class SimulatedCopyEngine(TimeProvider time, FailingDisk disk) : ICopyEngine
{
    private readonly Dictionary<ReceivedCopy, Copy> prepared = [];

    public async Task<CopyResult> SendAsync(
        ActiveVolume volume, Stream stream, CopyRequest request, Action<CopyProgress>? progress, CancellationToken stop)
    {
        await (request.IsLast ? Task.Delay(disk.ReadTime, time, stop) : disk.WriteAsync(stop));
        if (disk.CopyTimes.TryGetValue(volume.Context.Name, out var passes))
            await Task.Delay(passes, time, stop);
        await (request is { Kind: CopyKind.Snapshot, AfterPasses: { } caughtUp } ? caughtUp(stop) : Task.CompletedTask);
        var frozen = request is { Kind: CopyKind.Snapshot, IsLast: false } ? await request.Freeze!(stop) : null;
        var instant = frozen?.SnapshotTime ?? request.StoppedAt ?? time.GetUtcNow();
        var copy = new Copy(
            new(request.VolumeId, request.Epoch, request.Sequence, request.Kind, instant),
            Rows.Read(volume.Context.Services.Store.MountpointOf(volume.Context.Name)));
        var fault = disk.Unreadable.Contains(volume.Context.Name) ? "a file cannot be read" : null;
        if (frozen is not null && await frozen.EndAsync(fault) is { Failure: { } failure })
            throw new ReplicationException(failure);
        await (request.BeforeCommit?.Invoke(stop) ?? Task.CompletedTask);
        await stream.WriteAsync(JsonSerializer.SerializeToUtf8Bytes(copy), stop);
        return await stream.ReadAsync(new byte[1], stop) == 1
            ? new(copy.Mark, SentBytes: 0, copy.Rows.Length, TimeSpan.Zero)
            : throw new ReplicationException("the receiver has closed the connection");
    }

    /// <summary>Rows are only ever added.</summary>
    public Task<bool> IsUnchangedAsync(ActiveVolume volume, CopyResult since, CancellationToken stop) =>
        Task.FromResult(Rows.Read(volume.Context.Services.Store.MountpointOf(volume.Context.Name)).Length == since.TotalBytes);

    public async Task ReceiveAsync(
        ReceivedCopy received, Stream stream, Func<CopyMark, bool> admits, Func<Task>? commit, CancellationToken stop)
    {
        var buffer = new byte[32 << 10];
        var length = await stream.ReadAsync(buffer, stop);
        if (length == 0 || JsonSerializer.Deserialize<Copy>(buffer.AsSpan(0, length)) is not { } copy || !admits(copy.Mark))
            throw new ReplicationException("the copy has ended, or is not admitted");
        await disk.WriteAsync(stop);
        prepared[received] = copy;
        await (commit?.Invoke() ?? CommitAsync([received]));
        await stream.WriteAsync(new byte[1], stop);
    }

    public Task CommitAsync(IReadOnlyList<ReceivedCopy> replicas)
    {
        foreach (var received in replicas)
        {
            Rows.Write(Directory.CreateDirectory(received.Folder.Data).FullName, prepared[received].Rows);
            received.Folder.Save(received.Folder.Record with { Mark = prepared[received].Mark });
        }

        return Task.CompletedTask;
    }

    public Task<bool> ScrubAsync(ReceivedCopy received, long bytesPerSecond, Func<bool> isAwaited, CancellationToken stop) =>
        Task.FromResult(true);

    public Task<string?> FindDamageAsync(ReceivedCopy received, CancellationToken stop) => Task.FromResult<string?>(null);

    public string? FindFingerprint(ReceivedCopy received) => Fingerprint(received.Folder.Data);

    public bool WasRead(ReceivedCopy received) => !disk.HasUnreadReplicas;

    public async IAsyncEnumerable<IReadOnlyList<FilePart>> ListPartsAsync(string tree, [EnumeratorCancellation] CancellationToken stop)
    {
        await Task.Delay(disk.CompareTime, time, stop);
        yield return [new("rows", Rows.Read(tree).Length, "0", 0, Fingerprint(tree))];
    }

    /// <summary>Every write makes the file longer.</summary>
    public Task<PartComparison> ComparePartsAsync(string tree, IReadOnlyList<FilePart> parts, CancellationToken stop) =>
        Task.FromResult(new PartComparison
        {
            HasChanged = Rows.Read(tree).Length != parts[0].Size,
            Differs = Rows.Read(tree).Length == parts[0].Size && Fingerprint(tree) != parts[0].Hash ? "/rows" : null,
        });

    public Task<bool> IsEqualAsync(VolumeContext volume, CopyComparison comparison, CancellationToken stop) =>
        Task.FromResult(Fingerprint(volume.Services.Store.MountpointOf(comparison.Name)) == comparison.Fingerprint);

    public Task<long> MeasureAsync(VolumeContext volume, CancellationToken stop) => Task.FromResult(0L);

    /// <summary>The times of files are not virtual ones, and a simulated primary stops writing with its lease.</summary>
    public Task<DateTimeOffset> FindLastWriteAsync(string tree, CancellationToken stop) => Task.FromResult(DateTimeOffset.UnixEpoch);

    private static string Fingerprint(string folder) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(Rows.Read(folder))));

    private sealed record Copy(CopyMark Mark, string Rows);
}
