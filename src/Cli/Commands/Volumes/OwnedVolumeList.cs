using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>
/// The volumes of other nodes in <c>orch volume ls</c>. Scripts pass its names to <c>volume rm</c> to clear one host. So <c>--quiet</c>,
/// templates and filters list those volumes only with <c>--owned</c> or <c>--all</c>.
/// </summary>
internal static class OwnedVolumeList
{
    /// <summary>Prints the default table of a manager. Returns false if it would only have the host's plain volumes.</summary>
    internal static async Task<bool> TryWriteTableAsync(
        Invocation call, IReadOnlyList<Volume> local, IReadOnlyDictionary<string, IReadOnlyList<string>> filters, CancellationToken stop)
    {
        var owned = await call.Client.OwnedVolumesAsync(stop);
        var disks = new NodeVolumeList(filters.Count == 0 ? await NodeVolumeList.AskAsync(call.Client, "", stop) : [], owned);
        await call.WarnAsync(disks.Warnings);
        if (!disks.Rows.Any())
            return false;
        var host = await call.Client.GetAsync<InfoReply>("/info", stop);
        var others = disks.Rows.Where(row => filters.Count == 0 && !row.Volume.Labels.ContainsKey("com.docker.volume.anonymous")
            && row.Role != VolumeCopyNames.BackupCache);
        var rows = local.Select(volume => disks.ToRow(new(host.Swarm.NodeId), host.Name, volume))
            .UnionBy(others, row => (row.NodeId, row.Volume.Name, row.Volume.Driver)).ToList();
        if (owned.Count == 0 && rows.Count == local.Count)
            return false;
        await WriteAsync(call, rows, format: null);
        return true;
    }

    /// <summary><c>--owned</c></summary>
    internal static async Task<int> RunAsync(
        Invocation call, IReadOnlyDictionary<string, IReadOnlyList<string>> filters, string? format, CancellationToken stop)
    {
        CheckFilters(filters, "--owned");
        var owned = await call.Client.GetAsync<IReadOnlyList<VolumeOverview>>(VolumeQueries.All, stop);
        await WriteAsync(call, [.. owned.WithData().Select(VolumeRow.From).Where(row => Matches(row, filters))], format);
        return 0;
    }

    /// <summary><c>--all</c></summary>
    internal static async Task<int> RunAllAsync(
        Invocation call, IReadOnlyDictionary<string, IReadOnlyList<string>> filters, string? format, CancellationToken stop)
    {
        CheckFilters(filters, "--all");
        var disks = new NodeVolumeList(
            await call.Client.GetAsync<IReadOnlyList<NodeStorage>>(NodeVolumeList.PathOf(""), stop),
            await call.Client.OwnedVolumesOrFailAsync(stop));
        await WriteAsync(call, [.. disks.Rows.Where(row => Matches(row, filters))], format);
        await call.WarnAsync(disks.Warnings);
        return 0;
    }

    private static void CheckFilters(IReadOnlyDictionary<string, IReadOnlyList<string>> filters, string flag)
    {
        if (filters.Keys.FirstOrDefault(key => key is not ("name" or "label" or "node")) is { } unknown)
            throw new CommandException($"invalid filter '{unknown}' with {flag}: use name, label or node");
    }

    private static async Task WriteAsync(Invocation call, List<VolumeRow> rows, string? format)
    {
        var listing = VolumeRow.Listing(call.Now);
        var owned = rows.Select(r => r.Owned).OfType<VolumeOverview>().ToList();
        if (owned.Exists(v => v.Volume is { Policy.Backup.Verify: not null } or { Policy.Backup: not null, VerifyRequest: not null }))
            listing = listing.Showing("Verified", listing.Shown.Count);
        if (rows.Exists(row => row is { Owned: null, Role.Length: > 0 }))
            listing = listing.Showing("Role", listing.Shown.Count);
        if (owned.Exists(v => (VolumeText.Progress(v) ?? VolumeText.Waiting(v.Volume)) is not null))
            listing = listing.Showing("Progress", listing.Shown.Count);
        await call.WriteAsync(
            listing, rows.OrderBy(r => r.Volume.Name, StringComparer.Ordinal).ThenBy(r => r.Node, StringComparer.Ordinal), format);
        if (format is null or "" or "table")
            await call.WarnAsync(VolumeText.BriefWarnings(owned));
    }

    /// <summary>As in the Engine API: a part of the name, and all labels.</summary>
    private static bool Matches(VolumeRow row, IReadOnlyDictionary<string, IReadOnlyList<string>> filters)
    {
        var (volume, labels) = (row.Volume, row.Volume.Labels);
        return (filters.GetValueOrDefault("name")?.Any(part => volume.Name.Contains(part, StringComparison.Ordinal)) ?? true)
            && (filters.GetValueOrDefault("node")?.Any(node => node == row.NodeId.Value || node == row.Node) ?? true)
            && (filters.GetValueOrDefault("label") ?? []).All(label =>
                label.Split('=', 2) is [var key, var value] ? labels.GetValueOrDefault(key) == value : labels.ContainsKey(label));
    }
}
