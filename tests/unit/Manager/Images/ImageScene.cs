using Orchestrator.Manager.Images;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.WhatIf;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager.Rebalancing;

namespace Orchestrator.Tests.Unit.Manager.Images;

/// <summary>Four nodes, of which node-1 is the manager. They respond at once to the calls of the leader's work on images.</summary>
public abstract class ImageScene
{
    private protected static readonly string One = "app:1@sha256:" + new string('1', 64), Two = "app:2@sha256:" + new string('2', 64);

    private protected PlacementScene Cluster { get; set; } = new(4);

    private protected ImageWork Work { get; set; } = new();

    private protected ClusterState State => Cluster.State;

    private protected Dictionary<(NodeId Node, string Image), HeldImage> Disks { get; } = [];

    private protected List<(NodeId Node, ImageFetchRequest Request)> Fetches { get; } = [];

    private protected int Checks { get; private set; }

    /// <summary>Returns the reason why a download fails, or null.</summary>
    private protected Func<NodeId, ImageFetchRequest, string?> Fault { get; set; } = (_, _) => null;

    private protected static int Number(NodeId node) => node.Value[^1] - '0';

    private protected void Build(string image, int node = 1) =>
        Disks[(PlacementScene.Id(node), image)] = new(image, "sha256:id") { IsLocal = true };

    private protected void Deploy(ServiceSpec spec, string image)
    {
        Cluster.Run(Scene.WithImage(spec, image));
        Settle();
    }

    private protected void Update(string image, RegistryAuth? login = null)
    {
        var app = Cluster.Named("app");
        var update = new UpdateService(app.Id, app.Version.Index, Scene.WithImage(app.Spec, image)) { At = Cluster.Scene.Now };
        Assert.Null(Cluster.Do(update with { Registry = login }));
        Settle();
    }

    private protected async Task<IEnumerable<string>> PredictAsync(NodeId lost, WhatIfVerdict verdict)
    {
        var (voter, stop) = (PlacementScene.Id(4), TestContext.Current.CancellationToken);
        var managers = new ManagersView(voter, voter, [new(new(4), voter, Votes: true, Reachable: true)]);
        var report = await WhatIfRun.PredictAsync(
            new(State, Cluster.Scene.Now, Cluster.Scene.Ids), new() { Lost = [lost] }, managers, stop);
        return report.Findings.Where(finding => finding.Verdict == verdict).Select(finding => finding.Message);
    }

    private protected void Pass(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            Cluster.Scene.Advance(1);
            Settle();
        }
    }

    private protected void Settle()
    {
        for (var turns = 0; Turn(Cluster.Scene.Now); turns++)
            Assert.True(turns < 100, "the work on images never rests");
    }

    private bool Turn(DateTimeOffset now)
    {
        foreach (var task in State.Tasks.Scan().Where(task => task.Status.State == TaskState.Running))
            Disks.TryAdd((task.NodeId, task.Spec.ContainerSpec!.Image), new(task.Spec.ContainerSpec.Image, "sha256:id"));
        Work.Follow(State, now);
        if (Write(now))
            return true;
        var (checks, fetches) = (Work.StartChecks(), Work.StartFetches(now));
        Checks += checks.Count;
        Fetches.AddRange(fetches);
        foreach (var (node, request) in checks)
            Work.EndCheck(node, request, new([.. request.Images.Select(i => Disks.GetValueOrDefault((node, i))).OfType<HeldImage>()]));
        foreach (var (node, request) in fetches)
        {
            var failure = Fault(node, request);
            var held = failure is null ? Disks[(node, request.Image)] = new(request.Image, "sha256:id") : null;
            Work.EndFetch(new(request.Image, node) { Held = held, Failure = failure }, now);
        }

        return Write(now) || checks.Count + fetches.Count > 0;
    }

    private bool Write(DateTimeOffset now)
    {
        if (Work.TakeCommand(now) is not { } command)
            return false;
        Assert.Null(Cluster.Do(command));
        return true;
    }
}
