using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>
/// The owned volumes in <c>orch volume ls</c>. Scripts pass its names to <c>volume rm</c>, which acts on one host. So <c>--quiet</c>,
/// templates and filters list the volumes of other nodes only with <c>--owned</c>.
/// </summary>
internal static class OwnedVolumeList
{
    /// <summary>Prints the default table of a manager. Returns false, and prints nothing, if the cluster has no owned volumes.</summary>
    internal static async Task<bool> TryWriteTableAsync(
        Invocation call, IReadOnlyList<Volume> local, IReadOnlyDictionary<string, IReadOnlyList<string>> filters, CancellationToken stop)
    {
        if (await call.Client.OwnedVolumesAsync(stop) is not { Count: > 0 } owned)
            return false;
        var rows = VolumeRow.Merge(local, owned, await call.Client.GetAsync<InfoReply>("/info", stop)).ToList();
        if (filters.Count == 0)
            rows.AddRange(owned.ExceptBy(rows.Select(r => r.Owned?.Volume.Name).ToList(), v => v.Volume.Name).Select(VolumeRow.From));
        await WriteAsync(call, rows, format: null);
        return true;
    }

    /// <summary><c>--owned</c></summary>
    internal static async Task<int> RunAsync(
        Invocation call, IReadOnlyDictionary<string, IReadOnlyList<string>> filters, string? format, CancellationToken stop)
    {
        if (filters.Keys.FirstOrDefault(key => key is not ("name" or "label" or "node")) is { } unknown)
            throw new CommandException($"invalid filter '{unknown}' with --owned: use name, label or node");
        var owned = await call.Client.GetAsync<IReadOnlyList<VolumeOverview>>(VolumeQueries.All, stop);
        await WriteAsync(call, [.. owned.Where(v => Matches(v, filters)).Select(VolumeRow.From)], format);
        return 0;
    }

    private static async Task WriteAsync(Invocation call, List<VolumeRow> rows, string? format)
    {
        var listing = VolumeRow.Listing(call.Now);
        var owned = rows.Select(r => r.Owned).OfType<VolumeOverview>().ToList();
        if (owned.Exists(v => VolumeText.Progress(v) is not null))
            listing = listing.Showing("Progress", listing.Shown.Count);
        await call.WriteAsync(listing, rows.OrderBy(r => r.Volume.Name, StringComparer.Ordinal), format);
        if (format is null or "" or "table")
            await call.WarnAsync(VolumeText.Warnings(owned));
    }

    /// <summary>As in the Engine API: a part of the name, and all labels.</summary>
    private static bool Matches(VolumeOverview overview, IReadOnlyDictionary<string, IReadOnlyList<string>> filters)
    {
        var (volume, labels) = (overview.Volume, (overview.Volume.Options ?? new()).Labels);
        return (filters.GetValueOrDefault("name")?.Any(part => volume.Name.Contains(part, StringComparison.Ordinal)) ?? true)
            && (filters.GetValueOrDefault("node")?.Any(node => node == volume.Primary.Value || node == overview.NameOf(volume.Primary))
                ?? true)
            && (filters.GetValueOrDefault("label") ?? []).All(label =>
                label.Split('=', 2) is [var key, var value] ? labels.GetValueOrDefault(key) == value : labels.ContainsKey(label));
    }
}
