using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The restic of this host, and the folder in which it works. Nothing happens on the disk until it is used.</summary>
public sealed class ResticHost(string dataRoot, TimeProvider time)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    internal TimeProvider Time => time;

    /// <summary>The folders in which programs are looked up.</summary>
    internal string Programs { get; init; } = $"{Environment.GetEnvironmentVariable("PATH")}:{SearchPath.Default}";

    /// <summary>The time without progress after which a query is ended. Transfers have ten times as long.</summary>
    internal TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>A private folder below the data root, which is created if it is missing.</summary>
    public string Folder(string name) =>
        Directory.CreateDirectory(Path.Combine(Directory.CreateDirectory(Path.Combine(dataRoot, "restic"), OwnerOnly).FullName, name)).FullName;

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
                ["TZ"] = "UTC", ["RESTIC_CACHE_DIR"] = Folder("cache"), ["TMPDIR"] = Folder("tmp"), ["HOME"] = Folder("tmp"),
            },
        };
    }

    private string Find(string program, string package) =>
        ChildEnvironment.FindProgram(program, Programs) ?? throw new ResticException(
            $"backups need the program {program} on {Environment.MachineName}: install it with \"apt-get install {package}\"");
}
