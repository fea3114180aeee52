using System.Security.Cryptography;
using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Tests.Unit.Manager.Raft;

public sealed class SnapshotReceiverTests
{
    private static readonly SnapshotMeta Meta = new(9, 3, Membership.None);
    private static readonly byte[] Content = [1, 2, 3, 4];
    private readonly SnapshotReceiver arrival = new(new(2));

    private static Message Chunk(int offset, int length, byte[]? digest = null) => new()
    {
        Kind = MessageKind.Snapshot, From = new(1), Term = 4, Snapshot = Meta, Offset = offset, Length = Content.Length,
        SnapshotData = Content.AsMemory(offset, length), Digest = digest ?? default(ReadOnlyMemory<byte>),
    };

    [Fact]
    public void A_chunk_is_acknowledged_when_it_is_stored_and_the_last_one_completes_the_snapshot()
    {
        Assert.False(arrival.Take(Chunk(0, 2), Meta, out var reply));
        Assert.Null(reply);
        Assert.Equal(2, Assert.Single(arrival.TakeStaged()).Reply!.Offset);
        Assert.True(arrival.Take(Chunk(2, 2, SHA256.HashData(Content)), Meta, out reply));
        Assert.Null(reply);
        Assert.Null(Assert.Single(arrival.TakeStaged()).Reply);
    }

    [Fact]
    public void A_chunk_after_a_gap_is_answered_with_what_is_there()
    {
        arrival.Take(Chunk(0, 1), Meta, out _);
        arrival.TakeStaged();
        Assert.False(arrival.Take(Chunk(2, 1), Meta, out var reply));
        Assert.Equal((1L, 4L, false), (reply!.Offset, reply.Length, reply.Reject));
        Assert.False(arrival.HasStaged);
    }

    [Fact]
    public void A_snapshot_that_does_not_match_its_digest_is_refused()
    {
        Assert.False(arrival.Take(Chunk(0, 4, new byte[32]), Meta, out var reply));
        Assert.True(reply!.Reject);
        Assert.False(arrival.HasStaged);
    }
}
