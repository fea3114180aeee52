using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Memory;

public sealed class OomScoreTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Theory]
    [InlineData(false, null, 0)]
    [InlineData(false, "service web", 0)]
    [InlineData(false, "service queue", 607)]
    [InlineData(true, "service queue", 607)]
    [InlineData(true, null, null)]
    public void The_suspect_gets_its_score_and_a_newcomer_keeps_that_of_its_start(bool isNew, string? suspect, int? score) =>
        Assert.Equal(score, OomScorePlan.Choose(new("service queue", 1) { IsNew = isNew }, suspect, 607));

    [Fact]
    public void A_new_daemon_knows_every_measured_score_from_one_that_a_program_has_chosen()
    {
        Assert.All(Enumerable.Range(-10, 1011), share => Assert.True(OomScorePlan.IsFromNode(OomScorePlan.FromShare(share, 1000))));
        Assert.DoesNotContain<long>([-997, 100, 300, 999, 1000], OomScorePlan.IsFromNode);
    }

    [Fact]
    public void A_preview_and_a_container_with_its_own_score_keep_theirs()
    {
        Assert.Null(OomScorePlan.Choose(new("web", 1) { IsDisposable = true }, "web", 607));
        Assert.Null(OomScorePlan.Choose(new("web", 1) { HasOwnScore = true }, "web", 607));
    }

    [Theory]
    [InlineData("t1", 1000)]
    [InlineData("db", 1000)] // a one-off command
    [InlineData("t0", 0)] // the label is from an image that was committed from a preview
    public void A_preview_has_the_highest_score(string label, int score)
    {
        var labels = new Dictionary<string, string> { [TaskLabels.TaskId] = "t1", [TaskLabels.Preview] = label };
        var container = new StoredContainer
        {
            Id = "c1", Name = "db", Created = default, ImageId = "", Config = new() { Labels = labels }, HostConfig = new(),
        };
        Assert.Equal(score, OomScorePlan.ForOwnWork(container).OomScoreAdj);
    }

    [Theory]
    [InlineData(0, 307, 0)]
    [InlineData(-7, -7, -7)]
    public async Task A_container_and_a_console_start_with_a_score_unlike_a_hook_and_inspect_shows_none(int own, int start, int hook)
    {
        await using var host = await new FakeHost().StartAsync();
        host.Containers.Memory.Events.ArrivalScore = 307;
        var scores = new List<int>();
        host.Runtime.OnExec = (_, launch) =>
        {
            scores.Add(launch.Process.OomScoreAdj ?? 0);
            var exec = new FakeExec(launch);
            exec.End(0);
            return exec;
        };
        var id = await RunAsync(host, new() { OomScoreAdj = own });
        var execs = host.Containers.Execs;
        await execs.RunAsync(id, new() { Cmd = ["hook"] }, None);
        await execs.StartAsync(execs.Begin(execs.Create(id, new() { Cmd = ["sh"] })), [], detached: true, None);

        Assert.Equal([start, hook, start], [host.Runtime.Requests[id].Spec.Process.OomScoreAdj ?? 0, .. scores]);
        Assert.Equal(own, host.Containers.Inspect(id).HostConfig.OomScoreAdj);
    }

    [Fact]
    public async Task An_evicted_container_has_ended_for_its_node_even_if_it_has_a_limit()
    {
        await using var host = await new FakeHost().StartAsync();
        var id = await RunAsync(host, new() { Memory = 64 << 20 });
        await host.Containers.Memory.EvictAsync(Assert.Single(host.Containers.Memory.List(withStalls: false)), None);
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
}
