using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Sends each standby an instant at the shortest interval of the group. A slow standby does not hold up the others.</summary>
internal sealed class StandbySender(ActiveVolume volume)
{
    private readonly VolumeServices services = volume.Context.Services;

    /// <summary>Also without receivers: the instant of a dropped standby must not be reported when that node is chosen again.</summary>
    internal static string KeyOf(VolumeRole role) =>
        $"{role.Record.Policy.Every} {string.Join(' ', Receivers(role))} / {string.Join(' ', role.Record.Standbys)}";

    internal Task RunAsync(CancellationToken stop)
    {
        var role = volume.Role;
        volume.Report(status => status with { Standbys = [.. status.Standbys.Where(s => role.Record.Standbys.Contains(s.Node))] });
        return Task.WhenAll(Receivers(role).Select(node => SendAsync(node, role.Record.Policy.Every, stop)));
    }

    /// <summary>A move sends the instants to its target itself, and its final copy must not wait for others.</summary>
    private static List<NodeId> Receivers(VolumeRole role) =>
        role.Record.Move is { IsFinal: true } ? [] : [.. role.Record.Standbys.Where(node => node != role.Record.Move?.Target)];

    private async Task SendAsync(NodeId node, TimeSpan every, CancellationToken stop)
    {
        var (failures, error) = (0, (string?)null);
        while (true)
        {
            var began = services.Time.GetTimestamp();
            var group = services.Groups.CopiedWith(volume.Context.Name, node, CopyKind.Snapshot);
            TimeSpan pause;
            try
            {
                var result = await volume.CopyAsync(node, CopyKind.Snapshot, bytesPerSecond: 0, progress: null, stop);
                (failures, error) = (0, null);

                // However short the interval, the containers run for at least as long as they are frozen.
                pause = every - services.Time.GetElapsedTime(began);
                pause = pause > result.Frozen ? pause : result.Frozen;
            }
            catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
            {
                if (error != e.Message)
                    services.Log.VolumeJobFailed(volume.Context.Name, $"the copy to node {node}", error = e.Message);
                volume.ReportStandby(node, standby => standby with { Error = e.Message });

                // A standby that was reached may have cost a freeze, and may fail in the same way again, as on a full disk.
                pause = ActiveVolume.CopyRetry.Delay(++failures, 0);
                pause = e is ReplicationException && failures > 3 && every > pause ? every : pause;
            }

            // Volumes that have just become one group have different instants.
            await volume.Context.Changed.RunWhileAsync(
                () => group.SequenceEqual(services.Groups.CopiedWith(volume.Context.Name, node, CopyKind.Snapshot), StringComparer.Ordinal),
                ends => services.Groups.PauseAsync(volume.Context.Name, node, CopyKind.Snapshot, pause, ends), stop);
        }
    }
}
