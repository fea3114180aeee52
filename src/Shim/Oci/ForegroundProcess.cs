using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Shim.Oci;

/// <summary>Waits for a process that belongs to the user's own terminal or script.</summary>
internal static class ForegroundProcess
{
    private const int Hangup = 1;
    private const int Interrupt = 2;
    private const int Quit = 3;
    private const int Terminate = 15;

    /// <summary>Passes signals on, and connects this process's stdio with the terminal if there is one.</summary>
    internal static ChildStatus Wait(SafeFileHandle process, SafeFileHandle? terminal)
    {
        using var hangup = Pass(PosixSignal.SIGHUP, Hangup);
        using var interrupt = Pass(PosixSignal.SIGINT, Interrupt);
        using var quit = Pass(PosixSignal.SIGQUIT, Quit);
        using var terminate = Pass(PosixSignal.SIGTERM, Terminate);
        if (terminal is null)
            return PidFd.Wait(process);

        Fifo.SetBlocking(terminal, KernelFile.ReadWrite);
        var raw = ConsoleMode.IsTerminal(0) ? ConsoleMode.EnterRaw(0) : null;
        using var resize = PosixSignalRegistration.Create(PosixSignal.SIGWINCH, _ => Resize(terminal));
        try
        {
            Resize(terminal);
            // Reading the input cannot be interrupted, so the thread ends with this process.
            new Thread(() => Copy(new StandardStream(0), terminal)) { IsBackground = true, Name = "input" }.Start();
            var output = new StandardStream(1);
            var buffer = new byte[4096];
            while (Fifo.Read(terminal, buffer) is > 0 and var count)
                output.Write(buffer.AsSpan(0, count));
            return PidFd.Wait(process);
        }
        finally
        {
            if (raw is not null)
                ConsoleMode.Restore(0, raw);
        }

        PosixSignalRegistration Pass(PosixSignal signal, int number) => PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            PidFd.Signal(process, number);
        });
    }

    private static void Resize(SafeFileHandle terminal)
    {
        if (ConsoleMode.Size(1) is var (rows, columns))
            Terminal.Resize(terminal, rows, columns);
    }

    private static void Copy(StandardStream input, SafeFileHandle terminal)
    {
        var buffer = new byte[4096];
        while (input.Read(buffer) is > 0 and var count)
        {
            for (var rest = buffer.AsMemory(0, count); rest.Length > 0;)
            {
                var written = Fifo.Write(terminal, rest.Span);
                if (written < 0)
                    return;
                rest = rest[written..];
            }
        }
    }
}
