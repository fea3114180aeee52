using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Tests.Unit.Runtime.Client;

public sealed class LeaseSuspensionTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory();
    private TimeSpan? inShim;

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public async Task The_next_daemon_gives_the_shim_no_lease_until_it_has_one_that_lasts()
    {
        var first = Open();
        await first.SetAsync(Lease(15));
        Assert.Equal(Lease(15).Until, inShim);
        await first.SuspendAsync(DateTimeOffset.UnixEpoch.AddTicks(1));
        Assert.Null(inShim);

        var second = Open();
        Assert.Equal(first.Since, second.Since);
        Assert.False(await second.TryResumeAsync(["data"], TimeSpan.FromSeconds(100)));
        await second.SetAsync(Lease(0));
        Assert.False(await second.TryResumeAsync(["data"], TimeSpan.FromSeconds(100)));
        Assert.Null(inShim);

        await second.SetAsync(Lease(110));
        Assert.True(await second.TryResumeAsync(["data"], TimeSpan.FromSeconds(100)));
        Assert.Equal(Lease(110).Until, inShim);
        var third = Open();
        Assert.Null(third.Since);
    }

    private static ContainerLease Lease(int until) => new("data", "id/1", ["db"], TimeSpan.FromSeconds(until));

    private LeaseSuspension Open() => new(Path.Combine(folder.FullName, "unfenced"), lease =>
    {
        inShim = lease.Until;
        return Task.FromResult(lease);
    });
}
