using System.Runtime.InteropServices;

namespace Orchestrator.Cli.Local;

internal sealed record TerminalSize(int Rows, int Columns);

/// <summary>The standard streams of this process, and the terminal behind them. Descriptors are 0, 1 and 2 on every system.</summary>
internal abstract class LocalTerminal
{
    internal const int Input = 0, Output = 1, Error = 2;

    /// <summary>The stream is not buffered. Disposing it leaves the descriptor open.</summary>
    internal abstract Stream Open(int descriptor);

    internal virtual bool IsTerminal(int descriptor) => descriptor switch
    {
        Input => !Console.IsInputRedirected,
        Output => !Console.IsOutputRedirected,
        _ => !Console.IsErrorRedirected,
    };

    /// <summary>Null if the descriptor is no terminal.</summary>
    internal abstract TerminalSize? Measure(int descriptor);

    /// <summary>Delivers each key as it is pressed, Ctrl+C too, and without echo. Returns the action that undoes this.</summary>
    internal abstract Action EnterRaw();

    /// <summary>Calls the action after each change of the terminal's size, until the result is disposed.</summary>
    internal virtual IDisposable WatchSize(Action changed) => OperatingSystem.IsWindows()
        ? throw new PlatformNotSupportedException("Windows has no signal for the size of a terminal")
        : PosixSignalRegistration.Create(PosixSignal.SIGWINCH, _ => changed());
}
