using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Rebalancing;

namespace Orchestrator.Tests.Unit.Manager.SharedFolders;

/// <summary>Three nodes with GlusterFS. The service <c>web</c> mounts the volume <c>uploads</c>, which begins on node 1.</summary>
public abstract class SharedFolderScene
{
    private protected const string Shared = "data=shared", Copied = "data=shared copies=1";

    private protected PlacementScene Cluster { get; } = new(3);
    private protected DateTimeOffset Now => Cluster.Scene.Now;
    private protected OwnedVolume Folder => Cluster.State.Volumes["uploads"];
    private protected List<ServiceTask> Serving => [.. Cluster.Scene.Tasks.Where(task => task.IsServing)];

    /// <summary>The numbers of the nodes that may mount the folder.</summary>
    private protected string Clients => string.Join(' ', Folder.Share!.Clients.Select(node => node.Value["node-".Length..]));

    private protected string Problems => string.Join(' ', VolumeProblems.List(Cluster.State, Folder, Now).Select(problem => problem.Code));

    private protected static NodeId Id(int node) => PlacementScene.Id(node);

    /// <param name="settings">The volume's labels without <c>orch.</c>, as <c>KEY=VALUE</c> between spaces.</param>
    private protected static ServiceSpec Web(ulong replicas, string settings = Shared, string name = "web", string volume = "uploads")
    {
        var labels = settings.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(text => text.Split('='));
        return PlacementScene.Mounting(Scene.Spec(name, replicas), volume, "volume", [.. labels.Select(one => ($"orch.{one[0]}", one[1]))]);
    }

    private protected static ServiceSpec Constrained(ServiceSpec spec, string constraint) =>
        PlacementScene.Placed(spec, new() { Constraints = [constraint] });

    private protected void Do(Command command, int seconds = 20)
    {
        Assert.Null(Preflight.Check(Cluster.State, command) ?? Cluster.Do(command));
        Cluster.Pass(seconds);
    }

    private protected void Update(ServiceSpec spec) => Do(UpdateTo(spec), seconds: 60);

    private protected UpdateService UpdateTo(ServiceSpec spec) =>
        new(Cluster.Named(spec.Name).Id, Cluster.Named(spec.Name).Version.Index, spec) { At = Now };

    private protected void Drain(int node)
    {
        Cluster.SetNode(node, spec => spec with { Availability = NodeAvailability.Drain });
        Cluster.Pass(30);
    }

    private protected void Describe(int node, Func<NodeDescription, NodeDescription> change) =>
        Do(new RegisterNode(Id(node), change(Scene.NodeOf(node).Description!), "") { At = Now }, seconds: 0);

    private protected void Uninstall(params int[] nodes) =>
        Array.ForEach(nodes, node => Describe(node, description => description with { HasGlusterFs = null }));

    private protected List<TaskId> ServingBeside(int node) => [.. Serving.Where(task => task.NodeId != Id(node)).Select(task => task.Id)];

    private protected void AssertStillServing(List<TaskId> tasks) => Assert.Empty(tasks.Except(Serving.Select(task => task.Id)));
}
