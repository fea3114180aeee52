using Orchestrator.Daemon.Backups;
using Orchestrator.Daemon.Settings;

namespace Orchestrator.Tests.Unit.Daemon;

public sealed class BackupFolderTests : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly string folder = Directory.CreateTempSubdirectory("orch-backups").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void Only_the_oldest_of_this_hosts_own_backups_go()
    {
        string[] own = [.. Enumerable.Range(0, 4).Select(i => BackupFolderPlan.NameOf("host", Noon.AddHours(-6 * i)))];
        var others = new[]
        {
            BackupFolderPlan.NameOf("host-2", Noon.AddDays(-9)), BackupFolderPlan.NameOf("other", Noon.AddDays(-9)), "host-notes.txt",
            "host-20260101T000000Z.tar", ".orch-backup", "host-.orch-backup",
        };
        var plan = BackupFolderPlan.Create([.. others, .. own], "host", keep: 3, Noon);
        Assert.Equal(Noon, plan.Newest);
        Assert.Equal([own[3]], plan.Remove);
        Assert.Null(BackupFolderPlan.Create(others, "host", 3, Noon).Newest);
    }

    [Fact]
    public void A_backup_from_the_future_delays_none_and_an_unfinished_one_goes()
    {
        var (future, half) = (BackupFolderPlan.NameOf("host", Noon.AddYears(1)),
            BackupFolderPlan.NameOf("host", Noon) + BackupFolderPlan.UnfinishedSuffix);
        var plan = BackupFolderPlan.Create([future, half, "notes.new"], "host", 1, Noon);
        Assert.Null(plan.Newest);
        Assert.Equal([half], plan.Remove);
    }

    [Fact]
    public void Flags_that_would_make_no_safe_backup_are_refused_together()
    {
        var passphrase = Path.Combine(folder, "short");
        File.WriteAllText(passphrase, "abc\n");
        Assert.Empty(Where(new()));
        Assert.Equal(["--backup-every", "--backup-keep", "--backup-key"],
            Where(new() { BackupEvery = TimeSpan.FromHours(1), BackupKeep = 1, BackupKey = "a.pub" }));
        Assert.Equal(["--backup-every", "--backup-keep", "--backup-to", "--backup-to"],
            Where(new() { BackupTo = "backups", BackupEvery = TimeSpan.FromSeconds(1), BackupKeep = 0 }));
        Assert.Equal(["--backup-passphrase-file"], Where(new() { BackupTo = folder, BackupPassphraseFile = passphrase }));
        Assert.Equal(["--backup-key"], Where(new() { BackupTo = folder, BackupKey = Path.Combine(folder, "missing.pub") }));
        File.WriteAllText(passphrase, "long enough\n");
        Assert.Empty(Where(new() { BackupTo = folder, BackupPassphraseFile = passphrase }));
    }

    private static IEnumerable<string> Where(DaemonOptions options) => options.Check().Select(p => p.Where).Order(StringComparer.Ordinal);
}
