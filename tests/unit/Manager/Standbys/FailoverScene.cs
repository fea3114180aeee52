using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Standbys;

/// <summary>The service <c>db</c> has the volumes <c>data</c> and <c>log</c> on node 1, with standby copies on node 2.</summary>
public abstract class FailoverScene : VolumeScene
{
    private protected OwnedVolume Log => Scene.State.Volumes["log"];

    private protected void Deploy(string data = "orch.copies=1", string log = "orch.copies=1", long memory = 0)
    {
        var settings = new SwarmSpec { Orchestration = new() { VolumeData = VolumeDataMode.Follow } };
        Do(new UpdateSwarm(Scene.State.Swarm!.Version.Index, settings) { At = Scene.Now });
        Scene.Create(Scene.Spec("db") with
        {
            TaskTemplate = new()
            {
                ContainerSpec = new() { Image = "db:1", Mounts = [Mount("data", data), Mount("log", log)] },
                Resources = new() { Reservations = new() { MemoryBytes = memory } },
            },
        });
        Run();
        Assert.Equal((First, Second), (Running.NodeId, Volume.Standbys.Single()));
        Copy(Volume, Log);
    }

    private protected void Copy(params OwnedVolume[] volumes)
    {
        foreach (var volume in volumes)
        {
            var copies = volume.Standbys.Select(node => new StandbyStatus { Node = node, Epoch = volume.Epoch, SnapshotTime = Scene.Now });
            Scene.Report(volume, volume.Status with { Standbys = [.. copies] });
        }
    }

    private protected void Set(NodeId id, NodeAvailability availability)
    {
        var node = Scene.State.Nodes[id];
        Do(new UpdateNode(id, node.Version.Index, node.Spec with { Availability = availability }) { At = Scene.Now });
    }

    /// <summary>Node 1 is back, and has kept its data.</summary>
    private protected void Return()
    {
        Do(new RegisterNode(First, Scene.State.Nodes[First].Description!, "") { At = Scene.Now });
        Do(new ReportVolumes([Kept(Volume), Kept(Log)]) { At = Scene.Now });

        static NodeVolumeReport Kept(OwnedVolume volume) => new(First, new()
        {
            Name = volume.Name, Id = volume.Id, Epoch = volume.Epoch,
            FormerCopies = [new() { Node = First, Epoch = 1, Kind = FormerCopyKind.Diverged, KeptAs = $"{volume.Name}.diverged-1" }],
        });
    }

    private static Mount Mount(string name, string labels) => new()
    {
        Type = "volume", Source = name, Target = $"/{name}",
        VolumeOptions = new() { Labels = labels.Split(',').Select(label => label.Split('=')).ToDictionary(p => p[0], p => p[1]) },
    };
}
