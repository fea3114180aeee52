using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Local;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Cli.Commands.Terminals;

/// <summary>Keeps the size of a program's terminal equal to ours.</summary>
internal sealed class WindowSize : IAsyncDisposable
{
    private readonly Shell shell;
    private readonly IDisposable registration;
    private readonly Wakeup changed = new();
    private readonly CancellationTokenSource over = new();
    private readonly Task following;

    /// <param name="path">The resize route of the container or exec.</param>
    /// <param name="redraws">Send a different size first: a program that is already running redraws its screen only when the size
    /// changes.</param>
    internal WindowSize(Invocation call, string path, bool redraws = false)
        : this(call.Shell, (rows, columns, stop) => ResizeAsync(call.Client, path, rows, columns, stop), redraws)
    {
    }

    /// <param name="resize">Takes rows and columns.</param>
    internal WindowSize(Shell shell, Func<int, int, CancellationToken, Task> resize, bool redraws = false)
    {
        this.shell = shell;
        registration = shell.Terminal.WatchSize(() => changed.Set());
        following = FollowAsync(resize, redraws ? 1 : 0);
    }

    /// <summary>Rows and columns of our terminal; empty when we have none.</summary>
    internal static IReadOnlyList<int> Measure(Shell shell) =>
        shell.Terminal.Measure(LocalTerminal.Output) is var (rows, columns) ? [rows, columns] : [];

    public async ValueTask DisposeAsync()
    {
        registration.Dispose();
        await over.CancelAsync();
        await following;
        over.Dispose();
    }

    private static Task ResizeAsync(EngineClient client, string path, int rows, int columns, CancellationToken stop) => client.SendAsync(
        HttpMethod.Post,
        EngineClient.Query(path, ("h", rows.ToString(CultureInfo.InvariantCulture)), ("w", columns.ToString(CultureInfo.InvariantCulture))),
        stop);

    /// <param name="more">The extra rows and columns of the first size that is sent.</param>
    private async Task FollowAsync(Func<int, int, CancellationToken, Task> resize, int more)
    {
        var stop = over.Token;
        try
        {
            for (; ; await changed.WaitAsync(stop))
            {
                if (Measure(shell) is not [var rows, var columns])
                    continue;
                try
                {
                    for (var extra = more; extra >= 0; extra--)
                        await resize(rows + extra, columns + extra, stop);
                    more = 0;
                }
                catch (EngineException)
                {
                    // The program has ended, or has not started yet. A late size does no harm.
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The session is over.
        }
    }
}
