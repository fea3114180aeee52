using System.Security.Cryptography;
using Orchestrator.Manager.Gossip;

namespace Orchestrator.Tests.Unit.Manager.Gossip;

public sealed class FrameConnectionTests
{
    [Fact]
    public async Task A_call_that_the_peer_ends_in_order_has_no_further_frame()
    {
        ReadOnlyMemory<byte>[] frames = [new byte[] { 1 }];
        await using var wire = new FrameConnection(new(new("peer"), 1), frames.ToAsyncEnumerable().GetAsyncEnumerator, default);
        Assert.Equal(1, (await wire.ReadAsync())?.Length);
        Assert.False((await wire.ReadAsync()).HasValue);
    }

    [Fact]
    public async Task Compressed_frames_arrive_whole_and_a_repeated_one_takes_a_few_bytes()
    {
        await using var sender = Compressing(AsyncEnumerable.Empty<ReadOnlyMemory<byte>>());
        await using var receiver = Compressing(sender.Outgoing.ReadAllAsync(TestContext.Current.CancellationToken));
        var heartbeat = RandomNumberGenerator.GetBytes(330);
        byte[][] frames = [heartbeat, [], RandomNumberGenerator.GetBytes(200_000), new byte[WireTransport.MaxBytes], [1], heartbeat];
        foreach (var frame in frames)
        {
            Assert.True(sender.TryWrite(frame));
            Assert.Equal(frame, (await receiver.ReadAsync())?.ToArray());
        }

        Assert.True(sender.TryWrite(heartbeat));
        Assert.True(sender.Outgoing.TryRead(out var repeated));
        Assert.InRange(repeated.Length, 1, 30);
    }

    [Fact]
    public async Task A_frame_that_finds_the_queue_full_does_not_damage_the_later_ones()
    {
        await using var sender = Compressing(AsyncEnumerable.Empty<ReadOnlyMemory<byte>>());
        await using var receiver = Compressing(sender.Outgoing.ReadAllAsync(TestContext.Current.CancellationToken));
        var refused = RandomNumberGenerator.GetBytes(330);
        for (var frame = 0; frame < FrameConnection.MaxQueued; frame++)
            Assert.True(sender.TryWrite(new byte[] { 1 }));
        Assert.False(sender.TryWrite(refused));
        for (var frame = 0; frame < FrameConnection.MaxQueued; frame++)
            await receiver.ReadAsync();

        Assert.True(sender.TryWrite(refused));
        Assert.Equal(refused, (await receiver.ReadAsync())?.ToArray());
    }

    [Fact]
    public async Task A_frame_that_unpacks_to_more_than_the_limit_is_refused()
    {
        await using var sender = Compressing(AsyncEnumerable.Empty<ReadOnlyMemory<byte>>());
        await using var receiver = Compressing(sender.Outgoing.ReadAllAsync(TestContext.Current.CancellationToken));
        Assert.True(sender.TryWrite(new byte[WireTransport.MaxBytes + 1]));
        await Assert.ThrowsAsync<InvalidDataException>(receiver.ReadAsync);
    }

    private static FrameConnection Compressing(IAsyncEnumerable<ReadOnlyMemory<byte>> incoming)
    {
        var wire = new FrameConnection(new(new("peer"), 1), incoming.GetAsyncEnumerator, default);
        wire.StartCompression();
        return wire;
    }
}
