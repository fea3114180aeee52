namespace Orchestrator.Manager.Raft.Core;

/// <summary>
/// The reads of this node that wait for a read point from the leader (thesis, section 6.4). They are numbered, and a request or a reply
/// covers all reads up to its number.
/// </summary>
internal sealed class OwnReads(ulong first)
{
    private readonly List<ReadPoint> points = [];
    private ulong last = first;
    private ulong answered = first;
    private bool due;

    /// <summary>There is a request to send, or a read point to hand out.</summary>
    internal bool HasNews => due || points.Count > 0;

    /// <summary>Adds a read and returns its number. All reads of one turn are sent in one message.</summary>
    internal ulong Ask()
    {
        due = true;
        return ++last;
    }

    /// <summary>Asks again for reads without a reply, because the request or the reply may be lost.</summary>
    internal void Repeat() => due |= last > answered;

    /// <summary>The request to send: the number of the newest read. Null if no request is due.</summary>
    internal ulong? TakeQuestion()
    {
        ulong? question = due && last > answered ? last : null;
        due = false;
        return question;
    }

    internal void Answer(ulong through, ulong? index)
    {
        if (through <= answered || through > last)
            return; // a repeated reply, or one to a read from before this node restarted, when the numbers began elsewhere
        answered = through;
        points.Add(new(through, index));
    }

    /// <summary>The leader changed: the reads are sent to the new one, or fail if there is none.</summary>
    internal void ChangeLeader(PeerId leader)
    {
        if (leader.IsNone)
            Answer(last, null);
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
