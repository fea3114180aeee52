using System.Runtime.InteropServices;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Scale.Agents;
using Orchestrator.Tests.Bench.Scale.Day;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>Three real managers with simulated agents: sets both up, runs a measurement or a day, and cleans up.</summary>
internal static class ScaleBench
{
    /// <summary>
    /// Settings of .NET for the agents' process. A blocking collection of their heap would make heartbeats miss their timeout, and threads
    /// that spin would take the managers' CPU time.
    /// </summary>
    private static readonly (string Name, string Value)[] Runtime =
    [
        ("DOTNET_gcConcurrent", "1"), ("DOTNET_GCgen0size", "4000000"), ("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0"),
    ];

    /// <summary>Returns 0 if the run came to its end and, for a day, no invariant was violated.</summary>
    internal static async Task<int> RunAsync(string[] arguments)
    {
        ScaleOptions options;
        try
        {
            options = ScaleOptions.Parse(arguments);
        }
        catch (FormatException wrong)
        {
            await Console.Error.WriteLineAsync($"{wrong.Message}\n{ScaleOptions.Usage}");
            return 1;
        }

        if (!NetworkIsolation.IsInside)
            return await NetworkIsolation.RunAsync(["scale", .. arguments], Runtime);
        foreach (var (name, _) in Runtime)
            Environment.SetEnvironmentVariable(name, null); // the managers run with their own settings

        var limit = options.Limit ?? TimeSpan.FromMinutes(10) + (options.Day ?? options.Churn);
        using var stop = new CancellationTokenSource(limit, TimeProvider.System);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        try
        {
            return await RunAsync(options, stop.Token) ? 0 : 1;
        }
        catch (Exception failure)
        {
            // Without a handler the runtime would end the process before the finally blocks have removed the managers.
            Console.WriteLine(stop.IsCancellationRequested ? "ended by the time limit or a signal" : $"FAILED: {failure}");
            return 1;
        }

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stop.CancelAfter(TimeSpan.Zero);
        }
    }

    private static async Task<bool> RunAsync(ScaleOptions options, CancellationToken stop)
    {
        await using var managers = await LoopbackManagers.StartAsync(23770, OrchBinary.Path, "drain");
        await using var fleet = new Fleet(options);
        try
        {
            await using var progress = new ProgressPrinter(managers, fleet.Context);
            return options.Day is { } length
                ? await new DayRun(managers, fleet, options).RunAsync(length, stop)
                : await new ScaleRun(managers, fleet, options).RunAsync(stop);
        }
        finally
        {
            PrintWarnings(managers);

            // Killed before the agents leave: otherwise the managers would begin to move every task.
            foreach (var daemon in managers.Daemons)
                await daemon.KillAsync();
        }
    }

    private static void PrintWarnings(LoopbackManagers managers)
    {
        foreach (var (number, daemon) in managers.Daemons.Index())
        {
            var lines = daemon.Log.Split('\n', StringSplitOptions.RemoveEmptyEntries);
            if (lines.Length > 0)
                Console.WriteLine($"manager {number + 1} logged {lines.Length} lines of warnings and errors; the last ones:");
            foreach (var line in lines.TakeLast(3))
                Console.WriteLine($"  {line[..Math.Min(line.Length, 240)]}");
        }
    }
}
