using Orchestrator.Manager.Standbys.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Problems;

namespace Orchestrator.Tests.Unit.Manager.Standbys;

public sealed class DivergedCopyTests
{
    private readonly ClusterState empty = new ProblemScene(nodes: 3).Scene.State;
    private readonly DivergedCopyList list = new();
    private readonly List<string> asked = [];
    private string silent = "";

    [Fact]
    public async Task Four_failovers_of_two_volumes_are_one_notice_with_the_size_of_all_copies()
    {
        var state = With(Volume("shop_data", "shop", 4), Volume("shop_log", "shop", 4));
        Assert.Equal(["stack shop has 8 diverged copies on host-1, host-2"], Messages(state));

        Assert.True(await MeasureAsync(state));

        Assert.Equal(["stack shop has 8 diverged copies on host-1, host-2, with a size of 3.2GB"], Messages(state));
        var problem = Assert.Single(DivergedCopyProblems.List(state, list.Read(state)));
        Assert.Equal((ProblemSeverity.Notice, "shop"), (problem.Severity, problem.Stack));
    }

    [Fact]
    public async Task Each_stack_and_each_volume_outside_a_stack_has_its_own_notice_until_its_copies_are_gone()
    {
        var state = With(Volume("blog_data", "blog", 1), Volume("data", null, 1), Volume("shop_data", "shop", 0));
        await MeasureAsync(state);

        Assert.Equal(
            [
                "stack blog has 1 diverged copy on host-2, with a size of 400MB",
                "volume data has 1 diverged copy on host-2, with a size of 400MB",
            ],
            Messages(state));
        Assert.Empty(Messages(With(Volume("data", null, 0))));
    }

    [Fact]
    public async Task A_node_is_asked_until_it_has_given_the_size_and_then_never_again()
    {
        var state = With(Volume("data", "shop", 2));
        silent = "node-1";
        Assert.False(await MeasureAsync(state));
        Assert.EndsWith("with a size of at least 400MB", Assert.Single(Messages(state)), StringComparison.Ordinal);

        silent = "";
        Assert.True(await MeasureAsync(state));
        Assert.True(await MeasureAsync(With(Volume("data", "shop", 3))));

        Assert.Equal(["data.diverged-1", "data.diverged-2", "data.diverged-2", "data.diverged-3"], asked.Order(StringComparer.Ordinal));
    }

    private static OwnedVolume Volume(string name, string? stack, int copies) => new()
    {
        Name = name, Id = name, Epoch = 9, Primary = new("node-3"), Origin = new() { Kind = VolumeOriginKind.Failover },
        Options = stack is null ? null : new() { Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = stack } },
        FormerCopies =
        [
            .. Enumerable.Range(1, copies).Select(epoch => new FormerCopy
            {
                Node = new($"node-{1 + (epoch % 2)}"), Epoch = (ulong)epoch, Kind = FormerCopyKind.Diverged,
                KeptAs = $"{name}.diverged-{epoch}",
            }),
        ],
    };

    private ClusterState With(params OwnedVolume[] volumes) =>
        empty with { Volumes = volumes.Aggregate(empty.Volumes, (table, volume) => table.SetItem(volume.Name, volume)) };

    private List<string?> Messages(ClusterState state) =>
        [.. DivergedCopyProblems.List(state, list.Read(state)).Select(problem => problem.Rendered().Message).Order(StringComparer.Ordinal)];

    private Task<bool> MeasureAsync(ClusterState state) => list.MeasureAsync(
        state,
        (_, node, name, _) =>
        {
            asked.Add(name);
            return Task.FromResult<long?>(node.Id.Value == silent ? null : 400_000_000);
        },
        TestContext.Current.CancellationToken);
}
