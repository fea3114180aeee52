using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The snapshots of one name in a repository. Every failure is a <see cref="ResticException"/>.</summary>
/// <param name="name">The volume's name.</param>
public sealed class ResticRepository(ResticHost host, BackupAccess access, string name) : IDisposable
{
    private const int SomeFilesUnreadable = 3;

    /// <summary>About ten minutes in all.</summary>
    private const int MaxLockAttempts = 25;

    private static readonly Backoff LockBackoff = new() { First = TimeSpan.FromSeconds(2), Max = TimeSpan.FromSeconds(40) };

    private readonly ResticLogin login = new(access);

    internal string Location => access.Repository;

    /// <summary>The oldest first; null if the repository does not exist. It takes no lock, so keys that only read are enough.</summary>
    public async Task<IReadOnlyList<BackupSnapshot>?> ListAsync(CancellationToken stop)
    {
        if (BackupRepository.IsFolder(Location) && !Path.Exists(Location))
            return null;
        var exit = await RunAsync(["snapshots", "--json", "--no-lock", $"--host={name}", $"--tag={ResticOutput.OwnTag}"], null, stop);
        return exit.Code == 0 ? ResticOutput.ReadSnapshots(exit.Output)
            : Describe(exit) is { Failure: not ResticFailure.NoRepository } failure ? throw failure
            : null;
    }

    /// <summary>Finds the snapshot for a restore, as <see cref="SnapshotChoice.Make"/> does.</summary>
    public async Task<(BackupSnapshot Snapshot, string? Notice)> ChooseAsync(string? wanted, string? source, CancellationToken stop)
    {
        var all = await ListAsync(stop) ?? throw new ResticException(DescribeMissing(Location));
        var choice = SnapshotChoice.Make(all, wanted, source);
        return (choice.Snapshot ?? throw new ResticException($"{name} cannot be restored from {Location}: {choice.Notice}"), choice.Notice);
    }

    public static string DescribeMissing(string repository) => BackupRepository.IsFolder(repository)
        ? $"there is no repository at {repository} on {Environment.MachineName}: the first backup creates it, on the volume's node"
        : $"there is no repository at {repository}: the first backup creates it";

    /// <summary>Restores into an empty folder, and reads every file again to verify it. The files are not synced.</summary>
    public async Task RestoreAsync(BackupSnapshot snapshot, string folder, CancellationToken stop)
    {
        Invariant.Assert(FileTree.Names(folder).Count == 0, "a restore overwrites nothing");
        var help = await RunAsync(["restore", "--help"], null, stop);
        string[] sparse = help.Output.Contains("--sparse", StringComparison.Ordinal) ? ["--sparse"] : []; // since 0.15
        Check(await RunAsync(["restore", snapshot.Id, $"--target={folder}", "--verify", "--no-lock", .. sparse], "/", stop));
        FolderAccess.Apply(folder, snapshot.Root);
    }

    public void Dispose() => login.Dispose();

    internal async Task CreateAsync(CancellationToken stop)
    {
        if (BackupRepository.IsFolder(Location) && Path.Combine(Location, "snapshots") is var kept && Directory.Exists(kept)
            && Directory.EnumerateFiles(kept).Any())
            throw new ResticException($"{Location} has snapshots, but its file 'config' is missing: put it back, or use another folder");
        Check(await RunAsync(["init"], null, stop));
    }

    /// <summary>Saves the content of a folder as the top of a snapshot, and returns the snapshot's id.</summary>
    /// <param name="snapshot">The time and the tags.</param>
    /// <param name="parent">Is named because restic would look for one with the same path, which differs from node to node.</param>
    /// <param name="isClone">Every file has a new inode, so only mtime and size tell restic which ones it need not read.</param>
    internal async Task<string> SaveAsync(
        string folder, BackupSnapshot snapshot, BackupSnapshot? parent, bool isClone, CancellationToken stop)
    {
        var instant = snapshot.Time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.fffffff", CultureInfo.InvariantCulture);
        string[] backup =
        [
            "backup", "--json", "--cleanup-cache", $"--host={name}", $"--tag={ResticOutput.Tags(snapshot)}", $"--time={instant}",
            parent is null ? "--force" : $"--parent={parent.Id}", $"--ignore-inode={(isClone ? "true" : "false")}", ".",
        ];
        var exit = await RunLockedAsync(backup, folder, stop);
        if (exit.Code != SomeFilesUnreadable)
            return ResticOutput.ReadSnapshotId(Check(exit).Output);

        var incomplete = $"{ResticOutput.IncompleteTag},source={snapshot.Source}";
        string[] tag = [$"--add={ResticOutput.IncompleteTag}", $"--remove={ResticOutput.HistoryTag(snapshot.History)}"];
        Check(await RunLockedAsync(["tag", .. tag, ResticOutput.ReadSnapshotId(exit.Output)], "/", stop));
        await ForgetAsync(incomplete, ["--keep-last=1"], stop);
        throw new ResticException(
            $"restic could not read some files, so the snapshot is marked as incomplete: check this node's disk (restic: {ResticErrors.Detail(exit.Errors, Location, login.Redact)})");
    }

    /// <summary>Removes the snapshots of one history that the periods do not keep, and the data that only they use.</summary>
    internal Task ApplyRetentionAsync(string history, IReadOnlyDictionary<string, string> keep, CancellationToken stop) => keep.Count == 0
        ? Task.CompletedTask
        : ForgetAsync(ResticOutput.HistoryTag(history), keep.Select(period => $"--keep-{period.Key}={period.Value}"), stop);

    private async Task ForgetAsync(string tags, IEnumerable<string> keep, CancellationToken stop) => Check(await RunLockedAsync(
        ["forget", "--prune", "--group-by=host", $"--host={name}", $"--tag={ResticOutput.OwnTag},{tags}", .. keep], "/", stop));

    /// <summary>Runs a command that locks the repository. Other volumes may use it, and a crash may have left a lock behind.</summary>
    private async Task<ChildExit> RunLockedAsync(string[] arguments, string folder, CancellationToken stop)
    {
        for (var attempt = 0; ; attempt++)
        {
            var exit = await RunAsync(arguments, folder, stop);
            if (exit.Code is 0 or SomeFilesUnreadable || attempt == MaxLockAttempts || Describe(exit).Failure != ResticFailure.Locked)
                return exit;
            var jitter = RandomNumberGenerator.GetInt32(1000) / 1000.0;
            await Task.Delay(LockBackoff.Delay(attempt + 1, jitter), host.Time, stop);
            Check(await RunAsync(["unlock"], null, stop)); // removes only the locks of processes that have ended
        }
    }

    /// <param name="folder">The working folder of a transfer; null for a query.</param>
    private async Task<ChildExit> RunAsync(string[] arguments, string? folder, CancellationToken stop)
    {
        var restic = host.Command(
            [.. arguments, "--quiet", .. login.Arguments], folder ?? "/", isBackground: arguments[0] is "backup" or "forget");
        foreach (var (variable, value) in login.Variables)
            restic.Environment[variable] = value;
        return await ResticProcess.RunAsync(restic, host.StallTimeout * (folder is null ? 1 : 10), host.Time, stop);
    }

    private ChildExit Check(ChildExit exit) => exit.Code == 0 ? exit : throw Describe(exit);

    private ResticException Describe(ChildExit exit) => ResticErrors.Describe(exit, Location, login.Redact);
}
