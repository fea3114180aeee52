using System.Diagnostics;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Containers;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Releases;

/// <summary>The memory and CPU time of an idle node, and the time of its short commands, for two releases side by side.</summary>
internal static class NodeCostBench
{
    private const int Rounds = 41, Samples = 30;

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);

    /// <summary>The samples span a minute, because an idle daemon gathers garbage for about as long before it returns it.</summary>
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(2);

    internal static async Task<int> RunAsync(string former)
    {
        await EvictAsync(OrchBinary.Path);
        await EvictAsync(former);
        await using var ours = PeerDaemon.Start("orch", ServiceStart.OrchDaemon);
        await using var theirs = PeerDaemon.Start("former", $"{Path.GetFullPath(former)} {ServiceStart.DaemonWords}");
        using var ourApi = new EngineDriver(ours.Socket);
        using var theirApi = new EngineDriver(theirs.Socket);
        EngineDriver[] both = [ourApi, theirApi];
        foreach (var api in both)
        {
            await ServiceStart.MakeReadyAsync(api);
            await api.StartServiceAsync("web", "busybox:latest", 1, 9000, "bench");
        }

        await CompareIdleAsync("1 container", ours, theirs);
        foreach (var api in both)
            await api.RunContainerAsync("idle", "busybox:latest", ["/bin/busybox", "sleep", "100000"]);
        foreach (var command in CommandBench.Commands)
            await CommandBench.CompareAsync(command, Rounds, ("orch", OrchBinary.Path, ours), ("former", former, theirs));
        foreach (var api in both)
        {
            await api.RemoveContainerAsync("idle");
            await api.ScaleServiceAsync("web", 200);
        }

        await CompareIdleAsync("200 containers", ours, theirs);
        foreach (var api in both)
            await api.RemoveServiceAsync("web");
        return 0;
    }

    /// <summary>
    /// Takes the file out of the page cache, as a reboot does. A file that was just written can be cached in larger folios, of which a
    /// process maps more: the same binary then has 104 MiB instead of 75.
    /// </summary>
    private static async Task EvictAsync(string binary)
    {
        using var shell = Process.Start("sh", ["-ec", """sync "$0"; dd if="$0" iflag=nocache count=0 status=none""", binary]);
        await shell.WaitForExitAsync();
        if (shell.ExitCode != 0)
            throw new InvalidOperationException($"{binary} could not be taken out of the page cache");
    }

    private static async Task CompareIdleAsync(string state, PeerDaemon ours, PeerDaemon theirs)
    {
        await Task.Delay(Settling, TimeProvider.System);
        var sides = await Task.WhenAll(MeasureIdleAsync(ours), MeasureIdleAsync(theirs));
        BenchReport.Print($"PSS of daemon and shim with {state}", "orch", sides[0].Memory, "former", sides[1].Memory, "MiB");
        BenchReport.Print($"their idle CPU time with {state}", "orch", [sides[0].Cpu], "former", [sides[1].Cpu], "ms a second");
    }

    private static async Task<(List<double> Memory, double Cpu)> MeasureIdleAsync(PeerDaemon daemon)
    {
        var (memory, before) = (new List<double>(), CpuTime.ReadSeconds([daemon.Root]));
        while (memory.Count < Samples)
        {
            await Task.Delay(SampleInterval, TimeProvider.System);
            var sizes = IdleMemory.Sizes(daemon);
            memory.Add(sizes.Daemon + sizes.Shim);
        }

        return (memory, (CpuTime.ReadSeconds([daemon.Root]) - before) * 1000 / (SampleInterval * Samples).TotalSeconds);
    }
}
