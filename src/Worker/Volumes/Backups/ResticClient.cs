using System.Security.Cryptography;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>One run of restic.</summary>
/// <param name="Folder">The working folder of a transfer; null for a query.</param>
internal sealed record ResticCall(string[] Arguments, string? Folder = null)
{
    /// <summary>See <see cref="ChildProcess.WriteInput"/>.</summary>
    internal Func<Stream, CancellationToken, Task>? WriteInput { get; init; }

    internal Func<Stream, Task>? ReadOutput { get; init; }

    /// <summary>Whether restic waits for the other end of its input or output.</summary>
    internal Func<bool>? IsHeldUp { get; init; }

    internal ResticCall WithoutLock() => this with { Arguments = [.. Arguments, "--no-lock"] };
}

/// <summary>Runs restic on one repository. Every failure is a <see cref="ResticException"/>.</summary>
/// <param name="cache">restic's cache; null: a temporary one.</param>
public sealed class ResticClient(ResticHost host, BackupAccess access, string? cache = null) : IDisposable
{
    internal const int SomeFilesUnreadable = 3;

    /// <summary>About ten minutes in all.</summary>
    private const int MaxLockAttempts = 25;

    /// <summary>A command that runs for longer has got its lock.</summary>
    private static readonly TimeSpan LockRefusalTime = TimeSpan.FromSeconds(15);

    private static readonly Backoff LockBackoff = new() { First = TimeSpan.FromSeconds(2), Max = TimeSpan.FromSeconds(40) };

    private readonly ResticLogin login = new(access);
    private readonly string temporaryCache = $"tmp/cache-{Guid.NewGuid():N}";
    private volatile int runningPid;

    /// <summary>Receives true when a command begins to wait for another one's lock, and false when that wait has ended.</summary>
    public Action<bool>? OnLocked { get; init; }

    public string Location => access.Repository;

    internal ResticHost Host => host;

    /// <summary>Equal for clients with the same repository, password and keys, which may therefore share what they have read.</summary>
    internal string LoginDigest => field ??= ModelJson.Digest(access);

    /// <summary>Null between two runs.</summary>
    internal ResticUsage? Usage => runningPid is > 0 and var pid ? ResticProcess.ReadUsage(pid) : null;

    public void Dispose()
    {
        login.Dispose();
        host.DeleteFolder(temporaryCache);
    }

    /// <summary>
    /// Removes the empty folders that a prune leaves in the cache, such as <c>REPOSITORY/index/4c</c>. restic creates them on demand, and
    /// goes on without the cache if it cannot write there.
    /// </summary>
    internal void TrimCache()
    {
        if (!Directory.Exists(cache))
            return;
        foreach (var folder in Directory.GetDirectories(cache, "??", SearchOption.AllDirectories))
            KernelFile.TryRemoveDirectory(folder, out _); // a folder with files stays
    }

    internal async Task<ChildExit> RunAsync(ResticCall call, CancellationToken stop)
    {
        var restic = host.Command(
            [.. call.Arguments, "--quiet", .. login.Arguments], call.Folder ?? "/", call.Arguments[0] is "backup" or "forget" or "check");
        (restic.WriteInput, restic.ReadOutput) = (call.WriteInput, call.ReadOutput);
        restic.Environment["RESTIC_CACHE_DIR"] = cache ?? host.Folder(temporaryCache);
        foreach (var (variable, value) in login.Variables)
            restic.Environment[variable] = value;
        var stallTimeout = host.StallTimeout * (call.Folder is null ? 1 : 10);
        var exit = await ResticProcess.RunAsync(restic, stallTimeout, pid => runningPid = pid, call.IsHeldUp, host.Time, stop);
        runningPid = 0;
        return login.TakeSshErrors() is { Length: > 0 } ssh ? exit with { Errors = $"{ssh}\n{exit.Errors}" } : exit;
    }

    /// <summary>Runs a command that locks the repository. Other volumes may use it, and a crash may have left a lock behind.</summary>
    internal Task<ChildExit> RunLockedAsync(ResticCall call, CancellationToken stop) => RetryLockedAsync(() => RunAsync(call, stop), stop);

    /// <inheritdoc cref="RunLockedAsync"/>
    internal async Task<ChildExit> RetryLockedAsync(Func<Task<ChildExit>> run, CancellationToken stop)
    {
        try
        {
            for (var attempt = 0; ; attempt++)
            {
                var running = run();
                await ((Task)running.WaitAsync(LockRefusalTime, host.Time, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!running.IsCompleted)
                    OnLocked?.Invoke(false);
                var exit = await running;
                if (exit.Code is 0 or SomeFilesUnreadable || attempt == MaxLockAttempts || Describe(exit).Failure != ResticFailure.Locked)
                    return exit;
                OnLocked?.Invoke(true);
                await Task.Delay(LockBackoff.Delay(attempt + 1, RandomNumberGenerator.GetInt32(1000) / 1000.0), host.Time, stop);
                Check(await RunAsync(new(["unlock"]), stop)); // removes only the locks of processes that have ended
            }
        }
        finally
        {
            OnLocked?.Invoke(false);
        }
    }

    /// <summary>Runs a short command without a lock, and once more if a prune has deleted a file under it.</summary>
    internal async Task<ChildExit> QueryAsync(ResticCall call, CancellationToken stop)
    {
        var first = await RunAsync(call.WithoutLock(), stop);
        var isRepeated = first.Code != 0 && Describe(first).Failure == ResticFailure.MissingFile;
        return isRepeated ? await RunAsync(call.WithoutLock(), stop) : first;
    }

    /// <summary>
    /// Runs a command that only reads. Without a lock it holds up no backup, and keys that only read are enough. But a prune may move the
    /// data under it, so a failure counts only if it recurs with a lock.
    /// </summary>
    /// <param name="reset">Undoes the first attempt.</param>
    internal async Task RunReadingAsync(ResticCall call, Action? reset, CancellationToken stop)
    {
        var first = await RunAsync(call.WithoutLock(), stop);
        if (first.Code == 0)
            return;
        reset?.Invoke();
        var failure = Describe(first);
        var isAway = first.IsTimedOut && failure.Failure != ResticFailure.MissingFile;
        if (isAway || (await RunLockedAsync(call, stop)).Code != 0)
            throw failure;
    }

    internal ChildExit Check(ChildExit exit) => exit.Code == 0 ? exit : throw Describe(exit);

    internal ResticException Describe(ChildExit exit) => ResticErrors.Describe(exit, Location, login.Redact);

    internal string Detail(ChildExit exit) => ResticErrors.Detail(exit.Errors, Location, login.Redact);
}
