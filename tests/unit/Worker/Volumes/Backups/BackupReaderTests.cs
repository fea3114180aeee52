using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Backups;

/// <summary>A script stands in for restic, and fails in its first runs.</summary>
public sealed class BackupReaderTests : IDisposable
{
    private const string Pruned = "Load(<snapshot/22706655f6>, 0, 0) returned error, retrying after 5s: The specified key does not exist.";

    private readonly string root = Directory.CreateTempSubdirectory("orch-reader-").FullName;

    private string[] Runs => File.ReadAllLines($"{root}/runs");

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public async Task A_list_is_read_again_without_a_lock_if_a_prune_has_deleted_a_snapshot_under_it()
    {
        using var restic = CreateClient(Pruned, failures: 1);

        var snapshots = await new BackupReader(restic, "data").ListAsync(TestContext.Current.CancellationToken);

        Assert.NotNull(snapshots);
        Assert.Equal([true, true], Runs.Select(run => run.Contains("--no-lock", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(Pruned, "is missing", 2)]
    [InlineData("dial tcp: connect: connection refused", "does not respond", 1)]
    public async Task A_failure_that_lasts_is_reported(string error, string message, int runs)
    {
        using var restic = CreateClient(error, failures: 9);

        var failure = await Assert.ThrowsAsync<ResticException>(
            () => new BackupReader(restic, "data").ListAsync(TestContext.Current.CancellationToken));

        Assert.Contains(message, failure.Message, StringComparison.Ordinal);
        Assert.Equal(runs, Runs.Length);
    }

    [Theory]
    [InlineData(50_000_000, 5_000_000, false)]
    [InlineData(50_000_000, 20_000, true)]
    [InlineData(5_000_000_000, 5_000_000, true)]
    [InlineData(0, 5_000_000, true)]
    public void Only_a_small_restore_onto_a_disk_with_many_inodes_begins_without_a_count(long bytes, long inodes, bool needsCount) =>
        Assert.Equal(needsCount, BackupReader.NeedsCount(new() { Id = "ab12", SizeBytes = bytes }, inodes));

    private ResticClient CreateClient(string error, int failures)
    {
        ScriptFile.Write($"{root}/restic", $"""
            #!/bin/sh
            echo "$*" >>'{root}/runs'
            [ "$(wc -l <'{root}/runs')" -le {failures} ] || exec echo '[]'
            echo '{error}' >&2
            exit 1
            """);
        var host = new ResticHost($"{root}/node", TimeProvider.System) { Programs = $"{root}:/usr/bin:/bin" };
        return new(host, new() { Repository = root, Password = [.. "password"u8] });
    }
}
