using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>Stores snapshots of the machine when they are due, so that the log can be shortened.</summary>
internal sealed class Snapshotter(
    RaftCore core, RaftNodeOptions options, RaftDependencies outside, SnapshotSchedule schedule, BackgroundWork background)
{
    internal void TakeIfDue(ulong applied)
    {
        if (!schedule.TryBegin(applied, outside.Machine.SnapshotInterval))
            return;
        var meta = new SnapshotMeta(applied, core.Log.TermAt(applied)!.Value, core.Log.MembershipAt(applied));
        var through = LastUnneeded(applied);
        var view = outside.Machine.Capture();
        background.Start(() => StoreAsync(meta, through, view));
    }

    /// <summary>
    /// The last entry that can be dropped. Some are kept for followers that lag a little, and all that come after a snapshot that is being
    /// sent.
    /// </summary>
    private ulong LastUnneeded(ulong applied)
    {
        var keep = core.Membership.IsAlone(core.Self) ? 0 : options.KeepEntries;
        var through = core.Log.StartOfTail(applied, keep, schedule.KeepBytes);
        foreach (var (peer, follower) in core.Followers)
        {
            if (follower.Sending is { } sending && !core.Silent.Contains(peer)
                && sending.Index >= core.Log.StartOfTail(core.Log.Last, options.KeepForTransfer, options.MaxLogBytes))
                through = Math.Min(through, sending.Index);
        }

        return through;
    }

    private async Task StoreAsync(SnapshotMeta meta, ulong through, ISnapshot view)
    {
        await Task.Yield(); // the loop finishes its turn before the first byte is written
        await using var writer = outside.Journal.BeginSnapshot(meta);
        await using var state = new SnapshotWriteStream(writer, options.Raft.ChunkBytes);
        await view.WriteAsync(state, background.Stop);
        await state.FlushAsync(background.Stop);
        await writer.SaveAsync(through);
        outside.Log.SnapshotTaken(meta.Index, writer.Length, through);
        await background.PostAsync(new NodeMessage.SnapshotStored(meta, through, writer.Length));
    }
}
