using System.Collections.Concurrent;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The restic of this host, and the folder in which it works. Nothing happens on the disk until it is used.</summary>
public sealed class ResticHost(string dataRoot, TimeProvider time)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly ConcurrentDictionary<string, long> checks = new(StringComparer.Ordinal);

    internal TimeProvider Time => time;

    /// <summary>Each restic takes memory, and a daemon that starts looks at the repositories of all its volumes.</summary>
    internal AsyncLock Probing { get; } = new();

    /// <summary>Each test restore takes the space of its volume, so only one runs at a time.</summary>
    internal AsyncLock Verifying { get; } = new();

    internal SharedListings Listings { get; } = new(time);

    /// <summary>The folders in which programs are looked up.</summary>
    internal string Programs { get; init; } = $"{Environment.GetEnvironmentVariable("PATH")}:{SearchPath.Default}";

    /// <summary>The time without progress after which a query is ended. Transfers have ten times as long.</summary>
    internal TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>A private folder below the data root, which is created if it is missing.</summary>
    public string Folder(string name) =>
        Directory.CreateDirectory(Path.Combine(Directory.CreateDirectory(Path.Combine(dataRoot, "restic"), OwnerOnly).FullName, name)).FullName;

    public void DeleteFolder(string name)
    {
        if (Path.Combine(dataRoot, "restic", name) is var path && Directory.Exists(path))
            FileTree.Delete(path);
    }

    /// <summary>Deletes what an earlier daemon has left: temporary files, and the cache that all repositories shared in 0.11.0.</summary>
    internal void Recover()
    {
        DeleteFolder("tmp");
        DeleteFolder("cache");
    }

    /// <summary>A check reads the entire repository, so volumes that have waited for another one's take its result.</summary>
    /// <param name="requestedAt">The timestamp at which the caller began to wait for <see cref="Verifying"/>.</param>
    internal async Task CheckOnceAsync(string repository, long requestedAt, Func<Task> check)
    {
        if (checks.TryGetValue(repository, out var passed) && passed >= requestedAt)
            return;
        var began = time.GetTimestamp();
        await check();
        checks[repository] = began;
    }

    /// <summary>
    /// restic gets none of the daemon's variables. It runs in a session of its own, because it would take over the daemon's terminal for
    /// ssh. Each of the programs before it replaces itself with the next.
    /// </summary>
    /// <param name="isBackground">The tasks come first for the processor and the disk.</param>
    /// <exception cref="ResticException">A program is not installed.</exception>
    internal ChildProcess Command(IEnumerable<string> arguments, string folder, bool isBackground)
    {
        var restic = Find("restic", "restic");
        string[] priority = isBackground ? [Find("nice", "coreutils"), "-n10", Find("ionice", "util-linux"), "-t", "-c2", "-n7"] : [];
        return new([Find("setsid", "util-linux"), .. priority, restic, .. arguments])
        {
            Folder = folder,
            KeepsOutput = true,
            Environment = new(StringComparer.Ordinal)
            {
                // A relative folder would be one of the volume, in which a backup runs.
                ["PATH"] = string.Join(':', Programs.Split(':').Where(one => one.StartsWith('/'))),
                ["TZ"] = "UTC", ["TMPDIR"] = Folder("tmp"), ["HOME"] = Folder("tmp"),
            },
        };
    }

    private string Find(string program, string package) =>
        ChildEnvironment.FindProgram(program, Programs) ?? throw new ResticException(
            $"backups need the program {program} on {Environment.MachineName}: install it with \"apt-get install {package}\"");
}
