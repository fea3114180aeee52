using System.Diagnostics;
using System.Globalization;

namespace Orchestrator.Tests.Bench.Services;

/// <summary>
/// One request after the other on new connections, by a program in another network namespace. It ends when its input does and then prints
/// how many were answered and how many were not.
/// </summary>
internal sealed class RequestLoad : IAsyncDisposable
{
    private readonly Process process;

    private RequestLoad(Process process) => this.process = process;

    /// <summary>This program as such a load; the words before these say where.</summary>
    internal static string[] Command(string url) => [Environment.ProcessPath!, "load", url];

    internal static RequestLoad Start(IReadOnlyList<string> command)
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1))
        {
            UseShellExecute = false, RedirectStandardInput = true, RedirectStandardOutput = true,
        };
        return new(Process.Start(start) ?? throw new InvalidOperationException($"{command[0]} did not start"));
    }

    internal async Task<(int Succeeded, int Failed)> EndAsync()
    {
        process.StandardInput.Close();
        var numbers = (await process.StandardOutput.ReadToEndAsync()).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        await process.WaitForExitAsync();
        return (int.Parse(numbers[0], CultureInfo.InvariantCulture), int.Parse(numbers[1], CultureInfo.InvariantCulture));
    }

    /// <summary>The other side.</summary>
    internal static async Task<int> RunAsync(string url)
    {
        var failed = 0;
        var succeeded = await RequestLoop.RunAsync([url], TimeSpan.FromMinutes(1), TimeSpan.FromMilliseconds(2), lost =>
        {
            failed++;
            Console.Error.WriteLine($"{lost.Ended:HH:mm:ss.fff} {url}: {lost.Why}");
        });
        Console.WriteLine($"{succeeded} {failed}");
        return 0;
    }

    public ValueTask DisposeAsync()
    {
        if (!process.HasExited)
            process.Kill();
        process.Dispose();
        return ValueTask.CompletedTask;
    }
}
