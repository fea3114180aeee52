using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Tests.Unit.Cli.Commands.Volumes;
using static Orchestrator.Tests.Unit.Cli.Commands.Volumes.OwnedVolumeSamples;

namespace Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

public sealed class StackMountsCommandTests
{
    [Theory]
    [InlineData("./data\n/srv\n", "-q")]
    [InlineData("two|2MB|yes|db:/d:ro\n|unknown|unknown|\n", "--format", "{{.Node}}|{{.Size}}|{{.Written}}|{{.UsedBy}}")]
    public async Task A_fact_that_no_node_reports_is_unknown(string expected, params string[] flags)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/stacks/app/sources", $$"""
            [{"Kind":"folder","Source":"./data","Owned":{{Json(Data.Shown())}},"SizeBytes":2000000,"IsWritten":true,
              "Users":[{"Service":"db","Target":"/d","ReadOnly":true}]}, {"Kind":"path","Source":"/srv"}]
            """);
        Assert.Equal(new(0, expected, ""), await engine.RunAsync(["stack", "mounts", .. flags, "app"]));
    }

    [Theory]
    [InlineData("--owned")]
    [InlineData("--all")]
    [InlineData("--format=table")]
    public async Task The_list_of_volumes_has_no_placement_volume(string flag)
    {
        await using var engine = await FakeEngine.StartAsync();
        var labels = new Dictionary<string, string> { [PathMounts.PlacementLabel] = PathMounts.GroupPlacement };
        var group = Data with { Name = "app_engine-group", Options = new() { Labels = labels } };
        engine.On("GET /volumes", """{"Volumes":[]}""").On("GET /orch/storage", "[]").OnVolumes(Data.Shown(), group.Shown());
        var rows = (await engine.RunAsync("volume", "ls", flag)).Out.TrimEnd().Split('\n')[1..];
        Assert.Contains(" data ", Assert.Single(rows), StringComparison.Ordinal);
    }
}
