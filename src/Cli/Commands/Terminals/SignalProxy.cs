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
        : this(call.Shell, signal => KillAsync(call.Client, container, signal), endsOnHangup: false)
    {
    }

    /// <param name="endsOnHangup">SIGHUP is not forwarded, so this process ends with its terminal.</param>
    internal SignalProxy(Shell shell, Func<int, Task> send, bool endsOnHangup)
    {
        this.shell = shell;
        shell.KeepsSignals = true;
        foreach (var signal in endsOnHangup ? Forwarded[1..] : Forwarded)
        {
            registrations.Add(PosixSignalRegistration.Create((PosixSignal)signal, context =>
            {
                context.Cancel = true;
                if (signal is 2 or 15 && Interlocked.Increment(ref terminationSignals) == ForceExitSignalCount)
                    ForceExit();
                signals.Writer.TryWrite(signal);
            }));
        }

        sending = SendAsync(send);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var registration in registrations)
            registration.Dispose();
        shell.KeepsSignals = false;
        signals.Writer.Complete();
        await sending;
    }

    /// <summary>Ends this process. A container that does not depend on its client keeps running.</summary>
    private void ForceExit()
    {
        shell.Error.WriteLine($"\ngot {ForceExitSignalCount} SIGTERM/SIGINTs, forcefully exiting");
        CurrentProcess.Exit(1);
    }

    private async Task SendAsync(Func<int, Task> send)
    {
        await foreach (var signal in signals.Reader.ReadAllAsync())
            await send(signal);
    }

    private static async Task KillAsync(EngineClient client, string container, int signal)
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
