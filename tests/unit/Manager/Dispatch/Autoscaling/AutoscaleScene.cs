using Orchestrator.Manager.Dispatch.Autoscaling;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager.Orchestration;

namespace Orchestrator.Tests.Unit.Manager.Dispatch.Autoscaling;

/// <summary>An autoscaled service with a route on two nodes, which report once a second. Its cooldown is 20 seconds.</summary>
internal sealed class AutoscaleScene
{
    internal const int Cooldown = 20;

    private static readonly SampleTiming Timing = new(TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(5));

    private AutoscaleQueue queue = new();

    internal AutoscaleScene(AutoscaleConfig config, ulong replicas = 1, ResourceRequirements? resources = null)
    {
        var spec = Scene.Spec("web", replicas);
        Web.Run(spec with
        {
            TaskTemplate = spec.TaskTemplate with { Resources = resources },
            Orch = new() { Routes = [new() { Host = "shop.test", Port = 80 }] },
        });
        Web.Scene.Advance(60);
        Configure(config with { Cooldown = TimeSpan.FromSeconds(Cooldown) });
    }

    internal DeployScene Web { get; } = new(2);

    /// <summary>The requests a second at the first node; null: none is open either.</summary>
    internal double? Requests { get; set; }

    /// <summary>The address of the task that has a lasting request.</summary>
    internal string? BusyBackend { get; set; }

    /// <summary>The thousandths of a CPU that a running task uses.</summary>
    internal Func<ServiceTask, int> Cpu { get; set; } = _ => 0;

    internal long Memory { get; set; }

    /// <summary>The node that sends no reports.</summary>
    internal string? Silent { get; set; }

    internal List<SetAutoscaleStatus> Written { get; } = [];

    internal AutoscaleStatus Status => Web.Service.AutoscaleStatus!;

    internal int Replicas => (int)Status.Replicas;

    internal void Configure(AutoscaleConfig? config) => Web.Send(spec => spec with { Orch = spec.Orch! with { Autoscale = config } });

    internal void ChangeLeader() => queue = new();

    /// <summary>Returns the count afterwards.</summary>
    internal int Pass(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            foreach (var node in Web.Scene.State.Nodes.Keys.Where(node => node.Value != Silent))
                queue.Add(Web.Scene.State, node, Report(node), Web.Scene.Now);
            Web.Pass(1);
            foreach (var command in queue.Plan(Web.Scene.State, Web.Scene.Now, Timing))
            {
                Written.Add(command);
                Assert.Null(Web.Do(command));
            }
        }

        return Replicas;
    }

    private LoadReport Report(NodeId node) => new()
    {
        HasAllRoutes = true,
        Routes = Requests is { } rate && node.Value == "node-1"
            ? [new(Web.Service.Id, rate) { BusyBackends = BusyBackend is null ? null : [BusyBackend] }]
            : [],
        Tasks = [.. Web.Scene.Tasks.Where(t => t.NodeId == node && t.Status.State == TaskState.Running)
            .Select(task => new TaskLoad(task.Id, Cpu(task), Memory))],
    };
}
