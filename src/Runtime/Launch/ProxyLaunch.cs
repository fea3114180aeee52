using System.Globalization;
using System.Text.Json;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Runtime.Launch;

/// <summary>
/// The way to start the node's proxy. The daemon leaves it in the exec root, so the shim can do that while no daemon runs.
/// </summary>
/// <param name="Group">Each process of the proxy gets a cgroup below this one.</param>
public sealed record ProxyLaunch(IReadOnlyList<string> Arguments, IReadOnlyList<string> Environment, string Group, string LogPath)
{
    public const string FileName = "proxy.launch";

    /// <summary>needrestart names a process by the end of its cgroup's path, and runs the script of that name to restart it.</summary>
    private const string GroupName = "orch-proxy.service";

    private const int MaxLogBytes = 1 << 20;

    public IReadOnlyList<string> Arguments { get; init; } = Arguments ?? [];

    public IReadOnlyList<string> Environment { get; init; } = Environment ?? [];

    /// <summary>The newest process.</summary>
    public int Pid { get; init; }

    /// <summary>As in <see cref="ProcessStat.StartTime"/>.</summary>
    public ulong StartTime { get; init; }

    /// <summary>Null if the node runs no proxy.</summary>
    /// <exception cref="JsonException">The file is damaged.</exception>
    public static ProxyLaunch? Read(string execRoot) => KernelFile.ReadOrNull(Path.Combine(execRoot, FileName)) is { } text
        ? ShimJson.ProxyLaunch.Read(text)
        : null;

    public static void Delete(string execRoot) => File.Delete(Path.Combine(execRoot, FileName));

    public bool IsRunning() => ProcessStat.Read(Pid) is { Ended: false } stat && stat.StartTime == StartTime;

    /// <summary>Records the process as the one that has to run.</summary>
    public void Save(string execRoot, int pid) => AtomicFile.Replace(
        Path.Combine(execRoot, FileName),
        ShimJson.ProxyLaunch.Write(this with { Pid = pid, StartTime = ProcessStat.Read(pid)?.StartTime ?? 0 }),
        AtomicFile.OwnerOnly);

    /// <summary>Kills every process of the proxy, also one that has never responded.</summary>
    public void KillAll() => GroupAt(Group).Remove();

    /// <summary>The caller is the parent of the process.</summary>
    /// <exception cref="IOException">It cannot be started.</exception>
    public LaunchedProcess Start(TimeProvider time)
    {
        if (new FileInfo(LogPath) is { Exists: true, Length: > MaxLogBytes })
            File.WriteAllBytes(LogPath, []);
        var earlier = GroupAt(Group).Directories.Where(Directory.Exists).SelectMany(Directory.EnumerateDirectories)
            .Select(path => Path.Combine(Group, Path.GetFileName(path))).Distinct(StringComparer.Ordinal).ToList();
        foreach (var unused in earlier.Where(
            path => !GroupAt(path).HasProcesses() && !GroupAt(Path.Combine(path, GroupName)).HasProcesses()))
            GroupAt(unused).Remove();
        try
        {
            var own = Path.Combine(Group, time.GetTimestamp().ToString(CultureInfo.InvariantCulture), GroupName);
            return new DetachedProgram(Arguments, Environment, own, LogPath).Start();
        }
        catch (Exception failure) when (failure is LaunchFailedException or RuntimeException)
        {
            throw new IOException($"it cannot be started: {failure.Message}", failure);
        }
    }

    private static Cgroup GroupAt(string path) => Cgroup.Adopt(CgroupPlan.For(CgroupLayout.Discover(), path, new OciResources()));
}
