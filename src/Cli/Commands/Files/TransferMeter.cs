using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Files;

/// <summary>Shows on a terminal how many bytes have passed. Elsewhere it shows nothing.</summary>
/// <param name="what">The beginning of the line.</param>
internal sealed class TransferMeter(Shell shell, string what) : IProgress<long>, IDisposable
{
    private static readonly TimeSpan RedrawInterval = TimeSpan.FromMilliseconds(250);

    private readonly Lock guard = new();
    private long drawn = shell.Time.GetTimestamp();
    private bool isShown;

    public void Report(long value)
    {
        lock (guard)
        {
            if (!shell.ErrorRedraws || shell.Time.GetElapsedTime(drawn) < RedrawInterval)
                return;
            (drawn, isShown) = (shell.Time.GetTimestamp(), true);
            shell.Error.Raw.Write($"\r\e[K{what} {Humanized.Size(value)}");
        }
    }

    /// <summary>Clears the line.</summary>
    public void Dispose()
    {
        lock (guard)
        {
            if (isShown)
                shell.Error.Raw.Write("\r\e[K");
            isShown = false;
        }
    }
}
