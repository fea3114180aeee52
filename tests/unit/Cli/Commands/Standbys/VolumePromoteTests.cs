using Orchestrator.Tests.Unit.Cli.Commands.Volumes;
using static Orchestrator.Tests.Unit.Cli.Commands.Volumes.OwnedVolumeSamples;

namespace Orchestrator.Tests.Unit.Cli.Commands.Standbys;

public sealed class VolumePromoteTests
{
    [Theory]
    [InlineData(true, "data.diverged-1", "\"Copy\":\"data.diverged-1\"")]
    [InlineData(false, "data@replica", "\"Copy\":\"data@replica\"")]
    [InlineData(true, "data@replica data.diverged-1", """{"Node":"one"}""")]
    [InlineData(true, "data.diverged-1 data.diverged-3", "one:data.diverged-1, one:data.diverged-3")]
    public async Task A_node_stands_for_the_copy_that_its_disk_has(bool isStandby, string copies, string expected)
    {
        await using var engine = await FakeEngine.StartAsync();
        var data = (Data with { Standbys = isStandby ? [new("n1")] : [] }).Shown();
        var volumes = copies.Split(' ').Select(name => $$$"""{"Name":"{{{name}}}","Labels":{"orch.kept.volume":"data"}}""");
        var disks = $$$"""[{"NodeID":"n1","Hostname":"one","Usage":{"Volumes":[{{{string.Join(',', volumes)}}}]}}]""";
        engine.On("GET /orch/storage", disks).OnVolumes(data).OnData(data).On("POST /orch/volumes/data/promote", Json(data));

        var ran = await engine.RunAsync("volume", "promote", "--detach", "--from", "one", "data");

        var sent = engine.Calls.Find(call => call.Call.StartsWith("POST", StringComparison.Ordinal)).Body;
        Assert.Contains(expected, sent ?? ran.Error, StringComparison.Ordinal);
    }
}
