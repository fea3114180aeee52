using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.ClusterRegistry.Mirrors;

/// <summary>A blob that this node fetches from a mirrored registry. Any number of clients read it while it arrives.</summary>
internal sealed class Incoming(Mirrored from, RegistryBlob blob)
{
    private const int Part = 256 * 1024;

    private readonly Pulse news = new();
    private volatile State state = new(null, 0, null);

    internal Mirrored From => from;

    internal RegistryBlob Blob => blob;

    /// <param name="place">The file, which may still grow.</param>
    internal void Grow(string place, long length)
    {
        state = new(place, length, null);
        news.Beat();
    }

    internal void Fail(Exception failure)
    {
        state = state with { Failure = failure };
        news.Beat();
    }

    /// <summary>Waits until there is something to read after a position.</summary>
    /// <exception cref="ImageException">The other registry does not send it.</exception>
    internal async Task<SafeFileHandle> OpenAsync(long after, CancellationToken stop)
    {
        var now = await ReachAsync(after, stop);
        while (true)
        {
            try
            {
                return File.OpenHandle(now.Place!, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            }
            catch (FileNotFoundException)
            {
                var former = now.Place; // it has just got its final name
                now = await news.UntilAsync(
                    () => state is var next && (next.Place != former || next.Failure is not null) ? next : null, stop);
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
            var there = (await ReachAsync(at, stop)).Length;
            var read = await RandomAccess.ReadAsync(file, buffer.AsMemory(0, (int)Math.Min(Part, Math.Min(there, end) - at)), at, stop);
            if (read == 0)
                throw new EndOfStreamException($"content {blob.Digest} is shorter on this node's disk than it was");
            await take(buffer.AsMemory(0, read), stop);
            at += read;
        }
    }

    private Task<State> ReachAsync(long after, CancellationToken stop) => news.UntilAsync(
        () => state is var now && now.Failure is { } failure ? throw new ImageException(ImageFault.Unreachable, failure.Message, failure)
            : now.Place is not null && (now.Length > after || now.Length == blob.Size) ? now
            : null,
        stop);

    private sealed record State(string? Place, long Length, Exception? Failure);
}
