namespace Orchestrator.Tests.Simulation.Discovery;

public sealed class ManagerSearchTests
{
    /// <summary>A leader waits 17 s for the primary of a volume.</summary>
    private const int MaxSeconds = 12;

    [Theory]
    [InlineData(true, false, 30)]
    [InlineData(false, true, 30)]
    [InlineData(false, false, 0)]
    public void All_nodes_find_the_managers_by_the_link_by_names_or_among_swapped_addresses(bool broadcast, bool names, int spare)
    {
        for (var seed = 0; seed < 40; seed++)
        {
            var (random, managers) = (new SeededRandom((ulong)seed), 1 + (seed % 3 * 2));
            var lan = new SimulatedLan(seed, managers, workers: 2) { HasBroadcast = broadcast, HasNames = names };
            var addresses = Enumerable.Range(1, managers + 2 + spare).OrderBy(_ => random.Next()).ToList();
            foreach (var node in Enumerable.Range(1, managers + 2).OrderBy(_ => random.Next()))
            {
                lan.Run(random.Below(30) / 10.0);
                lan.Boot(node, addresses[node - 1]);
            }

            lan.Run(MaxSeconds);
            Assert.True(lan.Hosts.TrueForAll(host => host.HasSession), $"seed {seed}");
        }
    }

    [Fact]
    public void A_healthy_cluster_sends_nothing()
    {
        var lan = new SimulatedLan(1, managers: 3, workers: 1) { HasBroadcast = true, HasNames = true };
        for (var node = 1; node <= 4; node++)
            lan.Boot(node, node);
        lan.Run(120);
        Assert.Equal(0, lan.Packets);
    }

    [Fact]
    public void The_only_manager_calls_a_worker_that_has_no_way_to_find_it()
    {
        var lan = new SimulatedLan(1, managers: 1, workers: 1);
        lan.Boot(1, 50);
        lan.Run(300);
        var worker = lan.Boot(2, 2);
        lan.Run(20);
        Assert.True(worker.HasSession);
    }

    [Fact]
    public void A_clone_does_not_take_the_place_of_a_manager_that_responds_at_its_address()
    {
        var lan = new SimulatedLan(1, managers: 5, workers: 0) { HasBroadcast = true };
        var other = lan.Boot(2, 2);
        lan.Boot(1, 1);
        lan.Boot(1, 50);
        lan.Run(60);
        Assert.Equal(SimulatedLan.Address(1), other.Managers[0].Address);
    }

    [Fact]
    public void A_manager_at_two_new_addresses_is_followed_to_neither()
    {
        var lan = new SimulatedLan(1, managers: 1, workers: 1) { HasBroadcast = true };
        lan.Boot(1, 50);
        lan.Boot(1, 51);
        var worker = lan.Boot(2, 2);
        lan.Run(60);
        Assert.Equal(SimulatedLan.Address(1), worker.Managers[0].Address);
    }

    [Fact]
    public void A_worker_does_not_follow_a_restored_backup_to_another_address()
    {
        var lan = new SimulatedLan(1, managers: 1, workers: 1) { HasBroadcast = true, HasNames = true };
        lan.Boot(1, 50, member: 99);
        var worker = lan.Boot(2, 2);
        lan.Run(60);
        Assert.Equal(SimulatedLan.Address(1), worker.Managers[0].Address);
    }
}
