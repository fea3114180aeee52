using System.CommandLine;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Standbys;

/// <summary><c>orch volume promote</c>: a failover by hand.</summary>
internal static class VolumePromoteCommand
{
    internal static Command Create(Shell shell)
    {
        var from = Flags.Text("--from", "The copy to promote: NODE, COPY or NODE:COPY (default: the newest standby copy)");
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the copy to take over", "-d");
        var name = Flags.One("VOLUME");
        return new Command("promote", "Fail over a volume to a standby, kept or orphaned copy. The current data is kept under another name")
            .WithAction(shell, [from, detach, name], async (call, stop) =>
        {
            var request = await LocateAsync(call, call.Get(name), Parse(call.Get(from)), stop);
            var begun = await call.Client.SendAsync<VolumePromoteRequest, VolumeOverview>(
                HttpMethod.Post, $"{VolumeQueries.PathOf(call.Get(name))}/promote", request, stop);
            var group = (await call.Client.GetAsync<IReadOnlyList<VolumeOverview>>("/orch/volumes", stop))
                .Where(other => other.Volume.Name != begun.Volume.Name && other.Volume.Users.Intersect(begun.Volume.Users).Any());
            foreach (var member in group.Prepend(begun))
                await shell.Out.WriteLineAsync(Describe(member));
            if (begun.Volume is { LeaseWaiver: not null, Loss: not null } unfenced)
                await call.WarnAsync([$"WARNING: its tasks do not freeze on {begun.NameOf(unfenced.Primary)}: switch that host off now"]);
            await UnusedSiblings.WarnAsync(call, begun.Volume, stop);
            return call.Get(detach) ? 0 : await FollowAsync(call, begun, stop);
        });
    }

    /// <summary>Looks at the nodes' disks, so that a misspelt name stops no task, and an orphaned copy needs no node.</summary>
    private static async Task<VolumePromoteRequest> LocateAsync(
        Invocation call, string volume, VolumePromoteRequest request, CancellationToken stop)
    {
        if (request is { Node: null, Copy: null })
            return request;
        var nodes = (await NodeVolumeList.AskAsync(call.Client, volume, stop)).Where(node => request.Node is not { } named
            || node.Hostname == named || node.NodeId.Value.StartsWith(named, StringComparison.Ordinal)).ToList();
        var record = await call.Client.FindOwnedVolumeAsync(volume, stop);
        var disks = new NodeVolumeList(nodes, record is null ? [] : [record]);
        await call.WarnAsync(disks.Warnings);
        var found = disks.Rows
            .Where(row => nodes.Exists(node => node.NodeId == row.NodeId) && row.Volume.Name == (request.Copy ?? row.Volume.Name)).ToList();
        var isOfStandby = request.Copy is null && found.Exists(row => record?.Volume.Standbys.Contains(row.NodeId) == true);
        var lacksStandbyCopy = isOfStandby && !found.Exists(IsInternal);
        return found switch
        {
            [] when nodes.Count > 0 => throw new CommandException(
                $"volume {volume} has no such copy on {request.Node ?? "any node that responds"}: \"orch volume ls --all\" lists them"),

            // The record may expect a standby copy on a node that has only kept ones.
            [{ Role: "orphaned" or "diverged" or "move-source" } only] when !IsInternal(only) || IsCopyOf(record, only) =>
                new() { Node = only.NodeId.Value, Copy = only.Volume.Name },
            [_, _, ..] when lacksStandbyCopy => throw new CommandException(
                $"node {request.Node} has no standby copy of volume {volume}. Name one of its copies with --from: "
                + string.Join(", ", found.Select(row => $"{request.Node}:{row.Volume.Name}"))),
            _ => request,
        };
    }

    private static bool IsInternal(VolumeRow row) => VolumeCopyNames.ParseInternal(row.Volume.Name) is not null;

    private static bool IsCopyOf(VolumeOverview? record, VolumeRow row) =>
        record is not null && row.Volume.Name == VolumeCopyNames.Internal(record.Volume.Name, VolumeCopyNames.Received);

    private static VolumePromoteRequest Parse(string? from) => from?.Split(':') switch
    {
        null => new(),
        [{ Length: > 0 } node, { Length: > 0 } copy] => new() { Node = node, Copy = copy },
        [var copy] when IsCopy(copy) => new() { Copy = copy },
        [{ Length: > 0 } node] => new() { Node = node },
        _ => throw new CommandException($"--from: expected NODE, COPY or NODE:COPY, not '{from}'"),
    };

    private static bool IsCopy(string name) => VolumeCopyNames.ParseInternal(name) is not null
        || name.Contains(".diverged-", StringComparison.Ordinal) || name.Contains(".moved-", StringComparison.Ordinal);

    private static string Describe(VolumeOverview overview)
    {
        var volume = overview.Volume;
        var node = overview.NameOf(volume.Reset?.Node ?? volume.Primary);
        return (volume.Reset?.Origin ?? volume.Origin) is { IsRequested: true } origin
            ? $"Volume {volume.Name} is failing over to {origin.Copy ?? "its standby copy"} on {node}."
            : $"Volume {volume.Name}, which the same tasks use, has no copy from that point in time, and keeps its data from {node}.";
    }

    private static async Task<int> FollowAsync(Invocation call, VolumeOverview begun, CancellationToken stop)
    {
        if (await VolumeFollower.UntilEpochAsync(call, begun, "promotion", "promoted", stop) is not { } ended)
            return VolumeFollower.Interrupted;
        await call.WarnAsync(VolumeText.Warnings([ended]));
        return 0;
    }
}
