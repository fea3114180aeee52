using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Tests.Unit.Cli.Commands.Volumes.OwnedVolumeSamples;

namespace Orchestrator.Tests.Unit.Cli.Commands.Volumes;

public sealed class VolumeListTests
{
    private const string Local = """{"Volumes":[{"Name":"mine"},{"Name":"scratch"}]}""";

    private const string Disks = """
        [{"NodeID":"n1","Hostname":"one","Usage":{"Volumes":[{"Name":"mine"},{"Name":"data@replica"}]}},
         {"NodeID":"n2","Hostname":"two","Usage":{"Volumes":[
            {"Name":"data"},{"Name":"cache"},{"Name":"old.diverged-1","Labels":{"orch.kept.volume":"old"}}]}},
         {"NodeID":"n3","Hostname":"three","Problem":"the node is down"}]
        """;

    private static readonly OwnedVolume Mine = Data with { Name = "mine", Primary = new("n1") };

    [Fact]
    public async Task A_manager_shows_the_owned_volumes_of_all_nodes_and_their_problems_as_text()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /volumes", Local).OnVolumes(Moving().Shown("disk \e[2Jfull"), Mine.Shown());
        var ran = await engine.RunAsync("volume", "ls");
        Assert.Equal(
            [
                "DRIVER|VOLUME NAME|NODE|SIZE|USED BY|COPIES|LAST BACKUP|PROGRESS",
                "local|data|two -> one|2MB|db.1|copying to one, 500kB of 2MB",
                "local|mine|one|2MB|db.1", "local|scratch|one",
            ],
            Cells(ran.Out));
        Assert.StartsWith("WARNING: disk ", ran.Error, StringComparison.Ordinal);
        Assert.DoesNotContain('\e', ran.Error);
    }

    [Theory]
    [InlineData("mine scratch", "-q")]
    [InlineData("mine scratch", "--format", "{{.Name}}")]
    [InlineData("data mine", "--owned", "-q")]
    [InlineData("data", "--owned", "--filter", "node=two", "-q")]
    [InlineData("two", "--owned", "--filter", "name=dat", "--format", "{{.Node}}")]
    public async Task Scripts_get_the_volumes_of_other_nodes_only_if_they_ask_for_them(string expected, params string[] flags)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /volumes", Local).OnVolumes(Data.Shown("a problem"), Mine.Shown());
        Assert.Equal(new(0, expected.Replace(' ', '\n') + "\n", ""), await engine.RunAsync(["volume", "ls", .. flags]));
    }

    [Fact]
    public async Task A_filter_lists_only_what_the_host_matches()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /volumes", Local).OnVolumes(Data.Shown());
        var ran = await engine.RunAsync("volume", "ls", "-f", "dangling=true");
        Assert.Equal(["local|mine|one", "local|scratch|one"], Cells(ran.Out).Skip(1));
    }

    [Theory]
    [InlineData(404)]
    [InlineData(503)]
    public async Task A_worker_or_a_plain_engine_has_the_two_columns_of_docker(int status)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /volumes", Local).On("GET /orch/volumes", """{"message":"no"}""", status);
        Assert.Equal(["DRIVER|VOLUME NAME", "local|mine", "local|scratch"], Cells((await engine.RunAsync("volume", "ls")).Out));
    }

    [Fact]
    public void Only_present_standbys_with_an_instant_of_this_epoch_count_and_a_failing_backup_is_marked()
    {
        var now = DateTimeOffset.UnixEpoch.AddDays(1);
        StandbyStatus Standby(string node, ulong epoch, int age) =>
            new() { Node = new(node), Epoch = epoch, SnapshotTime = now.AddSeconds(-age) };
        var volume = Data with
        {
            Epoch = 2, Standbys = [new("a"), new("b")], Policy = new() { Copies = 2, Backup = new() { To = "/b", Password = "p" } },
            Status = new()
            {
                Standbys = [Standby("a", 2, 30), Standby("b", 1, 5), Standby("gone", 2, 2)],
                Backup = new() { SnapshotTime = now.AddHours(-3), Error = "no bucket" },
            },
        };
        Assert.Equal(
            ("1/2 (30 seconds ago)", "3 hours ago (failing)"),
            (VolumeText.Copies(new() { Volume = volume }, now), VolumeText.LastBackup(volume, now)));
    }

    [Fact]
    public async Task An_owned_volume_of_another_node_can_be_inspected()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.OnData(Data.Shown());
        var ran = await engine.RunAsync(
            "volume", "inspect", "--format", "{{.Name}} {{.Driver}} {{.Owned.Volume.Primary}}", "data", "other");
        Assert.Equal((1, "data local n2\n"), (ran.Code, ran.Out));
    }

    [Fact]
    public async Task A_manager_lists_and_inspects_the_copies_of_all_nodes_and_names_the_node_that_does_not_respond()
    {
        await using var engine = await FakeEngine.StartAsync();
        var data = (Data with { Standbys = [new("n1")] }).Shown();
        engine.On("GET /volumes", Local).On("GET /orch/storage", Disks).OnVolumes(data).OnData(data);
        var ran = await engine.RunAsync("volume", "ls");
        Assert.Equal(
            [
                "local|cache|two", "local|data|two|2MB|db.1|primary", "local|data@replica|one|standby", "local|mine|one",
                "local|old.diverged-1|two|orphaned", "local|scratch|one",
            ],
            Cells(ran.Out).Skip(1));
        Assert.Equal("WARNING: three may have more volumes: the node is down\n", ran.Error);
        Assert.Equal("mine\nscratch\n", (await engine.RunAsync("volume", "ls", "-q")).Out);
        Assert.Equal("cache\ndata\nold.diverged-1\n", (await engine.RunAsync("volume", "ls", "-q", "--all", "-f", "node=two")).Out);

        string[] inspect = ["volume", "inspect", "--format", "{{range .Copies}}{{.Node}}:{{.Role}};{{end}}"];
        ran = await engine.RunAsync([.. inspect, "data", "old.diverged-1", "cache"]);
        Assert.Equal("two:primary;one:standby;\ntwo:orphaned;\n", ran.Out);
        Assert.Contains("it is on two", ran.Error, StringComparison.Ordinal);
        Assert.Equal("two:;\n", (await engine.RunAsync([.. inspect, "--node", "two", "cache"])).Out);
    }

    private static IEnumerable<string> Cells(string table) => table.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Select(line => string.Join('|', line.Split("  ", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)));
}
