using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using Orchestrator.Linux;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>A command that runs beside the test.</summary>
internal sealed class BackgroundCommand : IAsyncDisposable
{
    private const int Terminate = 15;

    private readonly ConcurrentQueue<string?> lines = new();
    private readonly Process process;

    internal BackgroundCommand(ImmutableArray<string> words)
    {
        var start = new ProcessStartInfo(words[0], words[1..])
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false,
        };
        process = new Process { StartInfo = start };
        process.OutputDataReceived += (_, line) => lines.Enqueue(line.Data);
        process.ErrorDataReceived += (_, line) => lines.Enqueue(line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    /// <summary>Waits until the command has printed the text. It must still run then. Returns its output.</summary>
    internal async Task<string> PrintsAsync(string text)
    {
        var output = await Shell.EventuallyAsync(
            $"'{text}'", () => Task.FromResult(string.Join('\n', lines)), all => process.HasExited || all.Contains(text), Wait.Timeout);
        Assert.False(process.HasExited, $"the command has ended: {output}");
        return output;
    }

    internal Task EndsAsync() => process.WaitForExitAsync().WaitAsync(TestTimeout.Default);

    internal void Kill() => process.Kill();

    /// <summary>Sends SIGTERM, which <c>orch lab exec</c> passes on to its program.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!process.HasExited)
            PidFd.Kill(process.Id, Terminate);
        await EndsAsync();
        process.Dispose();
    }
}
