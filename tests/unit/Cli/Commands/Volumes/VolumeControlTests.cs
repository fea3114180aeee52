using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Tests.Unit.Cli.Commands.Volumes.OwnedVolumeSamples;

namespace Orchestrator.Tests.Unit.Cli.Commands.Volumes;

/// <summary>The commands that move volumes, or decide what happens to their data.</summary>
public sealed class VolumeControlTests
{
    [Fact]
    public async Task A_move_shows_its_progress_and_ends_when_the_target_has_the_data()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.OnData(Data.Shown(), Next(VolumeOriginKind.Move).Shown()).On("POST /orch/volumes/data/move", Json(Moving().Shown()));
        Assert.Equal(
            new(0, "data  copying to one, 500kB of 2MB\ndata  moved to one; two keeps the old copy for 24 hours\n", ""),
            await engine.RunAsync("volume", "move", "--rate", "1m", "data", "one"));
        Assert.Contains(("POST /orch/volumes/data/move", """{"Node":"one","BytesPerSecond":1048576}"""), engine.Calls);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_move_that_is_cancelled_or_overtaken_by_a_failover_fails(bool isCancelled)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.OnData(Data.Shown(), (isCancelled ? Data : Next(VolumeOriginKind.Failover)).Shown())
            .On("POST /orch/volumes/data/move", Json(Moving().Shown()));
        var ran = await engine.RunAsync("volume", "move", "data", "one");
        Assert.Equal(1, ran.Code);
        Assert.Contains("the move to one stopped early", ran.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Naming_the_primary_cancels_a_move()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.OnData(Moving().Shown()).On("POST /orch/volumes/data/move", Json(Data.Shown()));
        Assert.Equal(new(0, "Volume data stays on two.\n", ""), await engine.RunAsync("volume", "move", "data", "two"));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("y\n", true)]
    public async Task Abandoning_says_what_is_given_up_and_needs_a_yes(string input, bool isDone)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.OnData(Data.Shown()).On("POST /orch/volumes/data/abandon", Json(Data.Shown()));
        var ran = await Run.OrchAsync(["-H", "unix://" + engine.Socket, "volume", "abandon", "data"], input: input);
        Assert.StartsWith(
            "WARNING! This discards all data of volume data on two (2MB).\ndb.1 will start on an EMPTY", ran.Out, StringComparison.Ordinal);
        Assert.Equal((isDone, isDone), (ran.Code == 0, engine.Calls.Exists(c => c.Call.StartsWith("POST", StringComparison.Ordinal))));
    }

    [Theory]
    [InlineData("follow", "Volume data moves with db.1.")]
    [InlineData("local", "WARNING: volume data stays on two, and db.1 starts on an EMPTY volume elsewhere.")]
    public async Task A_drain_says_whether_the_data_follows(string mode, string expected)
    {
        await using var engine = await FakeEngine.StartAsync();
        const string Node = """{"ID":"n2","Spec":{}}""";
        engine.OnVolumes(Data.Shown()).On("GET /swarm", Swarm(mode)).On("GET /nodes/two", Node).On("GET /nodes/n2", Node)
            .On("POST /nodes/n2/update", "").On("GET /services", "[]");
        var ran = await engine.RunAsync("node", "update", "--availability", "drain", "two");
        Assert.Equal((0, "two\n"), (ran.Code, ran.Out));
        Assert.StartsWith(expected, ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_clusters_default_is_sent()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /swarm", Swarm(mode: null)).On("POST /swarm/update", "");
        Assert.Equal(0, (await engine.RunAsync("swarm", "update", "--volumes", "follow")).Code);
        Assert.Contains(engine.Calls, c => c.Body.Contains("\"VolumeData\":\"follow\"", StringComparison.Ordinal));
    }

    private static string Swarm(string? mode) =>
        """{"ID":"c","Spec":{"Orchestration":{MODE}}}"""
            .Replace("MODE", mode is null ? "" : $"\"VolumeData\":\"{mode}\"", StringComparison.Ordinal);
}
