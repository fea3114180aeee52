using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>
/// Creates and removes a small config through the Engine API, one write every 50 ms. The writer is a process of its own, so that the
/// agents' garbage collections and queued work do not count as the managers' latency.
/// </summary>
internal sealed class WriteProbe : IAsyncDisposable
{
    private readonly Process writer;
    private readonly Task reading;
    private readonly List<double> milliseconds = [];
    private int failed;

    internal WriteProbe(string socket)
    {
        var self = NetworkIsolation.Self;
        writer = Process.Start(new ProcessStartInfo(self[0], [.. self[1..], "scale", "writer", socket])
        {
            UseShellExecute = false, RedirectStandardInput = true, RedirectStandardOutput = true,
        })!;
        reading = ReadAsync();
    }

    /// <summary>The number of writes so far.</summary>
    internal int Count
    {
        get
        {
            lock (milliseconds)
                return milliseconds.Count;
        }
    }

    /// <summary>Describes the latency of the writes from the given one on.</summary>
    internal string Describe(int first)
    {
        lock (milliseconds)
        {
            var sorted = milliseconds.Skip(first).Order().ToList();
            return sorted.Count == 0
                ? "none was answered"
                : $"median {BenchReport.Median(sorted):F1} ms, p99 {sorted[(int)(sorted.Count * 0.99)]:F1} ms, max {sorted[^1]:F1} ms, "
                    + $"{sorted.Count(ms => ms > 100)} of {sorted.Count} above 100 ms" + (failed > 0 ? $", {failed} FAILED in all" : "");
        }
    }

    /// <summary>Ends the writer. A write that is still under way after five seconds counts with that time, and as failed.</summary>
    internal async Task EndAsync()
    {
        writer.StandardInput.Close();
        await reading;
        await writer.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        writer.Dispose();
    }

    /// <summary>The writer. It prints the milliseconds of each write, negative for one that failed, until its input ends.</summary>
    internal static async Task<int> RunAsync(string socket)
    {
        using var api = new EngineDriver(socket);
        using var abandon = new CancellationTokenSource();
        var input = Task.Run(() =>
        {
            Console.In.ReadToEnd();
            abandon.CancelAfter(TimeSpan.FromSeconds(5));
        });
        await CreateAsync("warm"); // compiles the client
        await api.DeleteAsync("configs/warm");
        for (var n = 0; !input.IsCompleted; n++)
        {
            var began = Stopwatch.GetTimestamp();
            var sign = 1;
            try
            {
                await (n % 2 == 0 ? CreateAsync($"probe{n}") : api.DeleteAsync($"configs/probe{n - 1}")).WaitAsync(abandon.Token);
            }
            catch (Exception failure) when (failure is InvalidOperationException or HttpRequestException or OperationCanceledException)
            {
                sign = -1;
                await Console.Error.WriteLineAsync($"a small write failed: {failure.Message.Trim()}");
            }

            Console.WriteLine(sign * Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            await Task.Delay(TimeSpan.FromMilliseconds(sign > 0 ? 50 : 1000), TimeProvider.System);
        }

        return 0;

        Task CreateAsync(string name) => api.PostAsync("configs/create", new JsonObject { ["Name"] = name, ["Data"] = "eA==" });
    }

    private async Task ReadAsync()
    {
        while (await writer.StandardOutput.ReadLineAsync() is { } line)
        {
            var took = double.Parse(line, CultureInfo.InvariantCulture);
            lock (milliseconds)
            {
                milliseconds.Add(Math.Abs(took));
                failed += took < 0 ? 1 : 0;
            }
        }
    }
}
