using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Systems;

/// <summary>One line of <c>system df</c>.</summary>
/// <param name="Node">The node with <c>--cluster</c>; else empty.</param>
internal sealed record UsageRow(string Type, int Total, int Active, string Size, string Reclaimable, string Node = "");

/// <summary><c>orch system df</c></summary>
internal static class DiskUsage
{
    private const string OfContainers = "Containers", OfBuildCache = "Build Cache";

    internal static Command Create(Shell shell)
    {
        var verbose = Flags.Switch("--verbose", "Show detailed information on space usage", "-v");
        var cluster = Flags.Switch("--cluster", "Show the disk usage of every node of the cluster");
        var format = Flags.Format();
        return new Command("df", "Show disk usage").WithAction(shell, [format, verbose, cluster], async (call, stop) =>
        {
            if (call.Get(verbose) && call.Get(format) is { Length: > 0 } asked and not "table")
                throw new CommandException(
                    $"--verbose prints several tables, so it cannot be used with --format '{asked}': leave out one of the two");
            if (call.Get(verbose) && call.Get(cluster))
                throw new CommandException(
                    "--verbose shows the objects of one node, so it cannot be used with --cluster: leave out one of the two");
            if (call.Get(cluster))
                return await ShowClusterAsync(call, call.Get(format), stop);
            var usage = await call.Client.GetAsync<DiskUsageReply>(call.Get(verbose) ? "/system/df" : "/system/df?totals=1", stop);
            await (call.Get(verbose)
                ? call.Shell.Out.WriteAsync(Verbose(usage, call.Now, call.TableScreen(call.Get(format))))
                : call.WriteAsync(Listing, Rows(usage), call.Get(format)));
            return 0;
        });
    }

    /// <summary>Nodes that do not respond are named on stderr, so that scripts read only what is known.</summary>
    private static async Task<int> ShowClusterAsync(Invocation call, string? format, CancellationToken stop)
    {
        var nodes = (await call.Client.GetAsync<IReadOnlyList<NodeStorage>>("/orch/storage?totals=1", stop))
            .OrderBy(n => n.Hostname, StringComparer.Ordinal).ToList();

        var rows = from node in nodes
                   from row in node.Usage is { } usage ? Rows(usage) : []
                   select row with { Node = node.Hostname };
        await call.WriteAsync(ClusterListing, rows, format);
        foreach (var silent in nodes.Where(n => n.Usage is null))
            await call.Shell.Error.WriteLineAsync($"{silent.Hostname}: not known: {silent.Problem}");
        return 0;
    }

    internal static IReadOnlyList<UsageRow> Rows(DiskUsageReply usage) => usage.Totals is { } totals
        ? [.. totals.Select(total => new UsageRow(
            total.Type, total.Count, total.Active, Humanized.Size4(total.Size),
            Share(total.Reclaimable, total.Type == OfBuildCache ? 0 : total.Size)))]
        : Sum(usage);

    /// <summary>For a daemon that sends no totals. It counts as docker's client does (cli/command/formatter/disk_usage.go).</summary>
    private static IReadOnlyList<UsageRow> Sum(DiskUsageReply usage)
    {
        var imagesUsed = usage.Images.Where(i => i.Containers != 0 && i.SharedSize >= 0).Sum(i => i.Size - i.SharedSize);
        static bool Active(ContainerSummary c) =>
            c.State is ContainerRunState.Running or ContainerRunState.Paused or ContainerRunState.Restarting;
        var containers = usage.Containers.Sum(c => c.SizeRw ?? 0);
        var volumes = usage.Volumes.Sum(v => Math.Max(v.UsageData?.Size ?? 0, 0));
        var cache = usage.BuildCache.Where(c => !c.Shared).Sum(c => c.Size);
        return
        [
            new("Images", usage.Images.Count, usage.Images.Count(i => i.Containers > 0), Humanized.Size4(usage.LayersSize),
                Share(usage.LayersSize - imagesUsed, usage.LayersSize)),
            new(OfContainers, usage.Containers.Count, usage.Containers.Count(Active), Humanized.Size4(containers),
                Share(usage.Containers.Where(c => !Active(c)).Sum(c => c.SizeRw ?? 0), containers)),
            new("Local Volumes", usage.Volumes.Count, usage.Volumes.Count(v => v.UsageData?.RefCount > 0), Humanized.Size4(volumes),
                Share(usage.Volumes.Where(v => v.UsageData is { RefCount: 0, Size: > 0 }).Sum(v => v.UsageData!.Size), volumes)),
            new(OfBuildCache, usage.BuildCache.Count, usage.BuildCache.Count(c => c.InUse), Humanized.Size4(cache),
                Humanized.Size4(usage.BuildCache.Where(c => !c.InUse).Sum(c => c.Size))),
            .. usage.StackFiles is { } files
                ? [new("Stack Files", files.Count, files.Count, Humanized.Size4(files.Size), Share(0, 0))]
                : (UsageRow[])[],
            .. usage.TaskLogs is { } logs ? [new("Task Logs", logs.Count, 0, Humanized.Size4(logs.Size), Share(0, 0))] : (UsageRow[])[],
        ];
    }

    private static string Share(long part, long total) =>
        total > 0 ? $"{Humanized.Size4(part)} ({part * 100 / total}%)" : Humanized.Size4(part);

