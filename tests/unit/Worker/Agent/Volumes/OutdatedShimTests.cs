using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Tests.Unit.Worker.Agent.Volumes;

/// <summary>A shim of release 0.10.0 has no freezer.</summary>
public sealed class OutdatedShimTests : IDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("orch-old-shim-").FullName;
    private readonly FreezerShimClient client = new(new OutdatedShim());

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public async Task A_freeze_fails_with_what_to_do() => Assert.Equal(
        FreezerShimClient.Outdated,
        (await Assert.ThrowsAsync<ShimException>(() => client.TryFreezeAsync(["c1"], TestContext.Current.CancellationToken))).Message);

    [Fact]
    public async Task Tasks_may_start_but_no_standby_gets_a_copy_that_could_be_promoted()
    {
        var store = new VolumeStore(new() { Root = root, Time = TimeProvider.System, Log = NullLogger<VolumeStore>.Instance });
        var services = new VolumeServices(
            store, null!, client, null!, root, null!, () => default, TimeProvider.System, NullLogger.Instance);
        var record = new OwnedVolume
        {
            Name = "data", Id = "id", Epoch = 1, Primary = new("me"), Standbys = [new("other")],
            Origin = new() { Kind = VolumeOriginKind.Existing },
        };
        var role = new VolumeRole(record.Primary, new() { Volume = record });
        var lease = new VolumeLease(new("data", services) { Newest = role, Stored = role });
        services.Leader.Set(new(default, TimeSpan.FromSeconds(15)));
        var refusal = await Assert.ThrowsAsync<IOException>(() => lease.PrepareCopyAsync(
            role, record.Standbys[0], (_, _, _) => throw new InvalidOperationException(), TestContext.Current.CancellationToken));
        Assert.Equal((FreezerShimClient.Outdated, true), (refusal.Message, lease.IsHeldFor(role)));
    }

    private sealed class OutdatedShim : IShimCaller
    {
        public Task<ReadOnlyMemory<byte>> CallAsync(
            string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop) =>
            Task.FromException<ReadOnlyMemory<byte>>(new ShimException($"The shim has no service '{service}'."));

        public async IAsyncEnumerable<ReadOnlyMemory<byte>> StreamAsync(
            string service, string operation, ReadOnlyMemory<byte> request, [EnumeratorCancellation] CancellationToken stop)
        {
            yield return await CallAsync(service, operation, request, stop);
        }

        public IAsyncEnumerable<ShimMessage> ExchangeAsync(string service, string operation, ShimMessage request, CancellationToken stop) =>
            throw new NotSupportedException();
    }
}
