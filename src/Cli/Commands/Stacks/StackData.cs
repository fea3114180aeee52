using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The things that outlast a stack: its volumes with their copies on all nodes, and its stored variables.</summary>
internal sealed class StackData(Invocation call, string stack)
{
    /// <summary>Each request to a node costs a round trip and a handshake.</summary>
    private const int MaxConcurrentDeletes = 16;

    /// <summary>Nodes remove a task's container, and retire the copies of a volume, a moment after the cluster has told them.</summary>
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(60);

    private HashSet<string> names = [], unlisted = [];
    private List<VolumeOnNode> stored = [];
    private List<string> clusterVolumes = [], variables = [], warnings = [];

    internal bool IsEmpty => names.Count + clusterVolumes.Count + variables.Count == 0;

    /// <summary>Unlisted volumes are deleted too, but hold nothing to ask about.</summary>
    internal bool HasContent => names.Except(unlisted).Concat(clusterVolumes).Concat(variables).Any();

    /// <exception cref="CommandException">The user is no admin, or a node does not list its volumes.</exception>
    internal static async Task<StackData> ReadAsync(Invocation call, string stack, CancellationToken stop)
    {
        var data = new StackData(call, stack);
        var (nodes, owned) = (await data.ListNodesAsync(stop), await call.Client.OwnedVolumesAsync(stop));
        data.names = StackDataPlan.ListNames(stack, nodes, owned);
        data.unlisted = StackDataPlan.ListUnlisted(nodes, owned);
        var listed = (await call.Client.GetAsync<VolumeListReply>("/volumes", stop)).Volumes;
        HashSet<string> ofCluster =
            [.. listed.Where(v => v.ClusterVolume is not null && StackDataPlan.IsOf(stack, v.Labels)).Select(v => v.Name)];
        var shared = StackDataPlan.FindShared(stack, [.. data.names, .. ofCluster], await call.ServicesAsync(Flags.Filters(null), stop));
        data.names.ExceptWith(shared.Keys.Concat(ofCluster));
        data.clusterVolumes = [.. ofCluster.Except(shared.Keys).Order(StringComparer.Ordinal)];
        data.stored = StackDataPlan.ListStored(stack, data.names, nodes);
        data.variables = [.. EnvironmentList.ByName((await call.Client.GetAsync<StackEnv>(StackEnvCommands.PathOf(stack), stop)).Env).Keys];
        data.warnings =
        [
            .. shared.Select(pair => $"Volume {pair.Key} is kept, because service {pair.Value} mounts it."),
            .. from overview in owned
               where data.names.Contains(overview.Volume.Name) && overview.Volume.Policy.Backup is not null
               select $"The backups of {overview.Volume.Name} remain in their repository, but cannot be restored without its password.",
        ];
        return data;
    }

    internal IEnumerable<string> Describe() =>
    [
        $"WARNING! This removes stack {stack}, and permanently deletes:",
        .. stored.Where(volume => !unlisted.Contains(volume.Original)).Select(volume => $"  volume {volume.Name} on {volume.Hostname}"),
        .. names.Except(stored.Select(volume => volume.Original)).Except(unlisted).Concat(clusterVolumes)
            .Select(name => $"  volume {name}"),
        .. variables.Count == 0 ? [] : new[] { $"  the stored variables {string.Join(", ", variables)}" },
        .. warnings,
    ];

    /// <summary>The variables go last: they may be needed to use the data that a failure leaves.</summary>
    /// <exception cref="CommandException">A volume stays in use.</exception>
    internal async Task DeleteAsync(CancellationToken stop)
    {
        await StackRemoveCommand.WaitUntilGoneAsync(call, stack, stop);
        var (began, polls) = (call.Shell.Time.GetTimestamp(), StackRemoveCommand.Polls);

        // A node renames a copy right after the deletion of its volume, and a list at that moment could miss both names.
        var hasCopies = stored.Exists(volume => volume.Name != volume.Original);
        for (var poll = 0; await TryDeleteAsync(stop) is { } blocker; poll++)
        {
            if (call.Shell.Time.GetElapsedTime(began) >= SettleTimeout)
                throw new CommandException($"{blocker}. Then run this again: orch stack rm --volumes {ShellQuoting.Quote(stack)}");
            await Task.Delay(hasCopies ? polls.Max : polls.Delay(poll, jitter: 0), call.Shell.Time, stop);
        }

        if (variables.Count > 0)
            await call.Client.SendAsync(HttpMethod.Post, StackEnvCommands.PathOf(stack), new StackEnvChange { Remove = variables }, stop);
        foreach (var name in variables)
            await call.Shell.Out.WriteLineAsync($"Removing variable {name}");
        await call.WarnAsync(warnings);
    }