    private static IReadOnlyList<Column<UsageRow>> Columns { get; } =
    [
        new("Type", "TYPE", r => r.Type),
        new("TotalCount", "TOTAL", r => r.Total.ToString(CultureInfo.InvariantCulture)),
        new("Active", "ACTIVE", r => r.Active.ToString(CultureInfo.InvariantCulture)),
        new("Size", "SIZE", r => r.Size),
        new("Reclaimable", "RECLAIMABLE", r => r.Reclaimable),
    ];

    private static Listing<UsageRow> Listing { get; } = new(Columns, ["Type", "TotalCount", "Active", "Size", "Reclaimable"]);

    private static Listing<UsageRow> ClusterListing { get; } = new(
        [new("Node", "NODE", r => r.Node), .. Columns], ["Node", "Type", "TotalCount", "Active", "Size", "Reclaimable"]);

    private static string Verbose(DiskUsageReply usage, DateTimeOffset now, Screen? screen) =>
        $"Images space usage:\n\n{Images(now).RenderTable(usage.Images.SelectMany(ImageRow.From), screen)}\n"
        + $"Containers space usage:\n\n{Containers(now).RenderTable(usage.Containers, screen)}\n"
        + $"Local Volumes space usage:\n\n{Volumes.RenderTable(usage.Volumes, screen)}\n"
        + $"Build cache usage: {Humanized.Size4(usage.BuildCache.Where(c => !c.Shared).Sum(c => c.Size))}\n\n"
        + Cache(now).RenderTable(usage.BuildCache, screen);

    private static Listing<ImageRow> Images(DateTimeOffset now) => new(
        [
            new("Repository", "REPOSITORY", r => r.Repository),
            new("Tag", "TAG", r => r.Tag),
            new("ID", "IMAGE ID", r => CellFormat.Id(r.Image.Id, noTrunc: false)),
            new("CreatedSince", "CREATED", r => Humanized.Ago(DateTimeOffset.FromUnixTimeSeconds(r.Image.Created), now)),
            new("VirtualSize", "SIZE", r => Humanized.Size(r.Image.Size)),
            new("SharedSize", "SHARED SIZE", r => Humanized.Size4(Math.Max(r.Image.SharedSize, 0))),
            new("UniqueSize", "UNIQUE SIZE", r => Humanized.Size4(r.Image.Size - Math.Max(r.Image.SharedSize, 0))),
            new("Containers", "CONTAINERS", r => r.Image.Containers.ToString(CultureInfo.InvariantCulture)),
        ],
        ["Repository", "Tag", "ID", "CreatedSince", "VirtualSize", "SharedSize", "UniqueSize", "Containers"])
    {
        Terminal = new() { Optional = ["CreatedSince", "SharedSize", "ID", "Containers"] },
    };

    private static Listing<ContainerSummary> Containers(DateTimeOffset now) => new(
        [
            new("ID", "CONTAINER ID", c => CellFormat.Id(c.Id, noTrunc: false)),
            new("Image", "IMAGE", c => CellFormat.Image(c.Image, noTrunc: false)),
            new("Command", "COMMAND", c => $"\"{(c.Command.Length > 20 ? c.Command[..19] + "…" : c.Command)}\""),
            new("LocalVolumes", "LOCAL VOLUMES", c => c.Mounts.Count(m => m.Driver == "local").ToString(CultureInfo.InvariantCulture)),
            new("Size", "SIZE", c => Humanized.Size(c.SizeRw ?? 0)),
            new("RunningFor", "CREATED", c => Humanized.Ago(DateTimeOffset.FromUnixTimeSeconds(c.Created), now)),
            new("Status", "STATUS", c => c.Status) { Brief = Humanized.Abbreviate },
            new("Names", "NAMES", c => string.Join(',', c.Names.Select(n => n.TrimStart('/')))),
        ],
        ["ID", "Image", "Command", "LocalVolumes", "Size", "RunningFor", "Status", "Names"])
    {
        Terminal = new() { Optional = ["Command", "RunningFor", "Image", "LocalVolumes", "ID", "Status"] },
    };

    private static Listing<Volume> Volumes { get; } = new(
        [
            new("Name", "VOLUME NAME", v => v.Name),
            new("Links", "LINKS", v => (v.UsageData?.RefCount ?? 0).ToString(CultureInfo.InvariantCulture)),
            new("Size", "SIZE", v => v.UsageData is { Size: >= 0 } usage ? Humanized.Size4(usage.Size) : "N/A"),
        ],
        ["Name", "Links", "Size"]);

    private static Listing<BuildCacheRow> Cache(DateTimeOffset now) => new(
        [
            new("ID", "CACHE ID", c => CellFormat.Id(c.Id, noTrunc: false)),
            new("CacheType", "CACHE TYPE", c => c.Type),
            new("Size", "SIZE", c => Humanized.Size4(c.Size)),
            new("CreatedSince", "CREATED", c => Humanized.Ago(c.CreatedAt, now)),
            new("LastUsedSince", "LAST USED", c => Humanized.Ago(c.LastUsedAt, now)),
            new("UsageCount", "USAGE", c => c.UsageCount.ToString(CultureInfo.InvariantCulture)),
            new("Shared", "SHARED", c => c.Shared ? "true" : "false"),
        ],
        ["ID", "CacheType", "Size", "CreatedSince", "LastUsedSince", "UsageCount", "Shared"])
    {
        Terminal = new() { Optional = ["CreatedSince", "CacheType", "Shared"] },
    };
}
