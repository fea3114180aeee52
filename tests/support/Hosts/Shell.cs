using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Orchestrator.Tests.Support;

/// <summary>The result of a command: its output and exit code.</summary>
internal sealed record ShellResult(string Command, int ExitCode, string Output, string Error)
{
    internal ShellResult Succeeded() =>
        ExitCode == 0 ? this : throw new InvalidOperationException($"{Command}: exit code {ExitCode}\n{Output}\n{Error}");
}

/// <summary>Runs programs of the machine, for looking at orch from outside.</summary>
internal static class Shell
{
    /// <summary>
    /// This moment for <c>--until</c>: the stock client sends <c>0s</c> as whole seconds, and so would miss what has just happened.
    /// </summary>
    internal static string Now => TimeProvider.System.GetUtcNow().ToString("O", CultureInfo.InvariantCulture);

    internal static async Task<ShellResult> RunAsync(string program, IReadOnlyList<string> arguments, string? input = null,
        IReadOnlyDictionary<string, string>? environment = null, TimeSpan? limit = null)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["ORCH_MONITOR"] = "1s"; // a test of the monitor period passes another value
        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
            start.Environment[name] = value;
        using var process = Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start");
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        if (input is not null)
            await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        using var deadline = new CancellationTokenSource(limit ?? TestTimeout.Default, TimeProvider.System);
        try
        {
            await process.WaitForExitAsync(deadline.Token);
        }
        catch (OperationCanceledException e)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{program} {string.Join(' ', arguments)} did not end in time: {await output}{await error}", e);
        }
        return new ShellResult($"{program} {string.Join(' ', arguments)}", process.ExitCode, await output, await error);
    }

    /// <summary>Polls until the expected result is there. If it never comes, the message contains the last result.</summary>
    /// <remarks>
    /// Asking starts programs in most tests. It pauses for twice as long as that took, so that what is waited for has the CPUs.
    /// </remarks>
    internal static async Task<T> EventuallyAsync<T>(string what, Func<Task<T>> ask, Func<T, bool> good, TimeSpan? limit = null)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var asked = TimeProvider.System.GetTimestamp();
            var last = await ask();
            if (good(last))
                return last;
            if (TimeProvider.System.GetElapsedTime(began) > (limit ?? TestTimeout.Default))
                throw new TimeoutException($"{what} did not come true; last seen: {Show(last)}");
            await Task.Delay(
                TimeSpan.FromMilliseconds(Math.Clamp(2 * TimeProvider.System.GetElapsedTime(asked).TotalMilliseconds, 50, 500)),
                TimeProvider.System);
        }
    }

    /// <summary>Returns as soon as it is so, without a step in between that takes long.</summary>
    internal static async Task AtOnceAsync(Func<bool> isSo)
    {
        using var limit = new CancellationTokenSource(TestTimeout.Default, TimeProvider.System);
        while (!isSo())
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, limit.Token);
    }

    private static string Show<T>(T value)
    {
        var text = new StringBuilder();
        if (value is System.Collections.IEnumerable items and not string)
        {
            foreach (var item in items)
                text.Append(item).Append(' ');
            return text.ToString();
        }
        return value?.ToString() ?? "nothing";
    }
}
