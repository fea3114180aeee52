using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The service <c>web</c> states one replica, and is scaled to seven.</summary>
public sealed class AutoscaleCommandTests
{
    private const string Web = """
        {"ID":"s","Spec":{"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"web:1"}},"Mode":{"Replicated":{"Replicas":1}},
        "Orch":{"Autoscale":{"Min":2,"Max":9,"Cpu":70}}},"AutoscaleStatus":{"Replicas":7,"Problem":"no node can take another replica",
        "Decisions":[{"At":"2020-01-01T00:00:00Z","From":2,"To":7,"Reason":"CPU is at 240%"}]}}
        """;

    [Fact]
    public async Task A_flag_changes_its_option_and_the_others_stay()
    {
        await using var engine = await EngineAsync();
        var spec = await UpdateAsync(engine, "--autoscale-cpu", "none", "--autoscale-requests", "50/s");
        Assert.Equal(new AutoscaleConfig { Min = 2, Max = 9, Requests = 50 }, spec.Orch!.Autoscale);
    }

    [Theory]
    [InlineData("--no-autoscale", 7)]
    [InlineData("--no-autoscale --replicas 3", 3)]
    public async Task The_end_of_autoscaling_keeps_the_count_unless_one_is_given(string flags, int replicas)
    {
        await using var engine = await EngineAsync();
        var spec = await UpdateAsync(engine, flags.Split(' '));
        Assert.Null(spec.Orch!.Autoscale);
        Assert.Equal((ulong)replicas, spec.Mode.Replicated!.Replicas);
    }

    [Theory]
    [InlineData("scale web=3", "web is autoscaled: update it with --autoscale-min")]
    [InlineData("update --replicas 3 web", "web is autoscaled: update it with --autoscale-min")]
    [InlineData("update --autoscale-max 0 --autoscale-cpu 7 web", "not '0'; --autoscale-cpu must be a whole percentage")]
    [InlineData("update --autoscale-max 3 --no-autoscale web", "--no-autoscale conflicts with --autoscale-max")]
    public async Task A_change_that_cannot_work_is_not_sent(string command, string error)
    {
        await using var engine = await EngineAsync();
        var ran = await engine.RunAsync(["service", .. command.Split(' ')]);
        Assert.Equal(1, ran.Code);
        Assert.Contains(error, ran.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(engine.Calls, c => c.Call.StartsWith("POST", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Inspect_and_ps_explain_the_count()
    {
        await using var engine = await EngineAsync();
        var text = (await engine.RunAsync("service", "inspect", "--pretty", "web")).Out;
        Assert.Contains(
            " Replicas:\t7\nAutoscale:\n Min:\t\t2\n Max:\t\t9\n CPU:\t\t70%\n Cooldown:\t2m\n", text, StringComparison.Ordinal);
        Assert.Matches(
            "^web is autoscaled between 2 and 9 replicas; from 2 to 7 .* ago: CPU is at 240%\nweb cannot autoscale: no node can take",
            (await engine.RunAsync("service", "ps", "web")).Error);
    }

    private static async Task<FakeEngine> EngineAsync() => (await FakeEngine.StartAsync())
        .On("GET /services/web", Web).On("GET /services", "[]").On("GET /tasks", "[]").On("GET /networks", "[]").On("GET /nodes", "[]")
        .On("POST /services/s/update", "{}");

    private static async Task<ServiceSpec> UpdateAsync(FakeEngine engine, params string[] flags)
    {
        var ran = await engine.RunAsync(["service", "update", "--detach", .. flags, "web"]);
        Assert.Equal((0, ""), (ran.Code, ran.Error));
        var body = engine.Calls.Single(c => c.Call.StartsWith("POST", StringComparison.Ordinal)).Body;
        return ModelJson.Read<ServiceSpec>(Encoding.UTF8.GetBytes(body));
    }
}
