using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Tests.Unit.Manager;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>The list of capabilities, and the rules numbers that carry it in the log.</summary>
public sealed class CapabilityTests
{
    [Theory]
    [InlineData(CapabilityScope.Managers, "x needs orch 0.11.0 on every manager: upgrade host-1 first")]
    [InlineData(CapabilityScope.AllNodes, "x needs orch 0.11.0 on every node: upgrade host-1, host-2 first")]
    [InlineData(CapabilityScope.Node, null)]
    public void The_scope_decides_which_older_nodes_block_a_capability(CapabilityScope scope, string? problem)
    {
        var capability = new ClusterCapability("x", new(0, 11, 0), scope);
        Node[] nodes = [MakeNode(2, NodeRole.Worker, "0.1.0"), MakeNode(1, NodeRole.Manager, "0.10.0"), Scene.NodeOf(3, NodeRole.Manager)];
        Assert.Equal(problem, capability.Check(nodes).SingleOrDefault()?.Message);
        Assert.Equal([false, false, true], nodes.Select(capability.IsSupportedBy));
    }

    [Fact]
    public void A_node_that_has_not_reported_its_release_supports_no_capability()
    {
        Node[] nodes = [new() { Id = new("silent") }, MakeNode(1, NodeRole.Worker, ""), MakeNode(2, NodeRole.Worker, "dev")];
        Assert.DoesNotContain(ClusterCapabilities.All, capability => nodes.Any(capability.IsSupportedBy));
    }

    /// <summary>A node of the last release would be taken to have a capability that names it.</summary>
    [Fact]
    public void Every_capability_is_new_in_this_release() =>
        Assert.All(ClusterCapabilities.All, capability => Assert.Equal(Version.Parse(Release.Version), capability.Release));

    /// <summary>Releases have written these numbers into journals, and compute them in the same way.</summary>
    [Theory]
    [InlineData("0.1.0", 0)]
    [InlineData("0.10.0", 7)]
    [InlineData("0.11.0", 8)]
    [InlineData("0.12.0", 9)]
    [InlineData("0.13.0", 10)]
    [InlineData("0.14.0", 11)]
    [InlineData("0.15.0", 12)]
    public void A_release_keeps_its_rules_number(string release, int rules) =>
        Assert.Equal(rules, ApplyRules.GetNumber(Version.Parse(release)));

    /// <summary>It fails for a capability of the managers whose release has no number in <see cref="ApplyRules"/>.</summary>
    [Fact]
    public void An_entry_has_exactly_the_capabilities_of_the_oldest_manager()
    {
        foreach (var release in ClusterCapabilities.All.Select(c => c.Release).Append(OldestRelease.Version).Distinct())
        {
            Assert.All(
                ClusterCapabilities.All.Where(c => c.Scope == CapabilityScope.Managers),
                c => Assert.Equal(c.Release <= release, ApplyRules.Includes(ApplyRules.GetNumber(release), c)));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(6)]
    public void An_entry_of_an_unreleased_version_stops_the_manager(int rules)
    {
        var entry = EntryCodec.Write(default, new DeleteServices([]) { At = Scene.Start, Rules = rules });
        Assert.Contains("make a backup", Assert.Throws<UnreleasedEntryException>(() => new Cluster(1).Apply(7, entry)).Message);
    }

    private static Node MakeNode(int number, NodeRole role, string release)
    {
        var node = Scene.NodeOf(number, role);
        return node with { Description = node.Description! with { Engine = new() { EngineVersion = release } } };
    }
}
