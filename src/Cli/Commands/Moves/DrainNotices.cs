using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Moves;

/// <summary>Says what a drain does to the volumes of its node, and which migrations it waits for.</summary>
/// <remarks>The command itself does not wait.</remarks>
internal static class DrainNotices
{
    internal static async Task WriteAsync(Invocation call, NodeId node, CancellationToken stop)
    {
        await call.WarnAsync(await DescribeMigrationsAsync(call, node, stop));
        if (await call.Client.OwnedVolumesAsync(stop) is not { Count: > 0 } volumes)
            return;
        var cluster = (await call.Client.GetAsync<Swarm>("/swarm", stop)).Spec.Orchestration.VolumeData;
        await call.WarnAsync(volumes.WithDataOrPath().Select(volume => Describe(volume, node, cluster)).OfType<string>());
    }

    private static async Task<IEnumerable<string>> DescribeMigrationsAsync(Invocation call, NodeId node, CancellationToken stop)
    {
        var running = (await call.ServicesAsync(Flags.Filters(null), stop))
            .Where(service => service is { Migration: not null, ServiceStatus.RunningTasks: > 0 }).ToList();
        var path = EngineClient.Query("/tasks", ("filters", EngineClient.Filters(Flags.Filters(null, ("node", node.Value)))));
        var tasks = running.Count == 0 ? [] : await call.Client.GetAsync<IReadOnlyList<ServiceTask>>(path, stop);
        var here = tasks.Where(task => task.Status.State == TaskState.Running).Select(task => task.ServiceName)
            .ToHashSet(StringComparer.Ordinal);
        return from migration in running
               let needed = (migration.Spec.Orch?.DependsOn ?? []).Select(need => need.Service).Where(here.Contains).ToList()
               where needed.Count > 0 || here.Contains(migration.Spec.Name)
               let reason = needed.Count == 0 ? "" : $", which needs {string.Join(", ", needed)}"
               select $"The drain is waiting for migration {migration.Spec.Name}{reason}.";
    }

    private static string? Describe(VolumeOverview overview, NodeId node, VolumeDataMode? cluster)
    {
        var volume = overview.Volume;

        // The leader may have begun the next epoch already.
        var wasLeft = !volume.IsActive && volume.FormerCopies.Any(copy => copy.Node == node && copy.Epoch == volume.Epoch - 1);
        if (volume.Primary != node && !wasLeft)
            return null;
        var host = overview.NameOf(node);
        if (volume.Share is not null)
            return $"The shared folder {volume.Name} moves. Keep {host} running until \"orch volume ls\" shows it elsewhere.";
        if (volume.Users.Count == 0)
            return $"{VolumeText.Subject(volume)} stays on {host}, because no service uses it.";
        if (volume.NodePath is not null)
            return $"WARNING: {volume.Title} cannot move, and keeps {VolumeText.Users(overview)} from leaving {host}. See: orch problems";
        if (volume.Standbys.Count > 0 && volume.Standbys.All(volume.UnfitStandbys.Contains) && volume.Move is null)
        {
            return $"WARNING: no standby of volume {volume.Name} can run {VolumeText.Users(overview)}, which stops unless another node can. "
                + "See: orch problems";
        }

        var ofReplicas = volume.KeepsReplicasOnOneNode
            ? $" Its replicas all stop for the move. To run them on several nodes, {ReplicaSharing.Advice}."
            : "";
        return volume.Policy.Follows(cluster)
            ? $"Volume {volume.Name} moves with {VolumeText.Users(overview)}. Keep {host} running until \"orch volume ls\" shows it "
              + $"elsewhere, or \"orch problems\" says why it stays.{ofReplicas}"
            : $"WARNING: volume {volume.Name} stays on {host}, and {VolumeText.Users(overview)} starts on an EMPTY volume elsewhere. "
                + "Data moves with its task after: orch swarm update --volumes follow";
    }
}
