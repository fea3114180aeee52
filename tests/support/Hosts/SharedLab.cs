namespace Orchestrator.Tests.Support;

/// <summary>
/// One lab for all tests of a class, as its <see cref="IClassFixture{TFixture}"/>. Each test removes its services, and leaves the hosts
/// with power and without cuts.
/// </summary>
public abstract class SharedLab(int hosts, params string[] flags) : IAsyncLifetime
{
    internal LabCluster Lab { get; private set; } = null!;

    public virtual async ValueTask InitializeAsync() => Lab = await LabCluster.UpAsync(hosts, flags);

    public ValueTask DisposeAsync() => Lab?.DisposeAsync() ?? ValueTask.CompletedTask;
}
