using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Cli.Commands.Volumes;
using static Orchestrator.Tests.Unit.Cli.Commands.Volumes.OwnedVolumeSamples;

namespace Orchestrator.Tests.Unit.Cli.Commands.Standbys;

/// <summary>The volumes are on the node <c>two</c>, and their former copies on <c>one</c>.</summary>
public sealed class DivergedCopyPruningTests
{
    private const string Copies = """
        {"NodeID":"n1","Hostname":"one","Usage":{"Volumes":[
            {"Name":"data.diverged-1","UsageData":{"Size":2000000,"RefCount":0}},
            {"Name":"log.diverged-1","UsageData":{"Size":500000,"RefCount":0}}]}}
        """;

    private const string Primary = """{"NodeID":"n2","Hostname":"two","Usage":{"Volumes":[{"Name":"data"},{"Name":"log"}]}}""";

    private static readonly OwnedVolume Log = Diverged("log", "shop");

    [Fact]
    public async Task It_removes_the_diverged_copies_of_one_stack_and_no_other_copy()
    {
        await using var engine = await StartAsync(Log);

        var ran = await engine.RunAsync("volume", "prune", "--force", "--diverged", "shop");

        Assert.Equal(new(0, "Deleted Volumes:\ndata.diverged-1 on one\nlog.diverged-1 on one\n\nTotal reclaimed space: 2.5MB\n", ""), ran);
        Assert.Equal(["data.diverged-1", "log.diverged-1"], Removed(engine));
    }

    [Theory]
    [InlineData("y\n", 2)]
    [InlineData("\n", 0)]
    public async Task It_lists_the_copies_and_asks_first(string typed, int removed)
    {
        await using var engine = await StartAsync(Log);

        var ran = await Run.OrchAsync(["-H", $"unix://{engine.Socket}", "volume", "prune", "--diverged", "shop"], input: typed);

        Assert.Contains("\n  data.diverged-1 on one (2MB)\n  log.diverged-1 on one (500kB)\nAre you", ran.Out, StringComparison.Ordinal);
        Assert.Equal(removed, Removed(engine).Count);
    }

    [Theory]
    [InlineData("its primary does not respond")]
    [InlineData("its data has vanished")]
    [InlineData("a promotion is under way")]
    public async Task The_copy_of_a_volume_stays_and_fails_the_command_while(string fault)
    {
        await using var engine = await StartAsync(fault switch
        {
            "its primary does not respond" => Log with { Primary = new("n3") },
            "its data has vanished" => Log with { Status = new() { Error = "its data has vanished" } },
            _ => Log with { Reset = new() { Origin = new() { Kind = VolumeOriginKind.Failover, Copy = "log.diverged-1" } } },
        });

        var ran = await engine.RunAsync("volume", "prune", "--force", "--diverged", "shop");

        Assert.Equal(1, ran.Code);
        Assert.Matches("^log.diverged-1 on one stays: .* orch volume rm --node one log.diverged-1\n$", ran.Error);
        Assert.Equal(["data.diverged-1"], Removed(engine));
    }

    [Fact]
    public async Task A_copy_in_use_stays_and_the_others_go()
    {
        await using var engine = await StartAsync(Log);
        engine.On("DELETE /orch/nodes/n1/volumes/data.diverged-1", """{"message":"volume is in use"}""", 409);

        var ran = await engine.RunAsync("volume", "prune", "--force", "--diverged", "shop");

        Assert.Equal((1, "data.diverged-1 on one stays: volume is in use\n"), (ran.Code, ran.Error));
        Assert.Equal("Deleted Volumes:\nlog.diverged-1 on one\n\nTotal reclaimed space: 500kB\n", ran.Out);
    }

    [Theory]
    [InlineData("has the name 'shpo'", "--diverged", "shpo")]
    [InlineData("has the name 'data'", "--diverged", "data")]
    [InlineData("has the name ''", "--diverged", "")]
    [InlineData("conflicting options", "--diverged", "shop", "--all")]
    [InlineData("conflicting options", "--diverged", "shop", "--filter", "label=a")]
    public async Task A_wrong_request_removes_nothing(string error, params string[] flags)
    {
        await using var engine = await StartAsync(Log);

        var ran = await engine.RunAsync(["volume", "prune", "--force", .. flags]);

        Assert.NotEqual(0, ran.Code);
        Assert.Contains(error, ran.Error, StringComparison.Ordinal);
        Assert.All(engine.Calls, call => Assert.StartsWith("GET ", call.Call, StringComparison.Ordinal));
    }

    private static OwnedVolume Diverged(string name, string stack)
    {
        var copy = new FormerCopy { Node = new("n1"), Epoch = 1, Kind = FormerCopyKind.Diverged, KeptAs = $"{name}.diverged-1" };
        return Data with
        {
            Name = name, Options = new() { Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = stack } },
            FormerCopies =
            [
                copy, copy with { Kind = FormerCopyKind.Source, KeptAs = $"{name}.moved-1" }, copy with { KeptAs = name },
                copy with { KeptAs = null },
            ],
        };
    }

    private static async Task<FakeEngine> StartAsync(OwnedVolume log)
    {
        var engine = await FakeEngine.StartAsync();
        engine.OnVolumes(Diverged("data", "shop").Shown(), log.Shown(), Diverged("posts", "blog").Shown());
        engine.On("DELETE /orch/nodes/n1/volumes/data.diverged-1", "{}").On("DELETE /orch/nodes/n1/volumes/log.diverged-1", "{}");
        return engine.On("GET /orch/storage", $"[{Copies},{Primary}]");
    }

    private static List<string> Removed(FakeEngine engine) =>
    [
        .. engine.Calls.Where(call => call.Call.StartsWith("DELETE ", StringComparison.Ordinal))
            .Select(call => call.Call.Split('/', '?')[5]),
    ];
}
