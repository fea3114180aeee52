using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary><c>orch volume snapshots</c></summary>
internal static class VolumeSnapshotsCommand
{
    internal static Command Create(Shell shell)
    {
        var repository = new RepositoryFlags("Read the repository on this node (default: the volume's node)");
        var (format, quiet, name) = (Flags.Format(), Flags.Quiet("Only display snapshot IDs"), Flags.One("VOLUME"));
        return new Command("snapshots", "List the backups of a volume, oldest first")
            .WithAction(shell, [.. repository.All, format, quiet, name], async (call, stop) =>
        {
            var list = await repository.ListAsync(call, call.Get(name), stop);
            var source = (await call.Client.FindOwnedVolumeAsync(call.Get(name), stop))?.Volume.Id;
            var own = list.Lineage ?? (source is null ? null : new(source));
            var latest = SnapshotChoice.Make(list.Snapshots, SnapshotChoice.Latest, own).Snapshot;
            await call.WriteAsync(Listing(latest, source), list.Snapshots, call.FormatOf(null, format, quiet));
            return 0;
        });
    }

    private static Listing<BackupSnapshot> Listing(BackupSnapshot? latest, string? source) => new(
        [
            new("ID", "ID", s => s.ShortId),
            new("Time", "TIME", s => s.Time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture)),
            new("Size", "SIZE", s => s.IsDump ? "dump" : s.IsEmpty ? "empty" : Humanized.Size(s.SizeBytes)),
            new("Node", "NODE", s => s.Node),
            new("History", "HISTORY", s => s.History),
            new("Set", "SET", s => s.Set ?? ""),
            new("Remark", "REMARK", s => Remark(s, latest, source)),
        ],
        ["ID", "Time", "Size", "Node", "History", "Remark"])
    {
        Terminal = new() { Optional = ["History", "Node"], Sentences = ["Remark"] },
    };

    private static string Remark(BackupSnapshot snapshot, BackupSnapshot? latest, string? source) => snapshot switch
    {
        _ when snapshot == latest => "latest",
        { IsIncomplete: true } => "incomplete",
        _ when source is not null && snapshot.Source != source => "of another cluster or an earlier volume",
        _ when snapshot.Order > latest?.Order => "of another cluster",
        _ when snapshot.Time > latest?.Time => "earlier than the latest: a clock was wrong",
        { BeganEmpty: true } when latest is null => "began empty",
        { IsRequested: true } => "on request",
        _ => "",
    };
}
