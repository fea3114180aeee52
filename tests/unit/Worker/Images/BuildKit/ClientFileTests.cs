using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.BuildKit;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Tests.Unit.Worker.Images.BuildKit;

public sealed class ClientFileTests
{
    [Fact]
    public async Task The_client_gets_everything_before_the_file_is_closed()
    {
        var got = new MemoryStream();
        await using (var file = new ClientFile(parts => ReceiveAsync(parts, got, long.MaxValue), TestContext.Current.CancellationToken))
        {
            for (var i = 0; i < 100; i++)
                await file.WriteAsync(new byte[100_000], TestContext.Current.CancellationToken);
        }
        Assert.Equal(10_000_000, got.Length);
    }

    [Fact]
    public async Task Writing_ends_with_the_reason_when_the_client_fails()
    {
        var file = new ClientFile(parts => ReceiveAsync(parts, new MemoryStream(), 1), TestContext.Current.CancellationToken);
        var failure = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            while (true)
                await file.WriteAsync(new byte[100_000], TestContext.Current.CancellationToken);
        });
        Assert.Equal("no space left on device", failure.Detail);
        Assert.Same(failure, await Assert.ThrowsAsync<RpcException>(async () => await file.DisposeAsync()));
    }

    [Fact]
    public async Task A_client_that_closes_its_file_early_has_not_stored_it()
    {
        var file = new ClientFile(_ => AsyncEnumerable.Empty<Chunk>(), TestContext.Current.CancellationToken);
        await Assert.ThrowsAsync<IOException>(async () => await file.DisposeAsync());
    }

    private static async IAsyncEnumerable<Chunk> ReceiveAsync(IAsyncEnumerable<Chunk> parts, Stream into, long max)
    {
        await foreach (var part in parts)
        {
            part.Data.WriteTo(into);
            if (into.Length > max)
                throw new RpcException(RpcStatus.ResourceExhausted, "no space left on device");
        }
        yield break;
    }
}
