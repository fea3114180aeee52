using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>The words for the state of an owned volume, in tables and in lines of progress.</summary>
internal static class VolumeText
{
    private const int MaxWarnings = 20;

    internal static string NameOf(this VolumeOverview overview, NodeId node) => overview.Names.GetValueOrDefault(node.Value, node.Value);

    /// <summary>The volume's title at the start of a sentence.</summary>
    internal static string Subject(OwnedVolume volume) => char.ToUpperInvariant(volume.Title[0]) + volume.Title[1..];

    internal static string Node(VolumeOverview overview) => overview.Volume.Move is { IsCancelled: false } move
        ? $"{overview.NameOf(overview.Volume.Primary)} -> {overview.NameOf(move.Target)}"
        : overview.NameOf(overview.Volume.Primary);

    internal static string Size(OwnedVolume volume) => volume.Status.SizeBytes is { } bytes ? Humanized.Size(bytes) : "";

    internal static string Users(VolumeOverview overview) => string.Join(',', overview.Volume.Users
        .Select(user => $"{NameOf(overview, user.ServiceId)}.{user.Slot}")
        .Concat((overview.Volume.Share?.Services ?? []).Select(service => $"{NameOf(overview, service)}(shared)")));

    private static string NameOf(VolumeOverview overview, ServiceId service) =>
        overview.Names.GetValueOrDefault(service.Value, service.Value);

    /// <summary>The standby copies that could take over, of those that are wanted, and the age of the newest.</summary>
    internal static string Copies(VolumeOverview overview, DateTimeOffset now) => overview.Volume is not { Policy.Copies: > 0 } volume ? ""
        : overview.CannotFailOver ? $"0/{volume.Policy.Copies} (no failover)"
        : $"{volume.StandbyTimes().Count()}/{volume.Policy.Copies}"
            + (volume.NewestStandbyTime() is { } newest ? $" ({Ago(newest, now)})" : "");

    internal static string LastBackup(OwnedVolume volume, DateTimeOffset now)
    {
        var backup = volume.Status.Backup;
        var last = backup?.SnapshotTime is { } instant ? Ago(instant, now) : volume.Policy.Backup is null ? "" : "never";
        return volume.Policy.Backup is null ? last
            : backup switch
            {
                { MissingSnapshot: not null } => "missing",
                { Error: not null } => $"{last} (failing)",
                { IsOverdue: true } => $"{last} (overdue)",
                _ => last,
            };
    }

    /// <summary>The last test restore that passed.</summary>
    internal static string Verified(OwnedVolume volume, DateTimeOffset now)
    {
        var test = volume.Status.Verification;
        var last = test?.SnapshotTime is { } passed && volume.Status.Backup?.MissingSnapshot is null ? Ago(passed, now) : "never";
        return volume.Policy.Backup is null ? "" : test?.Error is null ? last : $"{last} (failing)";
    }

    /// <summary>The wait of a backup, its retention or a test restore; null if none waits.</summary>
    internal static string? Waiting(OwnedVolume volume) => volume.Status.Backup?.Waiting ?? volume.Status.Verification?.Waiting;

    /// <summary>The step of a move or a restore; null if none is under way.</summary>
    internal static string? Progress(VolumeOverview overview)
    {
        var volume = overview.Volume;
        var step = volume.Move is { } move ? MoveStep(move, MoveProgressOf(volume), overview.NameOf(move.Target))
            : volume.Restore is { IsDownloading: true, Node: { } node } ? $"downloading a snapshot on {overview.NameOf(node)}"
            : volume.Reset is not null ? "waiting for its tasks to stop"
            : volume is { IsActive: true, Status.IsServerStarting: true } ? $"starting its server on {overview.NameOf(volume.Primary)}"
            : volume.IsActive ? null
            : $"{(volume.Origin.Kind == VolumeOriginKind.Restore ? "restoring" : "preparing")} on {overview.NameOf(volume.Primary)}";
        if (Download(volume) is { } download)
            step = $"{step}, {download}";
        return step is not null && Error(volume) is { } error ? $"{step}: {error}" : step;
    }

    /// <summary>The figures of a restore's download; null if none runs.</summary>
    internal static string? Download(OwnedVolume volume) => (volume.IsRestoring ? volume.Status.Download : null) switch
    {
        null => null,
        { TotalBytes: 0 } => "reading the repository",
        { Bytes: var bytes, TotalBytes: var total } when bytes < total => $"{Humanized.Size(bytes)} of {Humanized.Size(total)}",
        { TotalBytes: var total } => $"verifying {Humanized.Size(total)}",
    };

    /// <summary>The reason why that step does not succeed. The node goes on trying.</summary>
    internal static string? Error(OwnedVolume volume) => MoveProgressOf(volume)?.Error ?? volume.Status.Error ?? volume.Status.ServerError;

    /// <summary>One warning for each problem, and one for all beyond the first twenty.</summary>
    internal static IReadOnlyList<string> Warnings(IEnumerable<VolumeOverview> volumes)
    {
        var lines = volumes.SelectMany(v => v.Problems).Select(problem => $"WARNING: {problem}").ToList();
        return lines.Count <= MaxWarnings
            ? lines
            : [.. lines[..MaxWarnings], $"WARNING: the volumes have {lines.Count - MaxWarnings} more problems. See: orch problems"];
    }

    /// <summary>For a command that is not about one volume: a failover is one line.</summary>
    internal static IReadOnlyList<string> BriefWarnings(IEnumerable<VolumeOverview> volumes)
    {
        var failedOver = volumes.ToLookup(volume => volume.HasOnlyFailover);
        var names = string.Join(", ", failedOver[true].Select(one => one.Volume.Name).Order(StringComparer.Ordinal));
        var others = Warnings(failedOver[false]);
        return names.Length == 0 ? others : [$"WARNING: a failover lost the last writes of {names}. See: orch problems", .. others];
    }

    internal static string Ago(DateTimeOffset then, DateTimeOffset now) => Humanized.Ago(then, now).ToLowerInvariant();

    private static MoveProgress? MoveProgressOf(OwnedVolume volume) =>
        volume.Status.Move is { } progress && progress.Number == volume.Move?.Number ? progress : null;

    private static string MoveStep(VolumeMove move, MoveProgress? progress, string target) => progress switch
    {
        _ when move.IsCancelled => $"cancelling the move to {target}",
        _ when move is { StalledUntil: not null, IsRestart: false } => $"waiting to retry the move to {target}",
        _ when move.IsFinal => $"sending the last changes to {target}, and verifying them",
        { IsCaughtUp: true } => $"copied to {target}, waiting for its tasks to stop",
        { TotalBytes: > 0 } => $"copying to {target}, {Humanized.Size(progress.CopiedBytes)} of {Humanized.Size(progress.TotalBytes)}",
        _ => $"copying to {target}",
    };
}
