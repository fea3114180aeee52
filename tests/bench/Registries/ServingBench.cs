using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Registries;

/// <summary>
/// Serving alone: clients that only read pull one image again and again, 1, 8 and 32 at once. The registries have one CPU, and the
/// clients have another, so that the rate is the registry's and not that of clients that decrypt. Beside it stands the CPU time that
/// the registry itself has used, which holds on a busy machine, too.
/// </summary>
internal static class ServingBench
{
    private static readonly int[] atOnce = [1, 8, 32];

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 3;
        if (Environment.ProcessorCount > 1)
            return await OnOneProcessorAsync(arguments);
        await using var both = await RegistryPair.StartAsync("taskset -c 0 ");
        await CompareAsync(both, rounds, "8 layers of 25 MB", layers: 8, length: 25 << 20, pulls: 4);
        await CompareAsync(both, rounds, "2 layers of 10 KB", layers: 2, length: 10 << 10, pulls: 1600);
        return 0;
    }

    /// <summary>Runs this program again. A running one could move only its first thread.</summary>
    private static async Task<int> OnOneProcessorAsync(string[] arguments)
    {
        using var self = Process.Start("taskset", ["-c", "1", Environment.ProcessPath!, "serving", .. arguments]);
        await self.WaitForExitAsync();
        return self.ExitCode;
    }

    private static async Task CompareAsync(RegistryPair both, int rounds, string image, int layers, int length, int pulls)
    {
        var content = Enumerable.Range(0, layers).Select(_ => RandomNumberGenerator.GetBytes(length)).ToList();
        foreach (var target in both.Targets)
        {
            await target.PushAsync(content);
            await target.PullAsync(); // warm-up
        }

        var gigabytes = (double)layers * length * pulls / (1 << 30);
        string[] roots = [both.Orch.Root, both.Peer.Root];
        foreach (var clients in atOnce)
        {
            List<double>[] rate = [[], []], spent = [[], []];
            for (var round = 0; round < rounds; round++)
            {
                foreach (var (i, target) in both.Targets.Index())
                {
                    var (used, began) = (CpuTime.ReadSeconds([roots[i]]), Stopwatch.GetTimestamp());
                    await Parallel.ForAsync(
                        0, pulls, new ParallelOptions { MaxDegreeOfParallelism = clients }, async (_, _) => await target.PullInTurnAsync());
                    rate[i].Add(pulls / Stopwatch.GetElapsedTime(began).TotalSeconds);
                    spent[i].Add((CpuTime.ReadSeconds([roots[i]]) - used) * 1000 / (length > 1 << 20 ? gigabytes : pulls));
                }
            }

            BenchReport.Print($"{image}, {clients} clients: rate", "orch", rate[0], "registry", rate[1], "pulls/s");
            BenchReport.Print(
                $"{image}, {clients} clients: processor", "orch", spent[0], "registry", spent[1], length > 1 << 20 ? "ms/GB" : "ms/pull");
        }
    }
}
