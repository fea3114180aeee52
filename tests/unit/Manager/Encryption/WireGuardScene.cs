using Orchestrator.Manager.Encryption;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Encryption;

/// <summary>A cluster whose nodes report their part in the encryption as the test asks.</summary>
internal sealed class WireGuardScene
{
    internal WireGuardScene(int nodes)
    {
        Scene = new(nodes);
        foreach (var node in Enumerable.Range(1, nodes))
            Register(node, description => description);
    }

    internal Scene Scene { get; }

    internal WireGuardStatus Status => Scene.State.Swarm!.WireGuard ?? new();

    internal static NodeId Id(int node) => new($"node-{node}");

    internal Applied Do(Command command) => Scene.Do(command with { Rules = ApplyRules.Newest });

    internal UpdateSwarm Update(WireGuardConfig? config) =>
        new(Scene.State.Swarm!.Version.Index, Scene.State.Swarm.Spec with { WireGuard = config }) { At = Scene.Now };

    internal void Register(int node, Func<NodeDescription, NodeDescription> change) =>
        Do(new RegisterNode(Id(node), change(Scene.State.Nodes[Id(node)].Description!), $"198.18.0.{node}:2377") { At = Scene.Now });

    /// <summary>Returns whether the leader has begun a step.</summary>
    internal bool Advance()
    {
        var (next, _) = WireGuardPlan.Plan(Scene.State.Swarm!, Scene.State.Nodes.Values, Scene.Now);
        if (next is not null)
            Do(new AdvanceWireGuard(next) { At = Scene.Now });
        return next is not null;
    }

    internal void Finish(int node) => Register(node, description => description with
    {
        WireGuard = !Status.HasLinks ? null : new()
        {
            Step = Status.Step, Implementation = "kernel", Current = Key(node, Status.Current), Next = Key(node, Status.Next),
        },
    });

    /// <summary>Sets the configuration. All nodes finish each step, unless they are down or excepted. Returns the steps.</summary>
    internal List<WireGuardStatus> Settle(WireGuardConfig? config = null, int except = 0)
    {
        if (config is not null)
            Do(Update(config));
        var steps = new List<WireGuardStatus>();
        while (Advance())
        {
            steps.Add(Status);
            foreach (var node in Enumerable.Range(1, Scene.State.Nodes.Count).Where(node => node != except))
            {
                if (Scene.State.Nodes[Id(node)].Status.State != NodeState.Down)
                    Finish(node);
            }
        }

        return steps;
    }

    private static WireGuardKey? Key(int node, WireGuardGeneration? generation) =>
        generation is null ? null : new(generation.Id, $"key {generation.Id} of {node}");
}
