using System.CommandLine;
using System.Text;

namespace Orchestrator.Cli.Commands.Systems;

/// <summary>
/// <c>orch system prune</c>: removes this host's unused containers, networks, images, build cache and, on request, volumes.
/// </summary>
internal static class SystemPrune
{
    internal static Command Create(Shell shell)
    {
        var all = Flags.Switch("--all", "Remove all unused images not just dangling ones", "-a");
        var volumes = Flags.Switch("--volumes", "Prune anonymous volumes");
        var cluster = Flags.Switch(
            "--cluster", "Prune every node of the cluster. Images that services use or need for a rollback are kept");
        var (filter, force) = (Flags.List("--filter", "Provide filter values (e.g. \"label=<key>=<value>\")", "filter"),
            Flags.Switch("--force", "Do not prompt for confirmation", "-f"));
        return new Command("prune", "Remove unused data").WithAction(shell, [all, volumes, cluster, filter, force], async (call, stop) =>
        {
            var filters = Flags.Filters(call.Get(filter));
            if (call.Get(volumes) && filters.ContainsKey("until"))
                throw new CommandException("ERROR: The \"until\" filter is not supported with \"--volumes\"");
            var scope = new PruneScope(call.Get(all), call.Get(volumes), call.Get(cluster));
            if (!call.Get(force) && !await Confirmation.ConfirmAsync(call, Warning(scope, filters), stop))
                return 0;
            if (scope.Cluster)
                return await ClusterPrune.RunAsync(call, scope, filters, stop);
            var images = new Dictionary<string, IReadOnlyList<string>>(filters, StringComparer.Ordinal)
            {
                ["dangling"] = [call.Get(all) ? "false" : "true"],
            };
            var bytes = 0L;
            async Task Finish(Task<PruneSummary> pruning)
            {
                var pruned = await pruning;
                await pruned.WriteAsync(call);
                bytes += pruned.Bytes;
            }

            await Finish(Pruning.ContainersAsync(call, filters, stop));
            await Finish(Pruning.NetworksAsync(call, filters, stop));
            if (call.Get(volumes))
                await Finish(Pruning.VolumesAsync(call, filters, stop));
            await Finish(Pruning.ImagesAsync(call, images, stop));
            // Build cache entries have no labels, so a filter by label matches none of them.
            if (!filters.ContainsKey("label") && !filters.ContainsKey("label!"))
                await Finish(Pruning.BuildCacheAsync(call, filters, stop));
            await Pruning.PrintSpaceAsync(call, bytes);
            return 0;
        });
    }

    private static string Warning(PruneScope scope, Dictionary<string, IReadOnlyList<string>> filters)
    {
        var (all, volumes, cluster) = scope;
        var text = new StringBuilder(
            $"WARNING! This will remove{(cluster ? " on every node of the cluster" : "")}:\n"
            + "  - all stopped containers\n  - all networks not used by at least one container\n");
        if (volumes)
            text.Append("  - all anonymous volumes not used by at least one container\n");
        text.Append(all ? "  - all images without at least one container associated to them\n" : "  - all dangling images\n");
        text.Append(all ? "  - all build cache\n" : "  - unused build cache\n");
        if (filters.Count > 0)
        {
            text.Append("\n  Items to be pruned will be filtered with:\n");
            foreach (var (key, values) in filters)
                text.Append("  - ").Append(string.Join(", ", values.Select(v => $"{key}={v}"))).Append('\n');
        }

        return text.ToString();
    }

    /// <param name="All">All unused images and the whole build cache, not only what nothing names.</param>
    /// <param name="Volumes">Anonymous volumes, too.</param>
    /// <param name="Cluster">On every node.</param>
    internal readonly record struct PruneScope(bool All, bool Volumes, bool Cluster);
}
