using System.IO.Hashing;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

/// <summary>
/// The names that an open directory has given. An offset holds only on the disk that it is from, so at the next server the listing begins
/// again, and leaves those names out. An error would not do: PHP, BusyBox and the shells take it for the end of the directory.
/// </summary>
internal sealed class Listing
{
    private const int OffsetAt = 8, NameAt = 24;

    private readonly List<(long Offset, ulong Name)> given = [];
    private HashSet<ulong> skipped = [];

    /// <summary>So many of <see cref="given"/> have the offsets of former servers.</summary>
    private int former;

    private bool hasMoved, lacksBeginning;

    internal void ChangeServer() => (former, hasMoved) = (given.Count, true);

    /// <summary>Returns the offset at which the present server goes on; null: that cannot be known.</summary>
    internal long? Seek(long offset)
    {
        var count = offset == 0 ? 0 : given.FindLastIndex(entry => entry.Offset == offset) + 1;
        var isFromElsewhere = count == 0 && offset != 0; // seekdir(3) with the offset of another descriptor
        var beginsAgain = count > 0 && count <= former;
        if ((isFromElsewhere && hasMoved) || (beginsAgain && lacksBeginning))
            return null;
        given.RemoveRange(count, given.Count - count);
        if (count == 0)
            (former, lacksBeginning, skipped) = (0, isFromElsewhere, []);
        if (!beginsAgain)
            return offset;
        (former, skipped) = (count, [.. given.Select(entry => entry.Name)]);
        return 0;
    }

    /// <summary>Returns the reply without the names that were given; or, if it has no others, the offset at which to go on.</summary>
    internal (RpcRecord? Reply, long Next) Take(ServerReply reply, FileOperation operation)
    {
        var (record, kept, last) = (reply.Record, new List<Range>(), (long?)null);
        var at = reply.ContentAt;
        while (record.ReadInt(at) != 0) // each entry follows a flag
        {
            var entry = at + sizeof(int);
            var end = record.SkipOpaque(entry + NameAt);
            if (operation == FileOperation.ReadDirectoryPlus)
                end = GlusterRpc.SkipDictionary(record, end + GlusterRpc.AttributesBytes);
            var (offset, name) = (record.ReadLong(entry + OffsetAt), XxHash3.HashToUInt64(record.ReadOpaque(entry + NameAt)));
            if (!skipped.Contains(name))
            {
                given.Add((offset, name));
                kept.Add(at..end);
            }

            (at, last) = (end, offset);
        }

        if (skipped.Count == 0 || last is not { } next)
            return (record, 0);
        return (kept.Count == 0 ? null : Keep(reply, kept), next);
    }

    private static RpcRecord Keep(ServerReply reply, List<Range> entries)
    {
        var bytes = reply.Record.Bytes.Span;
        var shortened = new XdrWriter().Raw(bytes[RpcRecord.MarkBytes..reply.ContentAt]);
        foreach (var entry in entries)
            shortened.Raw(bytes[entry]);
        var record = shortened.Ints(0).ToRecord();
        record.WriteInt(reply.ResultAt, entries.Count);
        return record;
    }
}
