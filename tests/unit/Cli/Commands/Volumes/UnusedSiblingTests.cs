using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Cli.Commands.Volumes;

public sealed class UnusedSiblingTests
{
    [Theory]
    [InlineData(0, "run: orch volume promote shop_log --from shop_log.diverged-1")]
    [InlineData(1, "bring it to the same point in time too")]
    public void A_promotion_without_tasks_names_the_other_volumes_of_the_stack(int hour, string advice)
    {
        var origin = new VolumeOrigin { Kind = VolumeOriginKind.Failover, Copy = "shop_data.diverged-1" };
        var data = Volume("shop", "data", 0) with { Reset = new() { Origin = origin } };
        var used = Volume("shop", "cache", 0) with { Users = [new(new("web"), 1)] };

        var warning = Assert.Single(UnusedSiblings.Describe(data, [data, Volume("shop", "log", hour), Volume("hr", "log", 0), used]));

        Assert.StartsWith("WARNING: volume shop_log of the same stack keeps its data", warning, StringComparison.Ordinal);
        Assert.EndsWith(advice, warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("n1", "shop_data.diverged-1", 0)]
    [InlineData("n1", "shop_data.diverged-1.2", 0)]
    [InlineData("n1", "shop_data.diverged-2", 1)]
    [InlineData("n2", "shop_data.diverged-1", 1)]
    public void A_volume_that_has_gone_on_from_the_same_instant_is_not_named(string node, string copy, int warnings)
    {
        var origin = new VolumeOrigin { Kind = VolumeOriginKind.Failover, Copy = "shop_log.diverged-1" };
        var log = Volume("shop", "log", 0) with { Reset = new() { Origin = origin, Node = new("n1") } };
        var data = Volume("shop", "data", 0) with { Primary = new(node), Origin = origin with { Copy = copy }, FormerCopies = [] };

        Assert.Equal(warnings, UnusedSiblings.Describe(log, [data, log]).Count());
    }

    private static OwnedVolume Volume(string stack, string name, int hour) => new()
    {
        Name = $"{stack}_{name}", Id = name, Epoch = 2, Primary = new("n1"), Origin = new() { Kind = VolumeOriginKind.Restore },
        Options = new() { Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = stack } },
        FormerCopies =
        [
            new()
            {
                Node = new("n1"), Epoch = 1, Kind = FormerCopyKind.Diverged, KeptAs = $"{stack}_{name}.diverged-1",
                LastTaskStart = DateTimeOffset.UnixEpoch.AddHours(hour),
            },
        ],
    };
}
