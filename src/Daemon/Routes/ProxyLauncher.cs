using System.Globalization;
using Orchestrator.Daemon.Settings;
using Orchestrator.Linux;
using Orchestrator.Proxy;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Daemon.Routes;

/// <summary>Starts the processes of the proxy. If one runs already, the new one takes over its sockets and its table.</summary>
/// <param name="self">The command that runs this program again.</param>
/// <param name="instanceGroup">The cgroup of the instance, which a teardown empties.</param>
internal sealed class ProxyLauncher(DaemonOptions options, IReadOnlyList<string> self, string instanceGroup, TimeProvider time)
{
    private const string DeletedSuffix = " (deleted)";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>The program's file as it was when this daemon started.</summary>
    private readonly string ownBuild = Describe(self[^1]);

    /// <summary>The folder of the proxy's table and control socket. It exists while the node is meant to run a proxy.</summary>
    internal string Folder { get; } = FolderIn(options.DataRoot);

    /// <summary>Whether the program's file has been replaced since the running proxy was started from it.</summary>
    internal bool IsOutdated => !File.Exists(BuildPath) || File.ReadAllText(BuildPath) != Describe(self[^1]);

    /// <summary>needrestart's script deletes this file to have the proxy replaced.</summary>
    private string BuildPath => Path.Combine(options.ExecRoot, "proxy.build");

    private ProxyLaunch Launch => field ??= new(
        [.. self, "proxy", "--dir", Folder], [.. ChildEnvironment.Create().Select(variable => $"{variable.Key}={variable.Value}")],
        Path.Combine(instanceGroup, ShimPaths.ProxyGroupName), Path.Combine(options.ExecRoot, "proxy.log"));

    internal static string FolderIn(string dataRoot) => Path.Combine(dataRoot, "proxy");

    /// <summary>Whether a process maps a library that has been replaced, as by a security update.</summary>
    /// <param name="maps">The text of <c>/proc/PID/maps</c>.</param>
    internal static bool MapsDeletedLibrary(string maps) => maps.Split('\n').Any(
        line => line.EndsWith(DeletedSuffix, StringComparison.Ordinal) && Path.GetFileName(line).Contains(".so", StringComparison.Ordinal));

    /// <summary>False while a new program waits for its daemon: that daemon starts its own proxy.</summary>
    internal bool NeedsSuccessor(int pid) => ownBuild == Describe(self[^1])
        && (IsOutdated || MapsDeletedLibrary(KernelFile.ReadOrNull(FormattableString.Invariant($"/proc/{pid}/maps")) ?? ""));

    /// <summary>Returns when the new process responds on the control socket.</summary>
    /// <exception cref="IOException">It cannot be started, or has ended.</exception>
    internal async Task<ProxyProcess> StartAsync(ProxyClient client, CancellationToken stop)
    {
        Directory.CreateDirectory(Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var (build, started) = (Describe(self[^1]), Launch.Start(time));
        var process = ProxyProcess.OfChild(started.Pid, started.PidFd);
        while (!await RespondsAsync(client, process, stop))
        {
            if (process.Ended.IsCompleted)
                throw new IOException(
                    $"it exited at startup: {File.ReadLines(Launch.LogPath).LastOrDefault()} (see {Launch.LogPath})");
            await Task.Delay(PollInterval, time, stop);
        }

        Launch.Save(options.ExecRoot, process.Pid);
        await File.WriteAllTextAsync(BuildPath, build, stop);
        return process;
    }

    /// <summary>Takes a process that an earlier daemon or the shim has started.</summary>
    internal ProxyProcess Adopt(int pid)
    {
        Launch.Save(options.ExecRoot, pid);
        return ProxyProcess.Adopt(pid);
    }

    /// <summary>From now on the shim does not start the proxy.</summary>
    internal void Forget() => ProxyLaunch.Delete(options.ExecRoot);

    /// <inheritdoc cref="ProxyLaunch.KillAll"/>
    internal void KillAll() => Launch.KillAll();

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

    private static string Describe(string program) => new FileInfo(program) is { Exists: true } file
        ? string.Create(CultureInfo.InvariantCulture, $"{file.FullName} {file.Length} {file.LastWriteTimeUtc.Ticks}")
        : "";
}
