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
}
