using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.Previews;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>Previews expire under real loops and agents, while leaders change, nodes go away and clocks jump.</summary>
public sealed class ExpiryLoopTests
{
    private const int Worker = 4;
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1), Lifetime = 15 * Minute;

    public static TheoryData<ulong> Cases => [1, 2, 3, 4, 5, 6];

    [Theory]
    [MemberData(nameof(Cases))]
    public void Leaders_that_change_during_a_removal_delete_the_preview_s_data_and_no_other(ulong seed)
    {
        var (lab, disks) = Start(seed);
        Deploy(lab, disks, "pr", 5 * Minute);
        Deploy(lab, disks, "pr_1", null);
        Assert.InRange(lab.Until(state => state.Lifetimes["pr"].Removal is not null, Lifetime, "it expires"), 4 * Minute, 5 * Minute);
        var random = new SeededRandom(seed);
        for (var change = 0; change < 6; change++)
        {
            lab.RunFor(TimeSpan.FromMilliseconds(random.Below(900)));
            lab.Transfer(1 + random.Below(3));
        }

        lab.Until(state => state.Lifetimes.Count == 0 && state.Services.Count == 1, Minute, "the preview is gone");
        Assert.Equal(["pr_1_data", "pr_1_data@replica"], disks.Names);
        Assert.DoesNotContain("pr_data", lab.State.Volumes.Keys);
    }

    [Fact]
    public void A_removal_does_not_pause_between_its_steps()
    {
        var (lab, disks) = Start(1);
        Deploy(lab, disks, "pr", Minute);
        lab.Until(state => state.Lifetimes["pr"].Removal is not null, Lifetime, "it expires");

        // Each of the three lists of the nodes follows a pause, which is half a second in a removal that has lasted for long.
        lab.Until(state => state.Lifetimes.Count == 0, TimeSpan.FromSeconds(1), "the preview is gone");
        Assert.Empty(disks.Names);
    }

    [Fact]
    public void A_node_that_is_down_loses_its_data_when_it_returns_and_the_name_is_not_free_before()
    {
        var (lab, disks) = Start(1);
        Deploy(lab, disks, "pr", 2 * Minute);
        lab.CutNode(Worker);
        lab.Until(state => state.Lifetimes["pr"].Removal is { Status.AwaitsNodes: true }, Lifetime, "the removal waits");
        lab.Transfer(2);
        lab.RunFor(5 * Minute);
        Assert.Equal(["pr_data"], disks.Names);
        Assert.Contains("node host-4 is down", lab.Do(Command(lab, "pr", null)).Refusal!.Message, StringComparison.Ordinal);

        lab.Heal();
        lab.Until(state => state.Lifetimes.Count + state.Services.Count + state.Volumes.Count == 0, 2 * Minute, "the preview is gone");
        Assert.Empty(disks.Names);
        Deploy(lab, disks, "pr", null);
        lab.RunFor(Lifetime);
        Assert.Equal(["pr_data", "pr_data@replica"], disks.Names);
    }

    [Fact]
    public void A_node_that_is_down_and_has_no_data_holds_nothing_up()
    {
        var (lab, disks) = Start(1);
        Deploy(lab, disks, "pr", 2 * Minute);
        lab.CutNode(Worker + 1);
        lab.Until(state => state.Lifetimes.Count == 0, 3 * Minute, "the preview is gone");
        Assert.Empty(disks.Names);
    }

    [Fact]
    public void A_volume_that_cannot_be_deleted_is_reported_and_tried_again()
    {
        var (lab, disks) = Start(1);
        Deploy(lab, disks, "pr", Minute);
        disks.Error = "volume is in use";
        lab.Until(state => state.Lifetimes["pr"].Removal?.Status.Error == "on node host-1: volume is in use", 4 * Minute, "it is stuck");
        disks.Error = null;
        lab.Until(state => state.Lifetimes.Count == 0, Minute, "the preview is gone");
        Assert.Empty(disks.Names);
    }

    [Theory]
    [InlineData(400, false)]
    [InlineData(400, true)]
    [InlineData(-1, false)]
    public void A_clock_that_jumps_neither_shortens_nor_ends_a_lifetime(int days, bool changesLeader)
    {
        var (lab, disks) = Start(1);
        Deploy(lab, disks, "pr", Lifetime);
        lab.Act(() => ((VirtualTime)lab.Time).Offset = TimeSpan.FromDays(days));
        if (changesLeader)
            lab.Transfer(2);
        Deploy(lab, disks, "other", null); // the loop wakes
        lab.RunFor(Lifetime - Minute);
        Assert.Null(lab.State.Lifetimes["pr"].Removal);
        lab.Until(state => state.Lifetimes.Count == 0, 2 * Minute, "the preview is gone");
    }

    private static (LivenessLab Lab, FakeDisks Disks) Start(ulong seed)
    {
        var (lab, disks) = (new LivenessLab(seed, managers: 3, nodes: 5), new FakeDisks());
        foreach (var (seat, _) in lab.Managers)
        {
            var loop = new ExpiryLoop(new(seat.Cluster, lab.Time, NullLogger.Instance), disks);
            var loops = new LeaderLoops(seat, [("expiry", loop.RunAsync)], lab.Time, NullLogger.Instance);
            lab.Act(() => _ = loops.RunAsync(CancellationToken.None));
        }

        return (lab, disks);
    }

    /// <summary>The stack's task and volume are on the worker, and the first manager has a copy.</summary>
    private static void Deploy(LivenessLab lab, FakeDisks disks, string stack, TimeSpan? lifetime)
    {
        Assert.Null(lab.Do(Command(lab, stack, lifetime)).Refusal);
        lab.Until(state => state.Volumes.ContainsKey($"{stack}_data"), Minute, "the volume has a record");
        disks.Volumes.Add((LivenessLab.Id(Worker), new() { Name = $"{stack}_data", Labels = Label(stack) }));
        disks.Volumes.Add((LivenessLab.Id(1), new() { Name = $"{stack}_data@replica" }));
        lab.RunFor(TimeSpan.FromSeconds(2));
    }

    private static DeployStack Command(LivenessLab lab, string stack, TimeSpan? lifetime)
    {
        var mount = new Mount { Type = "volume", Source = $"{stack}_data", Target = "/d", VolumeOptions = new() { Labels = Label(stack) } };
        var template = new TaskSpec
        {
            ContainerSpec = new() { Image = "web:1", Mounts = [mount] }, Placement = new() { Constraints = ["node.hostname==host-4"] },
        };
        var service = new ServiceSpec
        {
            Name = $"{stack}_db", Labels = Label(stack), Mode = new() { Replicated = new() { Replicas = 1 } }, TaskTemplate = template,
        };
        return new(stack, new() { ExpireAfter = lifetime, Services = [service] }, [], [new($"{stack}{lab.State.Index}")]) { At = lab.Now };
    }

    private static Dictionary<string, string> Label(string stack) => new() { [StackSpec.NamespaceLabel] = stack };

    private sealed class FakeDisks : INodeVolumes
    {
        internal List<(NodeId Node, Volume Volume)> Volumes { get; } = [];

        internal string? Error { get; set; }

        internal IEnumerable<string> Names => Volumes.Select(one => one.Volume.Name);

        public Task<IReadOnlyList<NodeStorage>> ListAsync(ClusterState state, IReadOnlyList<Node> nodes, CancellationToken stop) =>
            Task.FromResult<IReadOnlyList<NodeStorage>>([.. nodes.Select(List)]);

        public Task<string?> RemoveAsync(ClusterState state, Node node, string name, CancellationToken stop)
        {
            if (Error is null)
                Volumes.RemoveAll(one => one.Node == node.Id && one.Volume.Name == name);
            return Task.FromResult(Error);
        }

        /// <summary>A node that the leader has not heard from does not respond.</summary>
        private NodeStorage List(Node node) => node.Status.State == NodeState.Ready
            ? new()
            {
                NodeId = node.Id, Hostname = "",
                Usage = new() { Volumes = [.. Volumes.Where(one => one.Node == node.Id).Select(one => one.Volume)] },
            }
            : new() { NodeId = node.Id, Hostname = "", Problem = "it does not respond" };
    }
}
