using Orchestrator.Cli.Commands.Backups;

namespace Orchestrator.Tests.Unit.Cli.Commands.Backups;

public sealed class SnapshotSearchTests
{
    [Theory]
    [InlineData("staging_data", "shop_data", "staging_log", "shop_log")]
    [InlineData("preprod_data", "prod_data", "preprod_log", "prod_log")]
    [InlineData("shop_data", "shop_old_data", "shop_log", "shop_old_log")]
    [InlineData("data-2", "data-1", "log-2", "log-1")]
    [InlineData("staging_data", "shop_data", "shared", null)]
    [InlineData("left", "other", "right", null)]
    public void The_other_volumes_of_a_task_differ_from_their_sources_as_the_first_does(
        string target, string source, string other, string? expected) =>
        Assert.Equal(expected, SnapshotSearch.FindCounterpart(target, source, other));
}
