using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Orchestrator.Tests.Bench;

/// <summary>Runs a benchmark again in a network namespace that has a loopback and nothing else.</summary>
internal static class NetworkIsolation
{
    private const string Inside = "ORCH_BENCH_INSIDE";

    /// <summary>All ports are for clients, except those below 24000, on which the benchmarks' servers listen.</summary>
    private const string Setup = "ip link set lo up; echo 24000 65535 >/proc/sys/net/ipv4/ip_local_port_range; exec \"$@\"";

    internal static bool IsInside => Environment.GetEnvironmentVariable(Inside) is not null;

    /// <summary>The words that start this program.</summary>
    internal static string[] Self => Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet"
        ? [Environment.ProcessPath!, typeof(NetworkIsolation).Assembly.Location]
        : [Environment.ProcessPath!];

    /// <summary>Returns the benchmark's exit code. A signal is passed on, and the benchmark gets the time to clean up.</summary>
    /// <param name="environment">More variables for the benchmark's process.</param>
    internal static async Task<int> RunAsync(string[] arguments, params (string Name, string Value)[] environment)
    {
        var start = new ProcessStartInfo("unshare", ["-n", "-m", "sh", "-ec", Setup, "sh", .. Self, .. arguments]);
        foreach (var (name, value) in environment.Append((Inside, "1")))
            start.Environment[name] = value;
        using var process = Process.Start(start) ?? throw new InvalidOperationException("unshare did not start");
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, PassOn);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, PassOn);
        await process.WaitForExitAsync();
        return process.ExitCode;

        void PassOn(PosixSignalContext signal)
        {
            signal.Cancel = true;
            Process.Start("kill", ["-TERM", $"{process.Id}"]).Dispose();
        }
    }
}
