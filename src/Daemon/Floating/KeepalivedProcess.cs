using System.Globalization;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Daemon.Floating;

/// <summary>
/// The keepalived of one address family. It has a cgroup of its own and outlives the daemon, and shares no file with the host's keepalived.
/// Its configuration file exists from before its start until its address is gone from the host.
/// </summary>
internal sealed class KeepalivedProcess(string execRoot, string instanceGroup, AddressFamily family, TimeProvider time) : IDisposable
{
    internal const string FolderName = "floating";
    internal const string Missing = "keepalived is not installed: install it with \"orch node upgrade --all --install keepalived\"";

    /// <summary>It gives the address up at once, and exits a second later.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>The process that this daemon has started, and so has to collect.</summary>
    private SafeFileHandle? child;

    internal AddressFamily Family => family;

    /// <summary>Null: it was not started, or has been stopped.</summary>
    internal string? Configuration => KernelFile.ReadOrNull(PathOf("conf"));

    internal bool IsRunning => Group.HasProcesses();

    internal string LogPath => PathOf("log");

    private string Name => family == AddressFamily.InterNetwork ? "ipv4" : "ipv6";

    private string GroupPath => $"{instanceGroup}/{ShimPaths.FloatingGroupName}/{Name}";

    private Cgroup Group => field ??= Cgroup.Adopt(CgroupPlan.For(CgroupLayout.Discover(), GroupPath, new OciResources()));

    /// <summary>Null if the program is not installed.</summary>
    internal static string? Find() => ChildEnvironment.FindProgram("keepalived");

    /// <exception cref="IOException">It cannot be started.</exception>
    internal void Start(string configuration)
    {
        var program = Find() ?? throw new IOException(Missing);
        Directory.CreateDirectory(Path.Combine(execRoot, FolderName));
        File.Delete(PathOf("pid"));
        File.Delete(PathOf("vrrp.pid"));
        if (File.Exists(LogPath))
            File.Move(LogPath, PathOf("log.1"), overwrite: true);
        AtomicFile.ReplaceUnsynced(PathOf("conf"), System.Text.Encoding.UTF8.GetBytes(configuration));
        string[] arguments =
        [
            program, "--vrrp", "--dont-fork", "--log-console", "--no-syslog", $"--use-file={PathOf("conf")}", $"--pid={PathOf("pid")}",
            $"--vrrp_pid={PathOf("vrrp.pid")}",
        ];
        try
        {
            child = new DetachedProgram(arguments, [], GroupPath, LogPath) { HasCpuGroup = false }.Start().PidFd;
        }
        catch (Exception failure) when (failure is LaunchFailedException or RuntimeException)
        {
            File.Delete(PathOf("conf"));
            throw new IOException($"{program} cannot be started: {failure.Message}", failure);
        }
    }

    /// <summary>Changes the priority. A holder stays one.</summary>
    internal void Reload(string configuration)
    {
        // Until its second process has written its pid, the signal would end it.
        if (FindPid() is not { } pid || !File.Exists(PathOf("vrrp.pid")))
            return;
        AtomicFile.ReplaceUnsynced(PathOf("conf"), System.Text.Encoding.UTF8.GetBytes(configuration));
        PidFd.Kill(pid, Signals.HangUp);
    }

    /// <summary>A holder tells the standbys that it stops. One that was killed has left its address, which is removed here.</summary>
    internal async Task StopAsync()
    {
        if (Configuration is not { } configuration)
            return;
        if (FindPid() is { } pid)
        {
            PidFd.Kill(pid, Signals.Terminate);
            for (var began = time.GetTimestamp(); IsRunning && time.GetElapsedTime(began) < StopTimeout;)
                await Task.Delay(PollInterval, time, CancellationToken.None);
        }

        Group.Remove();
        if (child is not null)
            PidFd.Wait(child);
        Dispose();
        using var route = NetlinkSocket.Open(NetlinkFamily.Route);
        var addresses = route.List(batch => batch.DumpAddresses(family), RouteParsers.Address);
        if (FloatingSubnet.FindHeld(VrrpPlan.ReadAddress(configuration), addresses) is { } left)
        {
            var batch = new NetlinkBatch();
            batch.DeleteAddress(left);
            route.Execute(batch);
        }

        File.Delete(PathOf("conf"));
    }

    /// <summary>The process goes on.</summary>
    public void Dispose()
    {
        child?.Dispose();
        child = null;
    }

    private int? FindPid() =>
        int.TryParse(KernelFile.ReadOrNull(PathOf("pid")), CultureInfo.InvariantCulture, out var pid) && Group.Processes().Contains(pid)
            ? pid
            : null;

    private string PathOf(string extension) => Path.Combine(execRoot, FolderName, $"{Name}.{extension}");
}
