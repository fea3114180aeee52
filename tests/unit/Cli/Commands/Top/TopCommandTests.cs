namespace Orchestrator.Tests.Unit.Cli.Commands.Top;

public sealed class TopCommandTests
{
    [Fact]
    public async Task Without_a_terminal_the_cluster_is_printed_once()
    {
        await using var engine = (await FakeEngine.StartAsync()).OnWatch(
            """{"Services":[{"ID":"s","Spec":{"Name":"web"},"ServiceStatus":{"RunningTasks":0,"DesiredTasks":1}}],"Nodes":[{"ID":"n","Description":{"Hostname":"one"},"Status":{"State":"ready"}}],"Tasks":[{"ID":"t","ServiceID":"s","ServiceName":"web","Slot":1,"Spec":{},"DesiredState":"running","Status":{"State":"pending","Err":"no suitable node"}}],"Problems":[{"Kind":"service","Subject":"web","SubjectID":"s","Message":"no suitable node"}]}""");
        var ran = await engine.RunAsync("top");
        Assert.Equal((0, ""), (ran.Code, ran.Error));
        Assert.StartsWith("1/1 nodes ready   0/1 tasks running   1 services, 1 failing\n\nFAILING", ran.Out, StringComparison.Ordinal);
        Assert.Contains("no suitable node\n", ran.Out, StringComparison.Ordinal);
        Assert.Equal(["GET /orch/watch?services={}&tasks={}&nodes={}&problems=1"], engine.Calls.Select(c => c.Call));
    }

    [Fact]
    public async Task Outside_a_cluster_the_daemon_says_why_there_is_nothing_to_see()
    {
        await using var engine = (await FakeEngine.StartAsync())
            .On("GET /orch/watch", """{"message":"This node is not a swarm manager."}""", 503);
        var ran = await engine.RunAsync("top");
        Assert.Equal((1, "Error response from daemon: This node is not a swarm manager.\n"), (ran.Code, ran.Error));
    }

    [Theory]
    [InlineData("top", "web", "-ef")]
    [InlineData("container", "top", "web", "-ef")]
    public async Task With_a_container_it_lists_the_processes_there(params string[] words)
    {
        await using var engine = (await FakeEngine.StartAsync())
            .On("GET /containers/web/top", """{"Titles":["PID","CMD"],"Processes":[["7","sleep 9"]]}""");
        var ran = await engine.RunAsync(words);
        Assert.Equal((0, "PID                 CMD\n7                   sleep 9\n"), (ran.Code, ran.Out));
        Assert.Equal("GET /containers/web/top?ps_args=-ef", engine.Calls.Single().Call);
    }
}
