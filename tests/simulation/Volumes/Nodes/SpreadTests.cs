using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Simulation.Volumes.Nodes.PlacementLab;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>The zones of a volume's copies.</summary>
public sealed class SpreadTests
{
    private const string Spread = "spread=node.labels.zone";

    [Theory]
    [InlineData("aaabbc", 2)]
    [InlineData("abbbbb", 1)]
    [InlineData("aAaAbc", 2)]
    public void Each_copy_has_its_own_zone_also_after_a_drain_and_a_failover(string zones, int copies)
    {
        using var lab = new PlacementLab(1, workers: zones.Length);
        for (var i = 0; i < zones.Length; i++)
            lab.SetZone(i + 2, zones[i..(i + 1)]);
        lab.Deploy(Spec("db", volume: $"copies={copies},{Spread}"));
        lab.Pass(30);
        Assert.Equal(copies + 1, Zones().Distinct().Count());
        Assert.Empty(lab.VolumeProblemLines);

        lab.Lab.SetAvailability(Number(lab.Volume.Primary), NodeAvailability.Drain);
        lab.Pass(90);
        AssertBest(except: 2);
        var lost = Number(lab.Volume.Primary);
        lab.PowerOff(lost);
        lab.Pass(150);
        Assert.Equal([Number(lab.Volume.Primary)], lab.NodesOf("db"));
        AssertBest(2, lost);

        IEnumerable<char> Zones() => lab.Volume.Standbys.Append(lab.Volume.Primary).Select(node => ZoneOf(Number(node)));

        char ZoneOf(int node) => char.ToLowerInvariant(zones[node - 2]);

        void AssertBest(params int[] except)
        {
            var best = Math.Min(copies + 1, Enumerable.Range(2, zones.Length).Except(except).Select(ZoneOf).Distinct().Count());
            Assert.Equal((copies + 1, best), (Zones().Count(), Zones().Distinct().Count()));
            Assert.Equal(best <= copies, lab.VolumeProblemLines.Any(line => line.Contains("different values", StringComparison.Ordinal)));
        }
    }

    [Fact]
    public void Without_another_zone_the_copy_is_made_and_reported_and_it_stays_until_a_better_one_is_complete()
    {
        using var lab = new PlacementLab(1, workers: 3);
        lab.Deploy(Spec("db", volume: $"copies=1,{Spread}"));
        lab.Pass(30);
        var (primary, standby) = (Number(lab.Volume.Primary), Number(lab.Volume.Standbys.Single()));
        Assert.Contains($"are on host-{primary} (no value), host-{standby} (no value)", Assert.Single(lab.VolumeProblemLines));

        Enumerable.Range(2, 3).ToList().ForEach(node => lab.SetZone(node, "a"));
        lab.Pass(30);
        Assert.Contains($"are on host-{primary} (a), host-", Assert.Single(lab.VolumeProblemLines));

        var other = 9 - primary - Number(lab.Volume.Standbys.Single());
        lab.SetZone(other, "b");
        lab.Pass(30, () => Assert.Contains(lab.Volume.Standbys, node => lab.Volume.CopyOn(node) is not null));
        Assert.Equal(other, Number(lab.Volume.Standbys.Single()));
        Assert.Empty(lab.VolumeProblemLines);
    }
}
