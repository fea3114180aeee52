using System.Buffers;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Http.Hijacking;

namespace Orchestrator.Cli.Commands.Terminals;

/// <summary>Connects our stdin, stdout and stderr to a program in a container.</summary>
internal sealed class StdioSession(Shell shell, UpgradedConnection connection, DetachKeys? keys)
{
    /// <summary>The program has a terminal, so its output is one stream.</summary>
    internal required bool Tty { get; init; }

    /// <summary>The program gets our stdin.</summary>
    internal required bool HasInput { get; init; }

    internal Stream Output { get; init; } = shell.RawOut;

    internal Stream Error { get; init; } = shell.RawError;

    /// <summary>Runs until the program's output ends, or the user detaches. Returns true if the user detached.</summary>
    internal async Task<bool> RunAsync(CancellationToken stop)
    {
        if (!HasInput)
        {
            connection.CloseInput();
            CopyOutput(stop);
            return false;
        }

        using var raw = Tty && shell.InputIsTerminal ? new RawTerminal(shell) : null;
        using var over = new CancellationTokenSource();
        var output = CopyOutputAsync(stop);
        var input = CopyInputAsync(over.Token);
        if (await Task.WhenAny(output, input) == input && await input)
        {
            // Docker's message. The terminal is still in raw mode, so the line needs both \r and \n.
            await shell.Error.WriteAsync("read escape sequence\r\n");
            return true;
        }

        try
        {
            await output;
        }
        finally
        {
            // A pending read of our stdin cannot be cancelled. It ends with this process.
            await over.CancelAsync();
        }

        return false;
    }

    /// <summary>Copies the output on this thread, which has nothing else to do.</summary>
    private void CopyOutput(CancellationToken stop)
    {
        using var abort = stop.UnsafeRegister(static c => ((UpgradedConnection)c!).Abort(), connection);
        try
        {
            if (Tty)
                connection.Stream.CopyTo(Output);
            else
                Client.LogDemultiplexer.Copy(connection.Stream, Output, Error);
        }
        catch (IOException) when (stop.IsCancellationRequested)
        {
            // thrown below
        }
        stop.ThrowIfCancellationRequested();
    }

    private async Task CopyOutputAsync(CancellationToken stop)
    {
        try
        {
            if (Tty)
                await connection.Stream.CopyToAsync(Output, stop);
            else
                await Client.LogDemultiplexer.CopyAsync(connection.Stream,
                    async (kind, text) => await (kind == 2 ? Error : Output).WriteAsync(text, stop), stop);
        }
        catch (IOException e) when (connection.IsEnd(e))
        {
            // The program has ended. The caller requests its exit code.
        }
    }

    /// <summary>Returns true if the user pressed the detach keys.</summary>
    private async Task<bool> CopyInputAsync(CancellationToken over)
    {
        var buffer = new byte[32 << 10];
        var typed = new ArrayBufferWriter<byte>();
        await using var input = shell.OpenInput();
        try
        {
            while (await input.ReadAsync(buffer, over) is > 0 and var count)
            {
                if (keys is null)
                {
                    await connection.Stream.WriteAsync(buffer.AsMemory(0, count), over);
                    continue;
                }

                var left = keys.Take(buffer.AsSpan(0, count), typed);
                await connection.Stream.WriteAsync(typed.WrittenMemory, over);
                typed.ResetWrittenCount();
                if (left)
                    return true;
            }

            connection.CloseInput();
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The program ended before its input did.
        }

        return false;
    }
}
