using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shim.Dns;
using Orchestrator.Shim.Ports;

namespace Orchestrator.Shim;

/// <summary>
/// <c>orch shim --exec-root DIR</c>, started by the daemon: runs containers, resolves their names and holds their published ports.
/// </summary>
public static class ShimHost
{
    /// <summary>The size limit of the log in bytes. Together with the rotated file it takes twice as much.</summary>
    private const long MaxLogBytes = 1 << 20;

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, string version)
    {
        if (arguments is not ["--exec-root", var execRoot])
        {
            await Console.Error.WriteLineAsync(
                "usage: orch shim --exec-root DIR (orch daemon starts it; there is no need to run it by hand)");
            return 1;
        }

        await using var file = new SizeLimitedLog(Console.Error, ShimPaths.LogPath(execRoot), MaxLogBytes);
        using var logs = new ConsoleLog(file, TimeProvider.System).Factory(new LogFilter(LogLevel.Information));
        await using var names = new DnsShimService(
            hostNetnsPath: null, "/etc/resolv.conf", TimeProvider.System, logs.CreateLogger<DnsShimService>());
        await using var ports = new PortShimService(hostNetnsPath: null, TimeProvider.System, logs.CreateLogger<PortShimService>());
        return await ShimMain.RunAsync(execRoot, [names, ports], version, TimeProvider.System, logs);
    }
}
