using System.Diagnostics;
using System.Globalization;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Cluster;

/// <summary>
/// A client outside of the cluster that asks one host for every service in turn, each time on a new connection, until its input ends.
/// </summary>
internal sealed class SoakTraffic : IDisposable
{
    private readonly Process process;
    private readonly Task<string> output;

    private SoakTraffic(string host, Process process)
    {
        Host = host;
        this.process = process;
        output = process.StandardOutput.ReadToEndAsync();
    }

    /// <summary>The host that is asked.</summary>
    internal string Host { get; }

    internal static async Task<SoakTraffic> StartAsync(BenchLab lab, string host, IEnumerable<int> ports)
    {
        var address = await lab.AddressAsync(host);
        var command = lab.Inside("switch", [Environment.ProcessPath!, "ask", .. ports.Select(port => $"http://{address}:{port}/")]);
        var start = new ProcessStartInfo(command[0], command.Skip(1))
        {
            UseShellExecute = false, RedirectStandardInput = true, RedirectStandardOutput = true,
        };
        return new(host, Process.Start(start) ?? throw new InvalidOperationException($"{command[0]} did not start"));
    }

    internal async Task<(int Succeeded, IReadOnlyList<LostRequest> Lost)> EndAsync()
    {
        process.StandardInput.Close();
        var lines = (await output).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        await process.WaitForExitAsync();
        return (int.Parse(lines[^1], CultureInfo.InvariantCulture), [.. lines[..^1].Select(Read)]);
    }

    /// <summary>The other side.</summary>
    internal static async Task<int> RunAsync(string[] urls)
    {
        Console.WriteLine(await RequestLoop.RunAsync(urls, TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(20), lost =>
            Console.WriteLine($"{lost.Began:O}\t{lost.Ended:O}\t{lost.Url}\t{lost.Why}")));
        return 0;
    }

    public void Dispose()
    {
        if (!process.HasExited)
            process.Kill();
        process.Dispose();
    }

    private static LostRequest Read(string line)
    {
        var parts = line.Split('\t');
        return new(
            DateTimeOffset.Parse(parts[0], CultureInfo.InvariantCulture), DateTimeOffset.Parse(parts[1], CultureInfo.InvariantCulture),
            parts[2], parts[3]);
    }
}
