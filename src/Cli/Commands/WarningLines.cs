using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands;

/// <summary>Prints warnings and errors.</summary>
internal static class WarningLines
{
    /// <summary>Writes each warning as one line to standard error, after the output so far.</summary>
    internal static async Task WarnAsync(this Invocation call, IEnumerable<string> warnings)
    {
        foreach (var warning in warnings)
            await call.Shell.WriteErrorAsync(DisplayText.Clean(warning));
    }

    /// <summary>Writes to standard error, after the output so far. A terminal gets plain words, in lines that end between words.</summary>
    internal static async Task WriteErrorAsync(this Shell shell, string message)
    {
        await shell.Out.FlushAsync(CancellationToken.None);
        await shell.Error.WriteLineAsync(shell.ErrorScreen is { } screen
            ? string.Join('\n', message.Split('\n').SelectMany(line => Layout(line, screen, shell.Time.GetUtcNow())))
            : message);
    }

    /// <summary>An indented line quotes a log or a file, so it stays as it is.</summary>
    private static IReadOnlyList<string> Layout(string line, Screen screen, DateTimeOffset now) => line.StartsWith(' ')
        ? [line]
        : WordWrap.Lines(TimeText.Round(ErrorText.Simplify(line), TimeZoneInfo.Local, now), screen.Columns);
}
