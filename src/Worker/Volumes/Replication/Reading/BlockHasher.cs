using System.Buffers;
using System.Collections.Concurrent;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication.Reading;

/// <summary>
/// Consecutive blocks of a file: a hole, or data with a hash for each block. It is valid until the next run is asked for.
/// </summary>
internal readonly record struct BlockRun(long First, long Count, ReadOnlyMemory<byte> Data, UInt128[]? Hashes);

/// <summary>Reads and hashes files. Threads share the work on a large file, and stay ahead of the caller.</summary>
internal sealed class BlockHasher(long key) : IDisposable
{
    private const int RunBytes = ChangeCodec.MaxWriteBytes;

    /// <summary>Handing a shorter run to a thread costs more than reading it.</summary>
    private const int MinSharedBytes = 128 << 10;

    private static readonly int Threads = Math.Min(Environment.ProcessorCount, 4);

    private readonly BlockingCollection<Job> jobs = [];
    private readonly Queue<Job> started = [];
    private readonly Stack<Job> idle = [];
    private Task[] threads = [];

    /// <summary>
    /// Reads at most <paramref name="size"/> bytes, so a file that grows for ever has an end. One that shrinks is filled with zeros; its
    /// ctime has changed, so the next scan reads it again.
    /// </summary>
    internal IEnumerable<BlockRun> Read(FileContent content, long size)
    {
        foreach (var extent in content.ExtentsToRead(size))
        {
            var job = idle.TryPop(out var used) ? used : new(key);
            job.Prepare(content, extent);
            started.Enqueue(job);
            if (extent.Source is null || size <= RunBytes || extent.Length < MinSharedBytes)
                job.Run();
            else
                Start(job);
            if (started.Count > 2 * Threads)
                yield return Finish();
        }

        while (started.Count > 0)
            yield return Finish();
    }

    public void Dispose()
    {
        jobs.CompleteAdding();
        foreach (var thread in threads)
            BlockingWork.Join(thread);
        foreach (var job in idle.Concat(started))
            job.Dispose();
        jobs.Dispose();
    }

    private void Start(Job job)
    {
        if (threads.Length == 0)
            threads = [.. Enumerable.Range(0, Threads).Select(_ => BlockingWork.Start(Work, CancellationToken.None))];
        jobs.Add(job, CancellationToken.None);
    }

    private void Work()
    {
        foreach (var job in jobs.GetConsumingEnumerable(CancellationToken.None))
            job.Run();
    }

    private BlockRun Finish()
    {
        var job = started.Dequeue();
        idle.Push(job);
        return job.Wait();
    }

    private sealed class Job(long key) : IDisposable
    {
        private readonly byte[] buffer = ArrayPool<byte>.Shared.Rent(RunBytes);
        private readonly UInt128[] hashes = new UInt128[RunBytes / BlockList.BlockBytes];
        private TaskCompletionSource<BlockRun> result = new();
        private FileContent? content;
        private FileExtent range;

        internal void Prepare(FileContent file, FileExtent extent) => (content, range, result) = (file, extent, new());

        internal void Run()
        {
            try
            {
                var run = new BlockRun(range.Offset / BlockList.BlockBytes, BlockList.Count(range.Length), default, null);
                result.SetResult(range.Source is { } source ? run with { Data = ReadAndHash(source), Hashes = hashes } : run);
            }
            catch (Exception e)
            {
                result.SetException(e);
            }
        }

        internal BlockRun Wait() => result.Task.GetAwaiter().GetResult();

        public void Dispose() => ArrayPool<byte>.Shared.Return(buffer);

        private Memory<byte> ReadAndHash(long source)
        {
            var data = buffer.AsSpan(0, (int)range.Length);
            data[FileBlocks.Read(content!.File, data, source)..].Clear();
            for (var i = 0; i * BlockList.BlockBytes < data.Length; i++)
                hashes[i] = BlockList.Hash(data, i, key);
            return buffer.AsMemory(0, data.Length);
        }
    }
}
