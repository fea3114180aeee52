using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class StopDelayTests
{
    private static readonly ServiceTask Serving = new()
    {
        Id = new("a"), ServiceId = new("web"), ServiceName = "web", NodeId = new("node"), Spec = new(), DesiredState = TaskState.Running,
        Status = new() { State = TaskState.Running }, NetworksAttachments = [new()],
    };

    private static readonly ServiceTask Stopping = Serving with { Id = new("b"), DesiredState = TaskState.Shutdown };

    [Fact]
    public void A_stop_that_waits_for_a_proxy_is_explained() => Assert.Equal(
        "web: a stopping task keeps running for 20 seconds, so that a proxy that polls the API notices first. "
        + "The label orch.deregistration-delay sets this time.",
        Assert.Single(Explain("traefik.enable", NodeState.Ready, Serving, Stopping)));

    [Fact]
    public void A_stop_that_has_no_delay_is_not_explained_by_one()
    {
        Assert.Empty(Explain("tier", NodeState.Ready, Serving, Stopping));
        Assert.Empty(Explain("traefik.enable", NodeState.Ready, Stopping));
        Assert.Empty(Explain("traefik.enable", NodeState.Down, Serving, Stopping));
    }

    [Fact]
    public void Labels_for_Traefik_delay_no_stop_once_the_cluster_reads_them_itself()
    {
        var proxies = new PollingProxies();
        var labels = new Dictionary<string, string> { ["traefik.enable"] = "true" };
        proxies.Set(new("web"), new() { Labels = labels });
        proxies.Set(new("own"), new() { Labels = new Dictionary<string, string>(labels) { [DeregistrationDelay.Label] = "9s" } });
        Assert.Equal(TimeSpan.Zero, proxies.DelayFor(new("web"), new() { TraefikLabels = true }));
        Assert.Equal(TimeSpan.FromSeconds(9), proxies.DelayFor(new("own"), new() { TraefikLabels = true }));
    }

    private static IEnumerable<string> Explain(string label, NodeState state, params ServiceTask[] tasks) => StopDelayPlan.Explain(
        tasks, [new() { Id = new("web"), Spec = new() { Labels = new Dictionary<string, string> { [label] = "true" } } }],
        new Dictionary<NodeId, Node> { [new("node")] = new() { Id = new("node"), Spec = new(), Status = new() { State = state } } });
}
