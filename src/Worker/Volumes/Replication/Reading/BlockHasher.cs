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

    private static readonly int Threads = Math.Min(Environment.ProcessorCount, 4);

    private readonly BlockingCollection<Job> jobs = [];
    private readonly Queue<Job> started = [];
    private readonly Stack<Job> idle = [];
    private Task[] threads = [];

    /// <summary>
    /// Reads exactly <paramref name="size"/> bytes, so a file that grows for ever has an end. One that shrinks is filled with zeros; its
    /// ctime has changed, so the next scan reads it again.
    /// </summary>
    internal IEnumerable<BlockRun> Read(FileContent content, long size)
    {
        foreach (var (offset, length, isHole) in Ranges(content, size))
        {
            var job = idle.TryPop(out var used) ? used : new(key);
            job.Prepare(content, offset, length, isHole);
            started.Enqueue(job);
            if (isHole || size <= RunBytes)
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

    /// <summary>Divides a file into holes and runs of data. A block is a hole only if all of it is one.</summary>
    private static IEnumerable<(long Offset, long Length, bool IsHole)> Ranges(FileContent content, long size)
    {
        const int block = BlockList.BlockBytes;
        for (var offset = 0L; offset < size;)
        {
            // The seek also waits for a write that has already set the ctime and is still copying its bytes.
            var end = (FileBlocks.FindHole(content.File, content.Start + offset) - content.Start) ?? offset;
            if (end == offset)
            {
                var data = (FileBlocks.FindData(content.File, content.Start + offset) - content.Start) ?? size;
                end = data >= size ? size : data - (data % block);
                if (end > offset)
                {
                    yield return (offset, end - offset, true);
                    offset = end;
                    continue;
                }

                end = offset + 1;
            }

            end = BlockList.Count(end) >= BlockList.Count(size) ? size : BlockList.Count(end) * block;
            while (offset < end)
            {
                var length = Math.Min(RunBytes, end - offset);
                yield return (offset, length, false);
                offset += length;
            }
        }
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
        private (FileContent Content, long Offset, long Length, bool IsHole) range;

        internal void Prepare(FileContent content, long offset, long length, bool isHole) =>
            (range, result) = ((content, offset, length, isHole), new());

        internal void Run()
        {
            try
            {
                var run = new BlockRun(range.Offset / BlockList.BlockBytes, BlockList.Count(range.Length), default, null);
                result.SetResult(range.IsHole ? run : run with { Data = ReadAndHash(), Hashes = hashes });
            }
            catch (Exception e)
            {
                result.SetException(e);
            }
        }

        internal BlockRun Wait() => result.Task.GetAwaiter().GetResult();

        public void Dispose() => ArrayPool<byte>.Shared.Return(buffer);

        private Memory<byte> ReadAndHash()
        {
            var data = buffer.AsSpan(0, (int)range.Length);
            data[FileBlocks.Read(range.Content.File, data, range.Content.Start + range.Offset)..].Clear();
            for (var i = 0; i * BlockList.BlockBytes < data.Length; i++)
                hashes[i] = BlockList.Hash(data, i, key);
            return buffer.AsMemory(0, data.Length);
        }
    }
}
