using System.Globalization;
using System.Runtime.InteropServices;
using System.Threading.Channels;
using Orchestrator.Cli.Client;
using Orchestrator.Linux;

namespace Orchestrator.Cli.Commands.Terminals;

/// <summary>
/// Forwards the signals that we receive to a container's program. They do not end this process, which waits for that program.
/// </summary>
internal sealed class SignalProxy : IAsyncDisposable
{
    // signal(7): HUP INT QUIT USR1 USR2 TERM CONT
    private static readonly int[] Forwarded = [1, 2, 3, 10, 12, 15, 18];

    /// <summary>This many SIGINTs and SIGTERMs end this process: the user does not want to wait any more.</summary>
    private const int ForceExitSignalCount = 3;

    private readonly Shell shell;
    private readonly Channel<int> signals = Channel.CreateBounded<int>(
        new BoundedChannelOptions(64) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly List<PosixSignalRegistration> registrations = [];
    private readonly Task sending;
    private int terminationSignals;

    internal SignalProxy(Invocation call, string container)
    {
        shell = call.Shell;
        shell.KeepsSignals = true;
        foreach (var signal in Forwarded)
        {
            registrations.Add(PosixSignalRegistration.Create((PosixSignal)signal, context =>
            {
                context.Cancel = true;
                if (signal is 2 or 15 && Interlocked.Increment(ref terminationSignals) == ForceExitSignalCount)
                    ForceExit();
                signals.Writer.TryWrite(signal);
            }));
        }

        sending = SendAsync(call.Client, container);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var registration in registrations)
            registration.Dispose();
        shell.KeepsSignals = false;
        signals.Writer.Complete();
        await sending;
    }

    /// <summary>Ends this process. The container keeps running.</summary>
    private void ForceExit()
    {
        shell.Error.WriteLine($"\ngot {ForceExitSignalCount} SIGTERM/SIGINTs, forcefully exiting");
        CurrentProcess.Exit(1);
    }

    private async Task SendAsync(EngineClient client, string container)
    {
        await foreach (var signal in signals.Reader.ReadAllAsync())
        {
            try
            {
                await client.SendAsync(
                    HttpMethod.Post,
                    EngineClient.Query(
                        $"/containers/{EngineClient.Name(container)}/kill", ("signal", signal.ToString(CultureInfo.InvariantCulture))),
                    CancellationToken.None);
            }
            catch (EngineException e) when (e.Status is 404 or 409)
            {
                // The container has ended.
            }
        }
    }
}
