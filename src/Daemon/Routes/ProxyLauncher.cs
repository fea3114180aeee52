using System.Globalization;
using Orchestrator.Daemon.Settings;
using Orchestrator.Proxy;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Daemon.Routes;

/// <summary>Starts the processes of the proxy. If one runs already, the new one takes over its sockets and its table.</summary>
/// <param name="self">The command that runs this program again.</param>
/// <param name="instanceGroup">The cgroup of the instance, which a teardown empties.</param>
internal sealed class ProxyLauncher(DaemonOptions options, IReadOnlyList<string> self, string instanceGroup, TimeProvider time)
{
    private const int MaxLogBytes = 1 << 20;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>The folder of the proxy's table and control socket. It exists while the node is meant to run a proxy.</summary>
    internal string Folder { get; } = FolderIn(options.DataRoot);

    internal static string FolderIn(string dataRoot) => Path.Combine(dataRoot, "proxy");

    /// <summary>Whether the program's file has been replaced since the running proxy was started from it.</summary>
    internal bool IsOutdated => !File.Exists(BuildPath) || File.ReadAllText(BuildPath) != Build();

    private string LogPath => Path.Combine(options.ExecRoot, "proxy.log");

    private string BuildPath => Path.Combine(options.ExecRoot, "proxy.build");

    private string Group => Path.Combine(instanceGroup, ShimPaths.ProxyGroupName);

    /// <summary>Returns when the new process responds on the control socket.</summary>
    /// <exception cref="IOException">It cannot be started, or has ended.</exception>
    internal async Task<ProxyProcess> StartAsync(ProxyClient client, CancellationToken stop)
    {
        var (build, process) = (Build(), Spawn());
        while (!await RespondsAsync(client, process, stop))
        {
            if (process.Ended.IsCompleted)
                throw new IOException($"it has ended at its start: {File.ReadLines(LogPath).LastOrDefault()} (see {LogPath})");
            await Task.Delay(PollInterval, time, stop);
        }

        await File.WriteAllTextAsync(BuildPath, build, stop);
        return process;
    }

    /// <summary>Kills every process of the proxy, also one that has never responded.</summary>
    internal void KillAll() => GroupAt(Group).Remove();

    private static async Task<bool> RespondsAsync(ProxyClient client, ProxyProcess process, CancellationToken stop)
    {
        try
        {
            return (await client.StatusAsync(stop))?.Pid == process.Pid;
        }
        catch (IOException) when (!stop.IsCancellationRequested)
        {
            return false; // the predecessor has ended during the call
        }
    }

    private static Cgroup GroupAt(string path) => Cgroup.Adopt(CgroupPlan.For(CgroupLayout.Discover(), path, new OciResources()));

    private string Build() => new FileInfo(self[^1]) is { Exists: true } file
        ? string.Create(CultureInfo.InvariantCulture, $"{file.FullName} {file.Length} {file.LastWriteTimeUtc.Ticks}")
        : "";

    private ProxyProcess Spawn()
    {
        Directory.CreateDirectory(Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        if (new FileInfo(LogPath) is { Exists: true, Length: > MaxLogBytes })
            File.WriteAllBytes(LogPath, []);
        var groups = GroupAt(Group).Directories.Where(Directory.Exists).SelectMany(Directory.EnumerateDirectories)
            .Select(path => Path.GetFileName(path)).Distinct(StringComparer.Ordinal).ToList();
        foreach (var unused in groups.Select(name => GroupAt(Path.Combine(Group, name))).Where(group => !group.HasProcesses()))
            unused.Remove();
        try
        {
            var own = Path.Combine(Group, time.GetTimestamp().ToString(CultureInfo.InvariantCulture));
            List<string> variables = [.. ChildEnvironment.Create().Select(variable => $"{variable.Key}={variable.Value}")];
            var started = new DetachedProgram([.. self, "proxy", "--dir", Folder], variables, own, LogPath).Start();
            return ProxyProcess.OfChild(started.Pid, started.PidFd);
        }
        catch (Exception failure) when (failure is LaunchFailedException or RuntimeException)
        {
            throw new IOException($"it cannot be started: {failure.Message}", failure);
        }
    }
}
