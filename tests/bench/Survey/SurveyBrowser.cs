using System.Diagnostics;
using System.Globalization;

namespace Orchestrator.Tests.Bench.Survey;

/// <summary>The dashboard in Chromium, which <c>page.js</c> drives. The working directory must be the repository's root.</summary>
internal sealed class SurveyBrowser(string socket) : IAsyncDisposable
{
    private Process? node;

    /// <summary>Returns the seconds from the step <c>start</c>, or else from the first step, to the end of the last one.</summary>
    internal async Task<double> RunAsync(string folder, IEnumerable<string> steps)
    {
        node ??= Start();
        await node.StandardInput.WriteLineAsync(string.Join('\t', [folder, .. steps]));
        var reply = await node.StandardOutput.ReadLineAsync() ?? "the browser has ended";
        return double.TryParse(reply, CultureInfo.InvariantCulture, out var seconds) ? seconds : throw new InvalidOperationException(reply);
    }

    public async ValueTask DisposeAsync()
    {
        if (node is null)
            return;
        node.StandardInput.Close();
        await node.WaitForExitAsync();
        node.Dispose();
    }

    /// <summary>Chromium ends its requests whenever a link or an address changes, so it gets a network namespace of its own.</summary>
    private Process Start() => Process.Start(
        new ProcessStartInfo("unshare", ["--net", "sh", "-c", "ip link set lo up && exec node tests/bench/Survey/page.js \"$0\"", socket])
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, UseShellExecute = false,
            Environment = { ["ORCH"] = OrchBinary.Client },
        })!;
}
