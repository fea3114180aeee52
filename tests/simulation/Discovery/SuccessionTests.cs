namespace Orchestrator.Tests.Simulation.Discovery;

/// <summary>The manager n1 has the member number 1. The worker n2 takes over, and n3 knows nothing of that.</summary>
public sealed class SuccessionTests
{
    private readonly SimulatedLan lan = new(1, managers: 1, workers: 2);

    [Theory]
    [InlineData(true, 1, "n2")]
    [InlineData(true, 7, null)]
    [InlineData(false, 1, null)]
    public void Only_a_manager_that_names_the_workers_own_manager_is_followed(bool isManager, ulong predecessor, string? followed)
    {
        var (claimant, worker) = (lan.Boot(2, 2, isPromoted: isManager), lan.Boot(3, 3));
        claimant.Predecessors = [predecessor];
        worker.Search.Respond(new("n2"), new(SimulatedLan.Address(2)) { Predecessors = [1] });
        lan.Run(10);
        Assert.Equal(followed, worker.Successor?.NodeId.Value);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(600, false)]
    [InlineData(0, true)]
    public void A_worker_follows_also_when_it_boots_later_or_still_reaches_the_former_manager(int offSeconds, bool formerRuns)
    {
        if (formerRuns)
            lan.Boot(1, 1);
        lan.Boot(2, 2, isPromoted: true).Predecessors = [1];
        lan.Run(offSeconds);
        var worker = lan.Boot(3, 3);
        lan.Run(20);
        Assert.Equal(SimulatedLan.Address(2), worker.Successor?.Address);
    }
}
