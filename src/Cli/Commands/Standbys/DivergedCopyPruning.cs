using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Standbys;

/// <summary><c>orch volume prune --diverged</c>: removes the diverged copies of one stack on all nodes.</summary>
internal static class DivergedCopyPruning
{
    /// <param name="owner">A stack, or a volume that is in no stack.</param>
    internal static async Task<int> RunAsync(Invocation call, string owner, bool isForced, CancellationToken stop)
    {
        var volumes = (await call.Client.OwnedVolumesOrFailAsync(stop))
            .Where(overview => (overview.Volume.StackName() ?? overview.Volume.Name) == owner).ToList();
        if (volumes.Count == 0)
            throw new CommandException($"no stack with volumes, and no volume outside a stack, has the name '{owner}'");
        var copies = await Task.WhenAll(
            volumes.SelectMany(overview => overview.Volume.DivergedCopies().Select(copy => MeasureAsync(call, overview, copy, stop))));
        if (copies.Length > 0 && !isForced && !await Confirmation.ConfirmAsync(call, Describe(copies), stop))
            return 0;

        // The question may have been open for a long time.
        var records = await call.Client.OwnedVolumesOrFailAsync(stop);
        var disks = await NodeVolumeList.AskAsync(call.Client, "", stop);
        var removed = new List<ListedCopy>();
        foreach (var copy in copies)
        {
            var record = records.Select(overview => overview.Volume).FirstOrDefault(volume => volume.Name == copy.Volume);
            var error = record is not null && HasDataInPlace(record, disks)
                ? await RemoveAsync(call, copy, stop)
                : $"it may be the last copy, because no node has confirmed the present data of volume {copy.Volume}. "
                    + $"To remove it anyway: orch volume rm --node {ShellQuoting.Quote(copy.Host)} {ShellQuoting.Quote(copy.Name)}";
            if (error is null)
                removed.Add(copy);
            else
                await call.WarnAsync([$"{copy.Title} stays: {error}"]);
        }

        var summary = new PruneSummary("Deleted Volumes:", removed.ConvertAll(copy => copy.Title), removed.Sum(copy => copy.Bytes ?? 0));
        await summary.WriteAsync(call);
        await Pruning.PrintSpaceAsync(call, summary.Bytes);
        return removed.Count == copies.Length ? 0 : 1;
    }

    /// <summary>The managers show a dead node as ready for a while, so the primary itself has to list the volume.</summary>
    private static bool HasDataInPlace(OwnedVolume volume, IReadOnlyList<NodeStorage> disks)
    {
        var isSettled = volume is { IsActive: true, Reset: null, LeaseRevokedAt: null };
        return isSettled && Find(disks, volume.Primary, volume.Name) is not null;
    }

    private static Volume? Find(IReadOnlyList<NodeStorage> disks, NodeId node, string name) =>
        disks.FirstOrDefault(disk => disk.NodeId == node)?.Usage?.Volumes.FirstOrDefault(volume => volume.Name == name);

    private static async Task<ListedCopy> MeasureAsync(Invocation call, VolumeOverview overview, FormerCopy copy, CancellationToken stop)
    {
        var name = copy.KeptAs!;
        var disks = await call.Client.GetAsync<IReadOnlyList<NodeStorage>>(NodeVolumeList.PathOf(name), stop);
        return new(overview.Volume.Name, name, copy.Node, overview.NameOf(copy.Node), Find(disks, copy.Node, name)?.UsageData?.Size);
    }

    private static string Describe(IEnumerable<ListedCopy> copies)
    {
        var lines = copies.Select(copy => copy.Bytes is { } bytes ? $"  {copy.Title} ({Humanized.Size(bytes)})" : $"  {copy.Title}");
        const string Warning = "WARNING! This will remove these diverged copies, which may have writes that no other copy has:";
        return string.Join('\n', lines.Prepend(Warning).Select(ControlCharacters.Escape));
    }

    /// <summary>Returns the reason why the copy stays; null: it is gone.</summary>
    private static async Task<string?> RemoveAsync(Invocation call, ListedCopy copy, CancellationToken stop)
    {
        try
        {
            // With force, a copy that is gone is no error: a node deletes an equal copy itself, after the others of its group.
            var path = $"/orch/nodes/{EngineClient.Name(copy.Node.Value)}/volumes/{EngineClient.Name(copy.Name)}?force=1";
            await call.Client.SendAsync(HttpMethod.Delete, path, stop);
            return null;
        }
        catch (EngineException refusal)
        {
            return refusal.Message;
        }
    }

    /// <param name="Bytes">Null: its node has not responded.</param>
    private sealed record ListedCopy(string Volume, string Name, NodeId Node, string Host, long? Bytes)
    {
        internal string Title => $"{Name} on {Host}";
    }
}
