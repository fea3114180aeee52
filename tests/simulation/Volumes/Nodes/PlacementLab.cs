using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Manager.WhatIf;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Tests.Simulation.Liveness;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>A manager that takes no tasks, and workers with real volume agents. The workers' numbers begin with 2.</summary>
internal sealed class PlacementLab : IDisposable
{
    private readonly string root = Path.Combine(Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath(), $"orch-{Guid.NewGuid():N}");
    private readonly List<SimulatedNode> nodes;

    internal PlacementLab(ulong seed, int workers)
    {
        (Random, Lab) = (new(~seed), new(seed, managers: 1, nodes: 1));
        var living = new LivingDisks();
        nodes = [.. Enumerable.Range(2, workers).Select(number => new SimulatedNode(
            Lab, number, $"{root}/{number}", living, (to, _, stop) => ConnectAsync(LivenessLab.Id(number), to, stop),
            NullLogger.Instance))];
        Lab.SetAvailability(1, NodeAvailability.Drain);
        Lab.RunFor(TimeSpan.FromSeconds(5));
    }

    internal SeededRandom Random { get; }

    internal LivenessLab Lab { get; }

    internal OwnedVolume Volume => Lab.State.Volumes["data"];

    internal IEnumerable<string> VolumeProblemLines => VolumeProblems.List(Lab.State, Volume, Lab.Now).Select(problem => problem.Line);

    internal static int Number(NodeId node) => int.Parse(node.Value[^1..], provider: null);

    /// <param name="volume">The labels of its volume <c>data</c>, as <c>KEY=VALUE,…</c>; null: it has none.</param>
    internal static ServiceSpec Spec(string name, ulong replicas = 1, string? with = null, string? apart = null, string? volume = null)
    {
        var labels = volume?.Split(',').Select(label => label.Split('=')).ToDictionary(pair => $"orch.{pair[0]}", pair => pair[1]);
        var container = new ContainerSpec
        {
            Image = "app:1",
            Mounts = labels is null
                ? []
                : [new() { Type = "volume", Source = "data", Target = "/d", VolumeOptions = new() { Labels = labels } }],
            Orch = (with ?? apart) is null ? null : new() { Placement = new() { With = with?.Split(',')!, Apart = apart?.Split(',')! } },
        };
        return RandomOperator.Service(name, replicas) with { TaskTemplate = new() { ContainerSpec = container } };
    }

    /// <summary>In one entry, as a deploy does.</summary>
    internal void Deploy(params ServiceSpec[] specs)
    {
        var commands = specs.Select(Command (spec) => Lab.State.ServiceIndex.Named(spec.Name) is { } old
            ? new UpdateService(old.Id, old.Version.Index, spec) { At = Lab.Now }
            : new CreateService(new($"id-{Random.Next():x}"), spec) { At = Lab.Now });
        Assert.Null(Lab.Do(at => new Turn([.. commands]) { At = at }).Refusal);
    }

    /// <summary>The nodes of the service's tasks that serve, in ascending order.</summary>
    internal List<int> NodesOf(string service) =>
    [
        .. Tasks(service).Where(task => task.IsServing && !Lab.State.NodeIndex.Down.ContainsKey(task.NodeId))
            .Select(task => Number(task.NodeId)).Order(),
    ];

    internal string? WaitOf(string service) => Tasks(service).LastOrDefault(task => task.IsLive && !task.OccupiesNode)?.Status.Err;

    internal IEnumerable<ServiceTask> Tasks(string service) => Lab.State.Tasks.OfService(Lab.State.ServiceIndex.Named(service)!.Id);

    /// <param name="check">Runs after every step of the simulation.</param>
    internal void Pass(int seconds, Action? check = null)
    {
        var end = Lab.Now.AddSeconds(seconds);
        Lab.Until(_ =>
        {
            check?.Invoke();
            return Lab.Now >= end;
        }, TimeSpan.FromSeconds(seconds + 10), "the time has passed");
    }

    internal void PowerOff(int node) => nodes[node - 2].PowerOff();

    internal void SetZone(int node, string zone)
    {
        var known = Lab.State.Nodes[LivenessLab.Id(node)];
        var spec = known.Spec with { Labels = new Dictionary<string, string> { ["zone"] = zone } };
        Assert.Null(Lab.Do(at => new UpdateNode(known.Id, known.Version.Index, spec) { At = at }).Refusal);
    }

    internal WhatIfReport PredictLoss(int node)
    {
        var manager = LivenessLab.Id(1);
        return Lab.Run(() => WhatIfRun.PredictAsync(
            new(Lab.State, Lab.Now, IdSource.FromSystem), new() { Lost = [LivenessLab.Id(node)] },
            new(manager, manager, [new(new(1), manager, true, true)]), CancellationToken.None));
    }

    public void Dispose() => Directory.Delete(root, recursive: true);

    private async Task<Stream> ConnectAsync(NodeId from, NodeId to, CancellationToken stop)
    {
        var server = nodes[Number(to) - 2];
        await Task.Delay(TimeSpan.FromMilliseconds(server.HasDaemon ? 2 : 3000), Lab.Time, stop);
        var stream = server.HasDaemon ? new SimulatedStream(() => !server.HasDaemon, Lab.Time, Random) : throw new IOException("no route");
        _ = server.ServeAsync(from, stream.Accept());
        return stream;
    }
}
