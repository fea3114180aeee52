using System.Globalization;
using System.Runtime.InteropServices;
using System.Threading.Channels;
using Orchestrator.Cli.Client;

namespace Orchestrator.Cli.Commands.Terminals;

/// <summary>
/// Forwards the signals that we receive to a container's program. They do not end this process, which waits for that program.
/// </summary>
internal sealed class SignalProxy : IAsyncDisposable
{
    private const int Hangup = 1, Interrupt = 2, Terminate = 15;

    /// <summary>
    /// Each signal's number in the container, and its value here. Windows has only the first four, and macOS has other numbers for SIGUSR1,
    /// SIGUSR2 and SIGCONT.
    /// </summary>
    private static readonly (int Linux, PosixSignal Here)[] Forwarded =
    [
        (Hangup, PosixSignal.SIGHUP), (Interrupt, PosixSignal.SIGINT), (3, PosixSignal.SIGQUIT), (Terminate, PosixSignal.SIGTERM),
        .. OperatingSystem.IsWindows() ? []
            : OperatingSystem.IsMacOS() ? [(10, (PosixSignal)30), (12, (PosixSignal)31), (18, PosixSignal.SIGCONT)]
            : ((int, PosixSignal)[])[(10, (PosixSignal)10), (12, (PosixSignal)12), (18, PosixSignal.SIGCONT)],
    ];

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
        foreach (var (signal, here) in endsOnHangup ? Forwarded[1..] : Forwarded)
        {
            registrations.Add(PosixSignalRegistration.Create(here, context =>
            {
                context.Cancel = true;
                if (signal is Interrupt or Terminate && Interlocked.Increment(ref terminationSignals) == ForceExitSignalCount)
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
        Environment.Exit(1);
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
