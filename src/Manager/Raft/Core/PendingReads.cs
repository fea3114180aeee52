namespace Orchestrator.Manager.Raft.Core;

/// <summary>
/// The reads of this node that wait for a read point from the leader (thesis, section 6.4). They are numbered, and a request or a reply
/// covers all reads up to its number.
/// </summary>
internal sealed class PendingReads(ulong first)
{
    private readonly List<ReadPoint> points = [];
    private ulong last = first;
    private ulong resolved = first;
    private bool due;

    /// <summary>There is a request to send, or a read point to hand out.</summary>
    internal bool HasOutput => due || points.Count > 0;

    /// <summary>Adds a read and returns its number. All reads of one turn are sent in one message.</summary>
    internal ulong Ask()
    {
        due = true;
        return ++last;
    }

    /// <summary>Asks again for reads without a reply, because the request or the reply may be lost.</summary>
    internal void Repeat() => due |= last > resolved;

    /// <summary>The request to send: the number of the newest read. Null if no request is due.</summary>
    internal ulong? TakeRequest()
    {
        ulong? question = due && last > resolved ? last : null;
        due = false;
        return question;
    }

    internal void Resolve(ulong through, ulong? index)
    {
        if (through <= resolved || through > last)
            return; // a repeated reply, or one to a read from before this node restarted, when the numbers began elsewhere
        resolved = through;
        points.Add(new(through, index));
    }

    /// <summary>The leader changed: the reads are sent to the new one, or fail if there is none.</summary>
    internal void ChangeLeader(PeerId leader)
    {
        if (leader.IsNone)
            Resolve(last, null);
        else
            due = true;
    }

    internal IReadOnlyList<ReadPoint> TakePoints()
    {
        ReadPoint[] taken = [.. points];
        points.Clear();
        return taken;
    }
}