    /// <summary>A copy may get another name when its volume is deleted, so only a list without any counts.</summary>
    /// <returns>Null if nothing is left.</returns>
    private async Task<string?> TryDeleteAsync(CancellationToken stop)
    {
        var left = StackDataPlan.ListStored(stack, names, await ListNodesAsync(stop));
        string? blocker = null;
        var originalsThenCopies = left.GroupBy(volume => volume.Name == volume.Original);
        foreach (var together in originalsThenCopies.SelectMany(kind => kind.Chunk(MaxConcurrentDeletes)))
            blocker = await TryDeleteAsync([.. together.Select(Deletion.From)], stop) ?? blocker;

        // A record whose data is on no node ends by its name. Until then its standby copies are in use.
        var recorded = (await call.Client.OwnedVolumesAsync(stop)).Select(overview => overview.Volume.Name).Where(names.Contains).ToList();
        foreach (var name in clusterVolumes.Concat(recorded.Except(left.Select(volume => volume.Name))).ToList())
        {
            var refusal = await TryDeleteAsync([new($"/volumes/{EngineClient.Name(name)}", name, name)], stop);
            clusterVolumes.RemoveAll(other => other == name && refusal is null);
            blocker = refusal ?? blocker;
        }

        return blocker ?? (left.Count + recorded.Count > 0 ? "the nodes still list volumes of the stack: wait for them" : null);
    }

    /// <summary>Sends the requests at once. Every volume that is deleted is printed, also if another request fails.</summary>
    /// <returns>The message of the last request that found its volume in use. Null if no volume was in use.</returns>
    private async Task<string?> TryDeleteAsync(List<Deletion> deletions, CancellationToken stop)
    {
        var requests = deletions.ConvertAll(deletion => SendAsync(deletion.Path, stop));
        await ((Task)Task.WhenAll(requests)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var (deletion, request) in deletions.Zip(requests))
        {
            var isDeleted = request.IsCompletedSuccessfully && await request is null;
            if (isDeleted && !unlisted.Contains(deletion.Volume))
                await call.Shell.Out.WriteLineAsync($"Removing volume {deletion.Subject}");
        }

        await call.Shell.Out.FlushAsync(stop);
        return (await Task.WhenAll(requests)).LastOrDefault(refusal => refusal?.Status == 409)?.Message;
    }

    /// <returns>The refusal for a volume that is gone or in use.</returns>
    private async Task<EngineException?> SendAsync(string path, CancellationToken stop)
    {
        try
        {
            using var response = await call.Client.OpenAsync(HttpMethod.Delete, path, body: null, stop);
            return null;
        }
        catch (EngineException refusal) when (refusal.Status is 404 or 409)
        {
            return refusal;
        }
    }

    private async Task<IReadOnlyList<NodeStorage>> ListNodesAsync(CancellationToken stop)
    {
        var nodes = await NodeVolumeList.AskAsync(call.Client, "", stop);
        if (nodes.Count == 0)
            throw new CommandException($"stack {stack} is not a preview, so --volumes needs an admin and a connection to a manager");
        return nodes.FirstOrDefault(node => node.Usage is null) is { } silent
            ? throw new CommandException($"node {silent.Hostname} may have data of the stack, but cannot list it: {silent.Problem}. "
                + $"Bring it back online, or run \"orch node rm --force {ShellQuoting.Quote(silent.Hostname)}\" if it is permanently gone")
            : nodes;
    }

    /// <param name="Volume">The name of the original, also for a copy.</param>
    private sealed record Deletion(string Path, string Volume, string Subject)
    {
        internal static Deletion From(VolumeOnNode volume) => new(
            $"/orch/nodes/{EngineClient.Name(volume.Node.Value)}/volumes/{EngineClient.Name(volume.Name)}", volume.Original,
            $"{volume.Name} on {volume.Hostname}");
    }
}
