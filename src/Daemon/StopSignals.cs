using System.Runtime.InteropServices;
using Orchestrator.Linux;

namespace Orchestrator.Daemon;

/// <summary>
/// The first SIGTERM or SIGINT asks the daemon to stop. The second one ends the process at once. SIGHUP asks it to read its settings again.
/// SIGPWR asks it to shut the node down, and then to stop.
/// </summary>
internal sealed class StopSignals : IDisposable
{
    /// <summary>SIGPWR.</summary>
    internal const int ShutdownSignal = 30;

    private readonly TaskCompletionSource shutdown = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<PosixSignalRegistration> registrations = [];
    private readonly Lock guard = new();
    private Action? reload;
    private bool early; // SIGHUP came before the daemon was ready for it

    internal StopSignals(CancellationTokenSource ending)
    {
        CurrentProcess.ResetHangUp();
        registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGHUP, context =>
        {
            context.Cancel = true;
            lock (guard)
            {
                early = reload is null;
                reload?.Invoke();
            }
        }));
        registrations.Add(PosixSignalRegistration.Create((PosixSignal)ShutdownSignal, context =>
        {
            context.Cancel = true;
            shutdown.TrySetResult();
        }));
        foreach (var signal in new[] { PosixSignal.SIGTERM, PosixSignal.SIGINT })
        {
            registrations.Add(PosixSignalRegistration.Create(signal, context =>
            {
                if (ending.IsCancellationRequested)
                    return; // without Cancel, the signal has its default action
                context.Cancel = true;
                Reason = context.Signal.ToString();
                ending.Cancel();
            }));
        }
    }

    /// <summary>Sets what SIGHUP does. If it has come already, it is done now.</summary>
    internal void OnReload(Action action)
    {
        lock (guard)
        {
            reload = action;
            if (early)
                action();
        }
    }

    internal Task ShutdownRequested => shutdown.Task;

    internal string Reason { get; private set; } = "cancelled";

    public void Dispose() => registrations.ForEach(r => r.Dispose());
}
