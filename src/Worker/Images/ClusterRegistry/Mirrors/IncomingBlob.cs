using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.ClusterRegistry.Mirrors;

/// <summary>A blob that this node fetches from a mirrored registry. Any number of clients read it while it arrives.</summary>
internal sealed class IncomingBlob(MirroredRepository from, RegistryBlob blob)
{
    private const int Part = 256 * 1024;

    private readonly AsyncSignal changed = new();
    private volatile State state = new(null, 0, null);

    internal MirroredRepository From => from;

    internal RegistryBlob Blob => blob;

    /// <param name="filePath">The file, which may still grow.</param>
    internal void Grow(string filePath, long length)
    {
        state = new(filePath, length, null);
        changed.NotifyAll();
    }

    internal void Fail(Exception failure)
    {
        state = state with { Failure = failure };
        changed.NotifyAll();
    }

    /// <summary>Waits until there is something to read after a position.</summary>
    /// <exception cref="ImageException">The other registry does not send it.</exception>
    internal async Task<SafeFileHandle> OpenAsync(long after, CancellationToken stop)
    {
        var now = await WaitForPositionAsync(after, stop);
        while (true)
        {
            try
            {
                return File.OpenHandle(now.FilePath!, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            }
            catch (FileNotFoundException)
            {
                var former = now.FilePath; // it has just got its final name
                now = await changed.UntilAsync(
                    () => state is var next && (next.FilePath != former || next.Failure is not null) ? next : null, stop);
            }
        }
    }

    /// <summary>Reads a part of the content as it arrives.</summary>
    /// <param name="file">The open file: it keeps the content when the name changes.</param>
    internal async Task ReadAsync(
        SafeFileHandle file, long at, long end, Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> take, CancellationToken stop)
    {
        var buffer = new byte[Part];
        while (at < end)
        {
            var there = (await WaitForPositionAsync(at, stop)).Length;
            var read = await RandomAccess.ReadAsync(file, buffer.AsMemory(0, (int)Math.Min(Part, Math.Min(there, end) - at)), at, stop);
            if (read == 0)
                throw new EndOfStreamException($"content {blob.Digest} is shorter on this node's disk than it was");
            await take(buffer.AsMemory(0, read), stop);
            at += read;
        }
    }

    private Task<State> WaitForPositionAsync(long after, CancellationToken stop) => changed.UntilAsync(
        () => state is var now && now.Failure is { } failure ? throw new ImageException(ImageFault.Unreachable, failure.Message, failure)
            : now.FilePath is not null && (now.Length > after || now.Length == blob.Size) ? now
            : null,
        stop);

    private sealed record State(string? FilePath, long Length, Exception? Failure);
}
