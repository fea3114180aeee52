using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>Gives services of every mode a shared folder, takes its key away again, and moves and resets the volume.</summary>
/// <remarks>Admission is not asked here, so a mount without the key can meet one with it, as after the rollback of one service.</remarks>
internal sealed class SharedFolderEvents(SeededRandom random)
{
    private const string Name = "uploads";

    internal Command Adapt(Command command) => command switch
    {
        CreateService create when random.Chance(70) => create with { Spec = WithMount(create.Spec) },
        UpdateService update when random.Chance(30) => update with { Spec = WithMount(update.Spec) },
        _ => command,
    };

    internal Command Next(ClusterState state, DateTimeOffset at) => random.Below(25) switch
    {
        0 or 1 => new MoveVolume(Name, new($"node-{random.Below(4)}"), 0) { At = at },
        2 => new AbandonVolume(Name) { At = at },
        _ => new ReportVolumes([.. state.Volumes.Values.Where(v => v.PrimaryIfUp(state) is not null).Select(v => Report(v, at))])
        {
            At = at,
        },
    };

    private static NodeVolumeReport Report(OwnedVolume volume, DateTimeOffset at) => new(volume.Primary, new()
    {
        Name = volume.Name, Id = volume.Id, Epoch = volume.Epoch,
        Status = new()
        {
            ActiveEpoch = volume.Epoch, IsServerStopped = volume is { Share: not null, Reset: not null },
            Move = volume.Move is { } move ? new() { Number = move.Number, IsCaughtUp = true, IsComplete = move.IsFinal } : null,
            Standbys = [.. volume.Standbys.Select(node => new StandbyStatus { Node = node, Epoch = volume.Epoch, SnapshotTime = at })],
        },
    });

    private ServiceSpec WithMount(ServiceSpec spec)
    {
        var labels = new Dictionary<string, string> { [VolumeLabels.Data] = random.Chance(80) ? SharedFolderMounts.Mode : "follow" };
        if (random.Chance(40))
            labels[VolumeLabels.Copies] = "1";
        Mount mount = new() { Type = "volume", Source = Name, Target = "/uploads", VolumeOptions = new() { Labels = labels } };
        var container = spec.TaskTemplate.ContainerSpec!;
        container = container with { Mounts = [.. container.Mounts.Where(other => other.Source != Name), mount] };
        return spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } };
    }
}
