using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Simulation.Liveness;

public sealed class RepositoryLeaseTests
{
    private readonly LivenessLab lab = new(1, managers: 3, nodes: 3);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_right_to_create_a_repository_outlasts_an_election_until_it_is_released_or_expires(bool isReleased)
    {
        lab.RunFor(TimeSpan.FromSeconds(10));
        Assert.True(Ask(manager: 1, "first"));
        lab.Transfer(2);
        lab.RunFor(TimeSpan.FromSeconds(10));
        Assert.False(Ask(manager: 2, "second"));

        if (isReleased)
            Ask(manager: 2, "first", isRelease: true);
        else
            lab.RunFor(RepositoryLockRequest.Duration);
        Assert.True(Ask(manager: 2, "second"));
    }

    private bool Ask(int manager, string holder, bool isRelease = false) => lab.Run(() => lab.Managers[manager - 1].Dispatcher
        .LockRepositoriesAsync(
            new() { NodeId = LivenessLab.Id(3), Holder = holder, IsRelease = isRelease }, CancellationToken.None)).IsGranted;
}
