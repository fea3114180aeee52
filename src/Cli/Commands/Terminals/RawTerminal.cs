namespace Orchestrator.Cli.Commands.Terminals;

/// <summary>Makes our terminal deliver each key as it is pressed, until this is disposed.</summary>
internal sealed class RawTerminal(Shell shell) : IDisposable
{
    private Action? restore = shell.Terminal.EnterRaw();

    public void Dispose() => Interlocked.Exchange(ref restore, null)?.Invoke();
}
