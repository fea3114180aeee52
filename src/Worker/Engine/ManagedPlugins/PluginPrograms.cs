using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.ManagedPlugins;

/// <summary>Starts and stops the programs of managed plugins.</summary>
/// <param name="execRoot">Below it each plugin has a directory for its socket.</param>
internal sealed class PluginPrograms(ContainerServices services, string execRoot)
{
    private const int Terminate = 15;
    private const long MaxLogBytes = 1 << 20;
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The program's ID in the runtime.</summary>
    internal static string IdOf(InstalledPlugin plugin) => PluginLocation.ProgramPrefix + plugin.Id;

    /// <summary>The plugin's socket on the host. A short name, because a socket's path has at most 107 characters.</summary>
    internal string SocketOf(InstalledPlugin plugin) => Path.Combine(SocketsOf(plugin), plugin.Config.Interface.Socket);

    /// <exception cref="RuntimeException">The program cannot be started.</exception>
    internal async Task StartAsync(InstalledPlugin plugin, PluginFolder folder)
    {
        var id = IdOf(plugin);
        await services.Runtime.DeleteAsync(id, CancellationToken.None);
        var files = Directory.CreateDirectory(Path.Combine(folder.Path, "etc")).FullName;
        File.WriteAllText(Path.Combine(files, "hostname"), id[..12] + "\n");
        foreach (var name in new[] { "hosts", "resolv.conf" })
            File.WriteAllText(Path.Combine(files, name), File.Exists("/etc/" + name) ? File.ReadAllText("/etc/" + name) : "");
        Directory.CreateDirectory(SocketsOf(plugin));
        File.Delete(SocketOf(plugin));
        if (plugin.Config.PropagatedMount.Length > 0)
            folder.Share();
        var host = PluginSpecPlan.HostOf(plugin);
        var spec = PluginSpecPlan.Build(id, plugin, new(folder, SocketsOf(plugin), files), HostDevices.For(host), services.Facts);
        await services.Runtime.StartAsync(
            new()
            {
                Id = id, Spec = spec, Root = new() { LowerLayers = [], Upper = "", Work = "", Merged = folder.RootFs, IsReady = true },
                Log = new() { Path = folder.Log, MaxSizeBytes = MaxLogBytes },
                SeccompUnconfined = ContainerSecurityPlan.AllowsAllCalls(host),
            },
            CancellationToken.None);
    }

    /// <summary>Waits until the plugin listens. Returns false if it has ended, or the time is over.</summary>
    internal async Task<bool> ListensAsync(InstalledPlugin plugin, TimeSpan timeout)
    {
        var start = services.Time.GetTimestamp();
        while (services.Time.GetElapsedTime(start) < timeout && await RunsAsync(plugin))
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketOf(plugin)));
                return true;
            }
            catch (SocketException)
            {
                await Task.Delay(PollInterval, services.Time); // not yet
            }
        }

        return false;
    }

    internal async Task<bool> RunsAsync(InstalledPlugin plugin) =>
        (await services.Runtime.ListAsync(CancellationToken.None)).Any(program => program.Id == IdOf(plugin) && program.Exit is null);

    /// <summary>Asks the program to end, and kills it if it does not.</summary>
    internal async Task StopAsync(InstalledPlugin plugin)
    {
        var start = services.Time.GetTimestamp();
        if (await RunsAsync(plugin))
            await services.Runtime.SignalAsync(IdOf(plugin), Terminate, CancellationToken.None);
        while (await RunsAsync(plugin) && services.Time.GetElapsedTime(start) < StopTimeout)
            await Task.Delay(PollInterval, services.Time);
        await services.Runtime.DeleteAsync(IdOf(plugin), CancellationToken.None);
        if (Directory.Exists(SocketsOf(plugin)))
            FileTree.Delete(SocketsOf(plugin));
    }

    private string SocketsOf(InstalledPlugin plugin) => Path.Combine(execRoot, "plugins", plugin.Id[..12]);
}
