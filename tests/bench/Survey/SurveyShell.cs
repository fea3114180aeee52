using System.Diagnostics;
using Orchestrator.Tests.Bench.Laptops;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Survey;

/// <summary>Runs and times scripts in which orch, docker and docker-compose reach one daemon, from its host or from a laptop.</summary>
/// <param name="home">Has the link <c>bin/orch</c>, and takes the clients' settings and caches.</param>
internal sealed class SurveyShell(string socket, string home) : IAsyncDisposable
{
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    private DistantLaptop? laptop;

    internal EngineDriver Api { get; } = new(socket);

    private string Output => Path.Combine(home, "output");

    /// <param name="prints">A text that the output has to contain.</param>
    /// <returns>The seconds that the script took.</returns>
    internal async Task<double> RunAsync(string folder, string script, string prints = "")
    {
        var start = new ProcessStartInfo("timeout", [$"{Timeout.TotalSeconds}", "sh", "-ec", Wrap(folder, script)])
        {
            Environment =
            {
                ["PATH"] = $"{home}/bin:{Environment.GetEnvironmentVariable("PATH")}", ["HOME"] = home,
                ["ORCH_HOST"] = $"unix://{socket}", ["DOCKER_HOST"] = $"unix://{socket}",
            },
        };
        var began = Stopwatch.GetTimestamp();
        using var shell = Process.Start(start)!;
        await shell.WaitForExitAsync();
        var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await CheckAsync(script, shell.ExitCode == 0 ? null : $"exit code {shell.ExitCode}", prints);
        return seconds;
    }

    /// <inheritdoc cref="RunAsync"/>
    internal async Task<double> RunOnLaptopAsync(string folder, string script, string prints)
    {
        laptop ??= await DistantLaptop.StartAsync(OrchBinary.Path, socket, stack: "");
        var cost = await laptop.MeasureAsync($"trap 'tail -n 20 {Output} >~/output' EXIT; {Wrap(folder, script)}");
        await CheckAsync(script, failure: null, prints);
        return cost.Seconds;
    }

    public async ValueTask DisposeAsync()
    {
        Api.Dispose();
        if (laptop is not null)
            await laptop.DisposeAsync();
    }

    private string Wrap(string folder, string script) => $"cd {folder}; exec </dev/null >{Output} 2>&1\n{script}";

    private async Task CheckAsync(string script, string? failure, string prints)
    {
        var printed = await File.ReadAllTextAsync(Output);
        if (failure is null && printed.Contains(prints, StringComparison.Ordinal))
            return;
        var end = printed[^Math.Min(printed.Length, 2000)..];
        throw new InvalidOperationException($"{script}: {failure ?? $"'{prints}' is missing"}:\n{end}");
    }
}
