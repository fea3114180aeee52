using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Memory;

public sealed class MemoryRankTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Theory]
    [InlineData("", 750)]
    [InlineData("/var/run/docker.sock:/var/run/docker.sock /etc/localtime:/etc/localtime", 750)]
    [InlineData("/srv/db:/data:ro", 750)]
    [InlineData("/srv/logs:/logs", 500)]
    [InlineData("/srv/logs:/logs /srv/db:/data", 0)]
    public void A_path_is_data_if_the_container_can_write_it_and_it_is_not_the_systems(string binds, int score)
    {
        var container = Container() with
        {
            HostConfig = new() { Binds = binds.Split(' ', StringSplitOptions.RemoveEmptyEntries) }, LocalPaths = ["/srv/logs"],
        };
        Assert.Equal(score, (int)MemoryRankPlan.AtStart(container));
    }

    [Fact]
    public void A_volume_is_data_from_the_start_until_the_node_finds_it_unwritten()
    {
        Assert.Equal(MemoryRank.Data, MemoryRankPlan.AtStart(Container("code", "rows")));
        Assert.Equal(MemoryRank.Data, MemoryRankPlan.Rank(Container("code", "rows"), ["code"]));
        Assert.Equal(MemoryRank.Stateless, MemoryRankPlan.Rank(Container("code"), ["code"]));
    }

    [Theory]
    [InlineData(TaskLabels.JobIteration, "0")]
    [InlineData(TaskLabels.OneOff, "db")]
    public void A_job_gives_way_although_it_mounts_data(string label, string value)
    {
        var config = new ContainerConfig { Labels = new Dictionary<string, string> { [label] = value } };
        Assert.Equal(MemoryRank.Job, MemoryRankPlan.AtStart(Container("rows") with { Config = config }));
    }

    [Fact]
    public void A_user_can_keep_a_container_from_eviction_but_cannot_expose_data_to_it()
    {
        Assert.False(MemoryRankPlan.IsEvictable(new() { OomScoreAdj = -1 }, MemoryRank.Stateless));
        Assert.False(MemoryRankPlan.IsEvictable(new() { OomKillDisable = true }, MemoryRank.Stateless));
        Assert.False(MemoryRankPlan.IsEvictable(new() { OomScoreAdj = 1000 }, MemoryRank.Data));
    }

    [Theory]
    [InlineData(0, 750, 900)]
    [InlineData(-7, -7, -7)]
    public async Task A_hook_has_the_containers_score_a_console_has_a_higher_one_and_inspect_shows_neither(int own, int score, int console)
    {
        await using var host = await new FakeHost().StartAsync();
        var scores = new List<int?>();
        host.Runtime.OnExec = (_, launch) =>
        {
            scores.Add(launch.Process.OomScoreAdj);
            var exec = new FakeExec(launch);
            exec.End(0);
            return exec;
        };
        var id = await RunAsync(host, new() { OomScoreAdj = own });
        var execs = host.Containers.Execs;
        await execs.RunAsync(id, new() { Cmd = ["hook"] }, None);
        await execs.StartAsync(execs.Begin(execs.Create(id, new() { Cmd = ["sh"] })), [], detached: true, None);

        Assert.Equal([score, score, console], [host.Runtime.Requests[id].Spec.Process.OomScoreAdj, .. scores]);
        Assert.Equal(own, host.Containers.Inspect(id).HostConfig.OomScoreAdj);
    }

    [Fact]
    public async Task An_evicted_container_has_ended_for_its_node_even_if_it_has_a_limit()
    {
        await using var host = await new FakeHost().StartAsync();
        var id = await RunAsync(host, new() { Memory = 64 << 20 });
        await host.Containers.Memory.EvictAsync(Assert.Single(host.Containers.Memory.List([])), None);
        await host.Containers.WaitAsync(id, WaitCondition.NotRunning, None);
        var ended = host.Containers.TryFind(id)!.State;
        Assert.True(ended is { ExitCode: 137, EndedByOomKill: true, KilledForNode: true, StoppedByUser: false });
    }

    private static async Task<string> RunAsync(FakeHost host, HostConfig settings)
    {
        var made = await host.Containers.CreateAsync(new() { Image = "app:1", HostConfig = settings }, "web", None);
        await host.Containers.StartAsync(made.Id, None);
        return made.Id;
    }

    private static StoredContainer Container(params string[] volumes) => new()
    {
        Id = "c1", Name = "db", Created = default, ImageId = "", Config = new(), HostConfig = new(),
        Volumes = [.. volumes.Select(name => new StoredMount { Type = "volume", Name = name, Source = "", Destination = "/" + name })],
    };
}
