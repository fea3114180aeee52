using Orchestrator.Cli.Local;
using Orchestrator.Linux;

namespace Orchestrator.Server.Local;

/// <summary>The terminal through Linux's own calls, which need no other program.</summary>
internal sealed class LinuxTerminal : LocalTerminal
{
    internal override Stream Open(int descriptor) => new StandardStream(descriptor);

    internal override bool IsTerminal(int descriptor) => ConsoleMode.IsTerminal(descriptor);

    internal override TerminalSize? Measure(int descriptor) =>
        ConsoleMode.Size(descriptor) is var (rows, columns) ? new(rows, columns) : null;

    internal override Action EnterRaw()
    {
        var before = ConsoleMode.EnterRaw(Input);
        return () => ConsoleMode.Restore(Input, before);
    }
}
