using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Worker.Agent.Stopping;

namespace Orchestrator.Tests.Simulation.Liveness;

public sealed class ShutdownTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(15);

    public static TheoryData<ulong> Seeds => [1, 2, 3, 4, 5];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Replicas_serve_elsewhere_before_they_stop_and_global_tasks_stop_last(ulong seed)
    {
        var lab = Running(seed);
        var stops = new List<(string Service, int Serving)>();
        lab.Hosts[2].OnStop = id =>
            stops.Add((lab.State.Tasks[id].ServiceName, lab.State.Tasks.Scan().Count(t => t is { ServiceName: "web", IsServing: true })));
        lab.Transfer(3);

        Assert.InRange(ShutDown(lab, 3), TimeSpan.Zero, Soon);
        Assert.Equal(["web", "web", "every"], stops.Select(stop => stop.Service));
        Assert.All(stops, stop => Assert.InRange(stop.Serving, 6, 7));
        Return(lab, 3);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void All_nodes_at_once_do_not_wait_for_each_other(ulong seed)
    {
        var lab = Running(seed);
        Assert.InRange(ShutDown(lab, 1, 2, 3), TimeSpan.Zero, Soon);
        Return(lab, 1, 2, 3);
    }

    [Fact]
    public void A_node_without_a_leader_stops_its_tasks_itself()
    {
        var lab = Running(1);
        lab.CutNode(3);
        Assert.InRange(ShutDown(lab, 3), TimeSpan.Zero, Soon);
        Assert.Equal(3, lab.Hosts[2].History.Count(step => step.What == "stop"));
        Return(lab, 3);
    }

    [Fact]
    public void Replacements_that_cannot_start_delay_a_shutdown_only_until_its_timeout()
    {
        var lab = Running(1);
        lab.Hosts.ForEach(host => host.Registry = _ => new ImageException(ImageFault.Busy, "busy"));
        Assert.InRange(ShutDown(lab, 3), StopSequence.HandoverTimeout, StopSequence.HandoverTimeout + Soon);
    }

    [Fact]
    public void A_task_whose_connections_cannot_be_read_still_gets_its_stop_signal()
    {
        var lab = Running(1);
        lab.Hosts[2].Clients = () => throw new IOException("setns network namespace: Invalid argument");
        Assert.InRange(ShutDown(lab, 3), TimeSpan.Zero, Soon);
    }

    private static LivenessLab Running(ulong seed)
    {
        var lab = new LivenessLab(seed, managers: 3, nodes: 3);
        lab.Create(RandomOperator.Service("every") with { Mode = new() { Global = new() } });
        lab.Create(RandomOperator.Service("web", 6) with { EndpointSpec = new() { Ports = [new() { TargetPort = 80 }] } });
        lab.UntilSettled(Soon);
        return lab;
    }

    private static TimeSpan ShutDown(LivenessLab lab, params int[] nodes)
    {
        var began = lab.Now;
        var left = lab.Run(() => Task.WhenAll(nodes.Select(async node =>
        {
            await lab.Stops[node].HandOverAsync(CancellationToken.None);
            await lab.Stops[node].StopTasksAsync(CancellationToken.None);
            return lab.Hosts[node - 1].Running.Count;
        })));
        Assert.Equal(0, left.Sum());
        return lab.Now - began;
    }

    private static void Return(LivenessLab lab, params int[] nodes)
    {
        Array.ForEach(nodes, lab.CutNode);
        lab.RunFor(TimeSpan.FromMinutes(1));
        lab.Run(() =>
        {
            Array.ForEach(nodes, node => lab.Stops[node].End());
            return Task.FromResult(true);
        });
        lab.Heal();
        lab.Until(_ => lab.Running.Count() == 9, TimeSpan.FromMinutes(1), "all tasks run again");
    }
}
