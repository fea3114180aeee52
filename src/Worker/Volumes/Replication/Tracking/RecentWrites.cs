using System.Runtime.InteropServices;
using Orchestrator.Linux.Tracing;

namespace Orchestrator.Worker.Volumes.Replication.Tracking;

/// <summary>The writes to all files within a sliding window. Each stays for the window, and for at most a quarter more.</summary>
internal sealed class RecentWrites(TimeSpan window)
{
    private const int Steps = 4;

    private readonly Dictionary<long, Dictionary<ulong, BlockSet>> steps = [];

    internal void Add(in FileWrite write)
    {
        var files = CollectionsMarshal.GetValueRefOrAddDefault(steps, StepOf(write.At), out _) ??= [];
        (CollectionsMarshal.GetValueRefOrAddDefault(files, write.Inode, out _) ??= new()).Add(write.Start, write.End);
    }

    internal void Expire(TimeSpan now)
    {
        foreach (var step in steps.Keys)
        {
            if (step < StepOf(now) - Steps)
                steps.Remove(step);
        }
    }

    internal bool Contains(ulong inode, long offset)
    {
        foreach (var files in steps.Values)
        {
            if (files.TryGetValue(inode, out var blocks) && blocks.Contains(offset))
                return true;
        }

        return false;
    }

    internal void CopyTo(ulong inode, ref BlockSet? target)
    {
        foreach (var files in steps.Values)
        {
            if (files.TryGetValue(inode, out var blocks))
                (target ??= new()).Add(blocks);
        }
    }

    private long StepOf(TimeSpan time) => time.Ticks / (window.Ticks / Steps);
}
